package io.flotilla.broker.oauth;

import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Gives all connections of a client one token, and replaces it when it is due. Thread-safe. */
public final class RenewingToken implements Supplier<String> {
    private static final Duration RETRY_PAUSE = Duration.ofSeconds(10);

    private final Supplier<BearerToken> source;
    private final InstantSource clock;
    private final ReentrantLock lock = new ReentrantLock();
    private @Nullable BearerToken current;

    /** Starts with a stored token, unless that is null. The source may block, and throws {@link OAuthException}. */
    public RenewingToken(@Nullable BearerToken stored, Supplier<BearerToken> source, InstantSource clock) {
        this.current = stored;
        this.source = source;
        this.clock = clock;
    }

    /** May block. Throws an {@link OAuthException}, which is an outage if the issuer is down and the last token has expired. */
    @Override
    public String get() {
        lock.lock();
        try {
            if (current == null || current.isDue(clock.instant())) {
                current = renew();
            }
            return current.value();
        } finally {
            lock.unlock();
        }
    }

    private BearerToken renew() {
        try {
            return source.get();
        } catch (OAuthException e) {
            if (!e.isOutage() || current == null || !clock.instant().isBefore(current.expires())) {
                throw e;
            }
            return new BearerToken(current.value(), clock.instant().plus(RETRY_PAUSE), current.expires());
        }
    }
}
