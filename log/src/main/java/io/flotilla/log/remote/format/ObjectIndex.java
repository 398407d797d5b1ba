package io.flotilla.log.remote.format;

import io.flotilla.log.fs.Checksum;
import io.flotilla.log.index.AbortedTransaction;
import io.flotilla.log.remote.EpochStart;
import io.flotilla.log.remote.ObjectName;
import io.flotilla.log.remote.Origin;
import io.flotilla.log.remote.RemoteObject;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/**
 * The end of an object: everything a reader needs besides the batches. Immutable.
 *
 * @param blocks at least one, in order and without gaps
 * @param epochs where each leader epoch of its records starts, oldest first
 * @param aborted the aborted transactions that overlap the object, by first offset. They may start or end outside it.
 */
public record ObjectIndex(
        UUID topicId, int partition, List<Block> blocks, List<EpochStart> epochs, List<AbortedTransaction> aborted) {
    /** The last bytes of every object: the index's length, version, CRC and magic number. */
    static final int TRAILER_BYTES = 14;

    private static final int MAGIC = 0x464c4f42; // "FLOB"
    private static final short VERSION = 1;
    private static final int CRC_AND_MAGIC_BYTES = 8;

    public ObjectIndex {
        blocks = List.copyOf(blocks);
        epochs = List.copyOf(epochs);
        aborted = List.copyOf(aborted);
    }

    public long baseOffset() {
        return blocks.get(0).baseOffset();
    }

    public long endOffset() {
        return blocks.getLast().endOffset();
    }

    /** Bytes of all batches, which is where the index starts. */
    public long dataBytes() {
        return blocks.getLast().endPosition();
    }

    /** The largest timestamp, or -1. */
    public long maxTimestamp() {
        return blocks.stream().mapToLong(Block::maxTimestamp).max().orElseThrow();
    }

    /** Describes the object that has this index, for a list that lacks it. */
    public RemoteObject toObject(Origin origin, ObjectName name, long size, long uploadedMs) {
        return new RemoteObject(
                origin,
                name.baseOffset(),
                name.endOffset(),
                name.term(),
                name.nonce(),
                size,
                (int) (size - dataBytes()),
                maxTimestamp(),
                uploadedMs);
    }

    /** The number of the first block that ends after an offset; the number of blocks if none does. */
    public int blockAt(long offset) {
        int low = 0;
        int high = blocks.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (blocks.get(middle).endOffset() <= offset) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** The aborted transactions that start below {@code toOffset} and whose marker is at or above {@code fromOffset}. */
    public List<AbortedTransaction> abortedBetween(long fromOffset, long toOffset) {
        return overlapping(aborted, fromOffset, toOffset);
    }

    /**
     * Whether this object and the next agree on the aborted transactions that span both. If not, a restore or a forced recovery has lost
     * an abort marker between them. The producer id may commit later, so neither a fetch nor a merge may join the two.
     */
    public boolean isContinuedBy(ObjectIndex next) {
        long border = endOffset();
        return next.baseOffset() == border
                && Set.copyOf(abortedBetween(border, border)).equals(Set.copyOf(next.abortedBetween(border, border)));
    }

    static List<AbortedTransaction> overlapping(List<AbortedTransaction> all, long fromOffset, long toOffset) {
        return all.stream()
                .filter(each -> each.firstOffset() < toOffset && each.markerOffset() >= fromOffset)
                .toList();
    }

    byte[] encode() {
        ByteBuf out = Unpooled.buffer();
        out.writeLong(topicId.getMostSignificantBits()).writeLong(topicId.getLeastSignificantBits());
        out.writeInt(partition).writeLong(baseOffset());
        out.writeInt(blocks.size());
        for (Block block : blocks) {
            out.writeLong(block.endOffset()).writeInt(block.length());
            out.writeLong(block.maxTimestamp()).writeInt(block.crc());
        }
        out.writeInt(epochs.size());
        for (EpochStart start : epochs) {
            out.writeInt(start.epoch()).writeLong(start.offset());
        }
        out.writeInt(aborted.size());
        for (AbortedTransaction each : aborted) {
            out.writeLong(each.producerId()).writeLong(each.firstOffset()).writeLong(each.markerOffset());
        }
        out.writeInt(out.writerIndex() + TRAILER_BYTES).writeShort(VERSION);
        out.writeInt(Checksum.of(out.nioBuffer())).writeInt(MAGIC);
        return ByteBufUtil.getBytes(out);
    }

    /** The length of the index, trailer included, according to the last bytes of an object. */
    static int lengthFrom(String key, ByteBuffer end) throws CorruptObjectException {
        if (end.remaining() < TRAILER_BYTES || end.getInt(end.limit() - Integer.BYTES) != MAGIC) {
            throw new CorruptObjectException(key, "does not end with an index");
        }
        return end.getInt(end.limit() - TRAILER_BYTES);
    }

    public static ObjectIndex decode(String key, ByteBuffer bytes) throws CorruptObjectException {
        int length = lengthFrom(key, bytes);
        ByteBuf in = Unpooled.wrappedBuffer(bytes);
        int covered = in.readableBytes() - CRC_AND_MAGIC_BYTES;
        if (length != in.readableBytes() || in.getInt(covered) != Checksum.of(in.nioBuffer(0, covered))) {
            throw new CorruptObjectException(key, "has an index that fails its CRC");
        }
        short version = in.getShort(covered - Short.BYTES);
        if (version != VERSION) {
            throw new CorruptObjectException(
                    key, "has format version " + version + ", and this release reads only version " + VERSION);
        }
        try {
            ObjectIndex index = readFields(in.writerIndex(length - TRAILER_BYTES));
            if (index.blocks.isEmpty()) {
                throw new CorruptObjectException(key, "has an index without blocks");
            }
            return index;
        } catch (IndexOutOfBoundsException e) {
            throw new CorruptObjectException(key, "has an index that ends early");
        }
    }

    private static ObjectIndex readFields(ByteBuf in) {
        UUID topicId = new UUID(in.readLong(), in.readLong());
        int partition = in.readInt();
        long offset = in.readLong();
        long position = 0;
        List<Block> blocks = new ArrayList<>();
        for (int count = in.readInt(); count > 0; count--) {
            Block block = new Block(offset, in.readLong(), position, in.readInt(), in.readLong(), in.readInt());
            blocks.add(block);
            offset = block.endOffset();
            position = block.endPosition();
        }
        List<EpochStart> epochs = new ArrayList<>();
        for (int count = in.readInt(); count > 0; count--) {
            epochs.add(new EpochStart(in.readInt(), in.readLong()));
        }
        List<AbortedTransaction> aborted = new ArrayList<>();
        for (int count = in.readInt(); count > 0; count--) {
            aborted.add(new AbortedTransaction(in.readLong(), in.readLong(), in.readLong()));
        }
        return new ObjectIndex(topicId, partition, blocks, epochs, aborted);
    }
}
