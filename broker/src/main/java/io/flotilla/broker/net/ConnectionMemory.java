package io.flotilla.broker.net;

import io.flotilla.broker.memory.Lease;
import io.flotilla.broker.memory.MemoryPool;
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

    private final MemoryPool pool;
    private final AtomicLong sequence = new AtomicLong();

    /** What connections hold without a share. */
    private final AtomicLong exemptBytes = new AtomicLong();

    /** The shares that hold any memory, in the order of eviction. */
    private final ConcurrentNavigableMap<Long, Share> shares = new ConcurrentSkipListMap<>();

    ConnectionMemory(MemoryPool pool) {
        this.pool = pool;
    }

    /** Returns an empty share. The task closes its connection, and runs on any thread. */
    Share share(Runnable evict) {
        return new Share(evict);
    }

    /** Lets a connection hold bytes without the cost of a share, while all such bytes are within the pool's guaranteed size. */
    boolean tryExempt(int bytes) {
        if (exemptBytes.addAndGet(bytes) <= pool.guaranteedBytes()) {
            return true;
        }
        endExempt(bytes);
        return false;
    }

    void endExempt(int bytes) {
        exemptBytes.addAndGet(-bytes);
    }

    /** What one connection holds. Only its loop calls {@link #raiseTo}. */
    final class Share {
        private final long number = sequence.incrementAndGet();
        private final Lease lease = pool.lease(0);
        private final Runnable evict;

        private Share(Runnable evict) {
            this.evict = evict;
        }

        /** Records that the connection holds this much, if it is more than before. May evict any connection, this one too. */
        void raiseTo(long now) {
            if (now <= lease.bytes() || !lease.resize(now)) {
                return;
            }
            shares.put(now > LARGE_BYTES ? largeKey() : number, this);
            while (pool.usedBytes() > pool.limitBytes()) {
                Map.Entry<Long, Share> first = shares.pollFirstEntry();
                if (first == null) {
                    break;
                }
                if (first.getValue().release()) {
                    pool.refuse();
                    first.getValue().evict.run();
                }
            }
        }

        /** Gives the memory back for good; returns false if that has happened already. */
        boolean release() {
            shares.remove(number);
            shares.remove(largeKey());
            return lease.release();
        }

        private long largeKey() {
            return Long.MIN_VALUE + number;
        }
    }
}
