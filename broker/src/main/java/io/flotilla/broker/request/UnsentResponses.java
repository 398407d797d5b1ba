package io.flotilla.broker.request;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * The memory of responses that are being assembled or wait for slow clients, over all connections. Past the limit fetches return little.
 * {@link ClientBacklogs} has the hard limit. Thread-safe.
 */
@NullMarked
final class UnsentResponses implements IntSupplier {
    /** About one batch, which a fetch returns in any case. */
    static final int SMALL_FETCH_BYTES = 1 << 20;

    private final long limit;
    private final AtomicLong bytes = new AtomicLong();

    UnsentResponses(long limit) {
        this.limit = limit;
    }

    /** Counts more bytes, or fewer if negative. */
    void add(long change) {
        bytes.addAndGet(change);
    }

    /** The most bytes of records that a fetch may return now. */
    @Override
    public int getAsInt() {
        return bytes.get() < limit ? Integer.MAX_VALUE : SMALL_FETCH_BYTES;
    }
}
