package io.flotilla.broker.authn;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.flotilla.broker.authn.SaslMessages.ScramFinal;
import io.flotilla.broker.authn.SaslMessages.ScramFirst;
import io.flotilla.broker.metadata.security.ScramUsers;
import io.flotilla.wire.message.ClusterScramCredentialRecord;
import io.flotilla.wire.sasl.ScramMechanism;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One SCRAM login (RFC 5802). The client derives the key, so the broker computes only a few hashes and can stay on the loop. An unknown
 * user gets a challenge like any other and fails at the proof.
 */
final class ScramExchange implements SaslExchange {
    static final SaslStep NOT_LOADED = new SaslStep.Unavailable("this broker has not loaded the users yet");

    private final ScramMechanism mechanism;
    private final Supplier<Optional<ScramUsers>> users;
    private final String serverNonce;

    /** Null until the first message is answered. */
    private @Nullable ScramFirst first;

    private String challenge = "";

    /** Takes the cluster's users, which are absent until they are loaded, and an unpredictable nonce. */
    ScramExchange(ScramMechanism mechanism, Supplier<Optional<ScramUsers>> users, String serverNonce) {
        this.mechanism = mechanism;
        this.users = users;
        this.serverNonce = serverNonce;
    }

    @Override
    public CompletableFuture<SaslStep> evaluate(byte[] token, String address) {
        ScramFirst opening = first;
        return CompletableFuture.completedFuture(users.get()
                .map(known -> opening == null
                        ? challenge(SaslMessages.scramFirst(token), known)
                        : verify(opening, SaslMessages.scramFinal(token), known))
                .orElse(NOT_LOADED));
    }

    @Override
    public boolean provesStoredUser() {
        return true;
    }

    private SaslStep challenge(ScramFirst message, ScramUsers known) {
        if (!message.authorizationId().isEmpty() && !message.authorizationId().equals(message.user())) {
            return SaslStep.Failure.of(message.user(), "the authorization id differs from the user name");
        }
        ClusterScramCredentialRecord credential = known.credentialOrDecoy(message.user(), mechanism);
        first = message;
        challenge = challengeText(message, credential);
        return new SaslStep.Challenge(UTF_8.encode(challenge));
    }

    private String challengeText(ScramFirst message, ClusterScramCredentialRecord credential) {
        return "r=" + message.nonce() + serverNonce + ",s=" + base64(credential.salt()) + ",i="
                + credential.iterations();
    }

    private SaslStep verify(ScramFirst opening, ScramFinal message, ScramUsers known) {
        String user = opening.user();
        String nonce = opening.nonce() + serverNonce;
        // librdkafka before 2.6.1 repeats its own nonce in front.
        if (!message.nonce().equals(nonce) && !message.nonce().equals(opening.nonce() + nonce)) {
            return SaslStep.Failure.of(user, "the nonce differs from the broker's");
        }
        if (!message.header().equals(opening.header())) {
            return SaslStep.Failure.of(user, "the channel binding differs from the first message");
        }
        // Looked up again, so that a credential that was replaced or deleted since the challenge no longer counts.
        ClusterScramCredentialRecord credential = known.credentialOrDecoy(user, mechanism);
        if (!challenge.equals(challengeText(opening, credential))) {
            // Even the right password gives a wrong proof with the old salt, and clients do not retry a refusal.
            return new SaslStep.Unavailable("the user's credential changed during the login");
        }
        byte[] signed = (opening.bare() + "," + challenge + "," + message.withoutProof()).getBytes(UTF_8);
        byte[] proof = Base64.getDecoder().decode(message.proof());
        byte[] signature = mechanism.hmac(credential.storedKey(), signed);
        boolean proven = proof.length == signature.length
                && MessageDigest.isEqual(mechanism.hash(ScramMechanism.xor(proof, signature)), credential.storedKey());
        boolean exists = known.has(user, mechanism);
        return proven && exists
                ? new SaslStep.Success(
                        user, "v=" + base64(mechanism.hmac(credential.serverKey(), signed)), SaslStep.Success.UNLIMITED)
                : SaslStep.Failure.badCredentials(user, exists);
    }

    private static String base64(byte[] bytes) {
        return Base64.getEncoder().encodeToString(bytes);
    }
}
