package io.flotilla.broker.authn;

import io.flotilla.broker.authn.SaslStep.Failure;
import io.flotilla.broker.config.listeners.SaslProperties;
import io.flotilla.wire.sasl.KerberosException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import javax.security.auth.Subject;
import javax.security.auth.callback.Callback;
import javax.security.sasl.AuthorizeCallback;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;
import org.jspecify.annotations.Nullable;

/** One login with GSSAPI (RFC 4752), without a security layer. Its steps run on the login workers, one after the other. */
final class KerberosExchange implements SaslExchange {
    /** The most that Active Directory issues. */
    static final int MAX_TICKET_BYTES = 64 << 10;

    private final KerberosService service;
    private final LoginWorkers workers;

    /** Null until a ticket is accepted, so a client without one holds no memory here. */
    private @Nullable SaslServer server;

    KerberosExchange(KerberosService service, LoginWorkers workers) {
        this.service = service;
        this.workers = workers;
    }

    @Override
    public CompletableFuture<SaslStep> evaluate(byte[] token, String address) {
        if (token.length > MAX_TICKET_BYTES) {
            throw new MalformedTokenException("a GSSAPI token may have " + MAX_TICKET_BYTES + " bytes");
        }
        SaslServer accepted = server;
        if (accepted != null) {
            return workers.submit(address, () -> negotiate(accepted, token));
        }
        TicketHeader ticket = TicketHeader.of(token)
                .orElseThrow(() -> new MalformedTokenException("the first GSSAPI token holds no Kerberos ticket"));
        return workers.submit(address, () -> accept(ticket, token));
    }

    private SaslStep accept(TicketHeader ticket, byte[] token) {
        try {
            return Subject.callAs(service.newSubject(), () -> {
                // Without a host name, the JDK takes the subject's principal and asks no DNS server.
                SaslServer created = Sasl.createSaslServer(
                        SaslProperties.GSSAPI, service.name(), null, Map.of(), KerberosExchange::authorize);
                SaslStep challenge = challenge(created.evaluateResponse(token));
                server = created;
                return challenge;
            });
        } catch (RuntimeException e) {
            // This wraps whatever the JDK's parsers throw for a malformed ticket.
            return switch (KerberosException.code(e)) {
                // Two logins of one principal in the same microsecond look like a replay.
                case KerberosException.REPLAY -> new SaslStep.Unavailable("its Kerberos token looks like a replay");
                case KerberosException.TICKET_NOT_YET_VALID ->
                    new SaslStep.Unavailable("its ticket is not valid yet; compare the clocks of broker and KDC");
                case KerberosException.CLOCK_SKEW ->
                    Failure.of(null, "the clocks of client and broker differ too much for Kerberos; synchronize them");
                case KerberosException.TICKET_EXPIRED ->
                    Failure.of(null, "the ticket has expired by the broker's clock; run kinit again");
                default -> service.refuse(ticket);
            };
        }
    }

    private SaslStep negotiate(SaslServer accepted, byte[] token) {
        try {
            byte[] challenge = accepted.evaluateResponse(token);
            return accepted.isComplete() ? identify(accepted.getAuthorizationID()) : challenge(challenge);
        } catch (SaslException | RuntimeException e) {
            return Failure.of(null, "the client's GSSAPI token is malformed, or asks for a security layer; use TLS");
        }
    }

    private static SaslStep challenge(byte @Nullable [] token) {
        return new SaslStep.Challenge(ByteBuffer.wrap(Objects.requireNonNullElse(token, new byte[0])));
    }

    /**
     * Makes the JDK report the ticket's principal, whatever the authorization id holds, as Kafka does. Clients fill that field freely:
     * kafka-python sends the broker's name, and librdkafka on Windows the account's name and a zero byte.
     */
    private static void authorize(Callback[] callbacks) {
        for (Callback callback : callbacks) {
            if (callback instanceof AuthorizeCallback request) {
                request.setAuthorized(true);
                request.setAuthorizedID(request.getAuthenticationID());
            }
        }
    }

    private SaslStep identify(String principal) {
        String user = service.rules().apply(principal, service.localRealm()).orElse("");
        if (user.isEmpty()) {
            String why = "no rule of " + SaslProperties.KERBEROS_RULES + " gives the principal a name without / and @;"
                    + " DEFAULT accepts only the realm " + service.localRealm();
            return Failure.of(principal, why);
        }
        return new SaslStep.Success(user, null, SaslStep.Success.UNLIMITED);
    }
}
