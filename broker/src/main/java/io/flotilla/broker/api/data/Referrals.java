package io.flotilla.broker.api.data;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.model.PartitionId;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/**
 * Remembers the offsets at which this broker's leaders sent consumers to followers. A follower that looks healthy may still fail a
 * consumer: it has lost the object store, its copy is corrupt, or the consumer cannot reach it. Whatever the cause, the consumer returns
 * at the same offset, and the leader then serves it for a while. Thread-safe; a connection sends one fetch at a time.
 */
@NullMarked
final class Referrals {
    /** One return proves nothing: a consumer also forgets its follower in a rebalance. */
    private static final int MAX_ATTEMPTS = 2;

    /** How long the leader serves a consumer before that tries a follower again. */
    static final Duration SERVE_TIME = Duration.ofSeconds(30);

    /** Without records to read, only a return this quick is a failure. A later one is a client's routine check with the leader. */
    private static final Duration BOUNCE_TIME = Duration.ofSeconds(1);

    /** Longer than clients wait for a silent follower. */
    private static final Duration EXPIRY = Duration.ofMinutes(2);

    /** About 8 MB. A consumer whose entry is evicted only makes more attempts. */
    private static final int MAX_ENTRIES = 50_000;

    private record Key(long connectionId, PartitionId partition) {}

    private sealed interface State {}

    private record Referred(long offset, int attempts, long atNanos) implements State {}

    private record Served(long sinceNanos) implements State {}

    private final Clock clock;
    private final Cache<Key, State> states;

    Referrals(Clock clock) {
        this.clock = clock;
        this.states = Caffeine.newBuilder()
                .maximumSize(MAX_ENTRIES)
                .expireAfterWrite(EXPIRY)
                .ticker(clock::nanoTime)
                .executor(Runnable::run)
                .build();
    }

    /** Counts an attempt to send a consumer to a follower, or returns false if the leader must serve this fetch itself. */
    boolean tryRefer(long connectionId, PartitionId partition, long offset, boolean hasRecords) {
        Key key = new Key(connectionId, partition);
        State last = states.getIfPresent(key);
        long now = clock.nanoTime();
        if (last instanceof Served served && now - served.sinceNanos < SERVE_TIME.toNanos()) {
            return false;
        }
        int failed = last instanceof Referred referred
                        && referred.offset == offset
                        && (hasRecords || now - referred.atNanos < BOUNCE_TIME.toNanos())
                ? referred.attempts
                : 0;
        boolean refers = failed < MAX_ATTEMPTS;
        states.put(key, refers ? new Referred(offset, failed + 1, now) : new Served(now));
        return refers;
    }
}
