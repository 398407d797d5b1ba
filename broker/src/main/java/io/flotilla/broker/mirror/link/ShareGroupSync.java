package io.flotilla.broker.mirror.link;

import io.flotilla.broker.config.properties.ShareStart;
import io.flotilla.broker.coordinator.CoordinatorException;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.metadata.GroupConfigs;
import io.flotilla.broker.metadata.mirror.MirrorTopic;
import io.flotilla.broker.mirror.rules.GroupTopics;
import io.flotilla.broker.mirror.source.SourceException;
import io.flotilla.wire.format.FormatGate;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.CopyGroupOffsetsRequest;
import io.flotilla.wire.message.DescribeMirrorsResponse;
import io.flotilla.wire.message.SavedOffsets;
import io.flotilla.wire.message.ShareOffsetsRequest.Copy;
import java.util.ArrayList;
import java.util.Collection;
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
 * One round's work on share groups. It creates them here, and copies their start offsets in each mirror until this cluster uses the group in
 * that topic. A failover rewinds no queue, so only a promotion's last round copies a start that is not yet safe.
 * A promotion waits for a failure that may pass, but not for a source that lacks or denies the request.
 */
final class ShareGroupSync {
    private static final int GROUPS_AT_A_TIME = 50;

    private final Round round;
    private final MirrorPartitions local;
    private final Set<String> drained;
    private final Map<GroupSync.Place, SavedOffsets.Offset> rewinds;
    private final BiConsumer<UUID, String> incomplete;
    private final GroupConfigs configs;

    /** By group: the finished jobs between its copied start offsets and the source's. */
    private final SortedMap<String, Long> repeats = new TreeMap<>();

    private int copiedGroups;

    /**
     * @param drained the names of the mirrors that may open after this round
     * @param rewinds the source's start offsets, each with its distance from the safe one
     * @param incomplete takes a mirror that must not open yet, and the reason
     */
    ShareGroupSync(
            Round round,
            MirrorPartitions local,
            Set<String> drained,
            Map<GroupSync.Place, SavedOffsets.Offset> rewinds,
            BiConsumer<UUID, String> incomplete) {
        this.round = round;
        this.local = local;
        this.drained = drained;
        this.rewinds = rewinds;
        this.incomplete = incomplete;
        this.configs = new GroupConfigs(round.services().config());
    }

    /**
     * Copies the groups, and returns how many it copied.
     *
     * @param overdue whether the safe offsets have waited for more than one round
     */
    CompletableFuture<Integer> run(SourceShareGroups source, boolean overdue) {
        if (source.starts.isEmpty() && source.failures.isEmpty()) {
            return CompletableFuture.completedFuture(0);
        }
        return copy(source).thenApply(nothing -> {
            if (overdue) {
                repeats.forEach((id, jobs) -> report(
                        id,
                        "its start offsets wait for output that may be missing, so it repeats up to " + jobs
                                + " of its finished jobs here"));
            }
            return copiedGroups;
        });
    }

    private CompletableFuture<Void> copy(SourceShareGroups source) {
        source.failures.forEach(this::unread);
        SortedMap<String, List<Copy>> copies = new TreeMap<>();
        source.starts.forEach((id, topics) -> copies.put(id, copies(id, topics)));
        copies.values().removeIf(List::isEmpty);
        if (!round.image().features().allows(FormatGate.MIRRORED_SHARE_GROUPS)) {
            String need = "this cluster needs format version " + FormatGate.MIRRORED_SHARE_GROUPS.since();
            copies.keySet().forEach(id -> omitted(id, need));
            return Futures.done();
        }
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

    private List<Copy> copies(String id, Map<String, Map<Integer, Long>> topics) {
        List<Copy> copies = new ArrayList<>();
        boolean resetsToEnd = configs.of(round.image(), id).delivery().start() instanceof ShareStart.Latest;
        topics.forEach((name, starts) -> {
            MirrorTopic mirror = round.followed().get(name);
            for (int number = 0; mirror != null && number < mirror.partitions(); number++) {
                DescribeMirrorsResponse.Partition partition = local.partition(mirror.topicId(), number);
                // After a divergence, the source's offsets name other records.
                if (partition == null || partition.state() == MirrorPartitions.STOPPED) {
                    incomplete.accept(mirror.topicId(), "partition " + number + " does not copy");
                    continue;
                }
                // A partition that was added after the group's last fetch has no state, and all its jobs wait.
                long start = starts.getOrDefault(number, 0L);
                SavedOffsets.Offset saved = rewinds.get(new GroupSync.Place(id, mirror.topicId(), number));
                if (saved != null && saved.rewind() > 0 && !drained.contains(name)) {
                    repeats.merge(id, saved.rewind(), Long::sum);
                    long safe = start - saved.rewind();
                    // A new metadata leader knows no safe start yet, but the stored one stays safe.
                    copies.add(new Copy(
                            mirror.topicId(), number, Math.min(safe, partition.copiedOffset()), safe == 0, false));
                    continue;
                }
                // Kafka stores no start before the first acknowledgement. So take the end at which the mirror first
                // catches up,
                // or the reset after a failover would skip the jobs that came since.
                boolean guessed = start < 0 && resetsToEnd && partition.lagMs() == 0;
                long offset = guessed ? partition.copiedOffset() : Math.min(start, partition.copiedOffset());
                copies.add(
                        new Copy(mirror.topicId(), number, offset, start < 0 && resetsToEnd, drained.contains(name)));
            }
        });
        return copies;
    }

    private CompletableFuture<Void> store(String id, ErrorCode created, List<Copy> copies) {
        List<UUID> mirrors = copies.stream().map(Copy::topicId).distinct().toList();
        if (created == ErrorCode.GROUP_ID_NOT_FOUND) {
            omitted(id, "a group of another type has its id here");
            return Futures.done();
        } else if (created != ErrorCode.NONE) {
            retry(id, mirrors, "its coordinator here answered " + created);
            return Futures.done();
        }
        LinkServices services = round.services();
        return services.onLoop(services.shares().copy(id, round.number(), copies))
                .handle((used, failure) -> {
                    if (failure == null) {
                        stored(id, mirrors, used);
                    } else {
                        retry(
                                id,
                                mirrors,
                                "its share coordinator here answered " + CoordinatorException.errorOf(failure));
                    }
                    return null;
                });
    }

    private void stored(String id, List<UUID> mirrors, List<UUID> used) {
        List<String> names = mirrors.stream()
                .filter(used::contains)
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
    }

    private void unread(String id, SourceException why) {
        if (why.kind() == SourceException.Kind.UNSUPPORTED || why.kind() == SourceException.Kind.AUTHORIZATION) {
            omitted(id, why.getMessage());
        } else {
            retry(
                    id,
                    round.followed().values().stream().map(MirrorTopic::topicId).toList(),
                    why.getMessage());
        }
    }

    private void omitted(String id, String reason) {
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
