package io.flotilla.testkit;

import io.flotilla.client.tls.CertificateAuthority;
import io.flotilla.testkit.internal.Port;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The certificate and the users of a secured cluster. All of it travels in properties, so there is no file to clean up. Immutable. */
final class Security {
    static final String ADMIN = "admin";
    static final String PROTOCOL = "SASL_SSL";

    private static final int CERTIFICATE_DAYS = 365;

    /** Creating one takes about a second, so all clusters of a JVM share it. */
    private static @Nullable Certificate shared;

    private final Certificate certificate = certificate();
    private final String brokerSecret = UUID.randomUUID().toString();
    private final Map<String, String> passwords = new LinkedHashMap<>();

    private record Certificate(String authorityPem, CertificateAuthority.Identity broker) {}

    /** @param users besides {@link #ADMIN} */
    Security(Collection<String> users) {
        passwords.put(ADMIN, UUID.randomUUID().toString());
        users.forEach(user -> passwords.put(user, UUID.randomUUID().toString()));
    }

    private static synchronized Certificate certificate() {
        if (shared == null) {
            try {
                CertificateAuthority authority = CertificateAuthority.create("CN=Flotilla test CA");
                shared = new Certificate(
                        authority.pem(),
                        authority.issue("CN=localhost", List.of("localhost", Port.HOST), CERTIFICATE_DAYS));
            } catch (IOException e) {
                throw new UncheckedIOException("Cannot create a certificate with the JDK's keytool", e);
            }
        }
        return shared;
    }

    Map<String, String> brokerProperties() {
        return Map.of(
                "ssl.keystore.type",
                "PEM",
                "ssl.keystore.key",
                certificate.broker().keyPem(),
                "ssl.keystore.certificate.chain",
                certificate.broker().chainPem(),
                "ssl.truststore.type",
                "PEM",
                "ssl.truststore.certificates",
                certificate.authorityPem(),
                "inter.broker.secret",
                brokerSecret,
                "sasl.scram.initial.users",
                passwords.entrySet().stream()
                        .map(user -> user.getKey() + "=" + user.getValue())
                        .collect(Collectors.joining(",")),
                "authorizer.class.name",
                "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "super.users",
                "User:" + ADMIN);
    }

    Map<String, String> serializerProperties() {
        return Map.of(
                "basic.auth.credentials.source",
                "SASL_INHERIT",
                "schema.registry.ssl.truststore.type",
                "PEM",
                "schema.registry.ssl.truststore.certificates",
                certificate.authorityPem());
    }

    Map<String, String> clientProperties(String user) {
        String password = passwords.get(user);
        if (password == null) {
            throw new IllegalArgumentException("There is no user '" + user + "'; the users are " + passwords.keySet());
        }
        return Map.of(
                "security.protocol",
                PROTOCOL,
                "ssl.truststore.type",
                "PEM",
                "ssl.truststore.certificates",
                certificate.authorityPem(),
                "sasl.mechanism",
                "SCRAM-SHA-512",
                "sasl.jaas.config",
                "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"%s\" password=\"%s\";"
                        .formatted(user, password));
    }
}
