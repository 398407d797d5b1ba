package io.flotilla.broker.net.tls;

import io.flotilla.broker.config.listeners.ListenerSettings;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.TlsContext;
import io.flotilla.log.fs.FileSystem;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The TLS of one listener, which follows its files: new connections use what {@link #reload} last loaded. Thread-safe. */
public final class ListenerTls implements TlsContext {
    private static final Logger LOG = LoggerFactory.getLogger(ListenerTls.class);

    private final ListenerSettings settings;
    private final FileSystem files;
    private final Clock clock;
    private final boolean preferNative;
    private final AtomicBoolean reloading = new AtomicBoolean();
    private volatile TlsEngines engines;

    /** What {@link #engines} were made from. */
    private volatile KeyMaterial.Sources sources;

    /** Why the last reload failed; empty if it did not. */
    private volatile String failure = "";

    /**
     * Loads the key and certificates. Blocks.
     *
     * @param preferNative false to use the JDK's engine even where BoringSSL loads
     * @throws IOException naming the listener, the file or property, and what is wrong with it
     */
    public ListenerTls(ListenerSettings settings, FileSystem files, Clock clock, boolean preferNative)
            throws IOException {
        this.settings = settings;
        this.files = files;
        this.clock = clock;
        this.preferNative = preferNative;
        try {
            this.sources = KeyMaterial.Sources.read(settings, files);
            this.engines = new TlsEngines(KeyMaterial.parse(sources, settings), settings, preferNative);
        } catch (IOException e) {
            throw new IOException("listener " + settings.name() + ": " + e.getMessage(), e);
        }
        announce();
    }

    /** Returns the engines for a new connection. */
    public TlsEngines engines() {
        return engines;
    }

    /** Returns {@link TlsEngines#clientWithOwnKey} or {@link TlsEngines#anonymousClient} for the files as they are now. Blocks. */
    public SSLContext localClient(boolean withOwnKey) {
        reload();
        return withOwnKey ? engines.clientWithOwnKey() : engines.anonymousClient();
    }

    /** Returns why the files are unusable now, so that a restart would fail; empty if they load. */
    public String reloadFailure() {
        return failure;
    }

    /** Loads the files again if they have changed. While they are unusable, the last good ones stay in use. Blocks. Does nothing during another reload. */
    public void reload() {
        reload(null);
    }

    /**
     * Like {@link #reload()}, but files that would break the links between brokers are unusable too.
     *
     * @param trial null if no link uses this listener
     */
    public void reload(@Nullable LinkTrial trial) {
        if (reloading.compareAndSet(false, true)) {
            try {
                loadIfChanged(trial);
            } finally {
                reloading.set(false);
            }
        }
    }

    private void loadIfChanged(@Nullable LinkTrial trial) {
        try {
            KeyMaterial.Sources now = KeyMaterial.Sources.read(settings, files);
            if (!now.equals(sources)) {
                TlsEngines next = new TlsEngines(KeyMaterial.parse(now, settings), settings, preferNative);
                requireNoWorse(next, trial);
                engines = next;
                sources = now;
                announce();
            }
            failure = "";
        } catch (IOException e) {
            String why = Objects.requireNonNullElse(e.getMessage(), e.toString());
            if (!why.equals(failure)) {
                LOG.warn("Listener {} keeps its current certificate: {}", settings.name(), why);
            }
            failure = why;
        }
    }

    /** Applies only the checks that the current files pass: a broker may trust its peers without trusting itself. */
    private void requireNoWorse(TlsEngines next, @Nullable LinkTrial trial) throws IOException {
        Instant now = Instant.ofEpochMilli(clock.millis());
        if (!next.isValidAt(now) && engines.isValidAt(now)) {
            X509Certificate certificate = next.certificate();
            throw new IOException("the new certificate is valid only from %s to %s"
                    .formatted(
                            certificate.getNotBefore().toInstant(),
                            certificate.getNotAfter().toInstant()));
        }
        if (trial != null) {
            Optional<String> why = trial.failure(next);
            if (why.isPresent() && trial.failure(engines).isEmpty()) {
                throw new IOException("with the new files, links between brokers would fail: " + why.get());
            }
        }
    }

    private void announce() {
        TlsEngines current = engines;
        current.warnings().forEach(warning -> LOG.warn("Listener {}: {}", settings.name(), warning));
        String subject = current.certificate().getSubjectX500Principal().getName();
        if (current.expiry().toEpochMilli() < clock.millis()) {
            LOG.warn(
                    "The certificate chain of listener {} ({}) expired at {}; clients will refuse it",
                    settings.name(),
                    subject,
                    current.expiry());
        } else {
            LOG.info(
                    "Listener {} uses {} and the certificate {}, valid until {}",
                    settings.name(),
                    current.implementation(),
                    subject,
                    current.expiry());
        }
    }
}
