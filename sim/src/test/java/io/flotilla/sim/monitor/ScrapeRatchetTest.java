package io.flotilla.sim.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.flotilla.sim.CalmCluster;
import io.flotilla.sim.Seeds;
import io.flotilla.sim.txn.ScriptedProducer;
import io.flotilla.wire.message.ConsumerGroupHeartbeatRequest;
import io.flotilla.wire.message.ConsumerGroupHeartbeatResponse;
import io.flotilla.wire.message.CreatePartitionsRequest;
import io.flotilla.wire.message.CreatePartitionsResponse;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Bounds what a scrape costs the coordinator of many groups on a topic of 500 partitions. The bytes that a task allocates stand in for its
 * length. Lower a bound when you make something cheaper.
 */
@Tag("ci")
@Isolated("The heap of other tests would count")
class ScrapeRatchetTest {
    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    private static final int PARTITIONS = 500;
    private static final int COORDINATOR = 2;
    private static final double MB = 1e6;
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    private final CalmCluster cluster = new CalmCluster(
            Map.of("group.consumer.session.timeout.ms", "3600000", "group.consumer.max.session.timeout.ms", "3600000"));
    private final ScriptedProducer producer = new ScriptedProducer(cluster);

    /** Each group has committed one offset. One in ten has subscribed to the topic, and half of those have left. */
    @ParameterizedTest(name = "{0} groups")
    @CsvSource({"1000, 20, 12", "10000, 20, 12"})
    void aScrapeWorksOnASliceOfGroupsAtATime(int groups, double liveMb, double taskMb) throws IOException {
        start();
        MetricsTest.produce(producer, 4, 1);
        for (int i = 0; i < groups; i++) {
            MetricsTest.commit(producer, "job-" + i, 0);
            if (i % 10 == 0) {
                heartbeat("job-" + i, 0);
            }
            if (i % 20 == 0) {
                heartbeat("job-" + i, -1);
            }
        }
        MetricsTest.commit(producer, "stuck", 0);
        heartbeat("stuck", 0);

        Cost cost = new Cost();
        cluster.broker(COORDINATOR).process().observe(cost::afterTask);
        CompletableFuture<Void> scrape = cluster.broker(COORDINATOR).metrics().refresh();
        cluster.await(scrape);
        cluster.broker(COORDINATOR).process().observe(() -> {});

        assertThat(cost.live / MB).as("live heap in MB").isLessThan(liveMb);
        assertThat(cost.longestTask / MB).as("MB allocated by one task").isLessThan(taskMb);
        assertThat(MetricsTest.scrape(cluster, COORDINATOR))
                .containsEntry("flotilla_group_lag_records{group=\"stuck\",topic=\"t\"}", 2L)
                .containsEntry("flotilla_group_lag_unknown_offsets", 0L);
    }

    /** Samples the live heap after each task that allocates more than all before it, and after each 50 MB. */
    private static final class Cost {
        final long baseline = liveBytes();
        long allocated = THREADS.getCurrentThreadAllocatedBytes();
        long unsampled;
        long longestTask;
        long live;

        void afterTask() {
            long task = THREADS.getCurrentThreadAllocatedBytes() - allocated;
            unsampled += task;
            if (task > Math.max(MB, longestTask * 1.2) || unsampled > 50 * MB) {
                live = Math.max(live, liveBytes() - baseline);
                unsampled = 0;
            }
            longestTask = Math.max(longestTask, task);
            allocated = THREADS.getCurrentThreadAllocatedBytes();
        }

        private static long liveBytes() {
            System.gc();
            return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
        }
    }

    private void start() {
        cluster.start(5);
        producer.createTopics(4);
        var topic = CreatePartitionsRequest.Topic.builder()
                .name("t")
                .count(PARTITIONS)
                .assignments(Collections.nCopies(PARTITIONS - 1, new CreatePartitionsRequest.Assignment(List.of(4))))
                .build();
        producer.ask(1, new CreatePartitionsRequest(List.of(topic), 5_000, false), 2, CreatePartitionsResponse.class);
        cluster.run(5_000);
    }

    /** Joins with epoch 0, and leaves with -1. */
    private void heartbeat(String group, int epoch) {
        var request = ConsumerGroupHeartbeatRequest.builder()
                .groupId(group)
                .memberId("m")
                .memberEpoch(epoch)
                .rebalanceTimeoutMs(10_000)
                .topicPartitions(List.of())
                .subscribedTopicNames(List.of("t"))
                .build();
        assertThat(producer.ask(COORDINATOR, request, 1, ConsumerGroupHeartbeatResponse.class)
                        .errorCode())
                .isZero();
    }
}
