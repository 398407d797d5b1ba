package io.flotilla.broker.heap;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.coordinator.TestLoop;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class HeapBudgetTest {
    private final HeapBudget budget = new HeapBudget(1_000, "Groups", "Delete some.", new TestLoop());

    private record Holder(int number, String name, List<byte[]> arrays, Map<String, Holder> children) {}

    @Test
    void newHoldersStopAtTheLimitAndExistingOnesAQuarterLater() {
        budget.add(900);
        assertThat(budget.hasRoom(100, true)).isTrue();
        assertThat(budget.hasRoom(101, true)).isFalse();
        assertThat(budget.hasRoom(350, false)).isTrue();
        assertThat(budget.hasRoom(351, false)).isFalse();

        budget.add(5_000);
        assertThat(budget.hasRoom(0, false)).as("what does not grow").isTrue();
    }

    @Test
    void fullDefaultBudgetsAndTheirReservesTakeLessThanHalfOfTheHeap() {
        long heapBytes = Runtime.getRuntime().maxMemory();
        long step = heapBytes / 10_000;
        long total = 0;
        for (HeapShare share : HeapShare.values()) {
            HeapBudget full = new HeapBudget(share.bytes(), "Holders", "", new TestLoop());
            while (full.hasRoom(step, false)) {
                full.add(step);
            }
            total += full.usedBytes();
        }
        assertThat(total).isPositive().isLessThan(heapBytes / 2);
    }

    @Test
    void loadedStateAboveTheLimitKeepsItsReserveUntilItShrinks() {
        budget.add(3_000);
        budget.loaded();
        assertThat(budget.hasRoom(1, true)).isFalse();
        assertThat(budget.hasRoom(250, false)).isTrue();
        assertThat(budget.hasRoom(251, false)).isFalse();

        budget.add(-2_500);
        assertThat(budget.hasRoom(750, false)).isTrue();
        assertThat(budget.hasRoom(751, false)).isFalse();
    }

    @Test
    void anEstimateCoversWhatAValueRefersTo() {
        Holder child = new Holder(1, "é".repeat(10_000), List.of(new byte[20_000]), Map.of());
        Holder parent = new Holder(2, "€".repeat(20_000), List.of(), Map.of("child", child));
        assertThat(HeapSize.of(parent)).isBetween(70_000L, 71_000L);
        assertThat(HeapSize.of(new byte[513 << 10])).as("a whole G1 region").isGreaterThan(1 << 20);
    }
}
