package io.flotilla.broker.mirror.link;

import io.flotilla.broker.metadata.mirror.MirrorCut;
import io.flotilla.broker.metadata.mirror.MirrorCut.Mark;
import io.flotilla.broker.metadata.mirror.MirrorTopic;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.resume.PackedOffsets;
import io.flotilla.wire.message.DescribeMirrorsResponse.Partition;
import io.flotilla.wire.message.RequestCutResponse;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A cut of a link's source, while the mirrors copy their way to it. Used on the metadata loop. */
final class AwaitedCut {
    private static final RequestCutResponse.Mark NEWER = new RequestCutResponse.Mark(0, 0, 0, -1);

    /**
     * Why the cut is not reached.
     *
     * @param reason in words for the operator
     * @param isFinal whether it never will be
     */
    record Obstacle(String reason, boolean isFinal) {}

    private final long takenMs;

    /** By the source's topic id. */
    private final Map<UUID, RequestCutResponse.Topic> topics = new HashMap<>();

    private final PackedOffsets offsets;
    private final Set<String> groups;

    /** These stay reached, whatever gaps they copy later. */
    private final Set<PartitionId> reached = new HashSet<>();

    /** @param groups those whose offsets the link copies */
    AwaitedCut(long takenMs, List<RequestCutResponse.Topic> listed, PackedOffsets offsets, Set<String> groups) {
        this.takenMs = takenMs;
        this.offsets = offsets;
        this.groups = groups;
        listed.forEach(topic -> topics.put(topic.topicId(), topic));
    }

    Set<UUID> sourceTopicIds() {
        return Set.copyOf(topics.keySet());
    }

    /** The names of the topics that the cut covers. */
    List<String> names() {
        return topics.values().stream()
                .filter(topic -> !topic.marks().isEmpty())
                .map(topic -> Objects.requireNonNull(topic.name()))
                .sorted()
                .toList();
    }

    /** Whether the source's topic is itself a mirror, whose transactions the cut does not decide. */
    private boolean isUncovered(MirrorTopic mirror) {
        RequestCutResponse.Topic topic = topics.get(mirror.sourceTopicId());
        return topic != null && topic.name() != null && topic.marks().isEmpty();
    }

    /** Whether the copy is final, because the source has deleted its topic. */
    private boolean isDeleted(MirrorTopic mirror, MirrorPartitions local) {
        return !topics.containsKey(mirror.sourceTopicId())
                && IntStream.range(0, mirror.partitions()).allMatch(number -> {
                    Partition copy = local.partition(mirror.topicId(), number);
                    return copy != null && copy.state() == MirrorPartitions.STOPPED;
                });
    }

    /** Notes which partitions of a mirror have reached the cut, and returns the worst obstacle of the others. */
    Optional<Obstacle> check(String name, MirrorTopic mirror, MirrorPartitions local) {
        RequestCutResponse.Topic topic = topics.get(mirror.sourceTopicId());
        if (isUncovered(mirror) || isDeleted(mirror, local)) {
            return Optional.empty();
        } else if (topic != null && topic.name() == null) {
            return Optional.of(new Obstacle("the link's user may not describe topic " + name, true));
        }
        Obstacle worst = topic != null && topic.marks().size() > mirror.partitions()
                ? new Obstacle("topic " + name + " lacks partitions", false)
                : null;
        for (int number = 0; number < mirror.partitions(); number++) {
            PartitionId id = new PartitionId(mirror.topicId(), number);
            Obstacle obstacle = reached.contains(id)
                    ? null
                    : obstacle(
                            name + "-" + number,
                            sourceMark(mirror, number),
                            released(mirror, number),
                            local.partition(id.topicId(), number));
            if (obstacle == null) {
                reached.add(id);
            } else if (worst == null || obstacle.isFinal()) {
                worst = obstacle;
            }
        }
        return Optional.ofNullable(worst);
    }

    private static @Nullable Obstacle obstacle(
            String name, RequestCutResponse.Mark mark, long releasedOffset, @Nullable Partition copy) {
        if (copy == null) {
            return new Obstacle(name + " has no leader", false);
        } else if (copy.state() == MirrorPartitions.STOPPED) {
            return new Obstacle(name + " has stopped (" + copy.cause() + ")", true);
        } else if (copy.resumeOffset() > mark.startOffset()) {
            return new Obstacle("the source deletes records of " + name + " before they are copied", true);
        } else if (Math.max(copy.minCutOffset(), releasedOffset) > mark.stableOffset()) {
            return new Obstacle(
                    "the source compacts " + name + " before it is copied, or has an old open transaction there", true);
        }
        // After a forced recovery at the source, a copy may have other records below the mark until its next fetch.
        boolean hasRecords = copy.copiedOffset() >= mark.endOffset() && copy.sourceEpoch() >= mark.leaderEpoch();
        return hasRecords && copy.minCutOffset() >= 0 ? null : new Obstacle(name + " lags", false);
    }

    private RequestCutResponse.Mark sourceMark(MirrorTopic mirror, int partition) {
        RequestCutResponse.Topic topic = topics.get(mirror.sourceTopicId());
        return topic != null && partition < topic.marks().size() ? topic.marks().get(partition) : NEWER;
    }

    private static long released(MirrorTopic mirror, int partition) {
        MirrorCut cut = mirror.cut();
        return cut == null ? 0 : cut.mark(partition).stableOffset();
    }

    /** A mirror's part of this cut before it is reached. It lets the replicas release what lies below the marks. */
    @Nullable
    MirrorCut unreached(MirrorTopic mirror, MirrorPartitions local) {
        return isUncovered(mirror) || isDeleted(mirror, local)
                ? releasingAll(takenMs, mirror, local)
                : MirrorCut.unreached(takenMs, marks(mirror));
    }

    /** The parts of all mirrors, by their ids, once none has an obstacle. */
    Map<UUID, MirrorCut> reached(List<MirrorTopic> mirrors, MirrorPartitions local) {
        Map<UUID, PackedOffsets.Packer> packers = splitOffsets(mirrors);
        Map<UUID, MirrorCut> parts = new HashMap<>();
        for (MirrorTopic mirror : mirrors) {
            PackedOffsets.Packer packer = packers.get(mirror.topicId());
            MirrorCut part = isUncovered(mirror)
                    ? releasingAll(takenMs, mirror, local)
                    : new MirrorCut(
                            takenMs,
                            true,
                            isDeleted(mirror, local)
                                    ? copiedMarks(mirror, local, Partition::resumeOffset)
                                    : marks(mirror),
                            packer == null ? PackedOffsets.NONE : packer.pack());
            if (part != null) {
                parts.put(mirror.topicId(), part);
            }
        }
        return parts;
    }

    private Map<UUID, PackedOffsets.Packer> splitOffsets(List<MirrorTopic> mirrors) {
        Map<UUID, MirrorTopic> bySourceId = new HashMap<>();
        mirrors.forEach(mirror -> bySourceId.put(mirror.sourceTopicId(), mirror));
        Map<UUID, PackedOffsets.Packer> packers = new HashMap<>();
        offsets.forEach((group, topicId, partition, offset, metadata, shared) -> {
            MirrorTopic mirror = bySourceId.get(topicId);
            if (mirror != null && groups.contains(group)) {
                // An offset beyond the end would make a consumer reset its position.
                long limited = Math.min(offset, sourceMark(mirror, partition).endOffset());
                packers.computeIfAbsent(mirror.topicId(), _ -> new PackedOffsets.Packer())
                        .visit(group, mirror.topicId(), partition, limited, limited == offset ? metadata : "", false);
            }
        });
        return packers;
    }

    private List<Mark> marks(MirrorTopic mirror) {
        return IntStream.range(0, mirror.partitions())
                .mapToObj(number -> {
                    RequestCutResponse.Mark mark = sourceMark(mirror, number);
                    long stable = Math.max(mark.stableOffset(), released(mirror, number));
                    return new Mark(mark.startOffset(), stable, Math.max(stable, mark.endOffset()));
                })
                .toList();
    }

    /** For a mirror that no cut covers now: releases all that it has copied, also for trims. Null if it has never followed cuts, and so holds nothing. */
    static @Nullable MirrorCut releasingAll(long nowMs, MirrorTopic mirror, MirrorPartitions local) {
        return mirror.cut() == null
                ? null
                : MirrorCut.unreached(nowMs, copiedMarks(mirror, local, Partition::copiedOffset));
    }

    private static List<Mark> copiedMarks(MirrorTopic mirror, MirrorPartitions local, ToLongFunction<Partition> start) {
        return IntStream.range(0, mirror.partitions())
                .mapToObj(number -> {
                    Partition copy = local.partition(mirror.topicId(), number);
                    long end = Math.max(copy == null ? 0 : copy.copiedOffset(), released(mirror, number));
                    return new Mark(copy == null ? 0 : start.applyAsLong(copy), end, end);
                })
                .toList();
    }
}
