package io.flotilla.client.queues;

import io.flotilla.client.TopicPartition;
import io.flotilla.client.admin.Configs;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.records.NewRecord;
import io.flotilla.client.records.Partitioner;
import io.flotilla.client.records.Partitioning;
import io.flotilla.client.records.TransactionalProducer;
import io.flotilla.wire.record.Compression;
import io.flotilla.wire.record.Record;
import io.flotilla.wire.record.RecordBatchBuilder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A topic that a redrive writes to.
 *
 * @param retentionBytes for each partition; negative without a limit
 */
record RedriveTarget(String topic, int partitions, int maxMessageBytes, long retentionBytes, boolean compacted) {
    static RedriveTarget of(KafkaClient client, String topic) {
        Map<String, String> settings = new Configs(client).values(Configs.Resource.TOPIC, topic);
        return new RedriveTarget(
                topic,
                client.topic(topic, false).partitions().size(),
                Integer.parseInt(Objects.requireNonNull(settings.get("max.message.bytes"))),
                Long.parseLong(settings.getOrDefault("retention.bytes", "-1")),
                settings.getOrDefault("cleanup.policy", "").contains("compact"));
    }

    /** A job returns to its own partition; in another topic its key chooses. It gets the present time, so its retention starts again. */
    NewRecord place(Record job, TopicPartition source, Partitioning partitioning) {
        byte[] key = job.key() == null ? null : ByteBufUtil.getBytes(job.key());
        byte[] value = job.value() == null ? null : ByteBufUtil.getBytes(job.value());
        int partition = source.topic().equals(topic) && source.partition() < partitions
                ? source.partition()
                : new Partitioner(partitioning, partitions, source.partition()).partition(key);
        return new NewRecord(key, value, job.headers(), partition, null);
    }

    /** A job may have fitted only because its producer compressed it. Every client reads gzip. */
    TransactionalProducer.Write write(List<NewRecord> jobs) {
        boolean fit = jobs.stream().allMatch(job -> fits(job, Compression.NONE));
        return new TransactionalProducer.Write(topic, jobs, fit ? Compression.NONE : Compression.GZIP);
    }

    boolean takes(NewRecord job) {
        return fits(job, Compression.NONE) || fits(job, Compression.GZIP);
    }

    /** Whether so many bytes of waiting jobs leave a partition as much again before retention deletes the first. */
    boolean keeps(long bytes) {
        return retentionBytes < 0 || bytes <= retentionBytes / 2;
    }

    private boolean fits(NewRecord job, Compression compression) {
        return bytes(job, compression) <= maxMessageBytes;
    }

    /** Returns the size of a batch with only this job. */
    static int bytes(NewRecord job, Compression compression) {
        try (RecordBatchBuilder builder = new RecordBatchBuilder(UnpooledByteBufAllocator.DEFAULT)) {
            ByteBuf batch = builder.compression(compression)
                    .append(0, wrap(job.key()), wrap(job.value()), job.headers())
                    .build();
            int bytes = batch.readableBytes();
            batch.release();
            return bytes;
        }
    }

    private static @Nullable ByteBuf wrap(byte @Nullable [] bytes) {
        return bytes == null ? null : Unpooled.wrappedBuffer(bytes);
    }
}
