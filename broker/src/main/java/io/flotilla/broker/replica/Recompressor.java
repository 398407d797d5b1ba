package io.flotilla.broker.replica;

import io.flotilla.broker.config.TopicConfig;
import io.flotilla.wire.record.BatchFault;
import io.flotilla.wire.record.Compression;
import io.flotilla.wire.record.InvalidBatchException;
import io.flotilla.wire.record.Recompression;
import io.flotilla.wire.record.RecordBatch;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.NullMarked;

/**
 * Rewrites the few batches that a partition cannot store as they came. Methods throw {@link InvalidBatchException} if the batch does not
 * decompress or its new form is too large. Any thread.
 */
@NullMarked
public final class Recompressor {
    private Recompressor() {}

    /** Returns a copy of the batch, in its own codec, whose records are numbered from 0. */
    public static ByteBuf renumber(ByteBuf records, ReplicaView replica) {
        RecordBatch batch = new RecordBatch().wrap(records, records.readerIndex());
        return rewrite(batch, batch.compression(), batch.compression().defaultLevel(), replica);
    }

    /** Returns the batch in the topic's {@code compression.type}. Takes over the given one, also when it throws. */
    static ByteBuf toTopicCodec(ByteBuf records, ReplicaView replica) {
        TopicConfig config = replica.config();
        if (config.compression() == null) {
            return records;
        }
        RecordBatch batch = new RecordBatch().wrap(records, records.readerIndex());
        if (batch.compressionId() == config.compression().id()) {
            return records;
        }
        try {
            return rewrite(batch, config.compression(), config.compressionLevel(), replica);
        } finally {
            records.release();
        }
    }

    private static ByteBuf rewrite(RecordBatch batch, Compression codec, int level, ReplicaView replica) {
        ByteBuf stored =
                Recompression.recompress(replica.allocator(), batch, codec, level, Compression.MAX_BUFFERED_BYTES);
        int size = stored.readableBytes();
        int maxBytes = replica.limits().maxMessageBytes();
        if (size > maxBytes) {
            stored.release();
            throw new InvalidBatchException(
                    BatchFault.TOO_LARGE,
                    "batch of " + size + " bytes as " + codec + ", max.message.bytes is " + maxBytes);
        }
        return stored;
    }
}
