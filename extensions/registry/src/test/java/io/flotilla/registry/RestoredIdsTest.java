package io.flotilla.registry;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("ci")
class RestoredIdsTest {
    @ParameterizedTest
    @ValueSource(ints = {0, 2_000_000_000})
    void aRestoredRegistrySkipsTheLostIdsOfEachContextAndThenCountsOn(int reserved) throws Exception {
        try (Cluster cluster = new Cluster(1)) {
            start(cluster);
            cluster.send(0, "PUT /reserved-ids", "{\"maxId\":" + reserved + "}");
            assertThat(register(cluster, "", "Kept")).isEqualTo(reserved + 1);
            var snapshot = cluster.disks[0].copy();
            int lost = register(cluster, "", "Lost");
            int lostInContext = register(cluster, ":.other:", "Lost");
            assertThat(lost).isEqualTo(reserved + 2);

            cluster.stop(0);
            cluster.disks[0] = snapshot;
            start(cluster);

            int first = register(cluster, "", "First");
            assertThat(first).isGreaterThan(lost);
            assertThat(register(cluster, "", "Second")).isEqualTo(first + 1);
            assertThat(register(cluster, ":.other:", "First")).isGreaterThan(lostInContext);
            assertThat(register(cluster, "", "Kept")).isEqualTo(reserved + 1);
            assertThat(cluster.send(0, "GET /schemas/ids/" + lost, "").status()).isEqualTo(404);
        }
    }

    private static void start(Cluster cluster) throws Exception {
        cluster.start(0, true, Map.of());
        cluster.awaitReady();
    }

    private static int register(Cluster cluster, String context, String name) {
        return cluster.send(0, "POST /subjects/" + context + name + "/versions", Cluster.schema(Cluster.record(name)))
                .id();
    }
}
