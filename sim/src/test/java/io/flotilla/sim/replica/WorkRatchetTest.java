package io.flotilla.sim.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.lifecycle.Replicas;
import io.flotilla.broker.replica.Replica;
import io.flotilla.sim.CalmCluster;
import io.flotilla.sim.Seeds;
import io.flotilla.sim.world.HeapAllocator;
import io.flotilla.sim.world.SimProcess;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.CreateTopicsResponse;
import io.flotilla.wire.message.DeleteTopicsRequest;
import io.flotilla.wire.message.DeleteTopicsResponse;
import io.flotilla.wire.message.ProduceRequest;
import io.flotilla.wire.message.ProduceResponse;
import io.flotilla.wire.record.RecordBatchBuilder;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Bounds what three brokers do for a produce and for a change of the metadata. Lower a bound when you make something cheaper. */
class WorkRatchetTest {
    private static final int REQUESTS = 100;
    private static final int TOPICS = 20;

    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    /** Without the scrub, and without the balancer's surveys, which skip the replicas only in a large cluster. */
    private final CalmCluster cluster =
            new CalmCluster(Map.of("leader.imbalance.check.interval.seconds", "1000", "log.scrub.interval.ms", "0"));

    /** A hand-over is a task from another thread, such as a sync's report. Requests come 10 ms apart, so they share nothing. */
    @ParameterizedTest(name = "{0} loops, {1} partitions")
    @CsvSource({"1, 1, 2.7, 1.7", "1, 16, 2.7, 1.7", "4, 1, 5.5, 4.5", "4, 16, 19, 15"})
    void aProduceCostsHandOversByLoopNotByPartition(int loops, int partitions, double handOvers, double wakeUps) {
        cluster.useLoops(loops);
        cluster.start(3);
        create("t", partitions);
        cluster.runUntil(() -> led() == partitions);
        cluster.run(3_000); // The brokers compare the new metadata once.
        produce(partitions);
        long handOversBefore = sum(SimProcess::handOvers);
        long wakeUpsBefore = sum(SimProcess::wakeUps);

        for (int i = 0; i < REQUESTS; i++) {
            produce(partitions);
        }

        assertThat((sum(SimProcess::handOvers) - handOversBefore) / (double) REQUESTS)
                .isLessThanOrEqualTo(handOvers);
        assertThat((sum(SimProcess::wakeUps) - wakeUpsBefore) / (double) REQUESTS)
                .isLessThanOrEqualTo(wakeUps);
    }

    @Test
    void anImageCostsItsChangeAndALargeOneTakesSeveralTurns() {
        cluster.start(3);
        Replicas replicas = cluster.broker(1).broker().replicas();
        long[] visited = {replicas.partitionsVisited(), 0};
        cluster.broker(1).process().observe(() -> {
            visited[1] = Math.max(visited[1], replicas.partitionsVisited() - visited[0]);
            visited[0] = replicas.partitionsVisited();
        });
        create("large", 300);
        cluster.runUntil(() -> led() == 300);
        assertThat(visited[1]).as("partitions in one turn").isBetween(1L, 256L);

        long before = replicas.partitionsVisited();
        create("small", 1);
        cluster.runUntil(() -> led() == 301);
        delete("small");
        cluster.runUntil(() -> led() == 300);
        assertThat(replicas.partitionsVisited() - before).isEqualTo(2);
    }

    @Test
    void idleReplicasCostNoVisitsAndEachPartitionOneElection() {
        cluster.start(3);
        create("idle", 50);
        cluster.runUntil(() -> led() == 50);
        cluster.run(12_000);
        Replicas replicas = cluster.broker(2).broker().replicas();
        long before = replicas.visits();

        for (int i = 0; i < 3; i++) {
            cluster.run(20_000);
        }

        assertThat(replicas.visits() - before).as("visits in a minute").isZero();
        assertThat(replicas.all())
                .filteredOn(replica -> replica.name().startsWith("idle"))
                .allMatch(replica -> replica.term() == 1);
    }

    /** A tick takes 20 ms and a poll 5, so a wait for either shows. */
    @Test
    void creatingATopicWaitsForNoTick() {
        cluster.start(3);
        create("first", 1);
        long before = cluster.world.now();

        for (int i = 0; i < TOPICS; i++) {
            create("t" + i, 1);
        }

        assertThat((cluster.world.now() - before) / 1e6 / TOPICS)
                .as("ms per topic")
                .isLessThan(4);
    }

    private long sum(ToLongFunction<SimProcess> count) {
        return IntStream.rangeClosed(1, 3)
                .mapToLong(id -> count.applyAsLong(cluster.broker(id).process()))
                .sum();
    }

    private long led() {
        return cluster.broker(1).broker().replicas().all().stream()
                .filter(replica -> !replica.name().startsWith("__"))
                .filter(Replica::isLeading)
                .count();
    }

    /** Broker 1 leads all partitions. */
    private void create(String name, int partitions) {
        CreateTopicsRequest create = CreateTopicsRequest.builder()
                .timeoutMs(5_000)
                .topics(List.of(CreateTopicsRequest.Topic.builder()
                        .name(name)
                        .numPartitions(-1)
                        .replicationFactor((short) -1)
                        .assignments(IntStream.range(0, partitions)
                                .mapToObj(partition -> new CreateTopicsRequest.Assignment(partition, List.of(1, 2, 3)))
                                .toList())
                        .build()))
                .build();
        assertThat(cluster.ask(
                        create,
                        CreateTopicsResponse.class,
                        answer -> answer.topics().get(0).errorCode()))
                .isEqualTo(ErrorCode.NONE);
    }

    private void delete(String name) {
        DeleteTopicsRequest delete = DeleteTopicsRequest.builder()
                .topics(List.of(DeleteTopicsRequest.Topic.builder().name(name).build()))
                .timeoutMs(5_000)
                .build();
        assertThat(cluster.ask(
                        delete,
                        DeleteTopicsResponse.class,
                        answer -> answer.responses().get(0).errorCode()))
                .isEqualTo(ErrorCode.NONE);
    }

    private void produce(int partitions) {
        ProduceRequest request = ProduceRequest.builder()
                .acks((short) -1)
                .timeoutMs(5_000)
                .topicData(List.of(ProduceRequest.Topic.builder()
                        .name("t")
                        .partitionData(IntStream.range(0, partitions)
                                .mapToObj(this::batch)
                                .toList())
                        .build()))
                .build();
        ProduceResponse response = cluster.await(cluster.call(1, request, 9, ProduceResponse.class, all -> all));
        assertThat(response.responses().get(0).partitionResponses())
                .allMatch(partition -> partition.errorCode() == ErrorCode.NONE.code());
        cluster.run(10);
    }

    private ProduceRequest.Partition batch(int partition) {
        try (RecordBatchBuilder batch = new RecordBatchBuilder(HeapAllocator.INSTANCE)) {
            batch.append(cluster.broker(1).process().millis(), null, new byte[100]);
            return new ProduceRequest.Partition(partition, batch.build());
        }
    }
}
