package io.flotilla.broker.mirror.link;

import io.flotilla.broker.config.properties.ShareStart;
import io.flotilla.broker.coordinator.CoordinatorException;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.metadata.GroupConfigs;
import io.flotilla.broker.metadata.mirror.MirrorTopic;
import io.flotilla.broker.mirror.link.SourceShareGroups.Position;
import io.flotilla.broker.mirror.rules.GroupTopics;
import io.flotilla.broker.mirror.source.SourceException;
import io.flotilla.broker.sharestate.ShareState;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.CopyGroupOffsetsRequest;
import io.flotilla.wire.message.DescribeMirrorsResponse;
import io.flotilla.wire.message.ShareOffsetsRequest.Copy;
import io.flotilla.wire.message.ShareOffsetsResponse;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;

/**
 * One round's work on share groups. It creates them here, and copies their newest and their safe state in each mirror until this cluster
 * uses the group in that topic. In a promotion's last round, the newest state counts as safe.
 * A promotion waits for a failure that may pass, but not for a source that lacks or denies the request.
 */
final class ShareGroupSync {
    private static final int GROUPS_AT_A_TIME = 50;

    /** A partition that was added after the group's last fetch has no state, and all its jobs wait. */
    private static final Position ADDED = new Position(ShareState.startingAt(0), true);

    private final Round round;
    private final MirrorPartitions local;
    private final Set<String> drained;
    private final Map<GroupSync.Place, ShareState> safeStates;
    private final BiConsumer<UUID, String> incomplete;
    private final MissingGroups missing;
    private final GroupConfigs configs;

    /** By group: the jobs beyond its start offsets that may be finished, because the source does not tell. */
    private final Map<String, Long> unknown = new HashMap<>();

    private int copiedGroups;

    /**
     * @param drained the names of the mirrors that may open after this round
     * @param safeStates of the partitions in which the source's groups have started
     * @param incomplete takes a mirror that must not open yet, and the reason
     */
    ShareGroupSync(
            Round round,
            MirrorPartitions local,
            Set<String> drained,
            Map<GroupSync.Place, ShareState> safeStates,
            BiConsumer<UUID, String> incomplete,
            MissingGroups missing) {
        this.missing = missing;
        this.round = round;
        this.local = local;
        this.drained = drained;
        this.safeStates = safeStates;
        this.incomplete = incomplete;
        this.configs = new GroupConfigs(round.services().config());
    }

    /** Copies the groups, and returns how many it copied. */
    CompletableFuture<Integer> run(SourceShareGroups source) {
        return source.positions.isEmpty() && source.failures.isEmpty()
                ? CompletableFuture.completedFuture(0)
                : copy(source).thenApply(nothing -> copiedGroups);
    }

    private CompletableFuture<Void> copy(SourceShareGroups source) {
        source.failures.forEach(this::unread);
        SortedMap<String, List<Copy>> copies = new TreeMap<>();
        source.positions.forEach((id, topics) -> copies.put(id, copies(id, topics)));
        copies.values().removeIf(List::isEmpty);
        List<CopyGroupOffsetsRequest.Group> groups = copies.keySet().stream()
                .map(id -> CopyGroupOffsetsRequest.Group.builder()
                        .groupId(id)
                        .share(true)
                        .build())
                .toList();
        return LocalGroups.send(round.services(), round.number(), groups)
                .thenCompose(answers -> Futures.inChunks(
                        answers,
                        GROUPS_AT_A_TIME,
                        chunk -> Futures.gather(chunk, answer -> {
                            String id = answer.group().groupId();
                            return store(id, answer.error(), Objects.requireNonNull(copies.get(id)));
                        })));
    }

    private List<Copy> copies(String id, Map<String, Map<Integer, Position>> topics) {
        List<Copy> copies = new ArrayList<>();
        boolean resetsToEnd = configs.of(round.image(), id).delivery().start() instanceof ShareStart.Latest;
        topics.forEach((name, positions) -> {
            MirrorTopic mirror = round.followed().get(name);
            for (int number = 0; mirror != null && number < mirror.partitions(); number++) {
                DescribeMirrorsResponse.Partition partition = local.partition(mirror.topicId(), number);
                // After a divergence, the source's offsets name other records.
                if (partition == null || partition.state() == MirrorPartitions.STOPPED) {
                    incomplete.accept(mirror.topicId(), "partition " + number + " does not copy");
                    continue;
                }
                Position position = positions.getOrDefault(number, ADDED);
                Copy.Builder copy = Copy.builder()
                        .topicId(mirror.topicId())
                        .partition(number)
                        .last(drained.contains(name));
                if (position.state().isStarted()) {
                    ShareState newest = position.state().before(partition.copiedOffset());
                    ShareState safe = drained.contains(name)
                            ? newest
                            : safeStates.getOrDefault(new GroupSync.Place(id, mirror.topicId(), number), newest);
                    copies.add(withStates(copy, safe.before(partition.copiedOffset()), newest));
                    long following = partition.copiedOffset() - newest.startOffset();
                    unknown.merge(id, position.whole() ? 0 : following, Long::sum);
                } else {
                    // Kafka stores no start before the first acknowledgement. So take the end at which the mirror first
                    // catches up,
                    // or the reset after a failover would skip the jobs that came since.
                    boolean guessed = resetsToEnd && partition.lagMs() == 0;
                    copies.add(copy.startOffset(guessed ? partition.copiedOffset() : -1)
                            .ifAbsent(resetsToEnd)
                            .build());
                }
            }
        });
        return copies;
    }

    private static Copy withStates(Copy.Builder copy, ShareState safe, ShareState newest) {
        return copy.startOffset(safe.startOffset())
                .safe(safe.ranges().isEmpty() ? null : safe.encode())
                .newest(safe.equals(newest) ? null : newest.encode())
                .build();
    }

    private CompletableFuture<Void> store(String id, ErrorCode created, List<Copy> copies) {
        List<UUID> mirrors = copies.stream().map(Copy::topicId).distinct().toList();
        if (created == ErrorCode.GROUP_ID_NOT_FOUND) {
            omitted(id, topicsOf(copies), "a group of another type has its id here");
            return Futures.done();
        } else if (created != ErrorCode.NONE) {
            retry(id, mirrors, "its coordinator here answered " + created);
            return Futures.done();
        }
        LinkServices services = round.services();
        return services.onLoop(services.shares().copy(id, round.number(), copies))
                .handle((response, failure) -> {
                    if (failure == null) {
                        stored(id, mirrors, response);
                    } else {
                        retry(
                                id,
                                mirrors,
                                "its share coordinator here answered " + CoordinatorException.errorOf(failure));
                    }
                    return null;
                });
    }

    private void stored(String id, List<UUID> mirrors, ShareOffsetsResponse response) {
        List<String> names = mirrors.stream()
                .filter(response.usedTopics()::contains)
                .map(topic -> round.image().topic(topic).name())
                .toList();
        if (names.isEmpty()) {
            copiedGroups++;
        } else {
            report(
                    id,
                    "it has had a member or a seek in this cluster in " + GroupTopics.some(names)
                            + "; delete the group here to copy its start offsets again");
        }
        if (names.size() < mirrors.size()) {
            warnOfRepeats(id, unknown.getOrDefault(id, 0L));
        }
    }

    private void warnOfRepeats(String id, long jobs) {
        if (jobs > 0) {
            round.hazards()
                    .add(
                            Hazards.Kind.REPEATED_JOBS,
                            id,
                            "share group " + id + " may repeat finished jobs here, up to " + jobs
                                    + ", because the source tells only its start offsets; make sure that its jobs can run twice");
        }
    }

    private void unread(String id, SourceException why) {
        if (why.kind() == SourceException.Kind.UNSUPPORTED || why.kind() == SourceException.Kind.AUTHORIZATION) {
            omitted(id, round.followed().keySet(), why.getMessage());
        } else {
            retry(
                    id,
                    round.followed().values().stream().map(MirrorTopic::topicId).toList(),
                    why.getMessage());
        }
    }

    private List<String> topicsOf(List<Copy> copies) {
        return copies.stream()
                .map(copy -> round.image().topic(copy.topicId()).name())
                .toList();
    }

    private void omitted(String id, Collection<String> topics, String reason) {
        missing.add(id, topics, reason);
        report(
                id,
                "the link cannot copy this share group's start offsets, so it may skip or repeat jobs here: " + reason);
    }

    private void retry(String id, Collection<UUID> mirrors, String reason) {
        report(id, reason + "; the link retries");
        mirrors.forEach(mirror -> incomplete.accept(mirror, "group " + id + ": " + reason));
    }

    private void report(String id, String reason) {
        round.notices().add(Notices.Kind.GROUP, id, reason);
    }
}
