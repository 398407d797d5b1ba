package io.flotilla.console.oidc;

import io.flotilla.broker.oauth.BearerToken;
import io.flotilla.broker.oauth.OAuthException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The tokens of one login, which are renewed when a request needs them. Thread-safe. */
public final class Grant {
    private static final Logger LOG = LoggerFactory.getLogger(Grant.class);
    private static final Duration RETRY_PAUSE = Duration.ofSeconds(10);

    private final Issuer issuer;
    private final InstantSource clock;

    /** Held during a renewal, since an issuer may accept each refresh token only once. */
    private final ReentrantLock renewing = new ReentrantLock();

    /** Always of the same user. */
    private volatile Issuer.Issued tokens;

    private volatile Instant renewAt;
    private volatile boolean ended;

    Grant(Issuer issuer, Issuer.Issued tokens, InstantSource clock) {
        this.issuer = issuer;
        this.clock = clock;
        this.tokens = tokens;
        this.renewAt = BearerToken.renewalTime(clock.instant(), tokens.expires());
    }

    public String user() {
        return tokens.user();
    }

    /**
     * Returns the token for brokers, after renewing it if three quarters of its lifetime have passed. May block. Returns nothing once the issuer
     * has refused a renewal, or the token has expired without one.
     */
    public Optional<String> accessToken() {
        if (isDue()) {
            renewOnce();
        }
        Issuer.Issued current = tokens;
        return ended || !clock.instant().isBefore(current.expires())
                ? Optional.empty()
                : Optional.of(current.accessToken());
    }

    /** Asks the issuer to revoke the refresh token. May block; a failure is only logged. */
    public void revoke() {
        ended = true;
        try {
            if (!tokens.refreshToken().isEmpty()) {
                issuer.revoke(tokens.refreshToken());
            }
        } catch (OAuthException e) {
            LOG.info("The console could not revoke a refresh token. {}", e.getMessage());
        }
    }

    private boolean isDue() {
        return !ended && !tokens.refreshToken().isEmpty() && !clock.instant().isBefore(renewAt);
    }

    /** Other requests of the session wait for a renewal only if they cannot use the old token. */
    private void renewOnce() {
        if (!clock.instant().isBefore(tokens.expires())) {
            renewing.lock();
        } else if (!renewing.tryLock()) {
            return;
        }
        try {
            if (isDue()) {
                renew();
            }
        } finally {
            renewing.unlock();
        }
    }

    private void renew() {
        try {
            Issuer.Issued renewed = issuer.refresh(tokens.refreshToken());
            if (!renewed.user().equals(user())) {
                throw OAuthException.refused("The new token names another user.");
            }
            tokens = renewed;
            renewAt = BearerToken.renewalTime(clock.instant(), renewed.expires());
        } catch (OAuthException e) {
            LOG.info("The console could not renew a token. {}", e.getMessage());
            if (e.isOutage()) {
                renewAt = clock.instant().plus(RETRY_PAUSE);
            } else {
                ended = true;
            }
        }
    }
}
