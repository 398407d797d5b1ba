package io.flotilla.broker.heap;

import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.LogThrottle;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The heap that one kind of state may take on a broker, in estimated bytes. New holders, such as groups, stop at the limit. Existing
 * ones have a reserve beyond it, so that a flood of new ones does not stop them. Thread-safe; callers that ask at the same time may
 * each get the same room.
 */
public final class HeapBudget {
    private static final Logger LOG = LoggerFactory.getLogger(HeapBudget.class);
    private static final int RESERVE_SHARE = 4;

    private final long limitBytes;
    private final String refusal;
    private final LogThrottle logThrottle;
    private final AtomicLong usedBytes = new AtomicLong();

    /** The lowest use since stored state was last loaded. The reserve starts here if that is above the limit. */
    private final AtomicLong inheritedBytes = new AtomicLong();

    /**
     * @param holders begins a sentence, as "Groups" does
     * @param remedy tells the operator what follows from a refusal, and what to do
     */
    public HeapBudget(long limitBytes, String holders, String remedy, Clock clock) {
        this.limitBytes = limitBytes;
        this.refusal = holders + " have filled their " + limitBytes + " bytes of this broker's heap. " + remedy;
        this.logThrottle = new LogThrottle(clock);
    }

    /** Returns whether a new or existing holder may grow by so many bytes. It may always stay as it is or shrink. */
    public boolean hasRoom(long bytes, boolean isNew) {
        long reserve = isNew ? 0 : Math.max(0, inheritedBytes.get() - limitBytes) + limitBytes / RESERVE_SHARE;
        return bytes <= 0 || usedBytes.get() + bytes - reserve <= limitBytes;
    }

    /** Counts bytes whether or not there is room, or frees them if they are negative. */
    public void add(long bytes) {
        inheritedBytes.accumulateAndGet(usedBytes.addAndGet(bytes), Math::min);
    }

    /** Counts bytes until some work completes, and returns that work. */
    @SuppressWarnings("FutureReturnValueIgnored") // The caller handles the work's failure.
    public <R> CompletableFuture<R> hold(long bytes, CompletableFuture<R> work) {
        if (!work.isDone()) {
            add(bytes);
            work.whenComplete((result, failure) -> add(-bytes));
        }
        return work;
    }

    /** Notes that stored state was loaded, which no limit can refuse. Its holders keep their reserve. */
    public void loaded() {
        inheritedBytes.set(usedBytes.get());
    }

    /** Logs that something found no room, at most once in ten seconds, and returns the text for the client. */
    public String reportRefusal() {
        logThrottle.log(LOG.atWarn(), "{}", refusal);
        return refusal;
    }

    public long usedBytes() {
        return usedBytes.get();
    }

    public long limitBytes() {
        return limitBytes;
    }
}
