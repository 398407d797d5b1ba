package io.flotilla.broker.net.tls;

import io.flotilla.broker.config.listeners.ListenerSettings;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.TlsContext;
import io.flotilla.log.fs.FileSystem;
import java.io.IOException;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The TLS of one listener, which follows its files: new connections use what {@link #reload} last loaded. Thread-safe. */
public final class ListenerTls implements TlsContext {
    private static final Logger LOG = LoggerFactory.getLogger(ListenerTls.class);

    private final ListenerSettings settings;
    private final FileSystem files;
    private final Clock clock;
    private final boolean preferNative;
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

    /** Returns why the files are unusable now, so that a restart would fail; empty if they load. */
    public String reloadFailure() {
        return failure;
    }

    /** Loads the files again if they have changed. While they are unusable, the last good ones stay in use. Blocks; one call at a time. */
    public void reload() {
        try {
            KeyMaterial.Sources now = KeyMaterial.Sources.read(settings, files);
            if (!now.equals(sources)) {
                engines = new TlsEngines(KeyMaterial.parse(now, settings), settings, preferNative);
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
