package io.flotilla.bench.cluster;

import io.flotilla.client.tls.CertificateAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.NullMarked;

/**
 * How brokers and clients of a benchmark connect: in plaintext, or by SASL_SSL with ACLs. Loads then run as an ordinary user, because
 * a super user would skip the authorizer.
 */
@NullMarked
public final class Security {
    private static final String LOGIN = "org.apache.kafka.common.security.plain.PlainLoginModule required";
    private static final int CERTIFICATE_DAYS = 30;

    private final Path directory;
    private final boolean secure;
    private final String password = UUID.randomUUID().toString();

    private Security(Path directory, boolean secure) {
        this.directory = directory;
        this.secure = secure;
    }

    /** Writes the certificates and the clients' property files into {@code directory}. */
    public static Security create(Path directory, boolean secure) throws IOException {
        Security security = new Security(directory, secure);
        CertificateAuthority authority = CertificateAuthority.create("CN=Benchmark CA");
        Files.writeString(security.authority(), authority.pem());
        Files.writeString(
                security.keyStore(),
                authority
                        .issue("CN=localhost", List.of("localhost", "127.0.0.1"), CERTIFICATE_DAYS)
                        .pem());
        Files.writeString(security.adminFile(), security.clientProperties("admin"));
        Files.writeString(security.loadFile(), security.clientProperties("load"));
        return security;
    }

    /** The certificate that signed the brokers', as PEM. */
    public Path authority() {
        return directory.resolve("ca.pem");
    }

    /** The brokers' key and certificate, as PEM. */
    public Path keyStore() {
        return directory.resolve("broker.pem");
    }

    /** The password of every user. */
    public String password() {
        return password;
    }

    /** The client properties of the super user; empty without security. */
    Path adminFile() {
        return directory.resolve("admin.properties");
    }

    /** The client properties of the user that loads run as; empty without security. */
    Path loadFile() {
        return directory.resolve("load.properties");
    }

    /** The same user's properties for librdkafka. */
    String kcatProperties() {
        return !secure ? "security.protocol=PLAINTEXT\n" : """
                security.protocol=SASL_SSL
                ssl.ca.location=%s
                sasl.mechanism=PLAIN
                sasl.username=load
                sasl.password=%s
                """.formatted(authority(), password);
    }

    private String clientProperties(String user) {
        return !secure ? "" : """
                security.protocol=SASL_SSL
                ssl.truststore.type=PEM
                ssl.truststore.location=%s
                sasl.mechanism=PLAIN
                sasl.jaas.config=%s username="%s" password="%s";
                """.formatted(authority(), LOGIN, user, password);
    }

    /** Returns a broker's properties with its client listener secured, if the benchmark is. */
    String apply(SystemUnderTest system, String properties) {
        if (!secure) {
            return properties;
        }
        // Kafka's controllers talk in plaintext, and so as ANONYMOUS.
        String own = system.isKafka()
                ? "security.inter.broker.protocol=SASL_SSL\nsasl.mechanism.inter.broker.protocol=PLAIN\nsuper.users=User:admin;User:ANONYMOUS\n"
                : "inter.broker.secret=" + password + "\nsuper.users=User:admin\n";
        return properties.replace("PLAINTEXT://", "SASL_SSL://").replace("PLAINTEXT:PLAINTEXT", "SASL_SSL:SASL_SSL")
                + own
                + """
                ssl.keystore.type=PEM
                ssl.keystore.location=%1$s
                ssl.truststore.type=PEM
                ssl.truststore.location=%2$s
                sasl.enabled.mechanisms=PLAIN
                listener.name.sasl_ssl.plain.sasl.jaas.config=%3$s username="admin" password="%4$s" user_admin="%4$s" user_load="%4$s";
                authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
                """.formatted(keyStore(), authority(), LOGIN, password);
    }

    /** Returns the ACLs that loads need, and {@code unrelated} more for other users and topics; none without security. */
    List<AclBinding> acls(int unrelated) {
        List<AclBinding> acls = new ArrayList<>();
        if (secure) {
            acls.add(allow("load", ResourceType.TOPIC, "bench-", PatternType.PREFIXED));
            acls.add(allow("load", ResourceType.GROUP, "*", PatternType.LITERAL));
            acls.add(allow("load", ResourceType.TRANSACTIONAL_ID, "*", PatternType.LITERAL));
            for (int i = 0; i < unrelated; i++) {
                acls.add(allow(
                        "user-" + i % 100,
                        ResourceType.TOPIC,
                        "bench-other-" + i,
                        i % 2 == 0 ? PatternType.LITERAL : PatternType.PREFIXED));
            }
        }
        return acls;
    }

    private static AclBinding allow(String user, ResourceType type, String name, PatternType pattern) {
        return new AclBinding(
                new ResourcePattern(type, name, pattern),
                new AccessControlEntry("User:" + user, "*", AclOperation.ALL, AclPermissionType.ALLOW));
    }
}
