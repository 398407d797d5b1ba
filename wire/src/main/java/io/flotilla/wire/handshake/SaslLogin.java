package io.flotilla.wire.handshake;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.handshake.LoginRefusedException.Reason;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.SaslAuthenticateRequest;
import io.flotilla.wire.message.SaslAuthenticateResponse;
import io.flotilla.wire.message.SaslHandshakeRequest;
import io.flotilla.wire.message.SaslHandshakeResponse;
import io.flotilla.wire.sasl.KerberosClient;
import io.flotilla.wire.sasl.KerberosException;
import io.flotilla.wire.sasl.KerberosLogin;
import io.flotilla.wire.sasl.ScramClient;
import io.flotilla.wire.sasl.ScramMechanism;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The client's side of one SASL login, as a state machine without a connection. Until it {@link #isComplete}, the caller sends
 * {@link #nextRequest} and passes the response to {@link #receive}. Both throw {@link LoginRefusedException}. One thread at a time.
 */
public final class SaslLogin {
    public static final String BEARER = "OAUTHBEARER";

    /** What building a request takes, so that an event loop can leave it to another thread. */
    public enum Work {
        NONE,
        /** Hashes the password thousands of times. */
        HASHING,
        /** Blocks on files, DNS and the KDC, for minutes at worst. */
        KERBEROS
    }

    /** A token to send, and what follows the broker's reply: empty if the login is then complete. */
    private record Step(Work work, Supplier<byte[]> token, Function<byte[], Optional<Step>> next) {}

    private final String mechanism;
    private boolean mechanismAccepted;
    private Optional<Step> step;
    private long lifetimeMs;

    private SaslLogin(String mechanism, Step first) {
        this.mechanism = mechanism;
        this.step = Optional.of(first);
    }

    /**
     * Logs in by PLAIN, SCRAM or {@link #BEARER}.
     *
     * @param secret the password, or the bearer token
     * @param nonce makes an unpredictable text without commas, for SCRAM
     */
    public static SaslLogin withSecret(String mechanism, String user, String secret, Supplier<String> nonce) {
        Optional<ScramMechanism> scram = ScramMechanism.ofName(mechanism);
        if (scram.isPresent()) {
            return new SaslLogin(mechanism, scram(new ScramClient(scram.get(), user, secret, nonce.get())));
        }
        String token = mechanism.equals(BEARER) ? "n,,\1auth=Bearer " + secret + "\1\1" : "\0" + user + "\0" + secret;
        return new SaslLogin(mechanism, text(Work.NONE, () -> token, reply -> {
            // Kafka refuses a token with a challenge and no error code (RFC 7628, section 3.2.2).
            if (mechanism.equals(BEARER) && !reply.isEmpty()) {
                throw new LoginRefusedException(
                        Reason.OTHER,
                        "the broker refused the token; check its issuer, audience and scope, and the broker's log");
            }
            return Optional.empty();
        }));
    }

    /** Logs in by GSSAPI to the broker of this host name. */
    public static SaslLogin withKerberos(KerberosLogin login, String host) {
        KerberosClient client = new KerberosClient(login, host);
        return new SaslLogin(KerberosLogin.MECHANISM, kerberos(client, client::first));
    }

    public boolean isComplete() {
        return step.isEmpty();
    }

    /** Returns how long the completed login lasts (KIP-368); 0 if it does not expire. */
    public long lifetimeMs() {
        return lifetimeMs;
    }

    public Work nextWork() {
        return mechanismAccepted ? step.orElseThrow().work() : Work.NONE;
    }

    public ApiMessage nextRequest() {
        return mechanismAccepted
                ? new SaslAuthenticateRequest(orRefuse(step.orElseThrow().token()))
                : new SaslHandshakeRequest(mechanism);
    }

    /** Takes the response to the latest request. Never blocks. */
    public void receive(ApiMessage response) {
        if (mechanismAccepted) {
            receiveToken((SaslAuthenticateResponse) response);
        } else {
            receiveMechanisms((SaslHandshakeResponse) response);
        }
    }

    private void receiveMechanisms(SaslHandshakeResponse response) {
        if (response.errorCode() != ErrorCode.NONE.code()) {
            List<String> offered = response.mechanisms();
            throw response.errorCode() == ErrorCode.ILLEGAL_SASL_STATE.code() || offered.isEmpty()
                    ? new LoginRefusedException(Reason.NO_SASL, "this listener does not use SASL")
                    : new LoginRefusedException(
                            Reason.WRONG_MECHANISM, "this listener offers only " + String.join(", ", offered));
        }
        mechanismAccepted = true;
    }

    private void receiveToken(SaslAuthenticateResponse response) {
        if (response.errorCode() != ErrorCode.NONE.code()) {
            throw mechanism.equals(BEARER) || mechanism.equals(KerberosLogin.MECHANISM)
                    ? new LoginRefusedException(Reason.OTHER, response.errorMessage())
                    : new LoginRefusedException(Reason.WRONG_PASSWORD, "the user name or the password is wrong");
        }
        lifetimeMs = response.sessionLifetimeMs();
        step = orRefuse(() -> step.orElseThrow().next().apply(response.authBytes()));
    }

    private static Step scram(ScramClient client) {
        return text(Work.NONE, client::first, challenge -> Optional.of(scramProof(client, challenge)));
    }

    private static Step scramProof(ScramClient client, String challenge) {
        return text(Work.HASHING, () -> client.proof(challenge), outcome -> {
            client.verify(outcome);
            return Optional.empty();
        });
    }

    private static Step kerberos(KerberosClient client, Supplier<byte[]> token) {
        return new Step(
                Work.KERBEROS,
                token,
                challenge -> client.isComplete()
                        ? Optional.empty()
                        : Optional.of(kerberos(client, () -> client.answer(challenge))));
    }

    private static Step text(Work work, Supplier<String> token, Function<String, Optional<Step>> next) {
        return new Step(work, () -> token.get().getBytes(UTF_8), reply -> next.apply(new String(reply, UTF_8)));
    }

    private static <T> T orRefuse(Supplier<T> action) {
        try {
            return action.get();
        } catch (KerberosException e) {
            throw new LoginRefusedException(Reason.OTHER, e.getMessage());
        } catch (IllegalArgumentException e) {
            throw new LoginRefusedException(Reason.UNTRUSTED_BROKER, e.getMessage());
        }
    }
}
