package io.flotilla.broker.api.data;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.flotilla.broker.coordinator.TestLoop;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.replica.Batches;
import io.flotilla.broker.replica.TestCluster;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.request.TestClient;
import io.flotilla.wire.message.FetchRequest;
import io.flotilla.wire.message.FetchResponse;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Bounds what a fetch costs that waits for one small record, from its decoded request to its response. Lower a bound when you make
 * something cheaper.
 */
@Tag("ci")
class FetchRatchetTest extends FetchFixture {
    private static final String WIDE = "wide";
    private static final int FEW = 10;
    private static final int MANY = 1_000;
    private static final int ROUNDS = 15;

    private final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private final TestLoop otherLoop = new TestLoop();
    private long endOffset;
    private String rack = "";

    private record Cost(long tasks, long wakeUps, long timers, long bytes) {
        Cost minus(Cost other) {
            return new Cost(tasks - other.tasks, wakeUps - other.wakeUps, timers - other.timers, bytes - other.bytes);
        }
    }

    @Test
    void aFetchCostsWhatChangedNotWhatItNames() {
        cluster.createTopic(WIDE, MANY);
        cluster.loop.advance(1_000);
        assertCosts(new Cost(0, 0, 0, 0));
    }

    @Test
    void aDeadFollowerInTheConsumersRackAddsNothingPerPartition() {
        cluster.createTopic(WIDE, MANY);
        cluster.loop.advance(1_000);
        cluster.kill(follower);
        cluster.loop.advance(5_000);
        rack = "rack-" + follower;
        assertCosts(new Cost(0, 1, 0, 600));
    }

    /** @param extra what a fetch may spend to look for a nearer replica, on the loop of the partition that changed */
    private void assertCosts(Cost extra) {
        for (TestLoop loop : List.of(cluster.loop, otherLoop)) {
            for (boolean session : List.of(true, false)) {
                Cost few = costOfFetch(loop, session, FEW);
                Cost many = costOfFetch(loop, session, MANY);
                boolean crosses = loop.equals(otherLoop);
                assertThat(List.of(few, many))
                        .as("session %s, other loop %s", session, crosses)
                        .allSatisfy(cost -> {
                            assertThat(cost.tasks()).isLessThanOrEqualTo(crosses ? 3 : 1);
                            assertThat(cost.wakeUps()).isLessThanOrEqualTo(crosses ? 1 + extra.wakeUps() : 0);
                            assertThat(cost.timers()).isLessThanOrEqualTo(1);
                        });
                assertThat(few.bytes() - extra.bytes()).isLessThanOrEqualTo(session ? 3_200 : 4_800);
                assertThat((many.bytes() - few.bytes()) / (MANY - FEW))
                        .as("bytes per idle partition")
                        .isLessThanOrEqualTo(session ? 0 : 200);
            }
        }
    }

    private Cost costOfFetch(TestLoop loop, boolean session, int partitions) {
        Cost withoutFetch = median(Stream.generate(() -> measure(loop, () -> {})));
        MetadataImage image = cluster.image();
        handler = TestClient.fetches(cluster, leader, true, () -> image);
        int id = fetch(naming(partitions).sessionEpoch(session ? 0 : -1).maxWaitMs(0))
                .join()
                .sessionId();
        return median(Stream.iterate(1, epoch -> epoch + 1)
                        .map(epoch -> session ? naming(1).sessionId(id).sessionEpoch(epoch) : naming(partitions))
                        .map(request -> measureFetch(loop, request.build())))
                .minus(withoutFetch);
    }

    private FetchRequest.Builder naming(int partitions) {
        List<FetchRequest.Partition> named = IntStream.range(0, partitions)
                .mapToObj(index ->
                        from(index == 0 ? endOffset : 0).partition(index).build())
                .toList();
        return request(new FetchRequest.Topic("", TestCluster.topicId(WIDE), named))
                .rackId(rack);
    }

    private Cost measureFetch(TestLoop loop, FetchRequest request) {
        RequestContext context = new RequestContext(loop, (short) LATEST, "test", "127.0.0.1", 0, 0, false);
        CompletableFuture<FetchRequest> arrived = new CompletableFuture<>();
        CompletableFuture<FetchResponse> response = arrived.thenCompose(sent -> handler.handle(context, sent));
        Cost cost = measure(loop, () -> arrived.complete(request));
        assertThat(records(only(response))).containsExactly((endOffset - 1) + ":a");
        only(response).records().release();
        return cost;
    }

    /** Runs a task, and then commits a record. */
    private Cost measure(TestLoop loop, Runnable task) {
        TestClient connection = new TestClient(cluster, loop);
        Cost before = total();
        loop.execute(task);
        connection.run();
        cluster.produce(WIDE, leader, Batches.of("a"));
        endOffset++;
        connection.run();
        return total().minus(before);
    }

    private Cost total() {
        return new Cost(
                cluster.loop.tasksSubmitted() + otherLoop.tasksSubmitted(),
                cluster.loop.wakeUps() + otherLoop.wakeUps(),
                cluster.loop.timersScheduled() + otherLoop.timersScheduled(),
                threads.getCurrentThreadAllocatedBytes());
    }

    private static Cost median(Stream<Cost> rounds) {
        List<Cost> costs = rounds.limit(ROUNDS).toList();
        return new Cost(
                median(costs, Cost::tasks),
                median(costs, Cost::wakeUps),
                median(costs, Cost::timers),
                median(costs, Cost::bytes));
    }

    private static long median(List<Cost> costs, ToLongFunction<Cost> count) {
        return costs.stream().mapToLong(count).sorted().toArray()[ROUNDS / 2];
    }
}
