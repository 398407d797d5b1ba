package io.flotilla.sim.objectstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.objectstore.generation.Generations;
import io.flotilla.broker.replica.Replica;
import io.flotilla.log.PartitionLog;
import io.flotilla.log.model.ReadResult;
import io.flotilla.log.remote.Generation;
import io.flotilla.log.remote.Origin;
import io.flotilla.sim.txn.TransactionCluster;
import io.flotilla.sim.workloads.KeyedRecords;
import io.flotilla.sim.workloads.transactions.TransactionalProducer.Protocol;
import io.flotilla.sim.world.HeapAllocator;
import io.flotilla.sim.world.SimObjectStore;
import io.flotilla.sim.world.Variant;
import io.flotilla.wire.message.ProduceRequest;
import io.flotilla.wire.message.ProduceResponse;
import io.flotilla.wire.record.BatchCursor;
import io.flotilla.wire.record.Record;
import io.flotilla.wire.record.RecordBatch;
import io.flotilla.wire.record.RecordBatchBuilder;
import io.flotilla.wire.record.RecordHeader;
import io.flotilla.wire.record.Records;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** A {@link TransactionCluster} with an object store, and one compacted partition with a backup on brokers 1 to 3. */
public final class BackupCluster {
    static final String TOPIC = KeyedRecords.TRANSACTIONAL_TOPIC;
    static final String PARTITION = TOPIC + "-0";

    final TierCluster tier;
    final TransactionCluster cluster;
    final SimObjectStore store;
    final Origin origin;

    BackupCluster(Variant variant) {
        this(new TransactionCluster(3, variant, Protocol.V2, true));
    }

    BackupCluster(TransactionCluster brokers) {
        tier = new TierCluster(brokers, List.of(1, 2, 3), TOPIC, Map.of("backup.enable", "true"));
        cluster = tier.cluster;
        store = tier.store;
        origin = new Origin(
                cluster.brokers.broker(1).broker().image().clusterId(),
                tier.log().id().topicId(),
                0);
        cluster.run(500);
    }

    /** Writes a record that also has a header without a value. */
    void put(String key, String value) {
        try (RecordBatchBuilder batch = new RecordBatchBuilder(HeapAllocator.INSTANCE)) {
            batch.append(
                    cluster.brokers.broker(tier.leader()).process().millis(),
                    text(key),
                    text(value),
                    List.of(new RecordHeader("none", null)));
            var topic = ProduceRequest.Topic.builder()
                    .topicId(origin.topicId())
                    .partitionData(List.of(new ProduceRequest.Partition(0, batch.build())))
                    .build();
            var request = ProduceRequest.builder()
                    .acks((short) -1)
                    .timeoutMs(200)
                    .topicData(List.of(topic))
                    .build();
            assertThat(cluster.call(tier.leader(), request, ProduceResponse.class)
                            .responses()
                            .get(0)
                            .partitionResponses()
                            .get(0)
                            .errorCode())
                    .isZero();
        }
    }

    private static ByteBuf text(String text) {
        return text == null ? null : Unpooled.copiedBuffer(text, StandardCharsets.UTF_8);
    }

    /** Writes 40 keys, which fill several objects. */
    void fill() {
        for (int i = 0; i < 40; i++) {
            put("key" + i, "v".repeat(100));
        }
    }

    /** Deletes a key, and waits until compaction has removed its tombstone. */
    void purge(String key) {
        put(key, null);
        for (int i = 0; records().stream().anyMatch(record -> record.contains(" " + key + "=")); i++) {
            assertThat(i).isLessThan(60);
            // Replicas compact at their own pace, so a repeated key would make their records differ.
            put("filler" + tier.log().logEndOffset(), "x");
            cluster.run(500);
        }
    }

    Generation saved() {
        return store.inspect(objects -> new Generations(objects, origin).newest())
                .orElseThrow()
                .generation();
    }

    List<String> objectKeys() {
        return store.inspect(objects -> new Generations(objects, origin).objectKeys());
    }

    List<String> records() {
        return records(tier.replica(tier.leader()), cluster::runUntil);
    }

    /** What a replica shows of each record at either isolation level. */
    public static List<String> records(Replica replica, Consumer<BooleanSupplier> runUntil) {
        List<String> records = new ArrayList<>();
        PartitionLog log = replica.log();
        for (long offset = log.logStartOffset(); offset < log.lastStableOffset(); ) {
            CompletableFuture<Long> next = log.fetch(offset, log.lastStableOffset(), 1 << 20, true)
                    .thenApply(read -> add(log, (ReadResult.Batches) read, records));
            runUntil.accept(next::isDone);
            offset = next.join();
        }
        return records;
    }

    private static long add(PartitionLog log, ReadResult.Batches read, List<String> records) {
        BatchCursor cursor = new BatchCursor().wrap(read.bytes());
        while (cursor.next() == BatchCursor.Step.BATCH) {
            RecordBatch batch = cursor.batch();
            for (Record record : batch.isControl() ? List.<Record>of() : Records.list(batch, 1 << 20)) {
                List<Boolean> nullHeaders = record.headers().stream()
                        .map(header -> header.value() == null)
                        .toList();
                records.add("%d %s=%s at %d in epoch %d %s%s"
                        .formatted(
                                record.offset(),
                                record.keyText(),
                                record.valueText(),
                                record.timestamp(),
                                batch.partitionLeaderEpoch(),
                                nullHeaders,
                                isAborted(log, batch) ? " aborted" : ""));
            }
        }
        read.bytes().release();
        return log.offsetAfter(read.lastIndex());
    }

    private static boolean isAborted(PartitionLog log, RecordBatch batch) {
        try {
            return batch.isTransactional()
                    && !log.abortedTransactions(0, Long.MAX_VALUE)
                            .between(batch.baseOffset(), batch.nextOffset())
                            .isEmpty();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
