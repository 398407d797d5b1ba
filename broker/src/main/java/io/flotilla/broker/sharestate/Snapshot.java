package io.flotilla.broker.sharestate;

import io.flotilla.broker.coordinator.MachineRecord;
import io.flotilla.wire.message.MalformedMessageException;
import io.flotilla.wire.message.ShareSnapshotValue;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.List;

/**
 * A share partition's state with what fences its writers: a value of {@code __share_group_state}.
 *
 * @param createdMs tells this share partition from an earlier, deleted one with the same key
 * @param topicPartitions how many partitions the topic had at {@code createdMs}; 0 if unknown
 * @param stateEpoch rises with each read and each reset, so it names the one writer
 * @param sequence rises by one with each write of that writer, and may wrap around
 * @param leaderEpoch the highest term in which the partition's leader has read the state; -1 before the first read
 * @param copyRound the round of the mirror link that wrote the state; 0 once a leader has read it or an administrator has reset it
 */
record Snapshot(
        long createdMs,
        int topicPartitions,
        int stateEpoch,
        int sequence,
        int leaderEpoch,
        ShareState state,
        long copyRound) {
    private static final short VERSION = 0;

    static Snapshot created(long nowMs, int topicPartitions, ShareState state) {
        return new Snapshot(nowMs, topicPartitions, 0, 0, -1, state, 0);
    }

    Snapshot readIn(int term) {
        return new Snapshot(createdMs, topicPartitions, stateEpoch + 1, 0, term, state, 0);
    }

    Snapshot resetTo(long startOffset) {
        return copiedIn(0, startOffset);
    }

    Snapshot copiedIn(long round, long startOffset) {
        return new Snapshot(
                createdMs, topicPartitions, stateEpoch + 1, 0, leaderEpoch, ShareState.startingAt(startOffset), round);
    }

    Snapshot next(ShareState written) {
        return new Snapshot(createdMs, topicPartitions, stateEpoch, sequence + 1, leaderEpoch, written, 0);
    }

    boolean hasSameWriter(Snapshot other) {
        return createdMs == other.createdMs && stateEpoch == other.stateEpoch;
    }

    byte[] encode(long nowMs) {
        List<ShareSnapshotValue.Batch> batches = state.ranges().stream()
                .map(range -> new ShareSnapshotValue.Batch(
                        range.firstOffset(), range.lastOffset(), range.state().code(), (short) range.deliveryCount()))
                .toList();
        ShareSnapshotValue value = ShareSnapshotValue.builder()
                .createTimestamp(createdMs)
                .topicPartitions(topicPartitions)
                .copyRound(copyRound)
                .writeTimestamp(nowMs)
                .stateEpoch(stateEpoch)
                .snapshotEpoch(sequence)
                .leaderEpoch(leaderEpoch)
                .startOffset(state.startOffset())
                .deliveryCompleteCount((int) Math.min(state.finishedCount(), Integer.MAX_VALUE))
                .stateBatches(batches)
                .build();
        return MachineRecord.encode(VERSION, value, VERSION);
    }

    static Snapshot decode(byte[] bytes) {
        return decode(Unpooled.wrappedBuffer(bytes));
    }

    /** Throws {@link MalformedMessageException}, or {@link IllegalArgumentException} for ranges that contradict each other. */
    static Snapshot decode(ByteBuf in) {
        ShareSnapshotValue value = ShareSnapshotValue.read(in, in.readShort());
        List<StateRange> ranges = value.stateBatches().stream()
                .map(batch -> new StateRange(
                        batch.firstOffset(),
                        batch.lastOffset(),
                        DeliveryState.of(batch.deliveryState()),
                        batch.deliveryCount()))
                .toList();
        return new Snapshot(
                value.createTimestamp(),
                value.topicPartitions(),
                value.stateEpoch(),
                value.snapshotEpoch(),
                value.leaderEpoch(),
                new ShareState(value.startOffset(), ranges),
                value.copyRound());
    }
}
