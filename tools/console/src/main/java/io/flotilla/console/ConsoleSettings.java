package io.flotilla.console;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.ConfigException;
import io.flotilla.broker.config.listeners.ListenerConfig;
import io.flotilla.broker.config.listeners.ListenerSettings;
import io.flotilla.broker.config.listeners.SaslProperties;
import io.flotilla.broker.config.listeners.TlsProperties;
import io.flotilla.broker.config.properties.BrokerProperties;
import io.flotilla.broker.config.properties.ConsoleProperties;
import io.flotilla.broker.env.TrustedProxies;
import io.flotilla.broker.oauth.IssuerHttp;
import io.flotilla.console.oidc.OidcSettings;
import io.flotilla.console.web.Policy;
import io.flotilla.wire.frame.HostPort;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * How a broker's properties set up its console.
 *
 * @param bind where browsers connect
 * @param listener the broker's listener through which the console reaches the cluster
 * @param certificate the listener whose certificate the console presents; null for plain HTTP
 * @param config all of the broker's properties
 */
public record ConsoleSettings(
        HostPort bind,
        ListenerConfig listener,
        @Nullable ListenerSettings certificate,
        Policy policy,
        BrokerConfig config) {
    private static final List<String> PASSWORD_MECHANISMS = List.of("SCRAM-SHA-512", "SCRAM-SHA-256", "PLAIN");

    /**
     * Returns the settings, or nothing if the console is off.
     *
     * @throws ConfigException if the console could not reach the cluster, or would expose it
     */
    public static Optional<ConsoleSettings> of(BrokerConfig config) {
        HostPort bind = config.get(ConsoleProperties.LISTENER);
        if (bind == null) {
            return Optional.empty();
        }
        if (bind.port() != 0
                && bind.port() == config.get(BrokerProperties.METRICS_LISTENER).port()) {
            throw refusal("it must not use the port of metrics.listener");
        }
        boolean byCertificate = config.get(ConsoleProperties.CERTIFICATE_LOGIN);
        ListenerConfig listener = byCertificate ? certificateListener(config) : listener(config);
        ListenerSettings certificate = byCertificate ? listener.settings() : certificate(config, listener);
        Policy policy = new Policy(
                hostNames(config, bind),
                mechanisms(listener),
                Duration.ofMillis(config.get(ConsoleProperties.SESSION_LIFETIME_MS)),
                certificate != null,
                config.get(ConsoleProperties.READ_ONLY),
                config.get(ConsoleProperties.EXTERNAL_URL),
                singleSignOn(config, listener),
                byCertificate ? listener.settings() : null);
        if (!isLoopback(bind)) {
            requireSafeForNetwork(config, policy);
        }
        return Optional.of(new ConsoleSettings(bind, listener, certificate, policy, config));
    }

    /** Returns the address to open in a browser. */
    public String url() {
        if (policy.externalUrl() != null) {
            return policy.externalUrl();
        }
        String host = bind.wildcard() ? listener.advertised().host() : bind.host();
        return (policy.https() ? "https://" : "http://") + new HostPort(host, bind.port());
    }

    TrustedProxies proxies() {
        Predicate<InetAddress> senders = config.get(ConsoleProperties.TRUSTED_PROXIES);
        return new TrustedProxies(ConsoleProperties.TRUSTED_PROXIES.name(), senders == null ? any -> false : senders);
    }

    private static void requireSafeForNetwork(BrokerConfig config, Policy policy) {
        if (!policy.needsLogin() && !config.get(ConsoleProperties.ALLOW_UNAUTHENTICATED)) {
            throw refusal(
                    "without a login, anyone who reaches this address could read and delete every topic; use 127.0.0.1,"
                            + " add a SASL_SSL listener, or set " + ConsoleProperties.ALLOW_UNAUTHENTICATED + "=true");
        }
        if (policy.needsLogin() && !policy.https()) {
            throw refusal(
                    "passwords and sessions would cross the network unencrypted; use 127.0.0.1, or add a SASL_SSL listener");
        }
    }

    private static @Nullable ListenerSettings certificate(BrokerConfig config, ListenerConfig listener) {
        return Stream.concat(Stream.of(listener), config.listeners().all().stream())
                .filter(other -> other.protocol().usesTls() && !needsClientCertificate(other))
                .filter(other -> other.equals(listener) || listener.protocol().usesSasl())
                .map(ListenerConfig::settings)
                .findFirst()
                .orElse(null);
    }

    private static @Nullable OidcSettings singleSignOn(BrokerConfig config, ListenerConfig listener) {
        String clientId = config.get(ConsoleProperties.OIDC_CLIENT_ID);
        if (clientId == null) {
            return null;
        }
        ListenerSettings tokens = listener.settings();
        String bearer = SaslProperties.OAUTHBEARER;
        String issuer = Objects.requireNonNullElse(
                config.get(ConsoleProperties.OIDC_ISSUER), tokens.get(bearer, SaslProperties.ISSUER));
        if (!IssuerHttp.isSafe(issuer)) {
            throw refusal("for single sign-on, the issuer must be an https URL, or an http URL on loopback; set "
                    + ConsoleProperties.OIDC_ISSUER);
        }
        boolean usesIdToken = config.get(ConsoleProperties.OIDC_USE_ID_TOKEN);
        if (usesIdToken && !tokens.get(bearer, SaslProperties.AUDIENCE).contains(clientId)) {
            throw refusal("an ID token's audience is the client id, so " + ConsoleProperties.OIDC_USE_ID_TOKEN
                    + " needs " + clientId + " in " + SaslProperties.AUDIENCE);
        }
        return new OidcSettings(
                issuer,
                clientId,
                config.get(ConsoleProperties.OIDC_CLIENT_SECRET),
                Objects.requireNonNullElse(config.get(ConsoleProperties.OIDC_SCOPES), List.of()),
                config.get(ConsoleProperties.OIDC_AUDIENCE),
                usesIdToken,
                tokens.get(bearer, SaslProperties.USER_CLAIM),
                SaslProperties.userPrefix(tokens),
                Duration.ofSeconds(tokens.get(bearer, SaslProperties.CLOCK_SKEW_SECONDS)));
    }

    private static ListenerConfig listener(BrokerConfig config) {
        if (config.get(ConsoleProperties.OIDC_CLIENT_ID) != null) {
            return choose(
                    config,
                    "offers OAUTHBEARER, for single sign-on, and needs no client certificate",
                    listener -> !needsClientCertificate(listener)
                            && offered(listener).contains(SaslProperties.OAUTHBEARER));
        }
        return choose(
                config,
                "takes a password (SCRAM or PLAIN) or no login, and no client certificate, unless you set "
                        + ConsoleProperties.OIDC_CLIENT_ID + " or " + ConsoleProperties.CERTIFICATE_LOGIN,
                listener -> !needsClientCertificate(listener)
                        && (!listener.protocol().usesSasl()
                                || !mechanisms(listener).isEmpty()));
    }

    /** As in Kafka, a certificate names the user only on an SSL listener. */
    private static ListenerConfig certificateListener(BrokerConfig config) {
        if (config.get(ConsoleProperties.OIDC_CLIENT_ID) != null) {
            throw refusal("set either " + ConsoleProperties.OIDC_CLIENT_ID + " or "
                    + ConsoleProperties.CERTIFICATE_LOGIN + "; another broker's console can offer the other login");
        }
        return choose(
                config,
                "has the protocol SSL and ssl.client.auth, for logins by certificate",
                listener -> !listener.protocol().usesSasl()
                        && listener.settings().clientAuth() != TlsProperties.ClientAuth.NONE);
    }

    /** Prefers a listener with a login, then one with TLS, then the one that brokers are sure to reach. */
    private static ListenerConfig choose(BrokerConfig config, String need, Predicate<ListenerConfig> fits) {
        String name = config.get(ConsoleProperties.CLIENT_LISTENER);
        return Stream.concat(Stream.of(config.listeners().interBroker()), config.listeners().all().stream())
                .filter(listener -> name == null || listener.name().equalsIgnoreCase(name))
                .filter(listener -> listener.servesClients() && fits.test(listener))
                .min(Comparator.comparing((ListenerConfig listener) ->
                                !listener.protocol().usesSasl())
                        .thenComparing(listener -> !listener.protocol().usesTls()))
                .orElseThrow(() -> refusal("the console needs a listener for clients that " + need + "; there is none"
                        + (name == null ? "" : " named " + name + " (" + ConsoleProperties.CLIENT_LISTENER + ")")));
    }

    private static boolean needsClientCertificate(ListenerConfig listener) {
        return listener.settings().clientAuth() == TlsProperties.ClientAuth.REQUIRED;
    }

    private static List<String> mechanisms(ListenerConfig listener) {
        return PASSWORD_MECHANISMS.stream().filter(offered(listener)::contains).toList();
    }

    private static List<String> offered(ListenerConfig listener) {
        return listener.protocol().usesSasl() ? listener.settings().get(SaslProperties.MECHANISMS) : List.of();
    }

    private static Set<String> hostNames(BrokerConfig config, HostPort bind) {
        List<String> names = new ArrayList<>(List.of("localhost", bind.host()));
        config.listeners()
                .advertised()
                .forEach(endpoint -> names.add(endpoint.address().host()));
        names.addAll(Objects.requireNonNullElse(config.get(ConsoleProperties.ALLOWED_HOSTS), List.of()));
        String external = config.get(ConsoleProperties.EXTERNAL_URL);
        if (external != null) {
            names.add(external.replaceFirst("^https?://", "").replaceFirst(":\\d+$", ""));
        }
        return names.stream()
                .filter(name -> !name.isEmpty())
                .map(name -> name.toLowerCase(Locale.ROOT))
                .collect(Collectors.toUnmodifiableSet());
    }

    private static boolean isLoopback(HostPort address) {
        try {
            return !address.wildcard()
                    && Stream.of(InetAddress.getAllByName(address.host())).allMatch(InetAddress::isLoopbackAddress);
        } catch (UnknownHostException e) {
            throw refusal("there is no host named " + address.host());
        }
    }

    private static ConfigException refusal(String why) {
        return new ConfigException(List.of(ConsoleProperties.LISTENER + ": " + why));
    }
}
