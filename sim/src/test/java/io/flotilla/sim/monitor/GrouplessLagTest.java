package io.flotilla.sim.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.sim.CalmCluster;
import io.flotilla.sim.Seeds;
import io.flotilla.sim.txn.ScriptedProducer;
import io.flotilla.sim.world.SimClient;
import io.flotilla.wire.message.FetchRequest;
import io.flotilla.wire.message.FetchResponse;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The lag of readers without a group. Broker 2 coordinates groups, and brokers 3 to 5 have the partition. */
@Tag("ci")
class GrouplessLagTest {
    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    private static final String BRIEF = "flotilla_reader_lag_records{regular=\"false\",topic=\"t\",user=\"\"}";
    private static final String REGULAR = "flotilla_reader_lag_records{regular=\"true\",topic=\"t\",user=\"\"}";

    private CalmCluster cluster;
    private ScriptedProducer producer;
    private int readers;

    private void start(Map<String, String> properties) {
        cluster = new CalmCluster(properties);
        cluster.start(5);
        producer = new ScriptedProducer(cluster);
        producer.createTopics(3, 4, 5);
        produceTwo();
    }

    private void produceTwo() {
        int leader = cluster.leaderOf("t-0");
        MetricsTest.produce(producer, leader, 1);
        cluster.run(1_000);
    }

    private void fetch(String clientId, int broker, long offset) {
        var partition = FetchRequest.Partition.builder()
                .fetchOffset(offset)
                .partitionMaxBytes(1 << 20)
                .build();
        var request = FetchRequest.builder()
                .topics(List.of(FetchRequest.Topic.builder()
                        .topic("t")
                        .partitions(List.of(partition))
                        .build()))
                .build();
        SimClient reader = new SimClient(clientId, "10.0.1." + (10 + readers++), cluster.world, cluster.network);
        CompletableFuture<FetchResponse> answer = new CompletableFuture<>();
        reader.after(0, () -> reader.call(broker, request, (short) 12, FetchResponse.class, 5_000, answer::complete));
        assertThat(cluster.await(answer)).isNotNull();
    }

    /** Scrapes every broker, and fails if two report one series. */
    private Map<String, Long> lags(int... brokers) throws IOException {
        Map<String, Long> lags = new HashMap<>();
        for (int broker : brokers.length == 0 ? new int[] {1, 2, 3, 4, 5} : brokers) {
            MetricsTest.scrape(cluster, broker).forEach((series, value) -> {
                if (series.startsWith("flotilla_reader_lag_records")) {
                    assertThat(lags.put(series, value)).isNull();
                }
            });
        }
        return lags;
    }

    @Test
    void theLastFetchCountsOnWhicheverReplicaAndOutlastsThatBroker() throws IOException {
        start(Map.of());
        fetch("job-1", 4, 0);
        assertThat(lags()).isEqualTo(Map.of(BRIEF, 0L));
        produceTwo();
        assertThat(lags()).isEqualTo(Map.of(BRIEF, 2L));

        fetch("job-2", 5, 2);
        assertThat(lags()).isEqualTo(Map.of(BRIEF, 0L));

        cluster.broker(5).kill();
        cluster.run(15_000);
        produceTwo();
        assertThat(lags(1, 2, 3, 4)).isEqualTo(Map.of(BRIEF, 2L));

        producer.deleteTopic("t");
        assertThat(lags(1, 2, 3, 4)).isEmpty();
    }

    @Test
    void aFetchThatFailsMovesNoPosition() throws IOException {
        start(Map.of());
        fetch("job", 4, 0);
        produceTwo();
        fetch("job", cluster.leaderOf("t-0"), 99);
        assertThat(lags()).isEqualTo(Map.of(BRIEF, 2L));
    }

    @Test
    void aClientThatCommitsElsewhereIsLeftOutAndHidesNoOther() throws IOException {
        start(Map.of());
        fetch("job", 4, 0);
        produceTwo();
        fetch("client-7", 4, 0);
        MetricsTest.commit(producer, "g", 4);
        assertThat(lags()).isEqualTo(Map.of(BRIEF, 2L));

        fetch("job", 4, 2);
        produceTwo();
        fetch("job", 4, 4);
        assertThat(lags()).isEqualTo(Map.of(BRIEF, 0L));
    }

    @Test
    void aJobBecomesRegularAndAnotherAnonymousReaderDoesNotHideIt() throws IOException {
        start(Map.of("log.retention.ms", "-1"));
        for (int run = 0; run < 10; run++) {
            fetch("job-" + run, 4, 0);
            IntStream.range(0, 3).forEach(third -> cluster.run(21_000));
        }
        produceTwo();
        fetch("kcat", 4, 0);
        assertThat(lags()).isEqualTo(Map.of(REGULAR, 2L, BRIEF, 0L));
    }

    @Test
    void metricsNameUsersOnlyOnRequest() throws IOException {
        start(Map.of("metrics.max.users", "1"));
        fetch("job", 4, 0);
        assertThat(lags()).containsOnlyKeys(BRIEF.replace("user=\"\"", "user=\"ANONYMOUS\""));
    }
}
