package io.flotilla.log.remote.format;

import io.flotilla.log.fs.Checksum;
import io.flotilla.log.index.AbortedTransaction;
import io.flotilla.log.remote.ObjectName;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.Origin;
import io.flotilla.log.remote.RemoteObject;
import io.flotilla.wire.record.BatchCursor;
import io.flotilla.wire.record.RecordBatch;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * A tiered object with the batches of another up to an offset, and more aborted transactions in its index. It streams the batches from the
 * store.
 */
public final class AbortingCopy implements ObjectStore.Content {
    private final ObjectStore store;
    private final String sourceKey;
    private final long streamedBytes;

    /** The last block if it is shorter than the source's, and the index. */
    private final byte[] rest;

    private AbortingCopy(ObjectStore store, String sourceKey, long streamedBytes, byte[] rest) {
        this.store = store;
        this.sourceKey = sourceKey;
        this.streamedBytes = streamedBytes;
        this.rest = rest;
    }

    /**
     * Stores the copy under another partition's prefix, with those of the aborts that overlap it. Blocks.
     *
     * @param endOffset of the copy; above the source's base offset, and at most its end offset
     */
    public static RemoteObject put(
            ObjectStore store, RemoteObject source, long endOffset, Origin target, List<AbortedTransaction> aborts)
            throws IOException {
        ObjectReader reader = new ObjectReader(store);
        ObjectIndex old = reader.index(source);
        List<Block> blocks = new ArrayList<>(old.blocks().subList(0, old.blockAt(endOffset)));
        long streamedBytes = blocks.stream().mapToLong(Block::length).sum();
        ByteBuf rest = Unpooled.buffer();
        if (blocks.isEmpty() || blocks.getLast().endOffset() < endOffset) {
            blocks.add(shorten(reader, source, old.blocks().get(blocks.size()), endOffset, rest));
        }
        List<AbortedTransaction> all = Stream.concat(old.aborted().stream(), aborts.stream())
                .sorted(Comparator.comparingLong(AbortedTransaction::firstOffset))
                .toList();
        ObjectIndex index = new ObjectIndex(
                target.topicId(),
                target.partition(),
                blocks,
                old.epochs().stream()
                        .filter(start -> start.offset() < endOffset)
                        .toList(),
                ObjectIndex.overlapping(all, source.baseOffset(), endOffset));
        AbortingCopy content = new AbortingCopy(
                store, source.key(), streamedBytes, ByteBufUtil.getBytes(rest.writeBytes(index.encode())));
        ObjectName name = new ObjectName(source.baseOffset(), endOffset, source.term(), source.nonce());
        RemoteObject copy = index.toObject(target, name, content.length(), source.uploadedMs());
        store.put(copy.key(), content);
        return copy;
    }

    /** Writes a block's batches below an offset, and returns the block that they make. */
    private static Block shorten(ObjectReader reader, RemoteObject source, Block block, long endOffset, ByteBuf out)
            throws IOException {
        ByteBuffer bytes = new Piece.Batches(block.endOffset(), reader.blocks(source, List.of(block)), List.of())
                .between(block.baseOffset(), endOffset)
                .bytes();
        out.writeBytes(bytes.duplicate());
        long maxTimestamp = RecordBatch.NO_TIMESTAMP;
        BatchCursor cursor = new BatchCursor().wrap(Unpooled.wrappedBuffer(bytes));
        while (cursor.next() == BatchCursor.Step.BATCH) {
            maxTimestamp = Math.max(maxTimestamp, cursor.batch().maxTimestamp());
        }
        return new Block(
                block.baseOffset(), endOffset, block.position(), bytes.remaining(), maxTimestamp, Checksum.of(bytes));
    }

    @Override
    public long length() {
        return streamedBytes + rest.length;
    }

    @Override
    public InputStream open() {
        return new Bytes();
    }

    private final class Bytes extends ChunkStream {
        private long position;

        @Override
        ByteBuffer nextChunk() throws IOException {
            ByteBuffer chunk = position < streamedBytes
                    ? store.get(sourceKey, position, (int) Math.min(ObjectScan.REQUEST_BYTES, streamedBytes - position))
                    : ByteBuffer.wrap(rest).position((int) (position - streamedBytes));
            position += chunk.remaining();
            return chunk;
        }
    }
}
