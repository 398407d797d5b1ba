package io.flotilla.log.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The replay stays within 30 s of the disk's bandwidth, and the snapshots take a small part of its IOPS. */
class SnapshotScheduleTest {
    private static final long MB = 1_000_000;

    private final SnapshotSchedule schedule = new SnapshotSchedule(1);
    private int snapshots;

    @ParameterizedTest
    @CsvSource({
        // logs, MB/s written, MB/s of the disk, most snapshots per second on average
        "4,    125,  125,  0.5",
        "4,    2000, 2000, 1",
        "4000, 1,    125,  0",
        "4000, 30,   125,  25",
        "4000, 125,  125,  105",
        "4000, 500,  500,  105",
        "600,  10,   10,   16"
    })
    void boundsTheReplayAndItsCost(int count, long writtenMb, long diskMb, double maxPerSecond) {
        List<Log> logs = Stream.generate(Log::new).limit(count).toList();
        int seconds = 300;
        for (int second = 0; second < seconds; second++) {
            logs.forEach(log -> log.bytes += writtenMb * MB / count);
            assertThat(logs.stream().mapToLong(log -> log.bytes).sum()).isLessThan(30 * diskMb * MB);
            schedule.tick(logs, diskMb * MB);
        }
        assertThat((double) snapshots / seconds).isLessThanOrEqualTo(maxPerSecond);
    }

    @Test
    void aLargeLogGetsASnapshotWithinTheBudgetToo() {
        Log large = new Log();
        Log small = new Log();
        large.bytes = 300 * MB;
        small.bytes = MB;
        for (int second = 0; second < 30; second++) {
            schedule.tick(List.of(small, large), 125 * MB);
        }
        assertThat(large.bytes).isZero();
        assertThat(small.bytes).isEqualTo(MB);
    }

    private final class Log implements SnapshotSchedule.Target {
        long bytes;

        @Override
        public long replayBytes() {
            return bytes;
        }

        @Override
        public boolean wantsSnapshot() {
            return bytes > SnapshotSchedule.MIN_REPLAY_BYTES;
        }

        @Override
        public void requestSnapshot(Runnable next) {
            bytes = 0;
            snapshots++;
            next.run();
        }
    }
}
