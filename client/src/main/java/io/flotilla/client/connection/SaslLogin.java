package io.flotilla.client.connection;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.flotilla.client.ClientException;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.frame.HostPort;
import io.flotilla.wire.message.SaslAuthenticateRequest;
import io.flotilla.wire.message.SaslAuthenticateResponse;
import io.flotilla.wire.message.SaslHandshakeRequest;
import io.flotilla.wire.message.SaslHandshakeResponse;
import io.flotilla.wire.sasl.KerberosClient;
import io.flotilla.wire.sasl.KerberosException;
import io.flotilla.wire.sasl.ScramClient;
import io.flotilla.wire.sasl.ScramMechanism;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;

/** One SASL login on a new connection. */
@NullMarked
final class SaslLogin {
    private final BrokerConnection connection;
    private final HostPort address;
    private final ClientSecurity.Login login;
    private final int timeoutMs;
    private long lifetimeMs;

    SaslLogin(BrokerConnection connection, HostPort address, ClientSecurity.Login login, int timeoutMs) {
        this.connection = connection;
        this.address = address;
        this.login = login;
        this.timeoutMs = timeoutMs;
    }

    /** Logs in, and returns the session's lifetime in milliseconds; 0 means unlimited. */
    long run() {
        handshake();
        if (login.kerberos() != null) {
            kerberos(new KerberosClient(login.kerberos(), address.host()));
            return lifetimeMs;
        }
        Optional<ScramMechanism> scram = ScramMechanism.ofName(login.mechanism());
        if (scram.isEmpty()) {
            exchange(
                    isBearer()
                            ? "n,,\1auth=Bearer " + login.password() + "\1\1"
                            : "\0" + login.user() + "\0" + login.password());
            return lifetimeMs;
        }
        ScramClient client = new ScramClient(
                scram.get(), login.user(), login.password(), UUID.randomUUID().toString());
        try {
            client.verify(exchange(client.proof(exchange(client.first()))));
        } catch (IllegalArgumentException e) {
            throw refused(e.getMessage() + "; this may not be the broker that you meant");
        }
        return lifetimeMs;
    }

    private void kerberos(KerberosClient client) {
        try {
            byte[] challenge = exchange(client.first());
            while (!client.isComplete()) {
                challenge = exchange(client.answer(challenge));
            }
        } catch (KerberosException e) {
            throw refused(e.getMessage());
        }
    }

    private boolean isBearer() {
        return login.mechanism().equals(ClientSecurity.Login.BEARER);
    }

    private void handshake() {
        SaslHandshakeResponse response =
                connection.call(new SaslHandshakeRequest(login.mechanism()), SaslHandshakeResponse.class, timeoutMs);
        if (response.errorCode() == ErrorCode.NONE.code()) {
            return;
        }
        throw refused(
                response.errorCode() == ErrorCode.ILLEGAL_SASL_STATE.code()
                                || response.mechanisms().isEmpty()
                        ? "this listener does not use SASL; check the port and security.protocol"
                        : "this listener offers only " + String.join(", ", response.mechanisms())
                                + "; set sasl.mechanism");
    }

    private String exchange(String token) {
        return new String(exchange(token.getBytes(UTF_8)), UTF_8);
    }

    private byte[] exchange(byte[] token) {
        SaslAuthenticateResponse response =
                connection.call(new SaslAuthenticateRequest(token), SaslAuthenticateResponse.class, timeoutMs);
        if (response.errorCode() == ErrorCode.SASL_AUTHENTICATION_FAILED.code()) {
            throw refused(
                    isBearer() || login.kerberos() != null
                            ? String.valueOf(response.errorMessage())
                            : "the user name or the password is wrong");
        }
        ClientException.check(response.errorCode(), "logging in to " + address, response.errorMessage());
        lifetimeMs = response.sessionLifetimeMs();
        return response.authBytes();
    }

    private ClientException refused(String why) {
        return ClientException.authentication("cannot log in to " + address + " as " + login + ": " + why);
    }
}
