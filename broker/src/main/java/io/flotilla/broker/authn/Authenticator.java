package io.flotilla.broker.authn;

import io.flotilla.broker.config.listeners.ListenerSettings;
import io.flotilla.broker.config.listeners.SaslProperties;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.security.Principal;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** How one listener authenticates its clients. Immutable and thread-safe. */
public final class Authenticator {
    private final ListenerSettings settings;
    private final Map<String, Supplier<SaslExchange>> mechanisms;
    private final LoginEvents events;
    private final Clock clock;
    private final UserSessions sessions;
    private final Supplier<RequestLogins> requestLogins;

    Authenticator(
            ListenerSettings settings,
            Map<String, Supplier<SaslExchange>> mechanisms,
            LoginEvents events,
            Clock clock,
            UserSessions sessions,
            Supplier<RequestLogins> requestLogins) {
        this.requestLogins = requestLogins;
        this.settings = settings;
        this.mechanisms = mechanisms;
        this.events = events;
        this.clock = clock;
        this.sessions = sessions;
    }

    /** The listener's settings. */
    public ListenerSettings settings() {
        return settings;
    }

    /** The enabled SASL mechanisms; none if the listener does not use SASL. */
    public List<String> mechanisms() {
        return List.copyOf(mechanisms.keySet());
    }

    /** How long a refused client waits for its answer, in milliseconds. */
    public int failureDelayMs() {
        return settings.get(SaslProperties.FAILURE_DELAY_MS);
    }

    /** Returns the SASL state for a new connection from this IP address. {@code close} runs on any thread if its user is deleted or shut out. */
    public SaslSession newSession(String address, Runnable close) {
        return new SaslSession(settings, mechanisms, address, events, clock, sessions, close);
    }

    /** Returns a new checker for the credentials of HTTP requests. */
    public RequestLogins newRequestLogins() {
        return requestLogins.get();
    }

    /** Returns the principal of a client on an SSL listener. If no mapping rule matches, reports that and returns nothing. */
    public Optional<Principal> identify(@Nullable X509Certificate certificate, String address) {
        if (certificate == null) {
            return Optional.of(Principal.ANONYMOUS);
        }
        Optional<Principal> principal = settings.principalName(certificate).map(Principal::user);
        if (principal.isEmpty()) {
            events.failed(
                    settings.name(),
                    address,
                    "SSL",
                    SaslStep.Failure.of(
                            certificate.getSubjectX500Principal().getName(),
                            "no rule of ssl.principal.mapping.rules matches the certificate"));
        }
        return principal;
    }
}
