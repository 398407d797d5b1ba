package io.flotilla.broker.coordinator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.broker.memory.MemoryPlan;
import io.flotilla.broker.memory.Pool;
import io.flotilla.wire.record.Record;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A coordinator whose state does not fit the heap waits, and loads once it does. */
class HeapGuardTest {
    private static final long MIB = 1 << 20;
    private static final long HEAP = 512 * MIB;

    private final TestLoop loop = new TestLoop();
    private final MemoryPlan plan = new MemoryPlan(HEAP, HEAP, loop::nanoTime);
    private final StateMemory memory = new StateMemory(plan, Pool.GROUPS);
    private final MachineHost<Sizes> host = new MachineHost<>("test-0", (term, timers, maxBytes) -> new Sizes(), loop);
    private final TestPartition partition = new TestPartition(loop, host);
    private int loads;

    /** Each record's value is the MiB by which one group grows. */
    private final class Sizes implements StateMachine {
        private final HeapAccount account = new HeapAccount(memory);

        Sizes() {
            loads++;
        }

        @Override
        public void replay(Record record) {
            account.add("job-1", Long.parseLong(record.valueText()) * MIB);
        }

        @Override
        public HeapAccount heapAccount() {
            return account;
        }

        @Override
        public void unloaded() {
            account.close();
        }
    }

    @Test
    void stateLoadsPastItsPoolsLimitWhileTheHeapHasCapacity() {
        takeOver(400, 0);

        assertThat(memory.usedBytes()).isGreaterThan(memory.pool().maxBytes());
        assertThat(read()).isCompletedWithValue("served");
    }

    @Test
    void stateThatDoesNotFitHoldsNothingAndLoadsOnceItFits() {
        takeOver(300, 200);

        assertWaits();
        assertThat(host.heapWait().holders()).map(Holder::pattern).containsExactly("job-*");
        int before = loads;
        loop.advance(30_000);
        assertThat(loads).as("a retry would fail").isEqualTo(before);

        plan.pool(Pool.TRANSACTIONAL_IDS).add(-100 * MIB);
        loop.advance(1_000);
        assertThat(read()).isCompletedWithValue("served");
        assertThat(host.heapWait()).isNull();
        assertThat(host.heapBytes()).isGreaterThan(300 * MIB);
    }

    @Test
    void stateWithinItsGuaranteeLoadsOnAFullHeap() {
        takeOver(30, 400);

        assertThat(read()).isCompletedWithValue("served");
    }

    @Test
    void anOperatorsLimitAdmitsTheState() {
        takeOver(450, 0);
        assertWaits();

        memory.pool().setLimit(460 * MIB);
        loop.advance(1_000);
        assertThat(read()).isCompletedWithValue("served");
    }

    @Test
    void statePastItsLimitGivesWayWhenOtherPoolsClaimTheirMemory() {
        takeOver(397, 0);
        plan.pool(Pool.FETCHES).add(16 * MIB);
        loop.advance(5_000);
        assertThat(read()).isCompletedWithValue("served");

        plan.pool(Pool.TRANSACTIONAL_IDS).add(32 * MIB);
        loop.advance(1_000);
        assertWaits();
    }

    @Test
    void stateThatFittedItsLimitGivesWayToReplicas() {
        takeOver(200, 0);
        plan.pool(Pool.REPLICAS).add(200 * MIB);
        host.watchHeap();
        loop.advance(5_000);
        assertThat(read()).isCompletedWithValue("served");

        plan.pool(Pool.REPLICAS).add(50 * MIB);
        loop.advance(1_000);
        assertWaits();
    }

    @Test
    void aFullHeapRefusesNewIdsFirstAndThenGrowthDespiteTheGuarantee() {
        HeapAccount account = new HeapAccount(memory);
        plan.pool(Pool.REPLICAS).add(432 * MIB);
        account.require("new", MIB, true);

        plan.pool(Pool.REPLICAS).add(5 * MIB);
        assertThatThrownBy(() -> account.require("new", MIB, true)).isInstanceOf(CoordinatorException.class);
        assertThat(memory.isFull()).isTrue();
        account.require("old", MIB, false);

        plan.pool(Pool.REPLICAS).add(10 * MIB);
        assertThatThrownBy(() -> account.require("old", MIB, false)).isInstanceOf(CoordinatorException.class);
    }

    @Test
    void aReplicaThatStopsLeadingStopsWaiting() {
        takeOver(450, 0);
        partition.resign();
        int before = loads;
        loop.advance(120_000);

        assertThat(host.heapWait()).isNull();
        assertThat(loads).isEqualTo(before);
    }

    /** Stores the state, and then loads it beside another pool's bytes. */
    private void takeOver(int stateMib, int otherMib) {
        partition.lead();
        loop.advance(0);
        byte[] value = String.valueOf(stateMib).getBytes(StandardCharsets.UTF_8);
        CompletableFuture<String> stored =
                host.submit(machine -> new Outcome<>(List.of(new MachineRecord(new byte[] {1}, value)), "stored"));
        loop.advance(0);
        assertThat(stored).isCompleted();
        partition.resign();
        plan.pool(Pool.TRANSACTIONAL_IDS).add(otherMib * MIB);
        partition.lead();
        loop.advance(0);
    }

    private CompletableFuture<String> read() {
        CompletableFuture<String> response = host.submit(machine -> Outcome.read("served"));
        loop.advance(0);
        return response;
    }

    private void assertWaits() {
        assertThat(memory.usedBytes()).isZero();
        assertThat(read())
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withCauseInstanceOf(LoadingException.class)
                .withMessageContaining("waits for heap");
    }
}
