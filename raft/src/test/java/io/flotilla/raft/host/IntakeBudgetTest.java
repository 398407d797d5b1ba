package io.flotilla.raft.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.raft.host.IntakeBudget.Priority;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class IntakeBudgetTest {
    private final IntakeBudget budget = new IntakeBudget(() -> 1_600, change -> {}, nanos -> {});
    private final List<String> turns = new ArrayList<>();

    @Test
    void takesOneAppendOfAnySize() {
        assertThat(budget.tryAcquire(Priority.CATCH_UP, 5_000)).isTrue();
        assertThat(budget.tryAcquire(Priority.INTERNAL, 1)).isFalse();
    }

    @Test
    void givesTurnsByPriorityAndThenInOrder() {
        budget.tryAcquire(Priority.COMMIT, 1_200);
        budget.await(bytes -> turns.add("old"), Priority.CATCH_UP, 1_000);
        budget.await(bytes -> turns.add("first"), Priority.COMMIT, 1_000);
        budget.await(bytes -> turns.add("second"), Priority.COMMIT, 1_000);
        budget.release(1_200);
        assertThat(turns).containsExactly("first");
        budget.unreserve(1_000);
        budget.unreserve(1_000);
        assertThat(turns).containsExactly("first", "second", "old");
    }

    @Test
    void steadyWritesDoNotStarveCatchUp() {
        budget.tryAcquire(Priority.COMMIT, 900);
        budget.await(bytes -> turns.add("old"), Priority.CATCH_UP, 100);
        for (int i = 0; i < 9; i++) {
            assertThat(turns).isEmpty();
            budget.tryAcquire(Priority.COMMIT, 100);
            budget.release(100);
        }
        assertThat(turns).containsExactly("old");
    }
}
