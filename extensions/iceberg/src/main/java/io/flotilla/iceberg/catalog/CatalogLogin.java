package io.flotilla.iceberg.catalog;

import static java.util.concurrent.TimeUnit.SECONDS;

import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.apache.iceberg.CatalogProperties;
import org.apache.iceberg.rest.RESTClient;
import org.apache.iceberg.rest.RESTUtil;
import org.apache.iceberg.rest.auth.AuthConfig;
import org.apache.iceberg.rest.auth.AuthSession;
import org.apache.iceberg.rest.auth.OAuth2Util;
import org.apache.iceberg.rest.responses.OAuthTokenResponse;
import org.jspecify.annotations.Nullable;

/** A broker's OAuth token, which it gets with its client credentials. Thread-safe. */
final class CatalogLogin {
    /** Spares the issuer while the catalog refuses requests for another reason. */
    private static final long MIN_RENEWAL_NANOS = SECONDS.toNanos(1);

    private final AuthConfig config;
    private final String issuer;
    private final LongSupplier nanoTime;
    private volatile boolean refused;

    /** Guards the fields below. */
    private final ReentrantLock lock = new ReentrantLock();

    private @Nullable String token;
    private long issuedNanos;
    private long renewAfterNanos;
    private long attemptNanos;

    CatalogLogin(Map<String, String> properties, LongSupplier nanoTime) {
        this.config = AuthConfig.fromProperties(properties);
        this.issuer = RESTUtil.resolveEndpoint(properties.get(CatalogProperties.URI), config.oauth2ServerUri());
        this.nanoTime = nanoTime;
    }

    /** Logs in if the token is refused or near its expiry. If that fails, this call throws, and the next ones try the old token. */
    String token(RESTClient http) {
        lock.lock();
        try {
            long now = nanoTime.getAsLong();
            boolean due = refused || now - issuedNanos >= renewAfterNanos;
            if (token == null || (due && now - attemptNanos >= MIN_RENEWAL_NANOS)) {
                token = logIn(http);
                issuedNanos = now;
                refused = false;
            }
            return token;
        } finally {
            lock.unlock();
        }
    }

    private String logIn(RESTClient http) {
        try {
            OAuthTokenResponse response = OAuth2Util.fetchToken(
                    http.withAuthSession(AuthSession.EMPTY),
                    Map.of(),
                    config.credential(),
                    config.scope(),
                    issuer,
                    config.optionalOAuthParams());
            Integer seconds = response.expiresInSeconds();
            renewAfterNanos = seconds == null ? Long.MAX_VALUE : SECONDS.toNanos(seconds) / 10 * 9;
            return response.token();
        } finally {
            attemptNanos = nanoTime.getAsLong();
        }
    }

    /** Never blocks. */
    void markRefused() {
        refused = true;
    }
}
