package io.flotilla.broker.replica;

import io.flotilla.broker.config.Decompression;
import io.flotilla.broker.config.TopicConfig;
import io.flotilla.broker.replica.produce.ProduceResult;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.record.Compression;
import io.flotilla.wire.record.InvalidBatchException;
import io.flotilla.wire.record.NativeCodecs;
import io.flotilla.wire.record.Recompression;
import io.flotilla.wire.record.RecordBatch;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Rewrites the batches that a partition cannot store as they came. A topic's settings can make that take seconds, so it runs on workers.
 */
@NullMarked
public final class Recompressor {
    /** One task takes many small batches, because each task waits for a busy loop. These bound its time and the memory of its results. */
    static final int MAX_BATCHES_PER_TASK = 256;

    private static final int MAX_BYTES_PER_TASK = 1 << 20;

    /** Has either a batch, which the receiver owns, or a refusal. */
    record Result(@Nullable ByteBuf batch, @Nullable ProduceResult refusal) {}

    private Recompressor() {}

    /**
     * Returns a copy of the batch, in its own codec, whose records are numbered from 0.
     *
     * @throws InvalidBatchException if the batch does not decompress or its new form is too large
     */
    public static ByteBuf renumber(ByteBuf records, ReplicaView replica) {
        RecordBatch batch = new RecordBatch().wrap(records, records.readerIndex());
        return rewrite(batch, batch.compression(), batch.compression().defaultLevel(), replica);
    }

    /** Whether the batch has another codec than the topic's {@code compression.type}. */
    static boolean isNeeded(ByteBuf records, TopicConfig config) {
        return config.compression() != null
                && new RecordBatch().wrap(records, records.readerIndex()).compressionId()
                        != config.compression().id();
    }

    /** Returns the results for the first batches, at least one. Takes over all of them. */
    static List<Result> toTopicCodec(List<ByteBuf> batches, ReplicaView replica) {
        List<Result> results = new ArrayList<>();
        long bytes = 0;
        for (ByteBuf records : batches) {
            if (bytes < MAX_BYTES_PER_TASK) {
                Result result = toTopicCodec(records, replica);
                results.add(result);
                // The buffer of a copy is as large as its decompressed records, or larger than this limit.
                bytes += result.batch() == null
                        ? MAX_BYTES_PER_TASK
                        : result.batch().capacity();
            }
            records.release();
        }
        return results;
    }

    private static Result toTopicCodec(ByteBuf records, ReplicaView replica) {
        TopicConfig config = replica.config();
        if (!isNeeded(records, config)) {
            // The setting has changed while the batch waited.
            return new Result(records.retain(), null);
        }
        try {
            RecordBatch batch = new RecordBatch().wrap(records, records.readerIndex());
            return new Result(rewrite(batch, config.compression(), config.compressionLevel(), replica), null);
        } catch (InvalidBatchException e) {
            return new Result(null, ProduceResult.failed(ErrorCode.of(e.fault().kafkaCode()), e.getMessage()));
        } catch (OutOfMemoryError e) {
            // Memory outside the heap is bounded, and clients retry this error.
            return new Result(null, ProduceResult.failed(ErrorCode.KAFKA_STORAGE_ERROR, e.getMessage()));
        } catch (LinkageError e) {
            return new Result(null, codecUnavailable(e));
        } catch (RuntimeException e) {
            // The partition's later batches wait for this result.
            return new Result(null, ProduceResult.failed(ErrorCode.UNKNOWN_SERVER_ERROR, "cannot recompress: " + e));
        }
    }

    /** Returns the refusal of a batch that needs a codec whose native library does not load. */
    public static ProduceResult codecUnavailable(LinkageError error) {
        return ProduceResult.failed(ErrorCode.UNSUPPORTED_COMPRESSION_TYPE, NativeCodecs.explain(error));
    }

    private static ByteBuf rewrite(RecordBatch batch, Compression codec, int level, ReplicaView replica) {
        return Recompression.recompress(
                replica.allocator(),
                batch,
                codec,
                level,
                Decompression.USUAL_BATCH_BYTES,
                replica.limits().maxMessageBytes());
    }
}
