package io.flotilla.broker.replica.produce;

import io.flotilla.broker.config.Durability;
import io.flotilla.broker.config.TopicConfig;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.log.PartitionLog;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Applies {@code flush.messages} and {@code flush.ms} to a log with write caching. Used on the replica's loop only. */
@NullMarked
public final class ForcedSyncs {
    private static final long NEVER = Long.MAX_VALUE;

    /** A longer delay could overflow a timer, and an earlier sync does no harm. */
    private static final long MAX_DELAY_MS = 86_400_000;

    private final PartitionLog log;
    private final EventLoop loop;
    private long delayMs = NEVER;

    /** Runs from the first write after the last forced sync; an idle log has none. */
    private EventLoop.@Nullable Timer timer;

    public ForcedSyncs(PartitionLog log, EventLoop loop) {
        this.log = log;
        this.loop = loop;
    }

    /** Applies a topic's settings, also to what the log has written already. The log must be started. */
    public void configure(TopicConfig config) {
        Durability settings = config.durability();
        log.setSyncInterval(settings.flushMs() == 0 ? 1 : settings.flushMessages());
        long newDelayMs = config.writeCaching() ? settings.flushMs() : NEVER;
        if (newDelayMs != delayMs) {
            delayMs = newDelayMs;
            stop();
            log.sync();
        }
    }

    /** The log has written entries. */
    public void written() {
        if (timer == null && delayMs != NEVER && delayMs > 0) {
            timer = loop.schedule(this::sync, Math.min(delayMs, MAX_DELAY_MS));
        }
    }

    private void sync() {
        timer = null;
        log.sync();
    }

    public void stop() {
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }
}
