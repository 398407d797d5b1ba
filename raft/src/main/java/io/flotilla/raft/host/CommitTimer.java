package io.flotilla.raft.host;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Notices when a commit takes longer than the recent ones of its loop, and then has every waiting group ask its spare followers. One
 * timer serves all groups. It is cancelled when no commit is pending, so a calm loop never wakes for it. Used on the shard's loop only.
 */
@NullMarked
final class CommitTimer {
    /** Scheduling alone delays a commit by less. */
    private static final long MIN_TIMEOUT_NANOS = 2_000_000;

    private final Scheduler scheduler;
    private final LongSupplier nanoTime;
    private final Runnable expire = this::expire;

    /** The groups whose commit is pending and has not been hurried, in no order. */
    private final List<Watch> pending = new ArrayList<>();

    /** Null exactly while {@link #pending} is empty. */
    private Scheduler.@Nullable Timer timer;

    private long meanNanos;
    private long deviationNanos;

    CommitTimer(Scheduler scheduler, LongSupplier nanoTime) {
        this.scheduler = scheduler;
        this.nanoTime = nanoTime;
    }

    /** Returns the watch of one group; {@code hurry} runs when its commit or another group's is late. */
    Watch watch(Runnable hurry) {
        return new Watch(hurry);
    }

    /** Like TCP's retransmission timeout (RFC 6298), so that neither a distant follower nor a busy disk passes for a stall. */
    private long timeoutNanos() {
        return Math.max(MIN_TIMEOUT_NANOS, meanNanos + Math.max(meanNanos, 4 * deviationNanos));
    }

    private void record(long nanos) {
        // One long pause must not hide the stalls that follow it.
        long error = Math.min(nanos, 2 * timeoutNanos()) - meanNanos;
        meanNanos += error / 8;
        deviationNanos += (Math.abs(error) - deviationNanos) / 4;
    }

    private void schedule(long delayNanos) {
        timer = scheduler.schedule(expire, TimeUnit.NANOSECONDS.toMillis(delayNanos - 1) + 1);
    }

    private void expire() {
        timer = null;
        Watch oldest = pending.get(0);
        for (Watch watch : pending) {
            oldest = watch.sinceNanos - oldest.sinceNanos < 0 ? watch : oldest;
        }
        long leftNanos = oldest.sinceNanos + timeoutNanos() - nanoTime.getAsLong();
        if (leftNanos > 0) {
            schedule(leftNanos);
            return;
        }
        List<Watch> hurried = new ArrayList<>(pending);
        hurried.forEach(Watch::leave);
        // The late group goes first, because it knows which replica has stalled.
        hurried.remove(oldest);
        hurried.add(0, oldest);
        hurried.forEach(watch -> watch.hurry.run());
    }

    /** Times one entry of a group at a time. */
    final class Watch {
        private static final int NOWHERE = -1;

        private final Runnable hurry;

        /** The last index of the entry that is being timed; 0 if there is none. */
        private long index;

        private long sinceNanos;

        /** In {@link #pending}, or {@link #NOWHERE}. */
        private int position = NOWHERE;

        private Watch(Runnable hurry) {
            this.hurry = hurry;
        }

        /** The leader's log has uncommitted entries up to this index. */
        void start(long lastIndex) {
            if (index == 0) {
                index = lastIndex;
                sinceNanos = nanoTime.getAsLong();
                join();
            }
        }

        void committed(long commitIndex, long lastIndex) {
            if (index == 0 || commitIndex < index) {
                return;
            }
            record(nanoTime.getAsLong() - sinceNanos);
            index = 0;
            if (commitIndex < lastIndex) {
                start(lastIndex);
            } else {
                leave();
            }
        }

        /** The replica leads no more. */
        void stop() {
            index = 0;
            leave();
        }

        private void join() {
            if (position == NOWHERE) {
                position = pending.size();
                pending.add(this);
            }
            if (timer == null) {
                schedule(timeoutNanos());
            }
        }

        private void leave() {
            if (position == NOWHERE) {
                return;
            }
            Watch last = pending.removeLast();
            if (position < pending.size()) {
                pending.set(position, last);
                last.position = position;
            }
            position = NOWHERE;
            if (pending.isEmpty() && timer != null) {
                timer.cancel();
                timer = null;
            }
        }
    }
}
