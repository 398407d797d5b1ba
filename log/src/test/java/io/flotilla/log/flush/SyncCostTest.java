package io.flotilla.log.flush;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The choice on a noisy volume. Each round has one batch of 16 KB for each of up to 30 logs. */
class SyncCostTest {
    private static final long MS = 1_000_000;
    private static final long SECOND = 1_000 * MS;
    private static final long BATCH_BYTES = 16_000;
    private static final long IO_BYTES = 256 << 10;
    private static final int ROUNDS = 20_000;

    private final SyncCost cost = new SyncCost();
    private final Random random = new Random(1);
    private long idleNanos;
    private long stallNanos;

    /** Returns the part of the rounds that wrote their batches once. */
    private double run(int megabytesPerSecond, int iops) {
        int once = 0;
        long deferredBytes = 0;
        for (int round = 1; round <= ROUNDS; round++) {
            boolean journaled = BATCH_BYTES <= cost.journalLimit();
            int batches = random.nextInt(1, 31);
            int secondWrites = (int) (deferredBytes / IO_BYTES);
            int syncs = secondWrites + (journaled ? 1 : batches);
            long bytes = secondWrites * IO_BYTES + batches * BATCH_BYTES;
            deferredBytes = deferredBytes % IO_BYTES + (journaled ? batches * BATCH_BYTES : 0);
            long workNanos = Math.max(bytes * 1_000 / megabytesPerSecond, syncs * SECOND / iops);
            long nanos = (long) ((MS + workNanos) * random.nextDouble(0.7, 1.3));
            cost.addRound(
                    (double) bytes, syncs, (double) nanos + (round % 500 == 0 ? stallNanos : 0), (double) idleNanos);
            once += journaled ? 0 : 1;
        }
        return (double) once / ROUNDS;
    }

    @ParameterizedTest
    @CsvSource({"10, 3000, 0", "10, 3000, 400", "100, 16000, 0", "100, 16000, 400"})
    void writesOnceWhileBandwidthIsScarce(int megabytesPerSecond, int iops, int stallMs) {
        stallNanos = stallMs * MS;
        assertThat(run(megabytesPerSecond, iops)).isGreaterThan(0.95);
    }

    @ParameterizedTest
    @CsvSource({"2000, 0", "2000, 400", "500, 0", "500, 400"})
    void journalsWhileIosAreScarce(int iops, int stallMs) {
        stallNanos = stallMs * MS;
        assertThat(run(125, iops)).isLessThan(0.02);
    }

    @Test
    void threadsThatWaitForAProcessorDoNotRaiseTheLimit() {
        for (int round = 0; round < ROUNDS; round++) {
            int syncs = random.nextInt(1, 7);
            double nanos = round % 20 == 0 ? MS : random.nextDouble(10.0 * MS * syncs);
            cost.addRound(random.nextDouble(1e6), syncs, nanos, 0);
            assertThat(cost.journalLimit()).isLessThanOrEqualTo(FlushTarget.SYNC_COST_BYTES);
        }
    }

    @Test
    void aVolumeWithTimeToSpareKeepsTheJournal() {
        idleNanos = 40 * MS;
        assertThat(run(125, 16_000)).isZero();
    }
}
