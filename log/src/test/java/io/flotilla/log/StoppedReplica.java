package io.flotilla.log;

import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.log.meta.HardState;
import io.flotilla.log.meta.LastStop;
import io.flotilla.log.model.SegmentInfo;
import io.flotilla.log.segment.SegmentFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The disk of a replica that has voted, acknowledged entries beyond its commit mark, and stopped. {@link DamageSweep} damages copies of it. */
final class StoppedReplica extends TransactionalLog {
    static final HardState VOTE = new HardState(12, 3);

    enum Content {
        PLAIN,
        /** Values end with sectors of zeros. */
        PADDED,
        COMPACTED,
        TRANSACTIONAL,
        /** Has configuration changes and a moved log start. Without peers, it is checked in full. */
        METADATA,
        WRITE_CACHING
    }

    /** Where the entries beyond the commit mark begin. */
    enum Tail {
        MID_SEGMENT,
        AT_SNAPSHOT,
        /** At a snapshot of the running log, which leaves the redo journal's entries in force and the index files unsealed. */
        AT_SCHEDULED_SNAPSHOT,
        /** One entry after such a snapshot. */
        AFTER_SCHEDULED_SNAPSHOT,
        /** They continue in a new segment. */
        BEFORE_ROLL
    }

    record History(Content content, Tail tail, boolean journaled, LastStop stop) {}

    final History history;

    /** Earlier states of the disk. */
    final List<MemoryFileSystem> backups = new ArrayList<>();

    /** The disk before a power loss took anything. */
    final MemoryFileSystem intact;

    final Path newestSegment;

    /** How much of the newest segment lies below the commit mark. */
    final long committedBytes;

    StoppedReplica(History history) throws IOException {
        this.history = history;
        fixture.config = LogFixture.SMALL.toBuilder()
                .segmentBytes(16 << 10)
                .indexIntervalBytes(1024)
                .writeCaching(history.content == Content.WRITE_CACHING)
                .build();
        fixture.redoBytes = history.journaled ? 20 << 10 : 0;
        boolean isScheduled =
                history.tail == Tail.AT_SCHEDULED_SNAPSHOT || history.tail == Tail.AFTER_SCHEDULED_SNAPSHOT;
        fixture.rules = isScheduled ? ReplayBoundTest.SCALED : LogRules.LOG;
        fixture.open();
        writeClosedSegments();
        appendRecords(1);
        commitAll();
        restart();
        replaceUncommittedEntries();
        appendRecords(history.tail == Tail.BEFORE_ROLL ? 8 : isScheduled ? 3 : 1);
        commitAll();
        if (history.tail == Tail.AT_SNAPSHOT) {
            restart();
        } else if (isScheduled) {
            fixture.snapshot();
        }
        if (history.tail == Tail.AFTER_SCHEDULED_SNAPSHOT) {
            appendRecords(1);
            commitAll();
        }
        SegmentInfo marked = activeSegment();
        boolean isMarked = fixture.log.commitMark() == fixture.log.lastIndex();
        fixture.directory.markCommitted();
        appendRecords(2);
        backups.add(fixture.disk.copy());
        appendRecords(3);
        for (int failed = term + 1; failed <= VOTE.term(); failed++) {
            vote(failed);
        }
        newestSegment = SegmentFiles.log(fixture.path(), activeSegment().baseOffset());
        committedBytes = isMarked && marked.baseOffset() == activeSegment().baseOffset() ? marked.sizeInBytes() : 0;
        intact = fixture.disk.copy();
        stop();
    }

    private void writeClosedSegments() throws IOException {
        beginTerm();
        for (int segment = 0; segment < 2; segment++) {
            appendRecords(3);
            roll();
        }
        if (history.content == Content.COMPACTED) {
            compact(EVERYWHERE);
        } else if (history.content == Content.METADATA) {
            fixture.log.append(Batches.logStart(3), term, fixture.now);
            commitAll();
        }
    }

    /** Leaves void entries in the redo journal. */
    private void replaceUncommittedEntries() {
        appendRecords(3);
        backups.add(fixture.disk.copy());
        fixture.log.truncateFrom(fixture.log.committedIndex() + 1);
        term++;
        beginTerm();
    }

    private void beginTerm() {
        vote(term);
        fixture.log.append(Batches.leaderChange(VOTE.votedFor(), term), term, fixture.now);
    }

    private void vote(int inTerm) {
        HardState vote = new HardState(inTerm, VOTE.votedFor());
        fixture.await(fixture.directory.journal().save(LogFixture.ID.group(), vote, fixture.tasks.loop));
    }

    private void appendRecords(int count) {
        for (int i = 0; i < count; i++) {
            String value = "v".repeat(600) + (history.content == Content.PADDED ? "\0" : "w").repeat(700);
            if (history.content == Content.TRANSACTIONAL) {
                write(7, "key", value);
                end(7, i % 2 == 0);
            } else {
                append("key" + i, value);
            }
            if (history.content == Content.METADATA) {
                fixture.log.append(Batches.voters(new byte[] {(byte) i}), term, fixture.now);
            }
            fixture.tasks.runAll();
        }
    }

    private SegmentInfo activeSegment() {
        List<SegmentInfo> segments = fixture.log.segments();
        return segments.get(segments.size() - 1);
    }

    private void restart() throws IOException {
        fixture.close();
        backups.add(fixture.disk.copy());
        fixture.open();
    }

    private void stop() {
        if (history.stop == LastStop.CLEAN) {
            fixture.close();
            return;
        }
        if (history.stop == LastStop.DISK_FAILED) {
            fixture.directory.fail("a sync failed", new IOException("broken"));
        }
        fixture.kill();
        if (history.stop == LastStop.POWER_LOST) {
            fixture.disk.powerLoss(Seeds.nothingKept());
        }
    }
}
