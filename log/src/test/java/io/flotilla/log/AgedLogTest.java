package io.flotilla.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.model.LogConfig;
import io.flotilla.log.model.ReadResult;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ObjIntConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares the disk operations of a log's chores at two ages, a factor of ten apart. */
@Tag("ci")
class AgedLogTest {
    private record Cost(long start, long seek, long copy, long deletion) {}

    private final AtomicLong operations = new AtomicLong();

    @Test
    void elections() throws IOException {
        compare(AgedLog::elect, 1_000);
    }

    @Test
    void abortedTransactions() throws IOException {
        compare(AgedLog::abort, 10_000);
    }

    private void compare(ObjIntConsumer<AgedLog> history, int count) throws IOException {
        Cost young = measure(history, count);
        Cost old = measure(history, 10 * count);

        assertThat(old.start()).as("start").isLessThan(2 * young.start());
        assertThat(old.seek())
                .as("seek by time, within one interval of the index")
                .isLessThan(64);
        assertThat(old.deletion()).as("deletion").isLessThan(2 * young.deletion());
        assertThat(old.copy()).as("copy").isLessThanOrEqualTo(10 * young.copy());
    }

    private Cost measure(ObjIntConsumer<AgedLog> history, int count) throws IOException {
        LogFixture leader = open();
        history.accept(new AgedLog(leader.log, leader.tasks::runAll, leader.now), count);
        leader.close();
        long end = leader.log.logEndOffset();
        operations.set(0);

        leader.open();
        leader.tasks.runAll();
        long start = operations.getAndSet(0);

        assertThat(leader.await(leader.log.findByTimestamp(leader.now + end / 2, end))
                        .offset())
                .isEqualTo(end / 2);
        long seek = operations.getAndSet(0);

        copy(leader);
        long copy = operations.getAndSet(0);

        leader.log.retention().advanceLogStart(end);
        leader.tasks.runAll();
        long deletion = operations.get();
        assertThat(leader.log.sizeInBytes()).isZero();
        leader.close();
        return new Cost(start, seek, copy, deletion);
    }

    private void copy(LogFixture leader) throws IOException {
        LogFixture follower = open();
        while (follower.log.lastIndex() < leader.log.lastIndex()) {
            ReadResult.Batches entries = leader.entries(follower.log.lastIndex() + 1, leader.log.lastIndex(), 1 << 20);
            follower.log.appendReplicated(entries.bytes(), follower.now, true);
            follower.log.committed(follower.log.lastIndex());
            follower.tasks.runAll();
        }
        assertThat(follower.log.termStarts()).isEqualTo(leader.log.termStarts());
        follower.close();
    }

    private LogFixture open() throws IOException {
        LogFixture fixture = new LogFixture();
        fixture.config = LogConfig.DEFAULT;
        fixture.disk.setFaults((operation, path) -> operations.incrementAndGet());
        fixture.open();
        return fixture;
    }
}
