package io.flotilla.broker.authn;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.flotilla.broker.authn.SaslMessages.Bearer;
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
    public CompletableFuture<SaslStep> evaluate(byte[] token, String address) {
        Bearer message = SaslMessages.bearer(token);
        return validate(message, address)
                .thenCompose(step -> step.equals(TokenValidator.UNKNOWN_KEY)
                        ? validateWithNewKeys(message, address)
                        : completedFuture(step));
    }

    private CompletableFuture<SaslStep> validateWithNewKeys(Bearer message, String address) {
        return keys.refresh().thenCompose(fetched -> fetched ? validate(message, address) : completedFuture(NO_KEYS));
    }

    private CompletableFuture<SaslStep> validate(Bearer message, String address) {
        return workers.submit(address, () -> validator.validate(message, keys.current()));
    }
}
