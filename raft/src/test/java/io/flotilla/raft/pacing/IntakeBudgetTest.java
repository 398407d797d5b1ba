package io.flotilla.raft.pacing;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.raft.pacing.IntakeBudget.Priority;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class IntakeBudgetTest {
    private final IntakeBudget budget = new IntakeBudget(() -> 1_600, change -> {}, nanos -> {});
    private final List<String> turns = new ArrayList<>();

    @Test
    void takesOneAppendOfAnySize() {
        assertThat(budget.tryAcquire(Priority.CATCH_UP, 5_000)).isTrue();
        assertThat(budget.tryAcquire(Priority.COMMIT, 1)).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"CATCH_UP, 1550", "CATCH_UP, 5000", "COMMIT, 1550", "COMMIT, 5000"})
    void aLargeAppendLeavesLightAndInternalGroupsTheirMemory(Priority bulk, int bytes) {
        assertThat(budget.tryAcquire(bulk, bytes)).isTrue();
        for (int round = 0; round < 2; round++) {
            assertRoom(Priority.LIGHT, 200);
            assertRoom(Priority.INTERNAL, 100);
            budget.release(300);
        }
        budget.release(bytes);
        assertRoom(Priority.INTERNAL, 1_600);
    }

    /** Fills the room, which must be exactly so large. */
    private void assertRoom(Priority priority, int bytes) {
        assertThat(budget.tryAcquire(priority, bytes - 1)).isTrue();
        assertThat(budget.mustWait(priority)).isFalse();
        assertThat(budget.tryAcquire(priority, 1)).isTrue();
        assertThat(budget.mustWait(priority)).isTrue();
        assertThat(budget.tryAcquire(priority, 1)).isFalse();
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
