package io.flotilla.sim.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.sim.CalmCluster;
import io.flotilla.sim.Seeds;
import io.flotilla.sim.SimResult;
import io.flotilla.sim.Simulation;
import io.flotilla.sim.world.Variant;
import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.CreateTopicsResponse;
import io.flotilla.wire.message.DeleteTopicsRequest;
import io.flotilla.wire.message.DeleteTopicsResponse;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Brokers on disks that ignore case, and that refuse to rename what is open. */
class WindowsDisksTest {
    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    private final CalmCluster cluster = new CalmCluster();

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Boolean.getBoolean("flotilla.full") ? 8 : 2);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("ci")
    void randomRunsPass(long seed) {
        SimResult result = Simulation.run(Seeds.options(seed), Variant.WINDOWS);

        assertThat(result.failure()).isNull();
    }

    @Test
    void aNameIsRefusedWhileATopicHasItInAnotherCase() {
        cluster.runOnWindows();
        cluster.start(3);

        assertThat(create("orders", "ORDERS"))
                .singleElement()
                .asString()
                .contains("'ORDERS' collides with topic 'orders'");
        assertThat(create("Orders", "__Cluster_Metadata")).hasSize(2).allMatch(error -> error.contains("ignore case"));
        cluster.runUntil(() -> cluster.leaderOf("orders-0") != 0);

        var delete = DeleteTopicsRequest.builder()
                .topicNames(List.of("orders"))
                .timeoutMs(5_000)
                .build();
        cluster.await(cluster.call(3, delete, 5, DeleteTopicsResponse.class, answer -> answer));
        assertThat(create("Orders")).isEmpty();
        cluster.runUntil(() -> cluster.leaderOf("Orders-0") != 0);
    }

    @Test
    void otherDisksTakeBothNames() {
        cluster.start(3);

        assertThat(create("orders", "Orders")).isEmpty();
        cluster.runUntil(() -> cluster.leaderOf("orders-0") != 0 && cluster.leaderOf("Orders-0") != 0);
    }

    /** Returns the errors. */
    private List<String> create(String... names) {
        var topics = Stream.of(names)
                .map(name -> CreateTopicsRequest.Topic.builder()
                        .name(name)
                        .numPartitions(1)
                        .replicationFactor((short) 3)
                        .build())
                .toList();
        var request =
                CreateTopicsRequest.builder().topics(topics).timeoutMs(5_000).build();
        return cluster
                .await(cluster.call(3, request, 7, CreateTopicsResponse.class, CreateTopicsResponse::topics))
                .stream()
                .filter(topic -> topic.errorCode() != 0)
                .map(CreateTopicsResponse.Topic::errorMessage)
                .toList();
    }
}
