package io.flotilla.itests.harness;

import io.flotilla.broker.net.tls.KeySource;
import io.flotilla.broker.net.tls.KeyStores;
import io.flotilla.broker.net.tls.StorePassword;
import io.flotilla.client.tls.CertificateAuthority;
import io.flotilla.client.tls.CertificateAuthority.Identity;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.net.SocketFactory;
import javax.net.ssl.SSLContext;

/** One authority and two certificates of it, created once for all tests. Both name 127.0.0.1, so either can serve a listener. */
public final class TestCertificates {
    public static final String BROKER_SUBJECT = "CN=broker,O=Flotilla";
    public static final Identity BROKER;
    public static final Identity CLIENT;
    public static final Path CA_FILE;
    public static final Path BROKER_FILE;
    public static final Path CLIENT_FILE;
    private static final String CA;

    static {
        try {
            Path directory = Files.createDirectories(TestDirectory.empty("certificates"));
            CertificateAuthority authority = CertificateAuthority.create("CN=Test CA");
            BROKER = authority.issue(BROKER_SUBJECT, List.of("127.0.0.1"), 30);
            CLIENT = authority.issue("CN=Alice,OU=Apps", List.of("127.0.0.1"), 60);
            CA = authority.pem();
            CA_FILE = Files.writeString(directory.resolve("ca.pem"), CA);
            BROKER_FILE = Files.writeString(directory.resolve("broker.pem"), BROKER.pem());
            CLIENT_FILE = Files.writeString(directory.resolve("client.pem"), CLIENT.pem());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private TestCertificates() {}

    /** Sockets that trust the authority. */
    public static SocketFactory sockets() throws IOException, GeneralSecurityException {
        var authorities = KeyStores.authorities(new KeySource("authority", CA), new StorePassword("", null));
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(null, KeyStores.trusting(authorities).getTrustManagers(), null);
        return tls.getSocketFactory();
    }

    /** The settings of a Java client without a certificate. */
    public static Map<String, Object> anonymous() {
        return new HashMap<>(
                Map.of("security.protocol", "SSL", "ssl.truststore.type", "PEM", "ssl.truststore.certificates", CA));
    }

    /** The settings of a Java client that presents a certificate. */
    public static Map<String, Object> as(Identity identity) {
        Map<String, Object> settings = anonymous();
        settings.put("ssl.keystore.type", "PEM");
        settings.put("ssl.keystore.key", identity.keyPem());
        settings.put("ssl.keystore.certificate.chain", identity.chainPem());
        return settings;
    }
}
