package io.flotilla.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.compact.CompactionPlan;
import io.flotilla.log.compact.Compactor;
import io.flotilla.log.fs.memory.MemoryFileSystem.Faults;
import io.flotilla.log.model.SegmentInfo;
import io.flotilla.log.segment.SegmentFiles;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Compaction takes only segments that the newest snapshot lists as closed and with their present sizes, or a crash breaks the log. */
class ListedSegmentsTest extends CompactedLog {
    private CompletableFuture<Boolean> swapNext(Compactor compactor) throws IOException {
        return fixture.log.compaction().swap(((Compactor.Progress.Compacted) compactor.step(1 << 20)).segment());
    }

    @Test
    void aSegmentThatClosedAfterTheNewestSnapshotIsNotMerged() throws IOException {
        String value = "x".repeat(600);
        LogFixture leader = new LogFixture();
        leader.open();
        for (String key : List.of("a", "a", "b")) {
            leader.log.append(record(key, value, fixture.now), term, fixture.now);
        }
        // One append rolls twice, and the snapshot of the second roll waits for the last entry.
        ByteBuf batches = Unpooled.buffer();
        for (int index = 1; index <= 3; index++) {
            ByteBuf batch = leader.entries(index, index, 1 << 20).bytes();
            batches.writeBytes(batch);
            batch.release();
        }
        leader.close();
        fixture.log.appendReplicated(batches, fixture.now, true);
        fixture.tasks.runAll();
        fixture.log.committed(2);
        // Lets compaction merge the segments.
        fixture.log.reconfigure(fixture.config.toBuilder().segmentBytes(1 << 20).build());
        compact(EVERYWHERE);

        fixture.kill();
        // A sole replica would fall back to a replay of all segments.
        fixture.hasPeers = true;
        fixture.open();
        assertThat(records()).endsWith("a=" + value, "b=" + value);
    }

    /** The merged segment is as large as the first one was, so only a snapshot from after the first swap lets recovery recognize it. */
    @Test
    void aSnapshotThatWaitedDuringASwapAllowsNoMergeOfTheSwappedSegment() throws IOException {
        append("a", "x".repeat(661));
        roll();
        append("a", "y".repeat(600));
        roll();
        append("b", "committed after the swap");
        fixture.log.takeSnapshot();
        append("c", "uncommitted, so the snapshot of the swap waits");
        try (Compactor compactor = new Compactor(fixture.disk, plan(0, EVERYWHERE))) {
            fixture.await(swapNext(compactor));
        }
        fixture.log.committed(3);
        CompactionPlan plan = plan(0, EVERYWHERE);
        if (plan == null) {
            fixture.log.committed(4);
            plan = plan(0, EVERYWHERE);
        }
        try (Compactor compactor = new Compactor(fixture.disk, plan)) {
            assertThat(swapNext(compactor)).isNotDone();
            fixture.disk.setFaults((operation, path) -> {
                if (path.equals(SegmentFiles.log(fixture.path(), 1))) {
                    throw new IOException("killed");
                }
            });
            fixture.tasks.runBackground();
            fixture.kill();
            fixture.disk.setFaults(Faults.none());
        }

        fixture.open();
        assertThat(fixture.log.segments()).extracting(SegmentInfo::baseOffset).containsExactly(0L, 2L);
    }
}
