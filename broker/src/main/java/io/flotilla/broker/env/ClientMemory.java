package io.flotilla.broker.env;

import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;

/**
 * Caps the direct memory that clients hold in all: logins, partly received requests, large requests and unread responses. Each use has a
 * generous limit of its own, and those add up to more than the JVM has. So a limit shrinks while the other uses hold much. Thread-safe.
 */
@NullMarked
public final class ClientMemory {
    /** A use always keeps this part of its limit, so that a flood of another kind cannot stop it. */
    private static final int GUARANTEED_SHARE = 4;

    private final long capBytes;
    private final AtomicLong totalBytes = new AtomicLong();

    /** Caps the sum at five eighths of the direct memory. The rest is for the guaranteed parts, produces and the log. */
    public ClientMemory(long directMemoryBytes) {
        this.capBytes = directMemoryBytes / 8 * 5;
    }

    /** Returns a memory in which only each use's own limit applies. */
    public static ClientMemory uncapped() {
        return new ClientMemory(Long.MAX_VALUE);
    }

    public Account newAccount() {
        return new Account();
    }

    /** Counts the bytes of one use. Its owner enforces the limit. */
    public final class Account {
        private final AtomicLong usedBytes = new AtomicLong();

        private Account() {}

        /** Counts more bytes, or fewer if negative. */
        public void add(long bytes) {
            usedBytes.addAndGet(bytes);
            totalBytes.addAndGet(bytes);
        }

        public long usedBytes() {
            return usedBytes.get();
        }

        /** Returns what the other accounts leave of the cap, but between a quarter and all of this use's own limit. */
        public long limitBytes(long ownLimitBytes) {
            long left = capBytes - (totalBytes.get() - usedBytes.get());
            return Math.max(ownLimitBytes / GUARANTEED_SHARE, Math.min(ownLimitBytes, left));
        }
    }
}
