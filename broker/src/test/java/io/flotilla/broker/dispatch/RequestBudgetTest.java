package io.flotilla.broker.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.memory.MemoryPool;
import io.flotilla.broker.memory.Pool;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RequestBudgetTest {
    private final RequestBudget budget = new RequestBudget(MemoryPool.standalone(Pool.REQUESTS, 10, () -> 0));
    private final List<String> woken = new ArrayList<>();

    /** Another thread may give the last bytes back just before somebody begins to wait for them. */
    @Test
    void nobodyWaitsForBytesThatAreThereAlready() {
        budget.take(10);
        budget.give(10);
        budget.takeWhenAvailable(1, null, inReserve -> woken.add("a"));
        assertThat(woken).containsExactly("a");
    }

    @Test
    void theReserveTakesOneProduceOfEachPartitionUntilItIsFull() {
        RequestBudget large = new RequestBudget(MemoryPool.standalone(Pool.REQUESTS, 100, () -> 0));
        large.take(100);
        for (String topic : List.of("a", "a", "b", "c", "d")) {
            large.takeWhenAvailable(10, new ProduceTarget(topic, 0), inReserve -> woken.add(topic));
        }
        assertThat(woken).containsExactly("a", "b", "c");
        large.give(10);
        assertThat(woken).containsExactly("a", "b", "c", "d");
        large.give(10);
        large.leaveReserve(new ProduceTarget("a", 0));
        assertThat(woken).containsExactly("a", "b", "c", "d", "a");
    }

    @Test
    void whoUsesUpWhatIsLeftLeavesTheOthersWaitingForMore() {
        budget.take(10);
        budget.takeWhenAvailable(10, null, inReserve -> woken.add("a"));
        budget.takeWhenAvailable(1, null, inReserve -> woken.add("b"));
        budget.give(1);
        assertThat(woken).containsExactly("a");
        budget.give(10);
        assertThat(woken).containsExactly("a", "b");
    }
}
