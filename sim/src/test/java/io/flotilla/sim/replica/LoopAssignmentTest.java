package io.flotilla.sim.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.replica.Replica;
import io.flotilla.sim.CalmCluster;
import io.flotilla.sim.Seeds;
import io.flotilla.sim.world.SimProcess;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.CreateTopicsResponse;
import io.flotilla.wire.message.FindCoordinatorRequest;
import io.flotilla.wire.message.FindCoordinatorResponse;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Which event loops run the replicas of three brokers. */
class LoopAssignmentTest {
    private static final int LOOPS = 6;

    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    private final CalmCluster cluster = new CalmCluster(Map.of("offsets.topic.num.partitions", "18"));

    @Test
    void eachLoopLeadsItsShareOfATopic() {
        start();
        create("t", 36);
        assertEachLoopLeads(2, "t-");
    }

    @Test
    void eachLoopLeadsItsShareOfTopicsWithOnePartition() {
        start();
        for (int i = 0; i < 36; i++) {
            create("t" + i, 1);
        }
        assertEachLoopLeads(2, "t");
    }

    @Test
    void eachLoopLeadsItsShareOfCoordinators() {
        start();
        var find =
                FindCoordinatorRequest.builder().coordinatorKeys(List.of("g")).build();
        cluster.await(cluster.call(1, find, 6, FindCoordinatorResponse.class, answer -> true));
        assertEachLoopLeads(1, "__consumer_offsets-");
    }

    @Test
    void aRestartedBrokerUsesTheSameLoopsAsTheOthers() {
        start();
        create("t", 36);
        cluster.reassign("t", 3, 2, 1);
        cluster.run(1_000);
        cluster.broker(2).kill();
        cluster.restart(2, CalmCluster.VOTERS);
        cluster.runUntil(() -> cluster.broker(2).isReady() && replicas(2, "t-").size() == 36);

        assertThat(loopsByPartition(2)).isEqualTo(loopsByPartition(1)).isEqualTo(loopsByPartition(3));
    }

    /** The others announce their replicas once, before the broker has the topic. Its new replicas know no members to ask. */
    @Test
    void aBrokerWithAnEmptyDiskAndOtherLoopsRejoinsItsGroups() {
        start();
        create("t", 36);
        assertEachLoopLeads(2, "t-");
        cluster.useLoops(4);
        cluster.broker(3).kill();
        cluster.replace(3);
        cluster.broker(3).start();

        cluster.runUntil(() -> cluster.broker(3).isReady()
                && replicas(3, "t-").stream()
                                .filter(replica -> replica.log().lastIndex() > 0)
                                .count()
                        == 36);
        assertThat(loopsByPartition(3).values()).containsOnly(0, 1, 2, 3);
    }

    private void start() {
        cluster.useLoops(LOOPS);
        cluster.start(3);
    }

    private void create(String name, int partitions) {
        var topic = CreateTopicsRequest.Topic.builder()
                .name(name)
                .numPartitions(partitions)
                .replicationFactor((short) 3)
                .build();
        var create = CreateTopicsRequest.builder()
                .timeoutMs(5_000)
                .topics(List.of(topic))
                .build();
        assertThat(cluster.ask(
                        create,
                        CreateTopicsResponse.class,
                        answer -> answer.topics().get(0).errorCode()))
                .isEqualTo(ErrorCode.NONE);
    }

    private void assertEachLoopLeads(int count, String prefix) {
        cluster.run(2_000);
        for (int broker = 1; broker <= 3; broker++) {
            int[] led = new int[LOOPS];
            for (Replica replica : replicas(broker, prefix)) {
                led[loopOf(broker, replica)] += replica.isLeading() ? 1 : 0;
            }
            assertThat(led).as("leaders by loop on broker " + broker).containsOnly(count);
        }
    }

    private Map<String, Integer> loopsByPartition(int broker) {
        return replicas(broker, "t-").stream()
                .collect(Collectors.toMap(Replica::name, replica -> loopOf(broker, replica)));
    }

    private List<Replica> replicas(int broker, String prefix) {
        return cluster.broker(broker).broker().replicas().all().stream()
                .filter(replica -> replica.name().startsWith(prefix))
                .toList();
    }

    private int loopOf(int broker, Replica replica) {
        SimProcess process = cluster.broker(broker).process();
        return IntStream.range(0, process.loops())
                .filter(loop -> process.loop(loop).equals(replica.loop()))
                .findFirst()
                .orElseThrow();
    }
}
