package io.flotilla.log.flush;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Decides up to what size a log's appends go through the redo journal, which saves syncs but writes each byte twice. The limit is
 * high until the disk spends most of its time on bytes. Then it is low, for as long as that proves faster. Only a trial can tell,
 * because a volume hides its limit of I/Os until it is reached.
 *
 * <p>Durability does not depend on the limit. Not thread-safe.
 */
@NullMarked
final class JournalPolicy {
    static final int HIGH_LIMIT = FlushTarget.SYNC_COST_BYTES;

    /** A segment's sync writes its last page again, so the journal is always cheaper up to one page. */
    static final int LOW_LIMIT = 4 << 10;

    // Rounds are judged in periods of at least this length. A change takes two in a row, so that one pause changes
    // nothing.
    private static final long PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final int PERIOD_ROUNDS = 8;

    /** Bandwidth is scarce if bytes take this part of the time. */
    private static final double SCARCE_SHARE = 0.6;

    /** A trial is not worth it if the journal takes a smaller part of the appends. */
    private static final double MIN_JOURNALED_SHARE = 0.1;

    /** A trial that wins fewer periods has failed, and quadruples the pause before the next. */
    private static final int MIN_WINS = 8;

    private static final int MAX_PAUSE_PERIODS = 256;

    /** After so many periods the journal is measured again, because disks and loads change. */
    private static final int MAX_WINS = 120;

    /** The disk's time in a period, as if it had deferred no write. */
    private record Cost(double nanosPerNewByte, double nanosPerRound) {
        /** If producers or other replicas set the rate, a gain shows only in shorter rounds. */
        boolean beats(Cost other) {
            return nanosPerNewByte < 0.95 * other.nanosPerNewByte || nanosPerRound < 0.75 * other.nanosPerRound;
        }
    }

    /** The nanoseconds of rounds by their bytes, under the high limit. The slope leaves out the latency of a sync. */
    private final LineFit roundTimes = new LineFit();

    private final DiskWork period = new DiskWork();
    private long periodBeganNanos;
    private double nanosPerByte;
    private int limit = HIGH_LIMIT;

    /** What the high limit cost last, if bandwidth was scarce then. Never null under the low limit. */
    private @Nullable Cost journalCost;

    private int wins;
    private boolean lostLastPeriod;
    private int pausePeriods;
    private int pauseLeft;

    JournalPolicy(long nowNanos) {
        periodBeganNanos = nowNanos;
    }

    /** The most bytes of one log that a round journals. */
    int limit() {
        return limit;
    }

    void roundEnded(DiskWork round, long nowNanos) {
        if (round.syncs == 0) {
            return;
        }
        period.add(round);
        if (limit == HIGH_LIMIT) {
            roundTimes.add((double) round.syncedBytes, (double) round.nanos);
        }
        long elapsedNanos = nowNanos - periodBeganNanos;
        if (elapsedNanos >= PERIOD_NANOS && period.rounds >= PERIOD_ROUNDS) {
            if (limit == LOW_LIMIT && journalCost != null) {
                judgeLowLimit(journalCost);
            } else {
                judgeHighLimit(elapsedNanos);
            }
            period.clear();
            periodBeganNanos = nowNanos;
        }
    }

    private void judgeHighLimit(long elapsedNanos) {
        nanosPerByte = Math.min(roundTimes.slope(), (double) period.nanos / Math.max(1, period.syncedBytes));
        roundTimes.fade();
        if (pauseLeft > 0) {
            pauseLeft--;
        } else if (nanosPerByte * period.syncedBytes < SCARCE_SHARE * elapsedNanos) {
            journalCost = null;
        } else if (period.journaledBytes > MIN_JOURNALED_SHARE * period.newBytes) {
            Cost cost = periodCost();
            if (journalCost != null) {
                limit = LOW_LIMIT;
                wins = 0;
                lostLastPeriod = false;
            }
            if (journalCost == null || cost.nanosPerNewByte() < journalCost.nanosPerNewByte()) {
                journalCost = cost;
            }
        }
    }

    private void judgeLowLimit(Cost toBeat) {
        if (-period.deferredBytes() > period.newBytes) {
            // Mostly second writes of what was journaled earlier.
            return;
        }
        boolean won = periodCost().beats(toBeat);
        if (won ? ++wins == MAX_WINS : lostLastPeriod) {
            limit = HIGH_LIMIT;
            journalCost = null;
            pausePeriods = wins >= MIN_WINS ? 0 : Math.min(MAX_PAUSE_PERIODS, 4 * Math.max(1, pausePeriods));
            pauseLeft = pausePeriods;
        }
        lostLastPeriod = !won;
    }

    private Cost periodCost() {
        double nanos = period.nanos + nanosPerByte * period.deferredBytes();
        return new Cost(nanos / Math.max(1, period.newBytes), nanos / period.rounds);
    }
}
