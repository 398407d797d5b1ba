package io.flotilla.sim.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.replica.Replica;
import io.flotilla.sim.CalmCluster;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.AlterMirrorRequest;
import io.flotilla.wire.message.AlterMirrorResponse;
import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.CreateTopicsResponse;
import io.flotilla.wire.message.DescribeMirrorsRequest;
import io.flotilla.wire.message.DescribeMirrorsResponse;
import io.flotilla.wire.message.FetchRequest;
import io.flotilla.wire.message.FetchResponse;
import io.flotilla.wire.message.ForceReplicaRequest;
import io.flotilla.wire.message.ForceReplicaResponse;
import io.flotilla.wire.message.ProduceRequest;
import io.flotilla.wire.message.ProduceResponse;
import io.flotilla.wire.record.BatchCursor;
import io.flotilla.wire.record.RecordBatch;
import io.flotilla.wire.record.RecordBatchBuilder;
import io.flotilla.wire.record.Records;
import io.flotilla.wire.record.TransactionMarker;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Brokers 1 to 3 with links to a {@link ScriptedSource} and to broker 4, and what tests ask of their partition {@code t-0}. */
public abstract class MirrorScenario {
    static final List<Integer> STANDBY = List.of(1, 2, 3);
    static final int OLD = 4;
    static final byte CREATE = 0;
    static final byte UPDATE = 1;
    static final byte PAUSE = 2;
    static final byte RESUME = 3;
    static final byte PROMOTE = 5;
    static final byte FAIL_OVER = 7;
    static final byte COPYING = 1;
    static final byte PAUSED = 2;
    static final byte UNAVAILABLE = 3;
    static final byte STOPPED = 4;
    static final byte PROMOTED = 5;

    final CalmCluster cluster;

    MirrorScenario() {
        this(Map.of());
    }

    MirrorScenario(Map<String, String> overrides) {
        Map<String, String> properties = new TreeMap<>(overrides);
        properties.put("mirror.link.kafka.bootstrap.servers", ScriptedSource.HOST + ":9092");
        properties.put("mirror.link.old.bootstrap.servers", "10.0.0.4:9092");
        properties.put("mirror.link.back.bootstrap.servers", "10.0.0.1:9092,10.0.0.2:9092");
        cluster = new CalmCluster(properties);
    }

    static RecordBatchBuilder batch() {
        return new RecordBatchBuilder(UnpooledByteBufAllocator.DEFAULT);
    }

    static ByteBuf records(RecordBatchBuilder builder, String... values) {
        try (builder) {
            for (String value : values) {
                builder.append(1_000, "key-" + value, value);
            }
            return builder.build();
        }
    }

    public static ByteBuf plain(String... values) {
        return records(batch(), values);
    }

    static ByteBuf idempotent(long producerId, int sequence, String value) {
        return records(batch().producer(producerId, (short) 0, sequence), value);
    }

    static ByteBuf transactional(long producerId, int sequence, String value) {
        return records(batch().producer(producerId, (short) 0, sequence).transactional(), value);
    }

    static ByteBuf marker(long producerId, boolean commit) {
        return new TransactionMarker(producerId, (short) 0, commit, 3).toBatch(UnpooledByteBufAllocator.DEFAULT, 1_000);
    }

    void alter(int broker, String link, byte action) {
        alter(
                broker,
                AlterMirrorRequest.builder()
                        .link(link)
                        .action(action)
                        .topics(action == CREATE ? "t" : null)
                        .build());
    }

    void alter(int broker, AlterMirrorRequest request) {
        AlterMirrorResponse response =
                cluster.await(cluster.call(broker, request, 0, AlterMirrorResponse.class, answer -> answer));
        assertThat(response.errorCode()).as(response.errorMessage()).isZero();
    }

    /** Starts broker 4 as a cluster of its own. */
    void startOld() {
        cluster.runUntil(cluster.add("4@10.0.0.4:9092")::isReady);
    }

    /** Creates a topic with one partition and one replica. */
    void create(int broker, String topic) {
        create(broker, topic, 1);
    }

    void create(int broker, String topic, int partitions) {
        CreateTopicsRequest create = CreateTopicsRequest.builder()
                .topics(List.of(CreateTopicsRequest.Topic.builder()
                        .name(topic)
                        .numPartitions(partitions)
                        .replicationFactor((short) 1)
                        .configs(List.of(new CreateTopicsRequest.Config("retention.ms", "-1")))
                        .build()))
                .timeoutMs(5_000)
                .build();
        cluster.await(cluster.call(broker, create, 7, CreateTopicsResponse.class, answer -> answer));
    }

    /** Makes a broker's replica, open or not, the only voter. */
    void forceRecovery(int broker) {
        Replica replica = replica(broker);
        ForceReplicaRequest force = new ForceReplicaRequest(
                cluster.image(broker).topic("t").id(),
                0,
                replica == null ? -1 : replica.term(),
                replica == null ? 0 : replica.log().lastIndex(),
                0);
        assertThat(cluster.await(cluster.call(broker, force, 0, ForceReplicaResponse.class, answer -> answer))
                        .errorMessage())
                .isNull();
    }

    /** Null unless the broker runs and has the partition. */
    Replica replica(int broker) {
        return replica(broker, "t-0");
    }

    Replica replica(int broker, String name) {
        return !cluster.broker(broker).isRunning()
                ? null
                : cluster.broker(broker).broker().replicas().all().stream()
                        .filter(replica -> replica.name().equals(name))
                        .findFirst()
                        .orElse(null);
    }

    /** Waits until one of these brokers leads. */
    int leader(List<Integer> brokers) {
        Predicate<Integer> leads = id -> replica(id) != null && replica(id).isLeading();
        cluster.runUntil(() -> brokers.stream().anyMatch(leads));
        return brokers.stream().filter(leads).findFirst().orElseThrow();
    }

    DescribeMirrorsResponse.Partition awaitReport(
            List<Integer> brokers, Predicate<DescribeMirrorsResponse.Partition> wanted) {
        List<DescribeMirrorsResponse.Partition> reports = List.of();
        for (int attempt = 0; attempt < 200; attempt++) {
            reports = cluster.await(cluster.call(
                    leader(brokers),
                    DescribeMirrorsRequest.builder().build(),
                    0,
                    DescribeMirrorsResponse.class,
                    answer -> answer == null
                            ? List.of()
                            : answer.links().stream()
                                    .flatMap(link -> link.topics().stream())
                                    .flatMap(topic -> topic.partitions().stream())
                                    .toList()));
            if (reports.stream().anyMatch(wanted)) {
                return reports.get(0);
            }
            cluster.run(100);
        }
        throw new AssertionError("the leader still reports " + reports);
    }

    DescribeMirrorsResponse.Partition awaitCopied(long offset) {
        return awaitReport(STANDBY, report -> report.state() == COPYING && report.copiedOffset() == offset);
    }

    DescribeMirrorsResponse.Partition awaitState(byte state) {
        return awaitReport(STANDBY, report -> report.state() == state);
    }

    /** Kills the standby's leader, and starts it again once another one leads. */
    void changeLeader() {
        int before = leader(STANDBY);
        cluster.broker(before).kill();
        leader(STANDBY);
        cluster.broker(before).start();
        cluster.runUntil(cluster.broker(before)::isReady);
    }

    ProduceResponse.Partition produce(int broker, ByteBuf batch) {
        return produce(broker, "t", batch);
    }

    ProduceResponse.Partition produce(int broker, String topic, ByteBuf batch) {
        return produce(broker, topic, 0, batch);
    }

    ProduceResponse.Partition produce(int broker, String topic, int partition, ByteBuf batch) {
        ProduceRequest request = ProduceRequest.builder()
                .acks((short) -1)
                .timeoutMs(5_000)
                .topicData(List.of(ProduceRequest.Topic.builder()
                        .name(topic)
                        .partitionData(List.of(new ProduceRequest.Partition(partition, batch)))
                        .build()))
                .build();
        return cluster.await(cluster.call(
                broker,
                request,
                12,
                ProduceResponse.class,
                answer -> answer.responses().get(0).partitionResponses().get(0)));
    }

    /** Returns {@code offset=value} of what a {@code read_committed} consumer gets from the log's start on. */
    List<String> readCommitted(int broker) {
        List<String> seen = new ArrayList<>();
        long offset = replica(broker).logStartOffset();
        for (int fetches = 0; offset < replica(broker).lastStableOffset(); fetches++) {
            assertThat(fetches).isLessThan(100);
            long from = offset;
            FetchRequest request = FetchRequest.builder()
                    .isolationLevel((byte) 1)
                    .topics(List.of(FetchRequest.Topic.builder()
                            .topic("t")
                            .partitions(List.of(FetchRequest.Partition.builder()
                                    .fetchOffset(from)
                                    .partitionMaxBytes(1 << 20)
                                    .build()))
                            .build()))
                    .build();
            offset = cluster.await(cluster.call(
                    broker,
                    request,
                    12,
                    FetchResponse.class,
                    answer -> consume(answer.responses().get(0).partitions().get(0), from, seen)));
        }
        return seen;
    }

    private static long consume(FetchResponse.Partition fetched, long from, List<String> seen) {
        assertThat(ErrorCode.of(fetched.errorCode())).isEqualTo(ErrorCode.NONE);
        List<FetchResponse.AbortedTransaction> listed =
                new ArrayList<>(Objects.requireNonNullElse(fetched.abortedTransactions(), List.of()));
        Set<Long> aborted = new HashSet<>();
        long next = from;
        BatchCursor cursor = new BatchCursor().wrap(fetched.records());
        while (cursor.next() == BatchCursor.Step.BATCH) {
            RecordBatch batch = cursor.batch();
            assertThat(batch.isCrcValid()).isTrue();
            while (!listed.isEmpty() && listed.get(0).firstOffset() <= batch.lastOffset()) {
                aborted.add(listed.remove(0).producerId());
            }
            if (batch.isControl()) {
                aborted.remove(batch.producerId());
            } else if (!batch.isTransactional() || !aborted.contains(batch.producerId())) {
                Records.forEach(batch, 1 << 24, record -> {
                    if (record.offset() >= from) {
                        seen.add(record.offset() + "=" + record.valueText());
                    }
                });
            }
            next = batch.nextOffset();
        }
        return next;
    }
}
