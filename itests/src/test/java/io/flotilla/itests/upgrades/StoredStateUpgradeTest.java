package io.flotilla.itests.upgrades;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.ProcessCluster;
import io.flotilla.itests.harness.RawConnection;
import io.flotilla.itests.harness.Release;
import io.flotilla.itests.harness.TestDirectory;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.InitProducerIdRequest;
import org.apache.kafka.common.requests.InitProducerIdResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The groups and transactional ids that the last release has stored must fit into the default limits of this one. */
@Tag("full")
final class StoredStateUpgradeTest {
    private static final String TOPIC = "events";
    private static final int PARTITIONS = 100;

    /** A week of a job that runs every two minutes under a new group id. */
    private static final int GROUPS = 5_040;

    /** A week of a Flink sink with 16 subtasks and a checkpoint a minute. */
    private static final int IDS = 161_280;

    private static final int THREADS = 128;

    /** With few partitions, many ids share each sync. */
    private static final Map<String, String> FEW_PARTITIONS =
            Map.of("transaction.state.log.num.partitions", "3", "offsets.topic.num.partitions", "6");

    @Test
    void aWeekOfGroupsAndIdsSurvivesAnUpgradeAndTheLossOfABroker() throws Exception {
        Release previous = Release.last();
        try (ProcessCluster cluster = ProcessCluster.stopped(3, TestDirectory.empty("stored-state-upgrade"))) {
            // A stack trace for every buffer would make the filling take many minutes.
            cluster.setJvmOptions("-Dio.netty.leakDetection.level=disabled");
            for (int id = 1; id <= 3; id++) {
                cluster.startBroker(id, previous, FEW_PARTITIONS);
            }
            cluster.awaitReady();
            Clients clients = new Clients(cluster.bootstrap());
            clients.createTopic(TOPIC, PARTITIONS);
            transact(clients, "before");
            createGroups(clients);
            createIds(cluster);

            for (int id = 1; id <= 3; id++) {
                assertThat(cluster.stop(id)).isZero();
                cluster.startBroker(id, Release.PRESENT, Map.of());
                cluster.awaitReady();
            }
            cluster.kill(1);

            transact(clients, "after");
            for (String protocol : List.of("classic", "consumer")) {
                try (var consumer =
                        clients.consumer(Map.of("group.id", "new-" + protocol, "group.protocol", protocol))) {
                    consumer.subscribe(List.of(TOPIC));
                    assertThat(Clients.values(Clients.poll(consumer, 2))).containsExactlyInAnyOrder("before", "after");
                    consumer.commitSync();
                }
            }
            try (Admin admin = clients.admin()) {
                assertThat(Clients.get(admin.listGroups().all()).size()).isEqualTo(GROUPS + 2);
                assertThat(Clients.get(admin.listTransactions().all()).size()).isEqualTo(IDS + 2);
            }
            assertThat(new Cli(clients).run("cluster health --json").output())
                    .contains("broker_down")
                    .doesNotContain("coordinator_");
        }
    }

    private static void transact(Clients clients, String id) throws Exception {
        try (var producer = clients.producer(Map.of("transactional.id", id))) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(TOPIC, id)).get();
            producer.commitTransaction();
        }
    }

    private static void createGroups(Clients clients) throws Exception {
        Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
        for (int partition = 0; partition < PARTITIONS; partition++) {
            offsets.put(new TopicPartition(TOPIC, partition), new OffsetAndMetadata(0));
        }
        try (Admin admin = clients.admin()) {
            inParallel(thread -> () -> {
                for (int run = thread; run < GROUPS; run += THREADS) {
                    Clients.get(admin.alterConsumerGroupOffsets("report-%032x".formatted(run), offsets)
                            .all());
                }
                return null;
            });
        }
    }

    /** Uses bare connections, because Kafka's clients send one such request at a time. */
    private static void createIds(ProcessCluster cluster) throws Exception {
        inParallel(thread -> () -> {
            try (RawConnection first = new RawConnection(cluster.port(1));
                    RawConnection second = new RawConnection(cluster.port(2));
                    RawConnection third = new RawConnection(cluster.port(3))) {
                for (int number = thread; number < IDS; number += THREADS) {
                    String id = "orders-enrichment-sink-" + number % 16 + "-" + number / 16;
                    Callable<Boolean> created = () -> init(first, id) || init(second, id) || init(third, id);
                    if (!created.call()) {
                        Await.until("a broker takes " + id, created);
                    }
                }
            }
            return null;
        });
    }

    private static boolean init(RawConnection broker, String id) throws IOException {
        var data = new InitProducerIdRequestData().setTransactionalId(id).setTransactionTimeoutMs(60_000);
        return broker.call(new InitProducerIdRequest.Builder(data).build((short) 4), InitProducerIdResponse.class)
                        .error()
                == Errors.NONE;
    }

    private static void inParallel(IntFunction<Callable<Void>> work) throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(THREADS);
        try {
            for (Future<Void> done :
                    threads.invokeAll(IntStream.range(0, THREADS).mapToObj(work).toList())) {
                done.get();
            }
        } finally {
            threads.shutdownNow();
        }
    }
}
