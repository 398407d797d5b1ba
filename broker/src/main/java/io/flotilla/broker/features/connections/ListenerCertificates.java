package io.flotilla.broker.features.connections;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.listeners.ListenerSettings;
import io.flotilla.broker.config.listeners.Listeners;
import io.flotilla.broker.config.listeners.TlsProperties;
import io.flotilla.broker.env.Environment;
import io.flotilla.broker.env.PeriodicTask;
import io.flotilla.broker.env.TlsContext;
import io.flotilla.broker.net.tls.ListenerTls;
import io.flotilla.broker.net.tls.TlsEngines;
import io.flotilla.wire.message.DescribeBrokerStatusResponse.Certificate;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The keys and certificates of all TLS listeners, reloaded when their files change. Thread-safe. */
@NullMarked
final class ListenerCertificates {
    private final BrokerConfig config;
    private final Environment environment;
    private final Map<String, ListenerTls> byListener = new ConcurrentSkipListMap<>();
    private final PeriodicTask reloading;

    ListenerCertificates(BrokerConfig config, Environment environment) {
        this.config = config;
        this.environment = environment;
        this.reloading = PeriodicTask.everyAsync(
                environment.scheduler().loop(0),
                config.get(TlsProperties.RELOAD_INTERVAL_MS),
                () -> CompletableFuture.runAsync(
                        () -> byListener.values().forEach(ListenerTls::reload),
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
                .build();
    }

    void stop() {
        reloading.stop();
    }
}
