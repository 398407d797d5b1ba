package io.flotilla.broker.sharestate;

import io.flotilla.broker.coordinator.MachineRecord;
import io.flotilla.broker.resume.Progress;
import io.flotilla.wire.message.MalformedMessageException;
import io.flotilla.wire.message.ShareSnapshotValue;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.List;

/**
 * The whole durable state of a share partition.
 *
 * @param startOffset every record below it is finished; -1 while the group has no position in the partition
 * @param ranges ascending, disjoint and not below the start offset. An offset in no range is available and was never delivered.
 */
public record ShareState(long startOffset, List<StateRange> ranges) implements Progress<ShareState> {
    /** The state before the partition's leader or an administrator has chosen a start offset. */
    public static final ShareState UNSTARTED = new ShareState(-1, List.of());

    static final short VERSION = 0;

    public ShareState {
        ranges = List.copyOf(ranges);
        long next = startOffset;
        for (StateRange range : ranges) {
            if (range.firstOffset() < next) {
                throw new IllegalArgumentException(range + " starts below offset " + next);
            }
            next = range.lastOffset() + 1;
        }
    }

    /** Returns the state of a group that starts at an offset. */
    public static ShareState startingAt(long offset) {
        return new ShareState(offset, List.of());
    }

    public boolean isStarted() {
        return startOffset >= 0;
    }

    /** Counts the finished offsets above the start offset, which are no part of the lag. */
    public long finishedCount() {
        return finished().stream().mapToLong(StateRange::size).sum();
    }

    /** Counts all finished offsets of the partition, from offset 0. */
    public long finishedTotal() {
        return Math.max(0, startOffset) + finishedCount();
    }

    private List<StateRange> finished() {
        return ranges.stream().filter(range -> range.state().isFinished()).toList();
    }

    @Override
    public boolean includes(ShareState other) {
        List<StateRange> own = finished();
        int index = 0;
        for (StateRange range : other.finished()) {
            long next = Math.max(range.firstOffset(), startOffset);
            while (next <= range.lastOffset()) {
                if (index == own.size() || own.get(index).firstOffset() > next) {
                    return false;
                } else if (own.get(index).lastOffset() < next) {
                    index++;
                } else {
                    next = own.get(index).lastOffset() + 1;
                }
            }
        }
        return startOffset >= other.startOffset;
    }

    /** Only a seek gives two states of which neither includes the other, and a seek forgets all ranges. */
    @Override
    public ShareState limitedTo(ShareState other) {
        if (includes(other)) {
            return other;
        }
        return other.includes(this) ? this : startingAt(Math.min(startOffset, other.startOffset));
    }

    /** Returns the state for a log that ends at an offset. Later offsets will name other records. */
    public ShareState before(long endOffset) {
        return new ShareState(
                Math.min(startOffset, endOffset),
                ranges.stream()
                        .filter(range -> range.firstOffset() < endOffset)
                        .map(range -> range.lastOffset() < endOffset
                                ? range
                                : new StateRange(
                                        range.firstOffset(), endOffset - 1, range.state(), range.deliveryCount()))
                        .toList());
    }

    /** Returns a value of {@code __share_group_state} that holds only this state. */
    public byte[] encode() {
        return MachineRecord.encode(VERSION, toValue().build(), VERSION);
    }

    /** Throws {@link MalformedMessageException}, or {@link IllegalArgumentException} for ranges that contradict each other. */
    public static ShareState decode(byte[] bytes) {
        ByteBuf in = Unpooled.wrappedBuffer(bytes);
        return of(ShareSnapshotValue.read(in, in.readShort()));
    }

    ShareSnapshotValue.Builder toValue() {
        return ShareSnapshotValue.builder()
                .startOffset(startOffset)
                .stateBatches(ranges.stream()
                        .map(range -> new ShareSnapshotValue.Batch(
                                range.firstOffset(),
                                range.lastOffset(),
                                range.state().code(),
                                (short) range.deliveryCount()))
                        .toList());
    }

    static ShareState of(ShareSnapshotValue value) {
        return new ShareState(
                value.startOffset(),
                value.stateBatches().stream()
                        .map(batch -> new StateRange(
                                batch.firstOffset(),
                                batch.lastOffset(),
                                DeliveryState.of(batch.deliveryState()),
                                batch.deliveryCount()))
                        .toList());
    }
}
