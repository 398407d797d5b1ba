package io.flotilla.broker.peer;

import io.flotilla.broker.env.Connection;
import io.flotilla.broker.env.RandomSource;
import io.flotilla.broker.peer.SecretProof.Role;
import io.flotilla.wire.message.PeerHelloRequest;
import io.flotilla.wire.message.PeerHelloResponse;
import io.flotilla.wire.text.ControlCharacters;
import java.security.cert.X509Certificate;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Mutual authentication of two brokers on one connection, inside their first handshakes. With a shared secret it takes two:
 *
 * <pre>
 * caller: nonce          called: challenge
 * caller: nonce, proof   called: proof
 * </pre>
 *
 * The caller proves first, so that a stranger who connects gets nothing to guess the secret from. An instance serves one side, and lives on
 * the connection's loop.
 */
@NullMarked
final class PeerLogin {
    private static final UUID ABSENT = new UUID(0, 0);
    private static final String SECRETS_DIFFER = "inter.broker.secret differs between the two brokers";

    /** How far the login is. */
    enum State {
        PENDING,
        TRUSTED,
        FAILED
    }

    private final PeerSecurity security;
    private final Connection connection;

    /** This side's random contribution; absent if it has no secret. */
    private final UUID random;

    private State state = State.PENDING;
    private String failure = "";

    /** Null until the challenge is known. */
    private @Nullable SecretProof proof;

    PeerLogin(PeerSecurity security, Connection connection, RandomSource source) {
        this.security = security;
        this.connection = connection;
        this.random = security.secrets().isEmpty() ? ABSENT : source.newUuid();
    }

    State state() {
        return state;
    }

    /** Returns why the login failed, in words that the other side may see. */
    String failure() {
        return failure;
    }

    /** On the caller: adds its next step to a handshake. */
    PeerHelloRequest.Builder addTo(PeerHelloRequest.Builder hello) {
        if (state == State.PENDING) {
            hello.nonce(random);
            if (proof != null) {
                hello.proof(proof.sign(Role.CALLER, security.secrets().get(0)));
            }
        }
        return hello;
    }

    /** On the caller: takes a response without an error. While the state stays pending, another handshake must follow. */
    State onResponse(PeerHelloResponse response, int callerId, int calledId) {
        if (state != State.PENDING) {
            return state;
        }
        if (proof != null) {
            finish(proof.verify(Role.CALLED, security.secrets(), response.proof()), SECRETS_DIFFER);
        } else if (!random.equals(ABSENT) && !response.challenge().equals(ABSENT)) {
            proof = new SecretProof(callerId, calledId, random, response.challenge(), connection.peerCertificate());
        } else {
            finishWithoutSecret();
        }
        return state;
    }

    /** On the called broker: takes a handshake and adds its next step to the response. */
    void onHello(PeerHelloRequest hello, PeerHelloResponse.Builder response) {
        if (state != State.PENDING) {
            return;
        }
        if (random.equals(ABSENT) || (proof == null && hello.nonce().equals(ABSENT))) {
            finishWithoutSecret();
            return;
        }
        boolean challenged = proof != null;
        SecretProof expected =
                new SecretProof(hello.nodeId(), hello.calledId(), hello.nonce(), random, connection.localCertificate());
        proof = expected;
        if (!challenged) {
            response.challenge(random);
            return;
        }
        finish(expected.verify(Role.CALLER, security.secrets(), hello.proof()), SECRETS_DIFFER);
        if (state == State.TRUSTED) {
            response.proof(expected.sign(Role.CALLED, security.secrets().get(0)));
        }
    }

    private void finishWithoutSecret() {
        X509Certificate certificate = connection.peerCertificate();
        String why;
        if (security.subjects().isEmpty()) {
            why = "inter.broker.secret is not set on both brokers";
        } else if (certificate == null) {
            why = "it presented no certificate, and inter.broker.subjects requires one";
        } else {
            String subject =
                    ControlCharacters.hide(certificate.getSubjectX500Principal().getName());
            why = "the certificate " + subject + " is not in inter.broker.subjects";
        }
        finish(security.acceptsWithoutSecret(connection), why);
    }

    private void finish(boolean trusted, String whyNot) {
        state = trusted ? State.TRUSTED : State.FAILED;
        failure = trusted ? "" : whyNot;
    }
}
