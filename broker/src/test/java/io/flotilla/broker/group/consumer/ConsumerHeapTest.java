package io.flotilla.broker.group.consumer;

import static io.flotilla.wire.frame.ErrorCode.COORDINATOR_NOT_AVAILABLE;
import static io.flotilla.wire.frame.ErrorCode.NONE;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.coordinator.TestMemory;
import io.flotilla.broker.group.consumer.ConsumerBed.Client;
import java.util.List;
import org.junit.jupiter.api.Test;

/** How groups with server-side assignment keep to {@code group.coordinator.max.heap.bytes}. */
class ConsumerHeapTest {
    private final ConsumerBed bed = new ConsumerBed();
    private final Client first = bed.client("a");

    @Test
    void aFullBrokerRefusesNewGroupsAndServesExistingOnes() {
        long others = TestMemory.fill(bed.heap);
        assertThat(first.beat()).isEqualTo(COORDINATOR_NOT_AVAILABLE);
        assertThat(bed.list()).isEmpty();

        bed.heap.pool().add(-others);
        bed.settle(first);
        TestMemory.fill(bed.heap);
        Client second = bed.client("b");
        bed.settle(first, second);
        assertThat(second.owned).hasSize(2);
    }

    @Test
    void withoutAReserveMembersStayAndLeaveButNothingGrows() {
        bed.settle(first);
        TestMemory.exhaust(bed.heap);
        assertThat(bed.client("b").beat()).isEqualTo(COORDINATOR_NOT_AVAILABLE);
        assertThat(first.error(first.full().subscribedTopicNames(List.of("t", "more"))))
                .isEqualTo(COORDINATOR_NOT_AVAILABLE);
        assertThat(first.beat()).isEqualTo(NONE);
        assertThat(first.owned).hasSize(4);
        assertThat(first.leave(-1)).isEqualTo(NONE);
    }

    @Test
    void anAssignmentFromAnotherThreadWaitsForRoom() {
        bed.metadata.addTopic("large", 3_000);
        first.topics = List.of("large");
        first.beat();
        long others = TestMemory.exhaust(bed.heap);
        bed.settle(first);
        assertThat(bed.heap.usedBytes() - others).isLessThan(10_000);

        bed.heap.pool().add(-others);
        bed.settle(first);
        assertThat(first.owned).hasSize(3_000);
    }

    @Test
    void theTopicsOfAnExpressionWaitForRoom() {
        first.topics = List.of();
        first.regex = "t.*";
        first.beat();
        long others = TestMemory.exhaust(bed.heap);
        long used = bed.heap.usedBytes();
        bed.settle(first);
        assertThat(bed.heap.usedBytes()).isEqualTo(used);

        bed.heap.pool().add(-others);
        bed.settle(first);
        assertThat(first.owned).hasSize(4);
    }

    @Test
    void aGroupCountsTheSameAfterAFailoverAndNothingOnceItIsDeleted() {
        Client second = bed.client("b");
        bed.settle(first, second);
        long used = bed.heap.largest(1).get(0).bytes();
        assertThat(bed.heap.usedBytes()).as("with its rebalances").isGreaterThan(used);
        bed.failOver();
        assertThat(bed.heap.usedBytes()).isEqualTo(used);

        first.leave(-1);
        second.leave(-1);
        bed.ask(machine -> machine.delete(ConsumerBed.GROUP));
        assertThat(bed.heap.usedBytes()).isZero();
    }
}
