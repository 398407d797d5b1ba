package io.flotilla.log.remote.format;

import io.flotilla.log.fs.Checksum;
import io.flotilla.log.remote.ObjectName;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.Origin;
import io.flotilla.log.remote.RemoteObject;
import io.flotilla.wire.record.BatchCursor;
import io.flotilla.wire.record.InvalidBatchException;
import io.flotilla.wire.record.KeptRecords;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * A copy of an object without the records below an offset. Their batches keep only their headers, as after compaction. So the copy has
 * the source's offsets, epochs, timestamps and transaction markers, and can take its place in any list.
 *
 * <p>It reads the source once to build the index, and again during the upload, so it holds only one request's bytes. Blocks.
 */
public final class ErasedCopy implements ObjectStore.Content {
    /** One pass over the source. */
    private interface Pass extends Closeable {
        /** Reads the next blocks, and checks them. */
        ByteBuffer read(List<Block> blocks) throws IOException;

        @Override
        default void close() throws IOException {}
    }

    private final Supplier<Pass> passes;
    private final String sourceKey;
    private final RemoteObject source;
    private final List<Block> sourceBlocks;
    private final long startOffset;
    private final ObjectIndex index;
    private final byte[] encodedIndex;

    /**
     * @param startOffset of the first record that stays
     * @param target the partition under whose prefix the copy goes
     * @throws CorruptObjectException if the source fails a check, or the batch around the offset is unreadable
     */
    public ErasedCopy(ObjectReader reader, RemoteObject source, long startOffset, Origin target) throws IOException {
        this(
                () -> blocks -> reader.blocks(source, blocks),
                reader.key(source),
                source,
                reader.index(source),
                startOffset,
                target);
    }

    /** Erases an object before its upload, so that the store never gets the records. */
    public ErasedCopy(PreparedObject source, long startOffset) throws IOException {
        this(
                () -> passOver(source.open()),
                source.object().copyKey(),
                source.object(),
                source.index(),
                startOffset,
                source.object().origin());
    }

    private static Pass passOver(InputStream in) {
        return new Pass() {
            @Override
            public ByteBuffer read(List<Block> blocks) throws IOException {
                return ByteBuffer.wrap(
                        in.readNBytes(blocks.stream().mapToInt(Block::length).sum()));
            }

            @Override
            public void close() throws IOException {
                in.close();
            }
        };
    }

    private ErasedCopy(
            Supplier<Pass> passes,
            String sourceKey,
            RemoteObject source,
            ObjectIndex old,
            long startOffset,
            Origin target)
            throws IOException {
        this.passes = passes;
        this.sourceKey = sourceKey;
        this.source = source;
        this.sourceBlocks = old.blocks();
        this.startOffset = startOffset;
        this.index = new ObjectIndex(target.topicId(), target.partition(), measure(), old.epochs(), old.aborted());
        this.encodedIndex = index.encode();
    }

    /** The entry of an object that is erased before its upload. */
    public RemoteObject toObject() {
        return toObject(source.origin(), source.term(), ObjectName.erasedNonce((int) source.nonce(), startOffset));
    }

    /** The copy's entry in a list. Retention counts from the source's upload. */
    public RemoteObject toObject(Origin target, int term, long nonce) {
        ObjectName name = new ObjectName(source.baseOffset(), source.endOffset(), term, nonce);
        return index.toObject(target, name, length(), source.uploadedMs());
    }

    @Override
    public long length() {
        return index.dataBytes() + encodedIndex.length;
    }

    @Override
    public InputStream open() {
        Blocks blocks = new Blocks();
        ByteBuffer end = ByteBuffer.wrap(encodedIndex);
        return new ChunkStream() {
            @Override
            ByteBuffer nextChunk() throws IOException {
                return blocks.hasNext() ? blocks.next() : end;
            }

            @Override
            public void close() throws IOException {
                blocks.close();
            }
        };
    }

    private List<Block> measure() throws IOException {
        List<Block> measured = new ArrayList<>();
        long position = 0;
        try (Blocks blocks = new Blocks()) {
            for (Block old : sourceBlocks) {
                ByteBuffer bytes = blocks.next();
                int length = bytes.remaining();
                measured.add(new Block(
                        old.baseOffset(), old.endOffset(), position, length, old.maxTimestamp(), Checksum.of(bytes)));
                position += length;
            }
        }
        return measured;
    }

    /** Produces the copy's blocks in order. */
    private final class Blocks implements Closeable {
        private final Pass pass = passes.get();

        /** The unused rest of the last request, which begins with block {@link #number}. */
        private ByteBuffer fetched = ByteBuffer.allocate(0);

        private int number;

        @Override
        public void close() throws IOException {
            pass.close();
        }

        boolean hasNext() {
            return number < sourceBlocks.size();
        }

        ByteBuffer next() throws IOException {
            Block block = sourceBlocks.get(number);
            if (!fetched.hasRemaining()) {
                int end = number + 1;
                while (end < sourceBlocks.size()
                        && sourceBlocks.get(end).endPosition() - block.position() <= ObjectScan.REQUEST_BYTES) {
                    end++;
                }
                fetched = pass.read(sourceBlocks.subList(number, end));
            }
            ByteBuffer bytes = fetched.slice(fetched.position(), block.length());
            fetched.position(fetched.position() + block.length());
            number++;
            return block.baseOffset() < startOffset ? erase(bytes) : bytes;
        }
    }

    private ByteBuffer erase(ByteBuffer block) throws CorruptObjectException {
        ByteBuf out = Unpooled.buffer();
        BatchCursor cursor = new BatchCursor().wrap(Unpooled.wrappedBuffer(block));
        try {
            while (cursor.next() == BatchCursor.Step.BATCH) {
                KeptRecords.writeFrom(cursor.batch(), startOffset, out);
            }
        } catch (InvalidBatchException e) {
            throw new CorruptObjectException(sourceKey, "has an unreadable batch: " + e.getMessage());
        }
        return out.nioBuffer();
    }
}
