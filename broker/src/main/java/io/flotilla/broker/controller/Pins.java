package io.flotilla.broker.controller;

import io.flotilla.broker.coordinator.MachineRecord;
import io.flotilla.broker.metadata.MetadataState;
import io.flotilla.broker.metadata.RecordType;
import io.flotilla.wire.message.ClusterPinRecord;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** Records which partitions have replicas that a user chose, so that the balancer leaves them in place. */
@NullMarked
final class Pins {
    private Pins() {}

    /** Returns the record that pins consecutive partitions; none if they are pinned. */
    static List<MachineRecord> pin(MetadataState state, UUID topicId, int first, int count) {
        List<Integer> partitions = IntStream.range(first, first + count)
                .filter(partition -> !state.balance.isPinned(topicId, partition))
                .boxed()
                .toList();
        return partitions.isEmpty()
                ? List.of()
                : List.of(RecordType.encode(new ClusterPinRecord(topicId, partitions, true)));
    }

    /** Returns the records that remove all pins. */
    static List<MachineRecord> unpinAll(MetadataState state) {
        return state.balance.pins().entrySet().stream()
                .map(pins ->
                        RecordType.encode(new ClusterPinRecord(pins.getKey(), List.copyOf(pins.getValue()), false)))
                .toList();
    }
}
