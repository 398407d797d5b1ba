package io.flotilla.itests.memory;

import static io.flotilla.itests.memory.FloodedCluster.TIMEOUT_MS;
import static io.flotilla.itests.memory.FloodedCluster.WIDE;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.flotilla.broker.memory.Pool;
import io.flotilla.client.connection.BrokerConnection;
import io.flotilla.itests.harness.Await;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ProduceRequest;
import io.flotilla.wire.message.ProduceResponse;
import io.flotilla.wire.record.Compression;
import io.flotilla.wire.record.RecordBatchBuilder;
import io.flotilla.wire.record.RecordHeader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Stores batches that take far more heap than disk once a broker opens or tracks them. */
final class RecordFloods {
    static final String EXTREME = "extreme";

    private static final String COMPACTED = "compacted";
    private static final int HEADERS = 8_000_000;
    private static final int LARGE_VALUE_BYTES = 24 << 20;
    private static final int KEYS_PER_BATCH = 100_000;

    private static final int KEY_BATCHES = 4;

    /** Less than a producer takes in a partition. */
    private static final int PRODUCER_BYTES = 150;

    private RecordFloods() {}

    /** Partitions 0 to 2 start with a record of millions of headers, and the others with one huge value. */
    static void extremeBatches(FloodedCluster cluster) throws Exception {
        ByteBuf headers = manyHeaders();
        ByteBuf value = gzip(batch -> batch.append(System.currentTimeMillis(), null, new byte[LARGE_VALUE_BYTES]));
        cluster.flood(
                1,
                1,
                ErrorCode.POLICY_VIOLATION,
                (to, broker, n) -> produce(cluster, to, broker, EXTREME, partition -> partition < 3 ? headers : value));
    }

    /** Every other batch repeats its keys, so that the cleaner must rewrite batches as well as index them. */
    static void compressibleKeys(FloodedCluster cluster) throws Exception {
        cluster.createTopic(
                COMPACTED,
                3,
                Map.of("cleanup.policy", "compact", "segment.ms", "1000", "min.cleanable.dirty.ratio", "0.01"));
        ByteBuf headers = manyHeaders();
        cluster.flood(
                1,
                1,
                ErrorCode.POLICY_VIOLATION,
                (to, broker, n) -> produce(cluster, to, broker, COMPACTED, partition -> headers));
        byte[] zeros = new byte[200];
        for (int round = 0; round < KEY_BATCHES; round++) {
            int first = round * KEYS_PER_BATCH / 2;
            ByteBuf keys = gzip(batch -> IntStream.range(first, first + KEYS_PER_BATCH)
                    .forEach(key -> batch.append(
                            System.currentTimeMillis(), Integer.toString(key).getBytes(UTF_8), zeros)));
            cluster.flood(
                    1,
                    1,
                    ErrorCode.POLICY_VIOLATION,
                    (to, broker, n) -> produce(cluster, to, broker, COMPACTED, partition -> keys));
        }
        ByteBuf last = gzip(batch -> batch.append(System.currentTimeMillis(), "last", "value"));
        double since = System.currentTimeMillis() / 1000.0;
        Await.until("every broker has compacted", () -> {
            cluster.flood(
                    1,
                    1,
                    ErrorCode.POLICY_VIOLATION,
                    (to, broker, n) -> produce(cluster, to, broker, COMPACTED, partition -> last));
            return cluster.processes.metric("flotilla_cleaner_last_completed_seconds").stream()
                    .allMatch(seconds -> seconds > since);
        });
    }

    /** Sends more producers than fit the pool's present limit. */
    static void producerPerMessage(FloodedCluster cluster) {
        long limit = cluster.pools(1).get(Pool.PRODUCERS).limitBytes();
        int requests = (int) (limit / PRODUCER_BYTES / FloodedCluster.WIDE_PARTITIONS);
        cluster.flood(4, requests, ErrorCode.POLICY_VIOLATION, (to, broker, n) -> {
            ByteBuf batch = build(
                    Compression.NONE,
                    builder -> builder.producer(1_000_000L + n, (short) 0, 0)
                            .append(System.currentTimeMillis(), "key", "value"));
            return produce(cluster, to, broker, WIDE, partition -> batch);
        });
    }

    private static ByteBuf manyHeaders() {
        List<RecordHeader> headers = Collections.nCopies(HEADERS, RecordHeader.of("h", ""));
        return gzip(batch -> batch.append(
                System.currentTimeMillis(),
                Unpooled.wrappedBuffer(new byte[] {'k'}),
                Unpooled.wrappedBuffer(new byte[1]),
                headers));
    }

    private static ByteBuf gzip(Consumer<RecordBatchBuilder> records) {
        return build(Compression.GZIP, records);
    }

    /** Returns a batch that needs no release. */
    static ByteBuf build(Compression compression, Consumer<RecordBatchBuilder> records) {
        try (RecordBatchBuilder builder = new RecordBatchBuilder(new UnpooledByteBufAllocator(false))) {
            records.accept(builder.compression(compression));
            ByteBuf batch = builder.build();
            byte[] bytes = ByteBufUtil.getBytes(batch);
            batch.release();
            return Unpooled.unreleasableBuffer(Unpooled.wrappedBuffer(bytes));
        }
    }

    /** Returns a produce with a batch for each partition that the broker leads. */
    static ProduceRequest request(FloodedCluster cluster, int broker, String topic, IntFunction<ByteBuf> batch) {
        List<ProduceRequest.Partition> partitions = cluster.partitionsLedBy(broker, topic).stream()
                .map(partition -> new ProduceRequest.Partition(
                        partition, batch.apply(partition).duplicate()))
                .toList();
        var data = new ProduceRequest.Topic(topic, cluster.topic(topic).topicId(), partitions);
        return new ProduceRequest(null, (short) -1, TIMEOUT_MS, List.of(data));
    }

    static short produce(
            FloodedCluster cluster, BrokerConnection to, int broker, String topic, IntFunction<ByteBuf> batch) {
        return to.call(request(cluster, broker, topic, batch), TIMEOUT_MS).responses().stream()
                .flatMap(response -> response.partitionResponses().stream())
                .map(ProduceResponse.Partition::errorCode)
                .filter(error -> error != ErrorCode.NONE.code())
                .findFirst()
                .orElse(ErrorCode.NONE.code());
    }
}
