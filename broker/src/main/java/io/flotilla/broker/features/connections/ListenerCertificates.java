package io.flotilla.broker.features.connections;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.listeners.ListenerSettings;
import io.flotilla.broker.config.listeners.Listeners;
import io.flotilla.broker.config.listeners.TlsProperties;
import io.flotilla.broker.config.properties.PeerProperties;
import io.flotilla.broker.env.Environment;
import io.flotilla.broker.env.PeriodicTask;
import io.flotilla.broker.env.TlsContext;
import io.flotilla.broker.net.tls.LinkTrial;
import io.flotilla.broker.net.tls.ListenerTls;
import io.flotilla.broker.net.tls.TlsEngines;
import io.flotilla.wire.frame.HostPort;
import io.flotilla.wire.message.DescribeBrokerStatusResponse.Certificate;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The keys and certificates of all TLS listeners, reloaded when their files change. Thread-safe. */
@NullMarked
final class ListenerCertificates {
    /** A status omits a longer trust store, such as a system's bundle of public authorities. */
    private static final int MAX_DESCRIBED_AUTHORITIES = 32;

    private final BrokerConfig config;
    private final Supplier<Set<Integer>> registered;
    private final Environment environment;
    private final Map<String, ListenerTls> byListener = new ConcurrentSkipListMap<>();
    private final PeriodicTask reloading;

    /** @param registered the ids of the cluster's brokers; called on any thread */
    ListenerCertificates(BrokerConfig config, Environment environment, Supplier<Set<Integer>> registered) {
        this.config = config;
        this.registered = registered;
        this.environment = environment;
        this.reloading = PeriodicTask.everyAsync(
                environment.scheduler().loop(0),
                config.get(TlsProperties.RELOAD_INTERVAL_MS),
                () -> CompletableFuture.runAsync(
                        () -> byListener.forEach((name, tls) -> tls.reload(carriesLinks(name) ? trial(name) : null)),
                        environment.scheduler().blocking()));
    }

    /**
     * Loads all files, and starts to watch them.
     *
     * @throws IOException naming the listener and the file that is unusable
     */
    void start() throws IOException {
        for (ListenerSettings listener : config.listeners().withTls()) {
            byListener.put(listener.name(), new ListenerTls(listener, environment.files(), environment.clock(), true));
        }
        if (!byListener.isEmpty()) {
            reloading.start();
        }
    }

    /** Whether this broker calls others with a listener's files, or others call it there. */
    private boolean carriesLinks(String listener) {
        Set<Integer> brokers = new HashSet<>(registered.get());
        brokers.addAll(config.voters().keySet());
        brokers.add(config.nodeId());
        return brokers.size() > 1
                && brokers.stream().anyMatch(id -> listenerOf(id).equals(listener));
    }

    /** Returns the name of the listener whose files serve the links to a broker. */
    private String listenerOf(int broker) {
        Listeners listeners = config.listeners();
        return config.voters().containsKey(broker)
                ? listeners.toVoters().name()
                : listeners.interBroker().name();
    }

    private LinkTrial trial(String listener) {
        HostPort asVoter = config.voters().get(config.nodeId());
        HostPort address = asVoter != null && listener.equals(listenerOf(config.nodeId()))
                ? asVoter
                : config.listeners().interBroker().advertised();
        List<X500Principal> subjects = config.get(PeerProperties.SUBJECTS);
        boolean bySubject = config.listeners().brokersAuthenticate() && config.get(PeerProperties.SECRET) == null;
        return new LinkTrial(address.host(), bySubject && subjects != null ? subjects : List.of());
    }

    /** Returns the TLS of a listener; null if it uses none. */
    @Nullable
    TlsContext of(ListenerSettings listener) {
        return byListener.get(listener.name());
    }

    /** Returns when the first certificate expires, in seconds since the epoch; 0 without TLS. */
    long firstExpirySeconds() {
        return byListener.values().stream()
                .mapToLong(tls -> tls.engines().expiry().getEpochSecond())
                .min()
                .orElse(0);
    }

    List<Certificate> describe() {
        return byListener.entrySet().stream()
                .map(listener -> describe(listener.getKey(), listener.getValue()))
                .toList();
    }

    private Certificate describe(String listener, ListenerTls tls) {
        Listeners listeners = config.listeners();
        TlsEngines engines = tls.engines();
        X509Certificate first = engines.firstToExpire();
        long expiryMs = engines.expiry().toEpochMilli();
        boolean links = carriesLinks(listener);
        boolean called = links && listener.equals(listenerOf(config.nodeId()));
        List<X509Certificate> authorities = engines.authorities();
        return Certificate.builder()
                .listener(listener)
                .betweenBrokers(
                        listener.equals(listeners.interBroker().settings().name())
                                || listener.equals(listeners.toVoters().name()))
                .subject(first.getSubjectX500Principal().getName())
                .expiryMs(expiryMs)
                .remainingMs(expiryMs - environment.clock().millis())
                .lifetimeMs(expiryMs - first.getNotBefore().toInstant().toEpochMilli())
                .reloadFailure(tls.reloadFailure())
                .chains(der(called ? engines.chains() : List.of()))
                .authorities(der(links && authorities.size() <= MAX_DESCRIBED_AUTHORITIES ? authorities : List.of()))
                .build();
    }

    private static byte[] der(List<X509Certificate> certificates) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        try {
            for (X509Certificate certificate : certificates) {
                all.writeBytes(certificate.getEncoded());
            }
        } catch (CertificateEncodingException e) {
            throw new IllegalStateException("a parsed certificate has an encoding", e);
        }
        return all.toByteArray();
    }

    void stop() {
        reloading.stop();
    }
}
