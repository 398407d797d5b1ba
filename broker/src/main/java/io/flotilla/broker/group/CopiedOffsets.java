package io.flotilla.broker.group;

import io.flotilla.broker.coordinator.MachineRecord;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.group.classic.Group;
import io.flotilla.broker.group.classic.GroupRecords;
import io.flotilla.broker.group.classic.GroupSettings;
import io.flotilla.broker.group.offsets.CommittedOffset;
import io.flotilla.broker.group.offsets.OffsetTable;
import io.flotilla.broker.group.offsets.Origin;
import io.flotilla.broker.group.offsets.PendingOffsets;
import io.flotilla.broker.group.offsets.PositionEvent;
import io.flotilla.broker.group.offsets.PositionEvent.Mirroring;
import io.flotilla.broker.group.offsets.Positions;
import io.flotilla.broker.group.offsets.TopicPartition;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.mirror.MirrorStage;
import io.flotilla.broker.metadata.mirror.MirrorTopic;
import io.flotilla.broker.resume.Progress;
import io.flotilla.broker.resume.SafeOffset;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.CopyGroupOffsetsRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The offsets that mirror links copy from their sources. A group takes them only while this cluster does not use it, so that a link never
 * rewinds a group that has moved here. The group's own records tell that, so it holds after a failover and until the group is deleted or
 * has expired.
 */
@NullMarked
final class CopiedOffsets {
    /** An unchanged offset is rewritten this often per retention, so that most of the retention is left when its link is deleted. */
    static final int RENEWALS = 8;

    private final Map<String, Group> groups;
    private final GroupIds ids;
    private final PendingOffsets pending;
    private final GroupSettings settings;
    private final Clock clock;
    private final RecoveredOffsets recovered;
    private final Supplier<MetadataImage> metadata;

    CopiedOffsets(
            Map<String, Group> groups,
            GroupIds ids,
            PendingOffsets pending,
            GroupSettings settings,
            Clock clock,
            RecoveredOffsets recovered,
            Supplier<MetadataImage> metadata) {
        this.groups = groups;
        this.ids = ids;
        this.pending = pending;
        this.settings = settings;
        this.clock = clock;
        this.recovered = recovered;
        this.metadata = metadata;
    }

    /**
     * Stores the offsets that changed, and all of a mirror's last round, so that no delayed request can follow that. Answers NON_EMPTY_GROUP
     * for a group in use, UNKNOWN_TOPIC_ID if a topic is no unpromoted mirror, and STALE_CONTROLLER_EPOCH if a later round wrote an offset.
     */
    Outcome<ErrorCode> copy(long round, CopyGroupOffsetsRequest.Group source) {
        Group group = groups.get(source.groupId());
        boolean hasPositions = !source.offsets().isEmpty() || !source.starts().isEmpty();
        if (isUsedHere(source.groupId()) || (ids.typeOf(source.groupId()) != null && hasPositions)) {
            return Outcome.read(ErrorCode.NON_EMPTY_GROUP);
        }
        MetadataImage image = metadata.get();
        ErrorCode result = ErrorCode.NONE;
        List<MachineRecord> records = new ArrayList<>();
        for (CopyGroupOffsetsRequest.Offset each : source.offsets()) {
            MirrorTopic mirror = image.mirrors().topic(each.topicId());
            TopicInfo topic = image.topic(each.topicId());
            if (mirror == null || topic == null || !mirror.stage().copies()) {
                result = ErrorCode.UNKNOWN_TOPIC_ID;
                continue;
            }
            CommittedOffset stored = group == null ? null : group.offsets.get(topic.name(), each.partition());
            boolean known = stored != null && stored.topicId().equals(topic.id());
            SafeOffset before =
                    group != null && known ? group.offsets.safeOffset(topic.name(), each.partition()) : null;
            if (source.atCut() && before != null && before.offset() >= each.offset()) {
                continue;
            }
            SafeOffset safe = safeOffset(each, before);
            CommittedOffset offset = copyOf(
                    source.groupId(), new TopicPartition(topic.name(), topic.id(), each.partition()), each, round);
            if (!offset.equals(Positions.after(known ? stored : null, new PositionEvent.Copy(offset)))) {
                result = ErrorCode.STALE_CONTROLLER_EPOCH;
            } else if (each.last() || !isCurrent(stored, each) || !safe.equals(before)) {
                records.add(GroupRecords.copiedOffset(source.groupId(), topic.name(), each.partition(), offset, safe));
            }
        }
        return Outcome.ofMany(records, result);
    }

    private static SafeOffset safeOffset(CopyGroupOffsetsRequest.Offset source, @Nullable SafeOffset stored) {
        SafeOffset newest = new SafeOffset(source.offset(), source.metadata());
        return source.safeOffset() == SafeOffset.SAME
                ? newest
                : Progress.safe(stored, new SafeOffset(source.safeOffset(), source.safeMetadata()), newest);
    }

    /** Has no leader epoch: the source's would make consumers wait for ever for one that high. */
    private CommittedOffset copyOf(
            String groupId, TopicPartition partition, CopyGroupOffsetsRequest.Offset source, long round) {
        Group group = groups.get(groupId);
        return new CommittedOffset(
                source.offset(),
                -1,
                source.metadata(),
                clock.millis(),
                CommittedOffset.NO_EXPIRY,
                partition.topicId(),
                new Origin.Copied(round).packed(),
                recovered.term(partition).packed(),
                Offsets.knownPartitions(group == null ? new OffsetTable() : group.offsets, partition, metadata.get()),
                0,
                0);
    }

    /** Returns the event of a failover in one partition. */
    PositionEvent failover(TopicPartition partition, SafeOffset safe, long logStart, long round) {
        return new PositionEvent.Failover(safe, logStart, round, clock.millis(), recovered.term(partition));
    }

    Mirroring mirroring(UUID topicId) {
        MirrorTopic mirror = metadata.get().mirrors().topic(topicId);
        if (mirror == null) {
            return Mirroring.NONE;
        }
        return mirror.stage().copies() ? Mirroring.COPYING : Mirroring.ENDED;
    }

    /** Whether the group has made progress at the source that {@link #copy} no longer takes. */
    boolean isAhead(CopyGroupOffsetsRequest.Group source) {
        String id = source.groupId();
        // A group that was deleted here after the promotion leaves its old offsets at the source.
        long unknown = source.active() ? 0 : Long.MAX_VALUE;
        return source.promoted().stream()
                        .anyMatch(each -> each.offset() > taken(id, each.topicId(), each.partition(), unknown))
                || (isUsedHere(id)
                        && source.offsets().stream()
                                .anyMatch(each -> each.offset() > taken(id, each.topicId(), each.partition(), 0)));
    }

    /** Returns how much of the source's progress this cluster has taken. Without a handover, the group's own offset bounds that. */
    private long taken(String groupId, UUID topicId, int partition, long withoutOffset) {
        Group group = groups.get(groupId);
        TopicInfo topic = metadata.get().topic(topicId);
        CommittedOffset stored = group == null || topic == null ? null : group.offsets.get(topic.name(), partition);
        if (stored == null || !stored.isFor(topicId)) {
            return withoutOffset;
        }
        return stored.origin() instanceof Origin.TakenOver(long handover) ? handover : stored.offset();
    }

    /** Whether an offset must not expire: its link exists, or its topic still waits for a failover. */
    boolean isKept(CommittedOffset offset) {
        if (!offset.copied()) {
            return false;
        }
        MetadataImage image = metadata.get();
        MirrorTopic mirror = image.mirrors().topic(offset.topicId());
        return image.isEmpty()
                || (mirror != null
                        && (mirror.stage() != MirrorStage.PROMOTED
                                || image.mirrors().link(mirror.link()) != null));
    }

    boolean isUsedHere(String groupId) {
        Group group = groups.get(groupId);
        GroupType type = ids.typeOf(groupId);
        return (type != null && !type.isCopy(groupId)) || (group != null && isUsedHere(group));
    }

    private boolean isUsedHere(Group group) {
        return group.protocolType != null
                || !group.pending().isEmpty()
                || !pending.keys(group.id).isEmpty()
                || group.offsets.topics().values().stream()
                        .flatMap(partitions -> partitions.values().stream())
                        .anyMatch(offset -> !offset.copied());
    }

    private boolean isCurrent(@Nullable CommittedOffset stored, CopyGroupOffsetsRequest.Offset source) {
        return stored != null
                && stored.offset() == source.offset()
                && stored.metadata().equals(source.metadata())
                && stored.topicId().equals(source.topicId())
                && clock.millis() - stored.commitTimestamp()
                        < settings.offsetsRetentionMs().getAsLong() / RENEWALS;
    }
}
