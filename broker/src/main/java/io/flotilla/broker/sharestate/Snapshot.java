package io.flotilla.broker.sharestate;

import io.flotilla.broker.coordinator.MachineRecord;
import io.flotilla.broker.internaltopic.PositionTerm;
import io.flotilla.wire.message.MalformedMessageException;
import io.flotilla.wire.message.ShareSnapshotValue;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import org.jspecify.annotations.Nullable;

/**
 * A share partition's state with what fences its writers: a value of {@code __share_group_state}.
 *
 * @param createdMs tells this share partition from an earlier, deleted one with the same key
 * @param topicPartitions how many partitions the topic had at {@code createdMs}; 0 if unknown
 * @param stateEpoch rises with each read and each reset, so it names the one writer
 * @param sequence rises by one with each write of that writer, and may wrap around
 * @param leaderEpoch the highest term in which the partition's leader has read the state; -1 before the first read
 * @param copyRound the round of the mirror link that wrote the state; 0 once a leader has read it or an administrator has reset it
 * @param ahead of a {@linkplain CopiedStates copy}: the newest state, if that differs from {@code state}
 * @param term the partition's term when the state was last read or set, by which a coordinator notices a later recovery; see {@code Recoveries}
 * @param storedMs when a decoded snapshot was written, in milliseconds since the epoch
 */
record Snapshot(
        long createdMs,
        int topicPartitions,
        int stateEpoch,
        int sequence,
        int leaderEpoch,
        ShareState state,
        long copyRound,
        @Nullable ShareState ahead,
        PositionTerm term,
        long storedMs) {
    static Snapshot created(long nowMs, int topicPartitions, ShareState state) {
        return new Snapshot(nowMs, topicPartitions, 0, 0, -1, state, 0, null, PositionTerm.unknown(), nowMs);
    }

    Snapshot readIn(int leaderTerm) {
        return new Snapshot(
                createdMs,
                topicPartitions,
                stateEpoch + 1,
                0,
                leaderTerm,
                state,
                0,
                null,
                new PositionTerm.Led(leaderTerm),
                storedMs);
    }

    Snapshot resetTo(long startOffset) {
        ShareState reset = ShareState.startingAt(startOffset);
        return copiedIn(0, reset, reset);
    }

    Snapshot copiedIn(long round, ShareState safe, ShareState newest) {
        return new Snapshot(
                createdMs,
                topicPartitions,
                stateEpoch + 1,
                0,
                leaderEpoch,
                safe,
                round,
                newest.equals(safe) ? null : newest,
                term,
                storedMs);
    }

    Snapshot inTerm(PositionTerm newTerm) {
        return new Snapshot(
                createdMs,
                topicPartitions,
                stateEpoch,
                sequence,
                leaderEpoch,
                state,
                copyRound,
                ahead,
                newTerm,
                storedMs);
    }

    /** Returns the snapshot for a log whose records changed from {@code endOffset} on. A restore may also have lowered the log's term. */
    Snapshot limitedTo(long endOffset, PositionTerm newTerm) {
        ShareState safe = state.before(endOffset);
        ShareState newest = newest().before(endOffset);
        return new Snapshot(
                createdMs,
                topicPartitions,
                stateEpoch + 1,
                0,
                Math.min(leaderEpoch, newTerm.number()),
                safe,
                copyRound,
                newest.equals(safe) ? null : newest,
                newTerm,
                storedMs);
    }

    ShareState newest() {
        return ahead == null ? state : ahead;
    }

    Snapshot next(ShareState written) {
        return new Snapshot(
                createdMs, topicPartitions, stateEpoch, sequence + 1, leaderEpoch, written, 0, null, term, storedMs);
    }

    boolean hasSameWriter(Snapshot other) {
        return createdMs == other.createdMs && stateEpoch == other.stateEpoch;
    }

    byte[] encode(long nowMs) {
        ShareSnapshotValue value = state.toValue()
                .createTimestamp(createdMs)
                .topicPartitions(topicPartitions)
                .copyRound(copyRound)
                .partitionTerm(term.packed())
                .writeTimestamp(nowMs)
                .stateEpoch(stateEpoch)
                .snapshotEpoch(sequence)
                .leaderEpoch(leaderEpoch)
                .deliveryCompleteCount((int) Math.min(state.finishedCount(), Integer.MAX_VALUE))
                .newest(ahead == null ? null : ahead.encode())
                .build();
        return MachineRecord.encode(ShareState.VERSION, value, ShareState.VERSION);
    }

    static Snapshot decode(byte[] bytes) {
        return decode(Unpooled.wrappedBuffer(bytes));
    }

    /** Throws {@link MalformedMessageException}, or {@link IllegalArgumentException} for ranges that contradict each other. */
    static Snapshot decode(ByteBuf in) {
        ShareSnapshotValue value = ShareSnapshotValue.read(in, in.readShort());
        return new Snapshot(
                value.createTimestamp(),
                value.topicPartitions(),
                value.stateEpoch(),
                value.snapshotEpoch(),
                value.leaderEpoch(),
                ShareState.of(value),
                value.copyRound(),
                value.newest() == null ? null : ShareState.decode(value.newest()),
                PositionTerm.unpack(value.partitionTerm()),
                value.writeTimestamp());
    }
}
