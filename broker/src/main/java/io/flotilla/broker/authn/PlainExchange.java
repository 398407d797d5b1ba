package io.flotilla.broker.authn;

import static io.flotilla.wire.sasl.ScramMechanism.SCRAM_SHA_256;
import static io.flotilla.wire.sasl.ScramMechanism.SCRAM_SHA_512;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.flotilla.broker.authn.SaslMessages.Plain;
import io.flotilla.broker.config.read.Secret;
import io.flotilla.broker.metadata.security.ScramUsers;
import io.flotilla.wire.message.ClusterScramCredentialRecord;
import io.flotilla.wire.sasl.ScramMechanism;
import java.security.MessageDigest;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/** Logins with PLAIN (RFC 4616). An unknown user costs as much time as a wrong password. Stateless and thread-safe. */
final class PlainExchange implements SaslExchange {
    private final BiFunction<Plain, String, CompletableFuture<SaslStep>> check;
    private final boolean stored;

    private PlainExchange(boolean stored, BiFunction<Plain, String, CompletableFuture<SaslStep>> check) {
        this.stored = stored;
        this.check = check;
    }

    /** Checks passwords against a fixed table. */
    static PlainExchange against(Map<String, Secret> passwords) {
        return new PlainExchange(false, (message, address) -> {
            Secret expected = passwords.get(message.user());
            // Digests, so that the time does not depend on the length either.
            boolean equal = MessageDigest.isEqual(
                    digest(message.password()), digest(expected == null ? "" : expected.reveal()));
            return completedFuture(verdict(message.user(), expected != null, equal));
        });
    }

    /** Checks passwords against the cluster's SCRAM credentials, which takes a key derivation. */
    static PlainExchange against(Supplier<Optional<ScramUsers>> users, LoginWorkers workers) {
        return new PlainExchange(
                true,
                (message, address) -> users.get()
                        .map(known -> workers.submit(address, () -> derive(message, known)))
                        .orElse(completedFuture(ScramExchange.NOT_LOADED)));
    }

    @Override
    public CompletableFuture<SaslStep> evaluate(byte[] token, String address) {
        Plain message = SaslMessages.plain(token);
        return message.authorizationId().isEmpty() || message.authorizationId().equals(message.user())
                ? check.apply(message, address)
                : completedFuture(
                        SaslStep.Failure.of(message.user(), "the authorization id differs from the user name"));
    }

    @Override
    public boolean provesStoredUser() {
        return stored;
    }

    /** Always derives both keys, so that the time does not tell which credentials a user has. */
    private static SaslStep derive(Plain message, ScramUsers known) {
        boolean strong = matches(message, known, SCRAM_SHA_512);
        boolean weak = matches(message, known, SCRAM_SHA_256);
        String user = message.user();
        return known.has(user, SCRAM_SHA_512)
                ? verdict(user, true, strong)
                : verdict(user, known.has(user, SCRAM_SHA_256), weak);
    }

    private static boolean matches(Plain message, ScramUsers known, ScramMechanism mechanism) {
        ClusterScramCredentialRecord credential = known.credentialOrDecoy(message.user(), mechanism);
        byte[] salted = mechanism.saltedPassword(message.password(), credential.salt(), credential.iterations());
        return MessageDigest.isEqual(mechanism.serverKey(salted), credential.serverKey());
    }

    private static SaslStep verdict(String user, boolean exists, boolean passwordMatches) {
        return exists && passwordMatches
                ? new SaslStep.Success(user, "", SaslStep.Success.UNLIMITED)
                : SaslStep.Failure.badCredentials(user, exists);
    }

    private static byte[] digest(String password) {
        return SCRAM_SHA_256.hash(password.getBytes(UTF_8));
    }
}
