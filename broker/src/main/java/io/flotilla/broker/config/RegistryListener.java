package io.flotilla.broker.config;

import io.flotilla.broker.config.listeners.ListenerConfig;
import io.flotilla.broker.config.listeners.TlsProperties;
import io.flotilla.wire.frame.HostPort;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Where a broker serves its schema registry, for code that does not depend on the registry's module.
 *
 * @param logins the listener whose TLS and logins the registry uses
 */
@NullMarked
public record RegistryListener(HostPort bind, ListenerConfig logins) {
    /**
     * Returns nothing if the registry is off. It prefers a listener that identifies its clients, so that the registry is not open by
     * accident.
     *
     * @throws ConfigException if no listener fits
     */
    public static Optional<RegistryListener> of(BrokerConfig config) {
        String bind = config.explicit().getOrDefault("schema.registry.listener", "");
        if (bind.isBlank()) {
            return Optional.empty();
        }
        String property = "schema.registry.client.listener.name";
        String name = config.explicit().getOrDefault(property, "");
        ListenerConfig logins = config.listeners().all().stream()
                .filter(listener -> listener.servesClients()
                        && (name.isEmpty() || listener.name().equalsIgnoreCase(name)))
                .max(Comparator.comparing(RegistryListener::identifiesClients)
                        .thenComparing(listener -> listener.protocol().usesTls())
                        .thenComparing(listener -> listener.protocol().usesSasl()))
                .orElseThrow(
                        () -> new ConfigException(List.of(property + ": no listener for clients is named " + name)));
        return Optional.of(new RegistryListener(HostPort.parse(bind), logins));
    }

    private static boolean identifiesClients(ListenerConfig listener) {
        return listener.protocol().usesSasl()
                || (listener.protocol().usesTls()
                        && listener.settings().clientAuth() == TlsProperties.ClientAuth.REQUIRED);
    }

    public boolean usesTls() {
        return logins.protocol().usesTls();
    }

    /** Returns the URL for a client on the broker's machine. With TLS, the host must be one that the certificate names. */
    public String localUrl() {
        String host =
                !bind.wildcard() ? bind.host() : usesTls() ? logins.advertised().host() : "127.0.0.1";
        return (usesTls() ? "https://" : "http://") + new HostPort(host, bind.port());
    }
}
