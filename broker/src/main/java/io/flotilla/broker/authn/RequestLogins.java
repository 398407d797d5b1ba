package io.flotilla.broker.authn;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.flotilla.broker.metadata.security.ScramUsers;
import io.flotilla.wire.sasl.ScramMechanism;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks the credentials that come with each HTTP request, by one listener's mechanisms. A correct password costs one key derivation,
 * and is remembered until the user's credentials change. Reports failures. Thread-safe; futures complete on any thread.
 */
public final class RequestLogins {
    private static final int MAX_REMEMBERED = 10_000;

    /** A check, perhaps still running, against what was stored for the user when it started. */
    private record Check(Object credentials, CompletableFuture<SaslStep> result) {}

    private final String listener;
    private final List<SaslExchange> passwords;
    private final @Nullable SaslExchange tokens;
    private final Supplier<Optional<ScramUsers>> users;
    private final LoginEvents events;
    private final String salt;

    /** By a salted hash of user and password. */
    private final Cache<String, Check> checks = Caffeine.newBuilder()
            .maximumSize(MAX_REMEMBERED)
            .executor(Runnable::run)
            .build();

    /** Takes the exchanges that understand PLAIN's message, in the order in which to try them, and the one for OAUTHBEARER's. */
    RequestLogins(
            String listener,
            List<SaslExchange> passwords,
            @Nullable SaslExchange tokens,
            Supplier<Optional<ScramUsers>> users,
            LoginEvents events,
            byte[] salt) {
        this.listener = listener;
        this.passwords = passwords;
        this.tokens = tokens;
        this.users = users;
        this.events = events;
        this.salt = HexFormat.of().formatHex(salt);
    }

    public boolean takesPasswords() {
        return !passwords.isEmpty();
    }

    /** Checks a password from an IP address. */
    public CompletableFuture<SaslStep> password(String user, String password, String address) {
        String message = "\0" + user + "\0" + password;
        String key = HexFormat.of().formatHex(ScramMechanism.SCRAM_SHA_256.hash((salt + message).getBytes(UTF_8)));
        Object credentials = users.get().map(known -> known.credentials(user));
        Check fresh = new Check(credentials, new CompletableFuture<>());
        Check check = checks.asMap()
                .merge(key, fresh, (known, _) -> known.credentials().equals(credentials) ? known : fresh);
        if (check.equals(fresh)) {
            CompletableFuture<SaslStep> step =
                    completedFuture(SaslStep.Failure.of(user, "the listener takes no passwords"));
            for (SaslExchange exchange : passwords) {
                step = step.thenCompose(earlier -> earlier instanceof SaslStep.Failure
                        ? evaluate(exchange, message, address)
                        : completedFuture(earlier));
            }
            return step.thenApply(result -> {
                if (!(result instanceof SaslStep.Success)) {
                    checks.asMap().remove(key, fresh);
                }
                fresh.result().complete(result);
                return report(result, "HTTP-BASIC", address);
            });
        }
        return check.result().thenApply(result -> report(result, "HTTP-BASIC", address));
    }

    /** Checks a bearer token from an IP address. */
    public CompletableFuture<SaslStep> token(String token, String address) {
        CompletableFuture<SaslStep> step = tokens == null
                ? completedFuture(SaslStep.Failure.of(null, "the listener takes no tokens"))
                : evaluate(tokens, "n,,\1auth=Bearer " + token + "\1\1", address);
        return step.thenApply(result -> report(result, "HTTP-BEARER", address));
    }

    /** Never fails. */
    private CompletableFuture<SaslStep> evaluate(SaslExchange exchange, String message, String address) {
        try {
            return exchange.evaluate(message.getBytes(UTF_8), address).exceptionally(cause -> {
                events.broke(address, cause);
                return new SaslStep.Unavailable("an unexpected error");
            });
        } catch (MalformedTokenException e) {
            return completedFuture(SaslStep.Failure.of(null, Objects.requireNonNull(e.getMessage())));
        }
    }

    private SaslStep report(SaslStep step, String mechanism, String address) {
        if (step instanceof SaslStep.Failure failure) {
            events.failed(listener, address, mechanism, failure);
        }
        return step;
    }
}
