package io.flotilla.log.flush;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The choice over minutes of virtual time, on a noisy volume. Each round has one batch of 16 KB for each of up to 30 logs. */
class JournalPolicyTest {
    private static final long MS = 1_000_000;
    private static final long SECOND = 1_000 * MS;
    private static final long BATCH_BYTES = 16_000;
    private static final long IO_BYTES = 256 << 10;

    private final JournalPolicy policy = new JournalPolicy(0);
    private final Random random = new Random(1);
    private long now;
    private long owedBytes;
    private long idleNanos;
    private long stallNanos;
    private int changes;

    /** Returns the part of ten minutes in which the batches were written once. */
    private double run(int megabytesPerSecond, int iops, int latencyMs) {
        long began = now;
        long onceNanos = 0;
        while (now - began < 600 * SECOND) {
            int limit = policy.limit();
            DiskWork round = nextRound(BATCH_BYTES <= limit);
            long nanos = Math.max(round.syncedBytes * 1_000 / megabytesPerSecond, round.syncs * SECOND / iops);
            round.nanos = (long) ((latencyMs * MS + nanos) * random.nextDouble(0.7, 1.3));
            if (now % (5 * SECOND) + round.nanos >= 5 * SECOND) {
                round.nanos += stallNanos;
            }
            now += idleNanos + round.nanos;
            onceNanos += BATCH_BYTES > limit ? round.nanos : 0;
            policy.roundEnded(round, now);
            changes += policy.limit() == limit ? 0 : 1;
        }
        return (double) onceNanos / (now - began);
    }

    private DiskWork nextRound(boolean journaled) {
        int batches = random.nextInt(1, 31);
        DiskWork round = new DiskWork();
        round.rounds = 1;
        round.newBytes = batches * BATCH_BYTES;
        round.journaledBytes = journaled ? round.newBytes : 0;
        int secondWrites = (int) (owedBytes / IO_BYTES);
        round.syncs = secondWrites + (journaled ? 1 : batches);
        round.syncedBytes = secondWrites * IO_BYTES + round.newBytes;
        owedBytes += round.deferredBytes();
        return round;
    }

    @ParameterizedTest
    @CsvSource({"10, 3000, 0", "10, 3000, 400", "125, 16000, 0", "125, 16000, 400"})
    void writesOnceWhileThatIsFaster(int megabytesPerSecond, int iops, int stallMs) {
        stallNanos = stallMs * MS;
        assertThat(run(megabytesPerSecond, iops, 1)).isGreaterThan(0.97);
        assertThat(changes).isLessThanOrEqualTo(20);
    }

    @ParameterizedTest
    @CsvSource({"3000, 0", "3000, 400", "500, 0", "500, 400"})
    void trialsThatFailBecomeRare(int iops, int stallMs) {
        stallNanos = stallMs * MS;
        assertThat(run(125, iops, 1)).isLessThan(0.02);
        assertThat(changes).isLessThanOrEqualTo(20);
    }

    @Test
    void slowSyncsGetNoTrial() {
        assertThat(run(500, 1_000, 10)).isZero();
    }

    @Test
    void aVolumeWithTimeToSpareGetsNoTrial() {
        idleNanos = 20 * MS;
        assertThat(run(125, 3_000, 2)).isZero();
    }

    @Test
    void followsAVolumeThatChanges() {
        run(125, 500, 1);
        assertThat(run(10, 3_000, 1)).isGreaterThan(0.75);
        assertThat(run(125, 1_000, 1))
                .as("faster than before, but slower than with the journal")
                .isLessThan(0.12);
    }
}
