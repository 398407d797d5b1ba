package io.flotilla.sim.replica;

import static io.flotilla.sim.world.SimWorld.MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.sim.CalmCluster;
import io.flotilla.sim.Seeds;
import io.flotilla.sim.world.HeapAllocator;
import io.flotilla.sim.world.SimClient;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ProduceRequest;
import io.flotilla.wire.message.ProduceResponse;
import io.flotilla.wire.record.RecordBatchBuilder;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Three brokers whose disks each choose between redo journal and segment, under a producer with Java's default batches. */
class VolumeRatchetTest {
    private static final int BYTES_PER_SECOND = 5_000_000;
    private static final int BATCH_BYTES = 16_000;
    private static final int IN_FLIGHT = 5;
    private static final int TOPICS_PER_BROKER = 10;

    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    private final CalmCluster cluster = new CalmCluster();
    private final SimClient client = new SimClient("producer", "10.0.1.3", cluster.world, cluster.network);
    private long acknowledgedBytes;

    @AfterEach
    void close() {
        cluster.world.close();
    }

    @Test
    void producersGetMostOfTheBandwidth() {
        cluster.start(3);
        for (int leader : List.of(1, 2, 3)) {
            for (int turn = 0; turn < TOPICS_PER_BROKER; turn++) {
                String topic = topic(leader, turn);
                cluster.createTopic(topic, leader, leader % 3 + 1, (leader + 1) % 3 + 1);
                cluster.runUntil(() -> cluster.leaderOf(topic + "-0") == leader);
            }
        }
        for (int leader : List.of(1, 2, 3)) {
            cluster.broker(leader).disk().setSpeed(BYTES_PER_SECOND, 2 * MILLIS);
            client.after(100, () -> {
                for (int turn = 0; turn < IN_FLIGHT; turn++) {
                    produce(leader, turn);
                }
            });
        }
        cluster.run(5_000);
        acknowledgedBytes = 0;
        cluster.run(3_000);
        assertThat(acknowledgedBytes / 3.0 / BYTES_PER_SECOND).isGreaterThan(0.85);
    }

    private static String topic(int leader, int turn) {
        return "t" + leader + "x" + turn % TOPICS_PER_BROKER;
    }

    private void produce(int leader, int turn) {
        client.call(leader, request(topic(leader, turn)), (short) 9, ProduceResponse.class, 60_000, response -> {
            assertThat(response.responses().get(0).partitionResponses().get(0).errorCode())
                    .isEqualTo(ErrorCode.NONE.code());
            acknowledgedBytes += BATCH_BYTES;
            produce(leader, turn + IN_FLIGHT);
        });
    }

    private ProduceRequest request(String topic) {
        try (RecordBatchBuilder batch = new RecordBatchBuilder(HeapAllocator.INSTANCE)) {
            batch.append(client.process().millis(), null, new byte[BATCH_BYTES]);
            return FloodingProducer.request(topic, batch);
        }
    }
}
