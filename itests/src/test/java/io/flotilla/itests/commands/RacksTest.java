package io.flotilla.itests.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.ProcessCluster;
import io.flotilla.itests.harness.TestDirectory;
import java.util.Map;
import java.util.UUID;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Reads with {@code consume --rack} from brokers in the racks {@code rack1} to {@code rack3}, and checks what they report. */
@Tag("full")
final class RacksTest {
    private static ProcessCluster cluster;
    private static Cli cli;

    @BeforeAll
    static void start() {
        cluster =
                ProcessCluster.start(3, TestDirectory.empty("racks"), Map.of("auto.leader.rebalance.enable", "false"));
        cli = new Cli(cluster.bootstrap(), "");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void consumeReadsFromTheFollowerInItsRack() {
        int follower = createWithRecord("near", 3) % 3 + 1;

        awaitServedBy(follower, () -> consume("near", "rack" + follower));
        awaitServedBy(follower, () -> consume("near", "rack" + follower + " --group " + UUID.randomUUID()));
    }

    /** The leader serves a consumer until it knows that the follower is in sync. */
    private static void awaitServedBy(int follower, Supplier<String> consumer) {
        double before = fetched(follower, "same_rack");
        Await.until("the follower serves", () -> {
            assertThat(consumer.get()).isEqualTo("record\n");
            return fetched(follower, "same_rack") > before;
        });
    }

    @Test
    void explainNamesAConsumerWhoseRackHasNoReplica() {
        int leader = createWithRecord("far", 1);
        String rack = "rack" + (leader % 3 + 1);
        double before = fetched(leader, "cross_rack");

        assertThat(consume("far", rack)).isEqualTo("record\n");

        assertThat(fetched(leader, "cross_rack")).isGreaterThan(before);
        assertThat(cli.out("topic explain far")).contains("from outside its rack \"" + rack + "\"", "ACROSS RACKS");
        assertThat(cli.json("topic explain far").at("/readers/0/crossRackBytes").asLong())
                .isPositive();
    }

    /** Returns the leader. */
    private static int createWithRecord(String topic, int replicas) {
        cli.out("topic create " + topic + " --partitions 1 --replication-factor " + replicas);
        cli.reading("record\n").out("produce " + topic);
        return cli.json("topic describe " + topic).at("/partitions/0/leader").asInt();
    }

    private static String consume(String topic, String rackAndOptions) {
        return cli.out("consume " + topic + " --from-beginning --max-messages 1 --rack " + rackAndOptions);
    }

    private static double fetched(int broker, String locality) {
        return cluster.metric(broker, "flotilla_rack_fetched_bytes_total{locality=\"" + locality + "\"}");
    }
}
