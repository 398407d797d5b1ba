package io.flotilla.broker.mirror.link;

import io.flotilla.broker.config.AuthorizerConfig;
import io.flotilla.broker.config.PauseSetting;
import io.flotilla.broker.config.properties.GroupKeys;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.metadata.ConfigResource;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.TopicNames;
import io.flotilla.broker.metadata.mirror.MirrorTopic;
import io.flotilla.broker.metadata.mirror.Mirrors;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.IncrementalAlterConfigsRequest;
import io.flotilla.wire.message.IncrementalAlterConfigsRequest.Config;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Gives groups the settings that they have at one link's source, until this cluster uses them or all mirrors are promoted. It removes only
 * values that it saw at the source before, and reports any other difference.
 */
final class GroupSettingSync {
    private static final byte SET = 0;
    private static final byte DELETE = 1;
    /** A costly read serves this many rounds, unless a link or a mirror changes. */
    private static final int ROUNDS_PER_COSTLY_READ = 12;
    /** So that other commands get their turn on the controller. */
    private static final int GROUPS_AT_A_TIME = 50;

    private @Nullable Reading last;
    private int roundsSinceRead;

    /** @param before by group, the settings of the reading before this one */
    private record Reading(
            Mirrors mirrors, SourceGroupSettings source, Map<String, SortedMap<String, String>> before) {}

    /** @param readsMirrors whether a group has a position in the link's topics. Any other may only share its id with a group of this cluster. */
    CompletableFuture<Void> run(Round round, String pattern, SourceGroups groups, Predicate<String> readsMirrors) {
        if (round.followed().isEmpty()
                && !(round.mirrors().isEmpty() && round.link().retiredTopics().isEmpty())) {
            return Futures.done();
        }
        return read(round, pattern, groups).thenCompose(reading -> {
            reading.source().failures.forEach((id, why) -> round.notices().add(Notices.Kind.GROUP, id, why));
            SortedMap<String, List<Config>> changes = new TreeMap<>();
            reading.source()
                    .byGroup
                    .forEach((id, wanted) -> changes.put(
                            id,
                            changes(
                                    round,
                                    id,
                                    wanted,
                                    reading.before().getOrDefault(id, new TreeMap<>()),
                                    readsMirrors.test(id))));
            changes.values().removeIf(List::isEmpty);
            return dropUsed(round, changes)
                    .thenCompose(nothing -> Futures.inChunks(
                            List.copyOf(changes.entrySet()),
                            GROUPS_AT_A_TIME,
                            chunk -> Futures.gather(chunk, group -> alter(round, group.getKey(), group.getValue()))));
        });
    }

    private CompletableFuture<Reading> read(Round round, String pattern, SourceGroups groups) {
        Reading known = last;
        if (known != null
                && !known.source().isCheap()
                && known.mirrors().equals(round.image().mirrors())
                && ++roundsSinceRead < ROUNDS_PER_COSTLY_READ) {
            return CompletableFuture.completedFuture(known);
        }
        return SourceGroupSettings.read(
                        round.services(),
                        round.link().name(),
                        pattern,
                        round.source().cluster(),
                        groups)
                .thenApply(source -> {
                    roundsSinceRead = 0;
                    last = new Reading(
                            round.image().mirrors(), source, known == null ? Map.of() : known.source().byGroup);
                    return last;
                });
    }

    private static List<Config> changes(
            Round round, String id, Map<String, String> wanted, Map<String, String> before, boolean readsMirrors) {
        Map<String, String> current = round.image().groupConfigs(id);
        List<Config> changes = new ArrayList<>();
        wanted.forEach((name, value) -> {
            if (!value.equals(current.get(name))) {
                Config change = new Config(name, SET, value);
                String here = current.get(name);
                if (!readsMirrors && here != null && !here.equals(before.get(name))) {
                    report(
                            round,
                            id,
                            change,
                            "it is set to " + here + " here, and the group reads none of the link's topics");
                } else if (needsUser(round, change)) {
                    report(
                            round,
                            id,
                            change,
                            "the link does not copy that topic, so a user who may write to it must set this with `flotilla group alter`");
                } else {
                    changes.add(change);
                }
            }
        });
        current.forEach((name, value) -> {
            if (!wanted.containsKey(name)
                    && !PauseSetting.NAMES.contains(name)
                    && !name.equals(GroupKeys.DEAD_LETTER_AUTHOR.name())) {
                Config reset = new Config(name, DELETE, null);
                if (value.equals(before.get(name))) {
                    changes.add(reset);
                } else {
                    report(round, id, reset, "it is set to " + value + " here");
                }
            }
        });
        return changes;
    }

    /** A link has no user whose rights could vouch for a dead-letter topic, and here its name may be another team's. */
    private static boolean needsUser(Round round, Config change) {
        if (!change.name().equals(GroupKeys.DEAD_LETTER_TOPIC.name())
                || change.value().isBlank()
                || !AuthorizerConfig.isOn(round.services().config())) {
            return false;
        }
        TopicInfo topic = round.image().topic(change.value().strip());
        MirrorTopic mirror = topic == null ? null : round.image().mirrors().topic(topic.id());
        return mirror == null || !mirror.link().equals(round.link().name());
    }

    /** Keeps the changes of the groups that this cluster certainly does not use. */
    private static CompletableFuture<Void> dropUsed(Round round, SortedMap<String, List<Config>> changes) {
        if (round.image().topic(TopicNames.CONSUMER_OFFSETS) == null) {
            return Futures.done();
        }
        return LocalGroups.probe(round.services(), changes.keySet()).thenAccept(answers -> {
            for (LocalGroups.Answer answer : answers) {
                if (answer.error() != ErrorCode.NONE) {
                    String id = answer.group().groupId();
                    String reason = answer.isUsedHere()
                            ? "this cluster uses the group; set it with `flotilla group alter` if you want it"
                            : "its coordinator here answered " + answer.error() + "; the link retries";
                    Objects.requireNonNull(changes.remove(id)).forEach(change -> report(round, id, change, reason));
                }
            }
        });
    }

    /** Tries all changes together, since some depend on others, and then each alone, so that a refused one does not stop the rest. */
    private static CompletableFuture<Void> alter(Round round, String id, List<Config> changes) {
        IncrementalAlterConfigsRequest request = new IncrementalAlterConfigsRequest(
                List.of(new IncrementalAlterConfigsRequest.Resource(ConfigResource.GROUP, id, changes)), false);
        return round.services()
                .run(controller -> controller.mirrorConfigs(request))
                .thenCompose(response -> {
                    String refusal = response.responses().get(0).errorMessage();
                    if (refusal != null && changes.size() > 1) {
                        return Futures.inChunks(changes, 1, one -> alter(round, id, one));
                    }
                    if (refusal != null) {
                        report(round, id, changes.get(0), refusal);
                    }
                    return Futures.done();
                });
    }

    private static void report(Round round, String id, Config change, String reason) {
        round.notices()
                .add(
                        Notices.Kind.GROUP,
                        id,
                        (change.value() == null
                                        ? "the default of " + change.name()
                                        : change.name() + "=" + change.value())
                                + ": " + reason);
    }
}
