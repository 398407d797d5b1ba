package io.flotilla.broker.net;

import io.flotilla.broker.env.ClientMemory;
import java.util.Map;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;

/**
 * The memory that all connections together may hold for one purpose, such as their logins. Past the limit it evicts the oldest shares,
 * first those that hold more than a login needs. Refusing new ones instead would let idle connections keep every user out. Thread-safe.
 */
@NullMarked
final class ConnectionMemory {
    /** More than a TLS handshake and a login hold. */
    static final int LARGE_BYTES = 96 << 10;

    private static final long ENDED = -1;

    private final long maxBytes;
    private final ClientMemory.Account account;
    private final AtomicLong sequence = new AtomicLong();

    /** The shares that hold any memory, in the order of eviction. */
    private final ConcurrentNavigableMap<Long, Share> shares = new ConcurrentSkipListMap<>();

    ConnectionMemory(long maxBytes, ClientMemory memory) {
        this.maxBytes = maxBytes;
        this.account = memory.newAccount();
    }

    /** Returns an empty share. The task closes its connection, and runs on any thread. */
    Share share(Runnable evict) {
        return new Share(evict);
    }

    long usedBytes() {
        return account.usedBytes();
    }

    /** What one connection holds. Only its loop calls {@link #raiseTo}. */
    final class Share {
        private final long number = sequence.incrementAndGet();
        private final AtomicLong bytes = new AtomicLong();
        private final Runnable evict;

        private Share(Runnable evict) {
            this.evict = evict;
        }

        /** Records that the connection holds this much, if it is more than before. May evict any connection, this one too. */
        void raiseTo(long now) {
            long before = bytes.get();
            if (before == ENDED || now <= before || !bytes.compareAndSet(before, now)) {
                return;
            }
            account.add(now - before);
            shares.put(now > LARGE_BYTES ? largeKey() : number, this);
            while (account.usedBytes() > account.limitBytes(maxBytes)) {
                Map.Entry<Long, Share> first = shares.pollFirstEntry();
                if (first == null) {
                    break;
                }
                if (first.getValue().release()) {
                    first.getValue().evict.run();
                }
            }
        }

        /** Gives the memory back for good; returns false if that has happened already. */
        boolean release() {
            shares.remove(number);
            shares.remove(largeKey());
            long held = bytes.getAndSet(ENDED);
            if (held != ENDED) {
                account.add(-held);
            }
            return held != ENDED;
        }

        private long largeKey() {
            return Long.MIN_VALUE + number;
        }
    }
}
