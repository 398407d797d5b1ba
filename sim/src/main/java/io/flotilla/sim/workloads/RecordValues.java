package io.flotilla.sim.workloads;

import io.flotilla.sim.world.HeapAllocator;
import io.flotilla.wire.record.RecordBatchBuilder;
import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.NullMarked;

/** Draws record values. Some resemble what recovery looks for: sectors that were never written, and the log's next batch. */
@NullMarked
final class RecordValues {

    private static final int LARGE_ONE_IN = 24;

    /** Of all large values in a batch, which must fit the smallest segment. */
    private static final int MAX_BATCH_BYTES = 8 << 10;

    private static final int MAX_PART_BYTES = 1_500;

    private RecordValues() {}

    /**
     * Returns the value for all records of a batch.
     *
     * @param nextOffset about where the log will end after that batch
     */
    static byte[] draw(int records, long nextOffset, RandomGenerator random) {
        if (random.nextInt(LARGE_ONE_IN) > 0) {
            return new byte[20 + random.nextInt(200)];
        }
        ByteBuffer value = ByteBuffer.allocate(random.nextInt(MAX_PART_BYTES, MAX_BATCH_BYTES) / records);
        while (value.hasRemaining()) {
            byte[] part = switch (random.nextInt(3)) {
                case 0 -> new byte[random.nextInt(MAX_PART_BYTES)];
                case 1 -> noise(random);
                default -> batch(nextOffset + random.nextInt(3), random);
            };
            value.put(part, 0, Math.min(part.length, value.remaining()));
        }
        return value.array();
    }

    private static byte[] noise(RandomGenerator random) {
        byte[] bytes = new byte[random.nextInt(MAX_PART_BYTES / 4)];
        random.nextBytes(bytes);
        return bytes;
    }

    private static byte[] batch(long baseOffset, RandomGenerator random) {
        try (RecordBatchBuilder builder = new RecordBatchBuilder(HeapAllocator.INSTANCE)) {
            ByteBuf batch = builder.baseOffset(baseOffset)
                    .partitionLeaderEpoch(1 + random.nextInt(3))
                    .append(0, "nested", "never produced")
                    .build();
            byte[] bytes = new byte[batch.readableBytes()];
            batch.readBytes(bytes).release();
            return bytes;
        }
    }
}
