package io.flotilla.log.flush;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.LogRules;
import io.flotilla.log.Tasks;
import io.flotilla.log.model.LogFailure;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Flush rounds on a disk of limited speed, in virtual time. The disk syncs one file at a time. */
class SchedulingTest {
    private static final long MB = 1_000_000;
    private static final long MS = 1_000_000;
    private static final long SECOND = 1_000 * MS;
    private static final long FLOOD = 1_000 * MB;

    private long now;
    private long end;
    private long bytesPerSecond = 125 * MB;
    private long syncNanos = MS / 3;
    private final Tasks tasks = new Tasks();
    private final Flusher flusher =
            new Flusher(Path.of("/d"), tasks.background, 1, () -> now, LogRules.LOG, failure -> {});

    /** Always has so many bytes to write. */
    private final class Writer extends FlushTarget {
        private final Priority priority;
        private final long backlog;
        long written;
        long servedAt;
        long longestWait;

        Writer(Priority priority, long backlog) {
            this.priority = priority;
            this.backlog = backlog;
        }

        @Override
        protected Priority priority() {
            return priority;
        }

        @Override
        protected long queuedBytes() {
            return backlog;
        }

        @Override
        protected void flush() {
            long bytes = Math.min(backlog, allowance());
            now += syncNanos + bytes * SECOND / bytesPerSecond;
            flusher.synced(bytes);
            if (now < end) {
                written += bytes;
                longestWait = Math.max(longestWait, now - servedAt);
                servedAt = now;
                flusher.markDirty(this);
            }
        }

        @Override
        protected void abandon(LogFailure failure) {
            throw new AssertionError(failure);
        }
    }

    /** Runs the writers for a minute to let the rounds adapt, and measures a second minute. */
    private void run(List<Writer> many, Writer... others) {
        for (int minute = 0; minute < 2; minute++) {
            end = now + 60 * SECOND;
            Stream.concat(many.stream(), Stream.of(others)).forEach(writer -> {
                writer.written = 0;
                writer.longestWait = 0;
                writer.servedAt = now;
                flusher.markDirty(writer);
            });
            tasks.runAll();
            flusher.watch();
        }
    }

    private List<Writer> floods(int count, Priority priority) {
        return Stream.generate(() -> new Writer(priority, FLOOD)).limit(count).toList();
    }

    private double shareOf(List<Writer> writers) {
        return writers.stream().mapToLong(writer -> writer.written).sum() / (60.0 * bytesPerSecond);
    }

    @ParameterizedTest
    @CsvSource({"3, 1", "125, 1", "125, 100", "2000, 8"})
    void floodsShareTheDiskEvenlyAndDelayOthersLittle(int megabytesPerSecond, int count) {
        bytesPerSecond = megabytesPerSecond * MB;
        List<Writer> floods = floods(count, Priority.RECORDS);
        Writer quiet = new Writer(Priority.RECORDS, 100);
        Writer votes = new Writer(Priority.VOTES, 0);
        run(floods, quiet, votes);
        assertThat(votes.longestWait).isBetween(1L, 100 * MS);
        assertThat(quiet.longestWait).isBetween(1L, 250 * MS);
        assertThat(floods)
                .allSatisfy(flood -> assertThat(shareOf(List.of(flood)) * count).isBetween(0.75, 1.1));
        assertThat(flusher.load().saturatedShare()).isGreaterThan(0.9);
    }

    @ParameterizedTest
    @CsvSource({"RECORDS, CATCH_UP", "INTERNAL, RECORDS"})
    void aLowerPriorityYieldsButDoesNotStarve(Priority higher, Priority lower) {
        List<Writer> many = floods(200, lower);
        Writer one = new Writer(higher, FLOOD);
        run(many, one);
        assertThat(shareOf(List.of(one))).isGreaterThan(0.7);
        assertThat(shareOf(many)).isGreaterThan(0.15);
        assertThat(many).allMatch(writer -> writer.written > 0);
    }

    @Test
    void catchUpUsesWhatIsLeft() {
        List<Writer> catchUp = floods(4, Priority.CATCH_UP);
        run(catchUp, new Writer(Priority.RECORDS, 100));
        assertThat(shareOf(catchUp)).isGreaterThan(0.9);
    }

    @ParameterizedTest
    @CsvSource({"12, 1, 0.9", "1000, 1, 0.9", "125, 40, 0.75", "125, 500, 0.45"})
    void theRoundsFollowADiskThatChanges(int megabytesPerSecond, int syncMs, double minShare) {
        List<Writer> flood = floods(1, Priority.RECORDS);
        run(flood);
        bytesPerSecond = megabytesPerSecond * MB;
        syncNanos = syncMs * MS;
        run(flood);
        assertThat(shareOf(flood)).isGreaterThan(minShare);
        assertThat((double) flusher.load().bytesPerSecond() / bytesPerSecond).isBetween(minShare, 1.1);
        assertThat(flusher.load().syncNanos()).isBetween(syncNanos, syncNanos + 2 * MS);
    }

    @Test
    void theFirstRoundsOfASlowDiskAreShort() {
        bytesPerSecond = MB;
        end = now + 60 * SECOND;
        Writer votes = new Writer(Priority.VOTES, 0);
        votes.servedAt = now;
        flusher.markDirty(new Writer(Priority.RECORDS, FLOOD));
        flusher.markDirty(votes);
        tasks.runAll();
        assertThat(votes.longestWait).isBetween(1L, SECOND);
    }

    @Test
    void theFirstRoundsGrowAlthoughSyncsAreSlow() {
        syncNanos = 100 * MS;
        List<Writer> flood = floods(1, Priority.RECORDS);
        run(flood);
        assertThat(shareOf(flood)).isGreaterThan(0.75);
    }

    @Test
    void backgroundWorkIsLimitedOnlyAroundSaturation() {
        BackgroundPace pace = new BackgroundPace(() -> now);
        run(List.of(new Writer(Priority.RECORDS, MB)));
        DiskLoad busy = flusher.load();
        assertThat(busy.busyShare()).isEqualTo(1);
        pace.update(busy);
        assertThat(pace.record(FLOOD)).isZero();

        run(floods(1, Priority.RECORDS));
        pace.update(flusher.load());
        assertThat(pace.record(25 * MB)).isBetween(900L, 1_100L);
        for (int second = 0; second < 5; second++) {
            assertThat(pace.record(MB)).isPositive();
            pace.update(busy);
        }
        assertThat(pace.record(FLOOD)).isZero();
    }
}
