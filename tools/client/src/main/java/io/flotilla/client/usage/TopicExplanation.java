package io.flotilla.client.usage;

import io.flotilla.client.topics.ConsumerRack;
import io.flotilla.client.topics.TopicUser;
import io.flotilla.client.topics.TopicUsers;
import io.flotilla.wire.text.Amounts;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Puts the facts about a topic's use into sentences. They contain users' text. Pure functions. */
public final class TopicExplanation {
    /** Older refusals and pauses are no finding. */
    private static final Duration RECENT = Duration.ofMinutes(10);

    private static final int MAX_FINDINGS_OF_KIND = 3;

    private TopicExplanation() {}

    /** Something that deserves attention. */
    public record Finding(Kind kind, String text) {}

    /** The most important first. */
    public enum Kind {
        REFUSED,
        THROTTLED,
        UNKNOWN_RACK,
        CROSS_RACK,
        SKEWED,
        HOT_KEY
    }

    /** Says in one sentence who uses the topic now, or when it was last used. */
    public static String verdict(String topic, TopicUsers users) {
        if (users.watched().isEmpty()) {
            return "Who uses " + topic + " is unknown.";
        }
        List<TopicUser> writers =
                users.writers().stream().filter(writer -> writer.batches() > 0).toList();
        if (writers.isEmpty() && users.readers().isEmpty()) {
            return "The brokers%s have seen no client write to %s or read it."
                    .formatted(users.missing().isEmpty() ? "" : " that answered", topic);
        }
        return "%s has %s and %s.".formatted(topic, side(writers, "writer"), side(users.readers(), "reader"));
    }

    private static String side(List<TopicUser> users, String noun) {
        List<TopicUser> current = users.stream().filter(TopicUser::isCurrent).toList();
        if (current.isEmpty()) {
            return users.stream()
                    .map(TopicUser::idle)
                    .min(Comparator.naturalOrder())
                    .map(idle -> "no current " + noun + " (the last " + Amounts.duration(idle) + " ago)")
                    .orElse("no " + noun);
        }
        long named = current.stream().filter(user -> user.names() != null).count();
        return "%s%s (%s)"
                .formatted(
                        named < current.size() ? "more than " : "",
                        Amounts.count(named, noun),
                        rate(current.stream()
                                .mapToLong(TopicUser::bytesPerSecond)
                                .sum()));
    }

    /** Lists what deserves attention, the most important first. {@code keys} is null without a sample. */
    public static List<Finding> findings(
            String topic, TopicUsers users, PartitionShares partitions, @Nullable FrequentKeys keys) {
        List<Finding> findings = new ArrayList<>();
        users.writers().stream()
                .flatMap(writer -> refusal(writer).map(text -> about(Kind.REFUSED, writer, text)).stream())
                .limit(MAX_FINDINGS_OF_KIND)
                .forEach(findings::add);
        Stream.concat(users.writers().stream(), users.readers().stream())
                .flatMap(user -> throttle(user).map(text -> about(Kind.THROTTLED, user, text)).stream())
                .limit(MAX_FINDINGS_OF_KIND)
                .forEach(findings::add);
        findings.addAll(racks(Kind.UNKNOWN_RACK, users, ConsumerRack::isUnknown));
        findings.addAll(racks(Kind.CROSS_RACK, users, ConsumerRack::isCrossing));
        partitions.skewed().ifPresent(partition -> findings.addAll(skew(topic, partitions, partition, keys)));
        return findings;
    }

    private static List<Finding> racks(Kind kind, TopicUsers users, Predicate<ConsumerRack> isOfKind) {
        return users.readers().stream()
                .flatMap(reader -> reader.racks().stream()
                        .filter(isOfKind)
                        .flatMap(rack -> rack.problem().stream())
                        .map(text -> about(kind, reader, text)))
                .limit(MAX_FINDINGS_OF_KIND)
                .toList();
    }

    private static Finding about(Kind kind, TopicUser user, String text) {
        return new Finding(kind, user.label() + ": " + text + ".");
    }

    /** Describes a writer's last refusal, if it is recent. */
    public static Optional<String> refusal(TopicUser writer) {
        return Optional.ofNullable(writer.refusal())
                .filter(refusal -> refusal.age().compareTo(RECENT) <= 0)
                .map(refusal -> "%s refused, the last %s ago with %s"
                        .formatted(
                                Amounts.count(refusal.count(), "batch", "batches"),
                                Amounts.duration(refusal.age()),
                                refusal.error()));
    }

    /** Describes a client's last pause, if it is recent. */
    public static Optional<String> throttle(TopicUser user) {
        return Optional.ofNullable(user.throttle())
                .filter(throttle -> throttle.age().compareTo(RECENT) <= 0)
                .map(throttle -> "throttled %s ago by %s=%s of %s"
                        .formatted(
                                Amounts.duration(throttle.age()),
                                throttle.quota(),
                                BigDecimal.valueOf(throttle.value())
                                        .stripTrailingZeros()
                                        .toPlainString(),
                                throttle.entity()));
    }

    private static List<Finding> skew(
            String topic, PartitionShares partitions, int partition, @Nullable FrequentKeys sample) {
        double share = Objects.requireNonNull(partitions.shares().get(partition));
        Finding skewed = new Finding(
                Kind.SKEWED,
                "%s-%d has %s of the records%s; an even share would be %s."
                        .formatted(
                                topic,
                                partition,
                                percent(share),
                                partitions.recent() ? " of the last hour" : "",
                                percent(1.0 / partitions.records().size())));
        Stream<Finding> hotKey = Stream.ofNullable(sample)
                .flatMap(keys -> keys.keys().stream())
                .filter(key -> key.partitions().equals(Set.of(partition)) && key.share() >= share / 2)
                .limit(1)
                .map(key -> new Finding(
                        Kind.HOT_KEY,
                        "The key %s has about %s of the records. More partitions would not spread it."
                                .formatted(key.label(), percent(key.share()))));
        return Stream.concat(Stream.of(skewed), hotKey).toList();
    }

    /** Returns a text such as {@code 1.5 MiB/s}. */
    public static String rate(long bytesPerSecond) {
        return Amounts.bytes(bytesPerSecond) + "/s";
    }

    /** Writes a share from 0 to 1, with a decimal if it is small. */
    public static String percent(double share) {
        return String.format(Locale.ROOT, share > 0 && share < 0.1 ? "%.1f%%" : "%.0f%%", 100 * share);
    }
}
