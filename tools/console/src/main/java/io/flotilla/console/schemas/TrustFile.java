package io.flotilla.console.schemas;

import io.flotilla.broker.config.properties.ConsoleProperties;
import io.flotilla.broker.net.tls.KeySource;
import io.flotilla.broker.net.tls.KeyStores;
import io.flotilla.broker.net.tls.StorePassword;
import io.flotilla.log.fs.JdkFileSystem;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The trust store for an outside registry, which follows its file. Not thread-safe. */
final class TrustFile {
    private static final Logger LOG = LoggerFactory.getLogger(TrustFile.class);

    private final String file;
    private KeySource source;
    private SSLContext context;
    private boolean warned;

    TrustFile(String file) throws IOException, GeneralSecurityException {
        this.file = file;
        this.source = read(file);
        this.context = trusting(source);
    }

    /** Returns the same context until the file changes, and while it is unusable. Blocks. */
    SSLContext current() {
        try {
            KeySource now = read(file);
            if (!now.equals(source)) {
                context = trusting(now);
                source = now;
            }
            warned = false;
        } catch (IOException | GeneralSecurityException e) {
            if (!warned) {
                LOG.warn("The console keeps its current trust store for the schema registry: {}", e.getMessage());
            }
            warned = true;
        }
        return context;
    }

    private static KeySource read(String file) throws IOException {
        return KeySource.read(file, ConsoleProperties.REGISTRY_TRUSTSTORE.name(), new JdkFileSystem());
    }

    private static SSLContext trusting(KeySource source) throws IOException, GeneralSecurityException {
        StorePassword none = new StorePassword("a PEM file instead", null);
        List<X509Certificate> authorities = KeyStores.authorities(source, none);
        if (authorities.isEmpty()) {
            throw new IOException(KeyStores.whyEmpty(source, none));
        }
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, KeyStores.trusting(authorities).getTrustManagers(), null);
        return context;
    }
}
