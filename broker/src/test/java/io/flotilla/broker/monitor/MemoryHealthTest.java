package io.flotilla.broker.monitor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.broker.LoggedLines;
import io.flotilla.broker.ScarceMemory;
import io.flotilla.broker.coordinator.HeapAccount;
import io.flotilla.broker.coordinator.StateMemory;
import io.flotilla.broker.memory.MemoryPlan;
import io.flotilla.broker.memory.Pool;
import io.flotilla.broker.metadata.BrokerInfo;
import io.flotilla.broker.metadata.TestLiveness;
import io.flotilla.broker.metadata.TestMetadata;
import io.flotilla.broker.metadata.leaders.ClusterView;
import io.flotilla.broker.metadata.leaders.Leaders;
import io.netty.buffer.ByteBufAllocator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class MemoryHealthTest {
    private static final long HEAP = 512 << 20;

    private long nowNanos;
    private final MemoryPlan plan = new MemoryPlan(HEAP, HEAP, () -> nowNanos);
    private final StateMemory ids = new StateMemory(plan.pool(Pool.TRANSACTIONAL_IDS), HEAP);
    private final ClusterView view = new ClusterView(
            new BrokerInfo(1, "self", 9092, null), new TestMetadata(), new Leaders(), new TestLiveness(1, 1));
    private final MemoryHealth health =
            new MemoryHealth(1, view, plan, List.of(new MemoryHealth.State("ids", "state", ids, "Add heap.")));

    @Test
    void namesOnlyTheTransactionalIdsThatTheReaderMayDescribe() {
        new HeapAccount(ids).add("secret", HEAP);
        new HeapAccount(ids).add("sink-1", HEAP);

        assertThat(health.problems(id -> id.startsWith("sink-")).get(0).message())
                .contains("sink-*")
                .doesNotContain("secret");
    }

    @Test
    void logsOnceThatLoadedStateFillsItsPool() {
        new HeapAccount(ids).add("sink-1", HEAP);
        try (LoggedLines log = new LoggedLines(MemoryHealth.class)) {
            health.logChanges();
            health.logChanges();

            assertThat(log.lines()).singleElement().asString().contains("refuses new ids", "sink-*", "Add heap.");
        }
    }

    @Test
    void reportsAFailedAllocationForTenMinutes() {
        ScarceMemory scarce = new ScarceMemory();
        ByteBufAllocator allocator = plan.direct().watch(scarce);
        allocator.ioBuffer(100).release();
        assertThat(health.problems(id -> true)).isEmpty();

        scarce.useUp(true);
        assertThatThrownBy(() -> allocator.ioBuffer(100)).isInstanceOf(OutOfMemoryError.class);
        nowNanos += TimeUnit.MINUTES.toNanos(9);
        assertThat(health.problems(id -> true))
                .singleElement()
                .matches(problem ->
                        problem.refusing() && problem.message().startsWith("Broker 1 ran out of direct memory"));

        nowNanos += TimeUnit.MINUTES.toNanos(1);
        assertThat(health.problems(id -> true)).isEmpty();
    }

    @Test
    void reportsAnotherPoolThatRefuses() {
        assertThat(health.problems(id -> true)).isEmpty();
        plan.pool(Pool.FETCHES).refuse();

        assertThat(health.problems(id -> true))
                .singleElement()
                .matches(problem -> problem.pool().equals("fetches") && problem.refusing() && !problem.stored());
    }
}
