package io.flotilla.client.records;

import io.flotilla.client.ClientException;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.message.InitProducerIdRequest;
import io.flotilla.wire.message.InitProducerIdResponse;
import io.flotilla.wire.message.MetadataResponse;
import io.flotilla.wire.record.Compression;
import io.flotilla.wire.record.RecordBatch;
import io.flotilla.wire.record.RecordBatchBuilder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Writes records to one topic. It batches further records while earlier batches are in flight, and retries each batch until it is
 * acknowledged. With acks=all it is idempotent (KIP-98): a retry writes nothing twice. After a write has failed with a
 * {@link ClientException}, nothing is in flight and the producer sends no more. For one thread.
 */
public final class Producer implements AutoCloseable {
    static final short ACKS_ALL = -1;

    private static final int BATCH_BYTES = 512 << 10;

    /** With acks=0 no broker would report that a batch is too large for the topic. */
    private static final int UNACKNOWLEDGED_BATCH_BYTES = 64 << 10;

    /** Limits the unfinished batches of all partitions together. */
    private static final long MAX_OPEN_BYTES = 16 << 20;

    /** About what a record takes beyond its data: its framing and its number. */
    private static final int RECORD_OVERHEAD_BYTES = 24;

    private static final long LINGER_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long POLL_NANOS = TimeUnit.MICROSECONDS.toNanos(100);

    private final KafkaClient client;
    private final String topicName;
    private final boolean transactional;
    private final int batchBytes;
    private final Compression compression;
    private final ProducePipeline pipeline;
    private Partitioner partitioner;

    /** By partition; null where there is none. */
    private final OpenBatch[] open;

    /** By partition, the sequence number of its next batch. */
    private final int[] sequences;

    private long openBytes;

    /** No record of an open batch was added before this time. */
    private long openSinceNanos;

    private ProducerIdentity identity = ProducerIdentity.NONE;

    /** A batch that still takes records. */
    private static final class OpenBatch {
        final RecordBatchBuilder builder = new RecordBatchBuilder(UnpooledByteBufAllocator.DEFAULT);
        long[] numbers = new long[8];
        long weight;

        long[] numbers() {
            return Arrays.copyOf(numbers, builder.recordCount());
        }
    }

    /**
     * Looks for the topic, and lets it be made when the cluster allows that.
     *
     * @param acks -1 for all, 1 or 0
     */
    public Producer(KafkaClient client, String topicName, short acks, Compression compression) {
        this(client, topicName, acks, compression, null);
        if (acks == ACKS_ALL) {
            becomeIdempotent();
        }
    }

    /** Writes in an open transaction, whose epoch has not written to the topic yet. */
    Producer(
            KafkaClient client,
            String topicName,
            Compression compression,
            String transactionalId,
            ProducerIdentity identity) {
        this(client, topicName, ACKS_ALL, compression, transactionalId);
        this.identity = identity;
    }

    private Producer(
            KafkaClient client, String topicName, short acks, Compression compression, String transactionalId) {
        this.transactional = transactionalId != null;
        this.client = client;
        this.topicName = topicName;
        this.batchBytes = acks == 0 ? UNACKNOWLEDGED_BATCH_BYTES : BATCH_BYTES;
        this.compression = compression;
        MetadataResponse.Topic topic = client.topic(topicName, !transactional);
        this.open = new OpenBatch[topic.partitions().size()];
        this.sequences = new int[open.length];
        this.partitioner = new Partitioner(Partitioning.JAVA, open.length, (int) System.nanoTime());
        this.pipeline = new ProducePipeline(client, topicName, topic, acks, compression, transactionalId);
    }

    private void becomeIdempotent() {
        InitProducerIdRequest request =
                InitProducerIdRequest.builder().transactionalId(null).build();
        InitProducerIdResponse response = client.retrying(() -> {
            InitProducerIdResponse answer = client.call(request, InitProducerIdResponse.class);
            client.checkProducerId(answer.errorCode(), topicName);
            return answer;
        });
        identity = ProducerIdentity.of(response);
    }

    /** Chooses how the keys of later records map to partitions. The default is {@link Partitioning#JAVA}. */
    public void partitionBy(Partitioning partitioning) {
        partitioner = new Partitioner(partitioning, open.length, (int) System.nanoTime());
    }

    /** Adds a record with the present time and no headers. */
    public void add(byte[] key, byte[] value) {
        add(new NewRecord(key, value, List.of(), null, null));
    }

    /** Adds a record that needs no number. */
    public void add(NewRecord record) {
        add(record, 0);
    }

    /**
     * Adds a record. Where it would make its partition's batch too large, that is sent before: a large record is a batch of its
     * own, and not refused because of what it came with. Blocks while the brokers are behind.
     *
     * @param number what {@link #unwritten} and {@link #inDoubt} call the record
     */
    public void add(NewRecord record, long number) {
        int bytes = record.bytes();
        if (openBytes > MAX_OPEN_BYTES) {
            sendAll();
        }
        int partition = partitionOf(record);
        int limit = Math.min(batchBytes, pipeline.maxBatchBytes());
        while (open[partition] != null && open[partition].builder.sizeInBytes() + bytes > limit) {
            finish(partition);
            pipeline.send();
            partition = partitionOf(record);
        }
        if (open[partition] == null) {
            open[partition] = new OpenBatch();
            openSinceNanos = openBytes == 0 ? System.nanoTime() : openSinceNanos;
        }
        OpenBatch batch = open[partition];
        int index = batch.builder.recordCount();
        if (index == batch.numbers.length) {
            batch.numbers = Arrays.copyOf(batch.numbers, 2 * index);
        }
        batch.numbers[index] = number;
        long timestamp = record.timestamp() == null ? System.currentTimeMillis() : record.timestamp();
        batch.builder.append(timestamp, wrap(record.key()), wrap(record.value()), record.headers());
        batch.weight += bytes + RECORD_OVERHEAD_BYTES;
        openBytes += bytes + RECORD_OVERHEAD_BYTES;
    }

    /** Adds a record that names its partition, and ends that partition's batch. The caller bounds what it adds before a flush. */
    void addAndEndBatch(NewRecord record) {
        add(record);
        finish(record.partition());
    }

    private int partitionOf(NewRecord record) {
        Integer given = record.partition();
        if (given != null && (given < 0 || given >= open.length)) {
            throw ClientException.noSuchPartition(topicName, given, open.length);
        }
        return given != null ? given : partitioner.partition(record.key());
    }

    private static ByteBuf wrap(byte[] bytes) {
        return bytes == null ? null : Unpooled.wrappedBuffer(bytes);
    }

    private void finish(int partition) {
        OpenBatch batch = open[partition];
        open[partition] = null;
        openBytes -= batch.weight;
        if (transactional) {
            batch.builder.transactional();
        }
        if (identity.id() >= 0) {
            batch.builder.producer(identity.id(), identity.epoch(), sequences[partition]);
            sequences[partition] = RecordBatch.addToSequence(sequences[partition], batch.builder.recordCount());
        }
        pipeline.add(new PendingBatch(partition, batch.builder.compression(compression), batch.numbers()));
        partitioner.nextBatch();
    }

    private void sendAll() {
        for (int partition = 0; partition < open.length && openBytes > 0; partition++) {
            if (open[partition] != null) {
                finish(partition);
            }
        }
        pipeline.send();
    }

    /** Sends everything that was added and waits for the acknowledgements. */
    public void flush() {
        sendAll();
        pipeline.await(() -> false);
    }

    /**
     * Like {@link #flush}, for a caller that has run out of input: returns early once it has more. Records wait up to 10 ms for others
     * to join their batch.
     */
    public void flushUntil(BooleanSupplier hasInput) {
        while (openBytes > 0 && System.nanoTime() - openSinceNanos < LINGER_NANOS) {
            if (hasInput.getAsBoolean()) {
                return;
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
        sendAll();
        pipeline.await(hasInput);
    }

    /** The number of the topic's partitions. */
    public int partitions() {
        return open.length;
    }

    /** Records acknowledged so far; with acks=0, records sent. */
    public long acknowledged() {
        return pipeline.acknowledged();
    }

    /** The lowest number of a record that is not acknowledged yet. Numbers must have been added in ascending order. */
    public OptionalLong firstUnacknowledged() {
        return LongStream.concat(
                        Arrays.stream(open).filter(Objects::nonNull).mapToLong(batch -> batch.numbers[0]),
                        pipeline.unacknowledged().mapToLong(batch -> batch.numbers[0]))
                .min();
    }

    /** After a failure, the numbers of the added records that no broker has, in ascending order. */
    public long[] unwritten() {
        Stream<long[]> unsent = Arrays.stream(open).filter(Objects::nonNull).map(OpenBatch::numbers);
        return sorted(Stream.concat(unsent, pending(false)));
    }

    /** After a failure, the numbers of the records that were sent but got no definite answer, in ascending order. */
    public long[] inDoubt() {
        return sorted(pending(true));
    }

    private Stream<long[]> pending(boolean inDoubt) {
        return pipeline.unacknowledged()
                .filter(batch -> batch.inDoubt == inDoubt)
                .map(batch -> batch.numbers);
    }

    private static long[] sorted(Stream<long[]> numbers) {
        return numbers.flatMapToLong(Arrays::stream).sorted().distinct().toArray();
    }

    /** Throws away what was added and not acknowledged. */
    @Override
    public void close() {
        Arrays.stream(open).filter(Objects::nonNull).forEach(batch -> batch.builder.close());
        Arrays.fill(open, null);
        pipeline.close();
    }
}
