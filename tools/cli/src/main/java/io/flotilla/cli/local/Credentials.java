package io.flotilla.cli.local;

import io.flotilla.broker.config.read.JaasEntry;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** Generates passwords, and the client properties that log in with one. */
@NullMarked
public final class Credentials {
    public static final String MECHANISM = "SCRAM-SHA-512";

    private static final int SECRET_BYTES = 20;
    private static final SecureRandom RANDOM = new SecureRandom();

    private Credentials() {}

    /** Returns 160 random bits as text that needs no quoting. */
    public static String randomSecret() {
        byte[] bytes = new byte[SECRET_BYTES];
        RANDOM.nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }

    /** Returns the {@code sasl.*} properties of a Java client. */
    public static Map<String, String> login(String user, String password) {
        Map<String, String> properties = new LinkedHashMap<>();
        properties.put("sasl.mechanism", MECHANISM);
        properties.put(
                "sasl.jaas.config",
                "org.apache.kafka.common.security.scram.ScramLoginModule required username=%s password=%s;"
                        .formatted(JaasEntry.quoted(user), JaasEntry.quoted(password)));
        return properties;
    }
}
