package io.flotilla.client.deletion;

import io.flotilla.client.ClientException;
import io.flotilla.client.Position;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.admin.Configs;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.groups.GroupPause;
import io.flotilla.client.groups.Groups;
import io.flotilla.client.groups.PassedGroups;
import io.flotilla.client.preview.Preview;
import io.flotilla.client.topics.Offsets;
import io.flotilla.client.topics.TopicDirectory;
import io.flotilla.client.topics.Topics;
import io.flotilla.wire.acl.Right.Operation;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DeleteRecordsRequest;
import io.flotilla.wire.text.Amounts;
import java.time.Clock;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/**
 * The deletion of partitions' oldest records: planned, but not yet done. It moves the groups that it passes, or deletes nothing, and it
 * erases those records' dead letters. Failures
 * are {@link ClientException}s. For one thread.
 */
public final class Trim {
    private static final String POLICY = "cleanup.policy";
    private static final String PROTECTION = "deletion.protection";

    /** A running queue may write further letters while the trim erases them. */
    private static final int MAX_ERASURES = 5;

    private final KafkaClient client;
    private final Position before;
    private boolean movesGroups = true;
    private boolean discardsOtherLetters;
    private final SortedMap<TopicPartition, Step> steps = new TreeMap<>();

    /** By partition, the offset below which all is to go. It may lie below the log start, where only dead letters remain. */
    private final Map<Integer, Long> below = new TreeMap<>();

    /** A partition's first offset now and afterwards; the second is never lower. */
    public record Step(TopicPartition partition, long start, long newStart) {}

    private Trim(KafkaClient client, Position before) {
        this.before = before;
        this.client = client;
    }

    /** Plans to delete all records before a position, in partitions of one topic. Fails for an offset beyond the end of a partition. */
    public static Trim plan(KafkaClient client, Collection<TopicPartition> partitions, Position before) {
        Offsets offsets = new Offsets(client);
        SortedMap<TopicPartition, Long> targets = offsets.at(partitions, before);
        Trim trim = new Trim(client, before);
        offsets.at(partitions, new Position.Start()).forEach((partition, start) -> {
            long target = targets.getOrDefault(partition, start);
            // If no record is older than a time, the expired ones may not be either.
            trim.below.put(partition.partition(), before instanceof Position.Time && target <= start ? 0 : target);
            trim.steps.put(partition, new Step(partition, start, targets.merge(partition, start, Math::max)));
        });
        if (before instanceof Position.Offset) {
            offsets.checkRange(targets);
        }
        return trim;
    }

    public List<Step> steps() {
        return List.copyOf(steps.values());
    }

    /**
     * Returns this trim without the records that an earlier preview did not count.
     *
     * @param previewed the new start of each partition in that preview; the others keep all their records
     */
    public Trim limitedTo(Map<TopicPartition, Long> previewed) {
        Trim limited = copy();
        steps.forEach((partition, step) -> {
            long newStart = Math.min(step.newStart(), previewed.getOrDefault(partition, 0L));
            limited.steps.put(partition, new Step(partition, step.start(), Math.max(step.start(), newStart)));
            limited.below.merge(partition.partition(), newStart, Math::min);
        });
        return limited;
    }

    /** Returns this trim without the moves. A group that it passes then follows its consumers' {@code auto.offset.reset}. */
    public Trim ignoringGroups() {
        Trim ignoring = copy();
        ignoring.movesGroups = false;
        return ignoring;
    }

    /** Returns this trim with the consent to discard other records' dead letters, where they precede those of its own records. */
    public Trim discardingLetters() {
        Trim discarding = copy();
        discarding.discardsOtherLetters = true;
        return discarding;
    }

    private Trim copy() {
        Trim copy = new Trim(client, before);
        copy.movesGroups = movesGroups;
        copy.discardsOtherLetters = discardsOtherLetters;
        copy.steps.putAll(steps);
        copy.below.putAll(below);
        return copy;
    }

    private TrimmedLetters letters() {
        TrimmedLetters letters = new TrimmedLetters(client, topic(), below);
        if (!discardsOtherLetters) {
            letters.requireNoOtherLoss();
        }
        return letters;
    }

    /**
     * Says what the trim deletes, with its time in the clock's zone. Fails if the topic's settings forbid a trim, or a group cannot move.
     * Waits a few seconds for running groups that are behind.
     */
    public Preview preview(Clock clock) {
        String topic = topic();
        Map<String, String> settings = settings(topic);
        Optional<String> obstacle = obstacle(topic, settings);
        if (obstacle.isPresent()) {
            throw ClientException.of(ErrorCode.POLICY_VIOLATION, "trimming topic " + topic, obstacle.get());
        }
        Map<TopicPartition, Long> ends = new Offsets(client).at(steps.keySet(), new Position.End());
        long deleted = 0;
        long total = 0;
        for (Step step : steps.values()) {
            deleted += step.newStart() - step.start();
            total += ends.getOrDefault(step.partition(), step.newStart()) - step.start();
        }
        Preview letters = letters().preview();
        if (deleted == 0) {
            return letters.withTime(before, clock);
        }
        String where = Amounts.count(steps.size(), "partition") + " of topic " + topic;
        Preview preview = Preview.of("The trim deletes about %s of %s records in %s."
                        .formatted(Amounts.number(deleted), Amounts.number(total), where))
                .withTime(before, clock)
                .and(letters)
                .and(previewGroups());
        if (settings.isEmpty()) {
            preview = preview.withNote("The topic's settings could not be read. "
                    + "Brokers refuse the trim if the topic is protected or only compacted.");
        }
        return deleted < total ? preview : preview.withAlarm("The trim empties " + where + ".");
    }

    private Preview previewGroups() {
        if (!movesGroups) {
            return ReaderLoss.ofTrim(
                            client,
                            () -> new Groups(client).progressIn(List.of(new Topics(client).describe(topic()))),
                            steps)
                    .withNote(
                            "No group is moved. By default, a consumer whose offset is deleted skips the kept records too.");
        }
        return beforeDeletion(() -> {
            PassedGroups passed = passedGroups();
            passed.awaitCommits();
            return ReaderLoss.ofTrim(client, passed::readers, steps).and(passed.check());
        });
    }

    /**
     * Moves the groups, and then deletes the records for good. Wherever it stops, a group has skipped only records that were to be deleted.
     *
     * @return how many groups it moved
     */
    public int apply(GroupPause.Wait wait) {
        TrimmedLetters letters = letters();
        int moved = movesGroups && !newStarts().isEmpty() ? moveGroups(wait) : 0;
        for (int erasures = 1; ; erasures++) {
            erase(letters);
            try {
                deleteRecords();
                return moved;
            } catch (ClientException e) {
                if (e.error() != ErrorCode.POLICY_VIOLATION || erasures == MAX_ERASURES) {
                    throw e;
                }
                letters = letters();
                if (letters.isEmpty()) {
                    throw e;
                }
            }
        }
    }

    private void erase(TrimmedLetters letters) {
        if (!letters.isEmpty()) {
            requireAllowed();
            letters.newStarts()
                    .forEach((partition, start) -> plan(client, List.of(partition), new Position.Offset(start))
                            .deleteRecords());
        }
    }

    /** Deletes nothing, but brokers refuse it if the user or the topic's settings rule out a trim. */
    private void requireAllowed() {
        deleteBefore(_ -> 0);
    }

    private int moveGroups(GroupPause.Wait wait) {
        PassedGroups passed = beforeDeletion(this::passedGroups);
        beforeDeletion(passed::check);
        if (passed.isEmpty()) {
            return 0;
        }
        requireAllowed();
        return beforeDeletion(() -> passed.move(wait));
    }

    private PassedGroups passedGroups() {
        return new PassedGroups(client, topic(), newStarts());
    }

    /** Of the partitions that lose records. */
    private Map<TopicPartition, Long> newStarts() {
        return steps.values().stream()
                .filter(step -> step.newStart() > step.start())
                .collect(Collectors.toMap(Step::partition, Step::newStart));
    }

    private <T> T beforeDeletion(Supplier<T> step) {
        try {
            return step.get();
        } catch (ClientException e) {
            throw ClientException.fatal(
                    "nothing was deleted, because a group that the trim passes could skip the kept records too: "
                            + e.getMessage()
                            + "\nTo trim without moving groups, run `flotilla topic trim` with --ignore-groups.");
        }
    }

    private String topic() {
        return steps.firstKey().topic();
    }

    /** Deletes the records for good, and neither moves a group nor erases a dead letter. */
    public void deleteRecords() {
        deleteBefore(step -> below.getOrDefault(step.partition().partition(), 0L));
    }

    private void deleteBefore(ToLongFunction<Step> offset) {
        client.retry(() -> TopicDirectory.covering(client, steps.keySet())
                .byLeader(steps.keySet())
                .forEach((leader, partitions) -> delete(leader, partitions, offset)));
    }

    private void delete(int leader, List<TopicPartition> partitions, ToLongFunction<Step> offset) {
        DeleteRecordsRequest request = new DeleteRecordsRequest(
                TopicPartition.nest(
                        partitions,
                        partition -> new DeleteRecordsRequest.Partition(
                                partition.partition(),
                                offset.applyAsLong(Objects.requireNonNull(steps.get(partition)))),
                        DeleteRecordsRequest.Topic::new),
                client.timeoutMs());
        for (var topic : client.call(leader, request).topics()) {
            for (var partition : topic.partitions()) {
                boolean forbidden = partition.errorCode() == ErrorCode.POLICY_VIOLATION.code();
                client.check(
                        partition.errorCode(),
                        "trimming " + topic.name() + "-" + partition.partitionIndex(),
                        forbidden ? whyForbidden(topic.name()) : null,
                        Operation.DELETE.onTopic(topic.name()));
            }
        }
    }

    /** The response has no message, and one code for all causes. */
    private String whyForbidden(String topic) {
        return obstacle(topic, settings(topic))
                .orElse(
                        "the records must have no dead letters, the topic's cleanup.policy must include delete, and the topic must not be protected against deletion; "
                                + howToUnprotect(topic));
    }

    /** Empty if the user may not read them, or no broker answers. */
    private Map<String, String> settings(String topic) {
        try {
            return new Configs(client)
                    .ofTopics(List.of(topic), List.of(POLICY, PROTECTION))
                    .getOrDefault(topic, Map.of());
        } catch (ClientException e) {
            return Map.of();
        }
    }

    private static Optional<String> obstacle(String topic, Map<String, String> settings) {
        if (Boolean.parseBoolean(settings.getOrDefault(PROTECTION, "").strip())) {
            return Optional.of("the topic is protected against deletion; " + howToUnprotect(topic));
        }
        return isOnlyCompacted(settings.getOrDefault(POLICY, ""))
                ? Optional.of("the topic's cleanup.policy must include delete")
                : Optional.empty();
    }

    /** Whether brokers refuse to trim a topic with this {@code cleanup.policy}. */
    public static boolean isOnlyCompacted(String policy) {
        return policy.contains("compact") && !policy.contains("delete");
    }

    private static String howToUnprotect(String topic) {
        return "`flotilla topic alter " + topic + " -c " + PROTECTION + "=false` lifts the protection";
    }
}
