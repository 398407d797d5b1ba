package io.flotilla.broker.group.streams;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.broker.coordinator.TestMemory;
import io.flotilla.broker.group.streams.StreamsBed.Member;
import io.flotilla.wire.message.StreamsGroupTopologyDescriptionUpdateRequest.TopologyDescription;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What streams groups keep beside their members also keeps to {@code group.coordinator.max.heap.bytes}. */
class StreamsHeapTest {
    private final StreamsBed bed = new StreamsBed();
    private final Member member = bed.member("a", "one");

    @Test
    void reportsAndDescriptionsNeedRoom() {
        bed.settle(member);
        TestMemory.exhaust(bed.heap);
        member.heartbeat();

        assertThatThrownBy(() -> member.upload(new TopologyDescription(List.of(), List.of())))
                .hasMessageContaining("is full");
        member.offsets = Map.of(0, 1L, 1, 1L);
        assertThatThrownBy(member::heartbeat).hasMessageContaining("is full");
    }

    @Test
    void aDeletedGroupAndARefusedMemberLeaveNothing() {
        long others = TestMemory.fill(bed.heap);
        assertThatThrownBy(bed.member("b", "two")::heartbeat).hasMessageContaining("is full");
        bed.heap.pool().add(-others);

        member.offsets = Map.of(0, 1L, 1, 1L);
        bed.settle(member);
        member.leave();
        bed.ask(machine -> machine.delete(StreamsBed.GROUP));
        assertThat(bed.heap.usedBytes()).isZero();
    }
}
