package io.flotilla.wire.handshake;

import static io.flotilla.wire.frame.ErrorCode.NONE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.handshake.LoginRefusedException.Reason;
import io.flotilla.wire.message.SaslAuthenticateRequest;
import io.flotilla.wire.message.SaslAuthenticateResponse;
import io.flotilla.wire.message.SaslHandshakeRequest;
import io.flotilla.wire.message.SaslHandshakeResponse;
import java.util.List;
import org.junit.jupiter.api.Test;

class SaslLoginTest {
    /** The example of RFC 7677. */
    private static final String NONCE = "rOprNGfwEbeRWgbNEkqO";

    private static final String CHALLENGE =
            "r=" + NONCE + "%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0,s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096";

    private static SaslLogin start(String mechanism, ErrorCode error) {
        SaslLogin login = SaslLogin.withSecret(mechanism, "user", "pencil", () -> NONCE);
        assertThat(login.nextRequest()).isEqualTo(new SaslHandshakeRequest(mechanism));
        login.receive(new SaslHandshakeResponse(error.code(), List.of("GSSAPI")));
        return login;
    }

    private static String exchange(SaslLogin login, ErrorCode error, String reply) {
        byte[] token = ((SaslAuthenticateRequest) login.nextRequest()).authBytes();
        login.receive(new SaslAuthenticateResponse(error.code(), "expired", reply.getBytes(UTF_8), 60_000));
        return new String(token, UTF_8);
    }

    private static void assertRefused(Reason reason, String message, Runnable step) {
        assertThatThrownBy(step::run)
                .hasMessageContaining(message)
                .isInstanceOfSatisfying(
                        LoginRefusedException.class, e -> assertThat(e.reason()).isEqualTo(reason));
    }

    @Test
    void plainAndBearerSendTheirSecret() {
        assertThat(exchange(start("PLAIN", NONE), NONE, "")).isEqualTo("\0user\0pencil");
        assertThat(exchange(start("OAUTHBEARER", NONE), NONE, "")).isEqualTo("n,,\1auth=Bearer pencil\1\1");
    }

    @Test
    void scramCompletesOnlyWithTheBrokersProof() {
        SaslLogin login = start("SCRAM-SHA-256", NONE);
        exchange(login, NONE, CHALLENGE);
        assertThat(login.nextWork()).isEqualTo(SaslLogin.Work.HASHING);
        assertRefused(Reason.UNTRUSTED_BROKER, "did not prove", () -> exchange(login, NONE, "v=AAAA"));
        assertThat(login.isComplete()).isFalse();

        exchange(login, NONE, "v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4=");
        assertThat(login.isComplete()).isTrue();
        assertThat(login.lifetimeMs()).isEqualTo(60_000);
    }

    @Test
    void refusalsNameTheirCause() {
        ErrorCode failed = ErrorCode.SASL_AUTHENTICATION_FAILED;
        assertRefused(Reason.NO_SASL, "does not use SASL", () -> start("PLAIN", ErrorCode.ILLEGAL_SASL_STATE));
        assertRefused(
                Reason.WRONG_MECHANISM, "only GSSAPI", () -> start("PLAIN", ErrorCode.UNSUPPORTED_SASL_MECHANISM));
        assertRefused(Reason.WRONG_PASSWORD, "password", () -> exchange(start("PLAIN", NONE), failed, ""));
        assertRefused(
                Reason.OTHER,
                "refused the token",
                () -> exchange(start("OAUTHBEARER", NONE), NONE, "{\"status\":\"invalid_token\"}"));
        assertRefused(Reason.OTHER, "expired", () -> exchange(start("OAUTHBEARER", NONE), failed, ""));
    }
}
