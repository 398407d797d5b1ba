package io.flotilla.broker.group;

import static io.flotilla.broker.group.GroupBed.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.controller.Controllers;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.coordinator.TestMemory;
import io.flotilla.broker.metadata.Feature;
import io.flotilla.broker.metadata.RecordType;
import io.flotilla.broker.metadata.mirror.MirrorStage;
import io.flotilla.broker.metadata.mirror.MirrorTopic;
import io.flotilla.wire.format.FormatGate;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ClusterTopicRecord;
import io.flotilla.wire.message.CopyGroupOffsetsRequest;
import io.flotilla.wire.message.Message;
import io.flotilla.wire.message.StartRuns;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A link copies the starts of groups that have committed nothing, into a mirror with three partitions. */
@NullMarked
final class StandbyStartsTest {
    private static final UUID ID = new UUID(7, 7);
    private static final int PARTITIONS = 3;

    private final GroupBed bed = new GroupBed();
    private final Controllers metadata = Controllers.withBrokers(1);

    @BeforeEach
    void createMirror() {
        write(metadata.image()
                .features()
                .with(Map.of(Feature.FORMAT, FormatGate.GROUP_STARTS.since()))
                .toRecord());
        stage(MirrorStage.MIRRORING);
        write(new ClusterTopicRecord(
                "orders", ID, Collections.nCopies(PARTITIONS, new ClusterTopicRecord.Partition(List.of(0)))));
    }

    @Test
    void startsFollowTheSourceAcrossCoordinatorsUntilThePromotion() {
        copy(GROUP, StartRuns.from(1));
        bed.failOver();
        assertThat(starts(GROUP)).isEqualTo(Map.of(1, 0L, 2, 0L));

        copy(GROUP, StartRuns.from(2));
        stage(MirrorStage.OPENING);
        copy(GROUP, StartRuns.from(0));

        assertThat(starts(GROUP)).isEqualTo(Map.of(2, 0L));
    }

    @Test
    void aGroupThatRunsHereTakesNoStarts() {
        bed.stabilize(bed.client("other"));

        assertThat(copy(GROUP, StartRuns.from(0))).isEqualTo(ErrorCode.NON_EMPTY_GROUP);
        assertThat(starts(GROUP)).isEmpty();
    }

    @Test
    void aGroupThatWaitsInNoPartitionTakesNoMemory() {
        copy(GROUP, StartRuns.from(PARTITIONS));

        assertThat(bed.heap.usedBytes()).isZero();
    }

    @Test
    void aFullMemoryTakesNoSuchGroup() {
        TestMemory.exhaust(bed.heap);

        assertThat(copy(GROUP, StartRuns.from(0))).isEqualTo(ErrorCode.NONE);
        assertThat(starts(GROUP)).isEmpty();
    }

    @Test
    void startsOutliveTheirLastRoundByMostOfTheRetention() {
        for (int round = 0; round < 4; round++) {
            copy(GROUP, StartRuns.from(0));
            bed.loop.advance(GroupBed.RETENTION_MS * 3 / 4);
            assertThat(starts(GROUP)).hasSize(PARTITIONS);
        }
        bed.loop.advance(GroupBed.RETENTION_MS);

        assertThat(bed.heap.usedBytes()).isZero();
    }

    @Test
    void equalRunsCountUntilTheirLastGroupGoes() {
        copy(GROUP, StartRuns.from(1));
        long first = bed.heap.usedBytes();
        copy("h", StartRuns.from(1));
        assertThat(bed.heap.usedBytes() - first).isLessThan(first);

        assertThat(bed.delete()).isEqualTo(ErrorCode.NONE);
        assertThat(bed.heap.usedBytes()).isGreaterThanOrEqualTo(first);
        assertThat(starts("h")).hasSize(2);

        ErrorCode deleted = bed.ask(machine -> machine.delete("h"));
        assertThat(deleted).isEqualTo(ErrorCode.NONE);
        assertThat(bed.heap.usedBytes()).isZero();
    }

    private ErrorCode copy(String group, StartRuns runs) {
        var source = CopyGroupOffsetsRequest.Group.builder()
                .groupId(group)
                .starts(List.of(new CopyGroupOffsetsRequest.Start(ID, runs.packed())))
                .build();
        return bed.ask(machine -> machine.copyOffsets(1, source));
    }

    private Map<Integer, Long> starts(String group) {
        return bed.ask(machine ->
                Outcome.read(machine.starts().runs(group, bed.image.topic(ID)).expand(PARTITIONS)));
    }

    private void stage(MirrorStage stage) {
        write(new MirrorTopic(ID, "old", "source", ID, PARTITIONS, stage, 1, List.of(), false, false, null).toRecord());
    }

    private void write(Message record) {
        metadata.run(machine -> new Outcome<>(List.of(RecordType.encode(record)), 0));
        bed.image = metadata.image();
    }
}
