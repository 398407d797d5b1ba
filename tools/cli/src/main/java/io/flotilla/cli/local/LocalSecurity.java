package io.flotilla.cli.local;

import io.flotilla.client.tls.CertificateAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** The secrets, certificates and properties of a new secured local cluster. All its brokers share one certificate. */
@NullMarked
final class LocalSecurity {
    static final String CA_FILE = "ca.pem";
    static final String ADMIN_FILE = "admin.properties";
    static final String KEY_FILE = "broker.pem";

    private static final String ADMIN = "admin";
    private static final int CERTIFICATE_DAYS = 825;

    private final Path dir;
    private final String adminPassword = Credentials.randomSecret();
    private final String brokerSecret = Credentials.randomSecret();

    LocalSecurity(Path dir) {
        this.dir = dir;
    }

    /** Returns the properties that secure one broker. */
    Map<String, String> brokerProperties(Path brokerDir, String address) {
        Map<String, String> properties = new LinkedHashMap<>();
        properties.put("listeners", "SASL_SSL://" + address);
        properties.put("ssl.keystore.location", brokerDir.resolve(KEY_FILE).toString());
        properties.put("ssl.truststore.location", dir.resolve(CA_FILE).toString());
        properties.put("inter.broker.secret", brokerSecret);
        properties.put("sasl.enabled.mechanisms", Credentials.MECHANISM);
        properties.put("sasl.scram.initial.users", ADMIN + "=" + adminPassword);
        properties.put("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
        properties.put("super.users", "User:" + ADMIN);
        return properties;
    }

    /** Writes the certificates and the super user's file, and closes the brokers' directories to other users. */
    void write(List<Path> brokerDirs, String bootstrap) throws IOException {
        CertificateAuthority authority = CertificateAuthority.create("CN=Flotilla local CA");
        String key = authority
                .issue("CN=localhost", List.of("localhost", "127.0.0.1"), CERTIFICATE_DAYS)
                .pem();
        for (Path brokerDir : brokerDirs) {
            Files.setPosixFilePermissions(brokerDir, PosixFilePermissions.fromString("rwx------"));
            PropertyFiles.writePrivate(brokerDir.resolve(KEY_FILE), key);
        }
        Path ca = Files.writeString(dir.resolve(CA_FILE), authority.pem());
        Map<String, String> admin = new LinkedHashMap<>();
        admin.put("bootstrap.servers", bootstrap);
        admin.put("security.protocol", "SASL_SSL");
        admin.put("ssl.truststore.type", "PEM");
        admin.put("ssl.truststore.location", ca.toString());
        admin.putAll(Credentials.login(ADMIN, adminPassword));
        PropertyFiles.writePrivate(dir.resolve(ADMIN_FILE), PropertyFiles.ofClient(admin));
    }
}
