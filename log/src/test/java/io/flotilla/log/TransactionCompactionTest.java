package io.flotilla.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.fs.FileHandle;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.segment.SegmentFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What compaction does with transactions and their markers. */
class TransactionCompactionTest extends TransactionalLog {

    /** Compacts again after {@code delete.retention.ms}. */
    private void compactLater(long everywhere) throws IOException {
        fixture.now += RETENTION_MS;
        append("filler", "x");
        roll();
        compact(everywhere);
    }

    @Test
    void abortedRecordsGoAndReplaceNothing() throws IOException {
        append("a", "plain");
        write(7, "a", "aborted");
        write(8, "b", "committed");
        write(7, "b", null);
        end(8, COMMIT);
        end(7, ABORT);
        roll();
        compact(EVERYWHERE);
        assertThat(readCommitted()).containsExactly("a=plain", "b=committed");
        assertThat(records()).doesNotContain("a=aborted", "b=null");
        assertThat(markers()).as("markers share their keys").containsExactly(4L, 5L);
        assertThat(aborted(0, 6)).isEmpty();
    }

    @Test
    void anAbortedRangeStaysWhileAnyOfItsRecordsDoes() throws IOException {
        write(7, "a", "aborted");
        roll();
        write(7, "b", "aborted");
        end(7, ABORT);
        commitAll();
        compact(EVERYWHERE);
        fixture.closeAndReopen();
        assertThat(records()).contains("b=aborted").doesNotContain("a=aborted");
        assertThat(readCommitted()).isEmpty();
    }

    @Test
    void nothingFromAnOpenTransactionOnIsCompacted() throws IOException {
        append("offset", "1");
        roll();
        write(7, "offset", "pending");
        append("other", "1");
        append("other", "2");
        roll();
        compact(EVERYWHERE);
        assertThat(records()).containsExactly("offset=1", "offset=pending", "other=1", "other=2");
        assertThat(fixture.log.compaction().backlog(fixture.now, 0).dirtyBytes())
                .isZero();

        end(7, ABORT);
        commitAll();
        compact(EVERYWHERE);
        assertThat(readCommitted()).containsExactly("offset=1", "other=2");
    }

    @Test
    void markersDoNotPileUpThoughTheirRecordsStay() throws IOException {
        for (int i = 0; i < 20; i++) {
            write(7, "key" + i, "v");
            end(7, i % 2 == 0);
        }
        roll();
        compact(EVERYWHERE);
        append("filler", "x");
        roll();
        compact(EVERYWHERE);
        assertThat(markers()).as("before delete.retention.ms").hasSize(20);
        compactLater(EVERYWHERE);
        assertThat(markers()).as("the last one fences the producer").containsExactly(39L);
        assertThat(fixture.log.compaction().tombstonesDueMs(fixture.now, RETENTION_MS))
                .isEqualTo(Long.MAX_VALUE);

        LogFixture follower = newFollower();
        replicateTo(follower);
        assertThat(readCommitted(follower, 1 << 20)).hasSize(11).isEqualTo(readCommitted());
        assertThat(follower.log.alteredIndex()).isGreaterThanOrEqualTo(40);
        follower.close();
    }

    @Test
    void aMarkerStaysUntilEveryReplicaHasCompactedItsTransaction() throws IOException {
        write(7, "a", "aborted");
        commitAll();
        LogFixture lagging = newFollower();
        replicateTo(lagging);
        end(7, ABORT);
        write(7, "b", "committed");
        end(7, COMMIT);
        roll();
        compact(lagging.log.cleanedIndex());
        compactLater(lagging.log.cleanedIndex());
        replicateTo(lagging);
        assertThat(readCommitted(lagging, 1 << 20)).containsExactly("b=committed", "filler=x");
        lagging.close();

        compactLater(EVERYWHERE);
        assertThat(markers()).containsExactly(3L);
    }

    @Test
    void anOlderSnapshotBringsBackNoTransactionWhoseMarkerIsGone() throws IOException {
        write(7, "a", "aborted");
        end(7, ABORT);
        write(8, "b", "spans the snapshot");
        append("large", "x".repeat(600));
        roll();
        Path older = SegmentFiles.snapshot(fixture.path(), fixture.log.lastIndex());
        byte[] olderBytes = SmallFiles.read(fixture.disk, older);
        end(8, COMMIT);
        append("also large", "x".repeat(600));
        fixture.now += fixture.config.producerIdExpirationMs();
        roll();
        compact(EVERYWHERE);
        compactLater(EVERYWHERE);
        assertThat(markers()).isEmpty();
        List<String> visible = readCommitted();
        fixture.close();

        for (long index : SegmentFiles.numbers(fixture.disk, fixture.path(), SegmentFiles.SNAPSHOT)) {
            fixture.disk.flip(SegmentFiles.snapshot(fixture.path(), index), 20, 1);
        }
        try (FileHandle file = fixture.disk.open(older, FileSystem.Access.WRITE)) {
            file.write(new ByteBuffer[] {ByteBuffer.wrap(olderBytes)}, 1, 0);
        }
        fixture.open();
        commitAll();
        assertThat(aborted(0, Long.MAX_VALUE)).isEmpty();
        assertThat(fixture.log.lastStableOffset()).isEqualTo(fixture.log.logEndOffset());
        assertThat(readCommitted()).isEqualTo(visible);
    }

    /** The older snapshot ends in a segment that compaction has rewritten, or just before one. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRecoveryWithoutTheNewestSnapshotLeavesOnlyUndecidedTransactionsOpen(boolean endsInSegment)
            throws IOException {
        write(7, "deleted", "committed");
        roll();
        fixture.log.retention().advanceLogStart(1);
        append("a", "replaced");
        write(7, "a", "committed");
        append("large", "x".repeat(600));
        commitAll();
        if (endsInSegment) {
            fixture.closeAndReopen();
        } else {
            roll();
        }
        Path older = SegmentFiles.snapshot(fixture.path(), fixture.log.lastIndex());
        byte[] olderBytes = SmallFiles.read(fixture.disk, older);
        roll();
        end(7, COMMIT);
        append("also large", "x".repeat(600));
        fixture.now += fixture.config.producerIdExpirationMs();
        roll();
        compact(EVERYWHERE);
        compactLater(EVERYWHERE);
        assertThat(markers()).isEmpty();
        write(8, "b", "undecided");
        commitAll();
        List<String> visible = readCommitted();
        fixture.close();

        for (long index : SegmentFiles.numbers(fixture.disk, fixture.path(), SegmentFiles.SNAPSHOT)) {
            fixture.disk.flip(SegmentFiles.snapshot(fixture.path(), index), 20, 1);
        }
        SmallFiles.replace(fixture.disk, older, ByteBuffer.wrap(olderBytes));
        fixture.open();
        commitAll();
        assertThat(readCommitted()).isEqualTo(visible).contains("a=committed").doesNotContain("b=undecided");
    }
}
