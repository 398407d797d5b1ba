package io.flotilla.broker.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.memory.FullPools;
import io.flotilla.broker.memory.MemoryPlan;
import io.flotilla.broker.memory.Pool;
import io.flotilla.broker.security.Principal;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Who is refused when stored state fills its pool. */
class StateMemoryTest {
    private static final long HEAP = 512 << 20;
    private static final int STEP = 10_000;
    private static final Principal ALICE = Principal.user("alice");
    private static final Principal BOB = Principal.user("bob");
    private static final Principal CAROL = Principal.user("carol");

    private final MemoryPlan plan = new MemoryPlan(HEAP, HEAP, () -> 0);
    private final StateMemory memory = new StateMemory(plan.pool(Pool.GROUPS), HEAP);
    private final HeapAccount account = new HeapAccount(memory);

    @Test
    void principalsAreRefusedInTheOrderOfWhatTheyHold() {
        grow(BOB, "large", 50 << 20, true);
        flood(ALICE, run -> "report-" + run, true);
        assertThat(memory.isFull()).isTrue();
        assertThat(flood(BOB, run -> "job-" + run, true)).isPositive();
        assertThat(flood(CAROL, run -> "task-" + run, true)).isPositive();
        assertThat(memory.largest(2))
                .map(usage -> usage.holder().toString())
                .containsExactly("report-* of User:alice", "large of User:bob");

        account.close();
        assertThat(memory.usedBytes()).isZero();
        assertThat(memory.largest(1)).isEmpty();
        assertThat(memory.isFull()).isFalse();
    }

    @Test
    void loadedStateCountsAgainstWhoeverContinuesItsNames() {
        account.add("report-1", HEAP);
        account.loaded();
        assertThat(grow(ALICE, "report-2", STEP, true)).isFalse();
        assertThat(grow(BOB, "billing", STEP, true)).isTrue();
        assertThat(grow(ALICE, "report-1", STEP, false)).isTrue();
        assertThat(grow(ALICE, "other", STEP, true))
                .as("she has used the loaded state")
                .isFalse();
    }

    @Test
    void neitherOneIdNorOnePrincipalUsesUpTheReserve() {
        grow(BOB, "billing", STEP, true);
        flood(ALICE, run -> "report-" + run, true);
        assertThat(flood(ALICE, run -> "report-0", false)).isPositive();
        assertThat(flood(ALICE, run -> "report-" + (run + 1), false)).isPositive();
        assertThat(grow(BOB, "billing", 1 << 20, false)).isTrue();
        assertThat(memory.usedBytes()).isLessThan(memory.pool().limitBytes());
    }

    @Test
    void aGroupRejoinsAfterOthersUsedUpTheReserve() {
        grow(ALICE, "billing", 100 * STEP, true);
        account.add("billing", -99 * STEP);
        flood(ALICE, run -> "report-" + run, true);
        flood(ALICE, run -> "report-" + run, false);

        assertThat(flood(ALICE, run -> "billing", false)).isEqualTo(99);

        CompletableFuture<String> rebalance = new CompletableFuture<>();
        assertThat(memory.holdRequest(3 << 20, () -> rebalance)).isNotDone();
        assertThat(memory.holdRequest(3 << 20, () -> rebalance)).isCompletedExceptionally();
        rebalance.complete("stable");
        assertThat(memory.holdRequest(3 << 20, () -> rebalance)).isCompletedWithValue("stable");
    }

    @Test
    void idleProducersAndTheCleanerGiveWayToStoredState() {
        plan.pool(Pool.REPLICAS).add(64 << 20);
        FullPools.exhaust(plan.pool(Pool.CLEANER));
        long producers = FullPools.exhaust(plan.pool(Pool.PRODUCERS));

        assertThat(grow(ALICE, "billing", 90 << 20, true)).isTrue();
        assertThat(memory.isFull()).isFalse();
        assertThat(plan.pool(Pool.PRODUCERS).limitBytes()).isLessThan(producers);
    }

    @Test
    void existingIdsGrowAfterTheLimitFalls() {
        grow(ALICE, "billing", 100 << 20, true);
        plan.pool(Pool.TRANSACTIONAL_IDS).add(HEAP);
        assertThat(grow(ALICE, "new", STEP, true)).isFalse();
        assertThat(grow(ALICE, "billing", 1 << 20, false)).isTrue();
        memory.pool().setLimit(1_024L);
        assertThat(grow(ALICE, "billing", 1 << 20, false)).isTrue();
    }

    @Test
    void patternsEndBeforeNumbersAndUnprintableText() {
        assertThat(Stream.of("billing", "sink-3-17", "run-af09", "node7", "c0ffee", "a-\n")
                        .map(id -> Holder.of(null, id).pattern()))
                .containsExactly("billing", "sink-*", "run-*", "node*", "*", "a-*");
    }

    /** Returns how many steps were admitted before the first refusal. */
    private int flood(Principal principal, IntFunction<String> ids, boolean isNew) {
        int steps = 0;
        while (grow(principal, ids.apply(steps), STEP, isNew)) {
            assertThat(memory.usedBytes()).isLessThan(HEAP);
            steps++;
        }
        return steps;
    }

    private boolean grow(Principal principal, String id, long bytes, boolean isNew) {
        account.calledBy(id, principal);
        try {
            account.require(id, bytes, isNew);
        } catch (CoordinatorException e) {
            return false;
        }
        account.add(id, bytes);
        return true;
    }
}
