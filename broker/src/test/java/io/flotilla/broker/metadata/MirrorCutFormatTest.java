package io.flotilla.broker.metadata;

import static io.netty.buffer.Unpooled.wrappedBuffer;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.coordinator.MachineRecord;
import io.flotilla.broker.metadata.mirror.MirrorCut;
import io.flotilla.broker.metadata.mirror.MirrorStage;
import io.flotilla.broker.metadata.mirror.MirrorTopic;
import io.flotilla.broker.resume.PackedOffsets;
import io.flotilla.log.index.RaftEntries;
import io.flotilla.log.index.TermStarts;
import io.flotilla.log.mirror.Hold;
import io.flotilla.log.mirror.MirrorHistory;
import io.flotilla.log.mirror.MirrorMark;
import io.flotilla.log.mirror.Removal;
import io.flotilla.log.producer.ProducerState;
import io.flotilla.log.remote.Manifest;
import io.flotilla.log.snapshot.CompactionMarks;
import io.flotilla.log.snapshot.Snapshot;
import io.flotilla.testing.FixtureFiles;
import io.flotilla.wire.message.ClusterMirrorTopicRecord;
import io.flotilla.wire.record.Record;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** What a standby stores for a failover at a cut stays readable. */
class MirrorCutFormatTest {
    private static final UUID ID = new UUID(1, 2);
    private static final CompactionMarks MARKS = new CompactionMarks(1, 11, 11);
    private static final MirrorMark MARK = new MirrorMark(
                    2, "source", ID, MirrorMark.Progress.startingAt(11, 17), List.of(new Removal(3, 6, 11)))
            .with(new Hold(14, 12));

    private static MirrorTopic topic() {
        PackedOffsets.Packer offsets = new PackedOffsets.Packer();
        offsets.visit("billing", ID, 0, 13, "metadata", false);
        MirrorCut cut = new MirrorCut(1_000, true, List.of(new MirrorCut.Mark(2, 15, 18)), offsets.pack());
        return new MirrorTopic(ID, "primary", "source", ID, 2, MirrorStage.OPENING, 1, List.of(), false, false, cut);
    }

    private static Map<String, byte[]> write() {
        MirrorHistory history = new MirrorHistory();
        history.append(1, MARK, 0, _ -> 0);
        Snapshot snapshot = new Snapshot(
                1,
                1,
                0,
                List.of(),
                new RaftEntries(),
                new TermStarts(),
                List.of(),
                new ProducerState(),
                MARKS,
                Manifest.EMPTY,
                history);
        MachineRecord record = RecordType.encode(topic().toRecord());
        return Map.of("snapshot", snapshot.encode(), "record.key", record.key(), "record.value", record.value());
    }

    @Test
    void format10HasTheCutTheHoldAndTheRemovals() throws Exception {
        Map<String, byte[]> files = FixtureFiles.of(10, "failover", MirrorCutFormatTest::write);

        Snapshot snapshot = Snapshot.decode(files.get("snapshot"));
        assertThat(snapshot.compaction()).isEqualTo(MARKS);
        assertThat(snapshot.mirror().latest()).isEqualTo(MARK);
        var record = RecordType.decode(new Record(
                0, 0, wrappedBuffer(files.get("record.key")), wrappedBuffer(files.get("record.value")), List.of()));
        assertThat(MirrorTopic.of((ClusterMirrorTopicRecord) record)).isEqualTo(topic());
    }
}
