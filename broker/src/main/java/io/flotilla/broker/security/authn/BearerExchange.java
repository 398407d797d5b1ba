package io.flotilla.broker.security.authn;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.flotilla.broker.security.authn.SaslMessages.Bearer;
import java.util.concurrent.CompletableFuture;

/**
 * Logins with OAUTHBEARER (RFC 7628). If no known key verifies a token, the issuer may have rotated its keys, so the login waits for
 * a new fetch. Stateless and thread-safe.
 */
final class BearerExchange implements SaslExchange {
    private static final SaslStep NO_KEYS = new SaslStep.Unavailable("this broker could not fetch the issuer's keys");

    private final TokenValidator validator;
    private final IssuerKeys keys;
    private final LoginWorkers workers;

    BearerExchange(TokenValidator validator, IssuerKeys keys, LoginWorkers workers) {
        this.validator = validator;
        this.keys = keys;
        this.workers = workers;
    }

    @Override
    public CompletableFuture<SaslStep> evaluate(byte[] token) {
        Bearer message = SaslMessages.bearer(token);
        return validate(message)
                .thenCompose(step ->
                        step.equals(TokenValidator.UNKNOWN_KEY) ? validateWithNewKeys(message) : completedFuture(step));
    }

    private CompletableFuture<SaslStep> validateWithNewKeys(Bearer message) {
        return keys.refresh().thenCompose(fetched -> fetched ? validate(message) : completedFuture(NO_KEYS));
    }

    private CompletableFuture<SaslStep> validate(Bearer message) {
        return workers.submit(() -> validator.validate(message, keys.current()), LoginWorkers.BUSY);
    }
}
