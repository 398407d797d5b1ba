package io.flotilla.itests.soak.load;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** Signs OAuth tokens. It needs no server: brokers read its key from a file, and clients their tokens. */
public final class TokenIssuer {
    public static final String MECHANISM = "OAUTHBEARER";

    private static final String ISSUER = "soak";
    private static final String AUDIENCE = "flotilla";
    private static final String GROUPS_CLAIM = "groups";
    private static final Duration LONGER_THAN_ANY_RUN = Duration.ofDays(20);
    private static final String CLIENT_PACKAGE = "org.apache.kafka.common.security.oauthbearer.";

    /** Java's client reads tokens only from the URLs in this system property. */
    private static final String ALLOWED_URLS = "org.apache.kafka.sasl.oauthbearer.allowed.urls";

    private final Path directory;
    private final RSAKey key;
    private final Path keyFile;

    public TokenIssuer(Path directory) throws IOException {
        this.directory = directory;
        try {
            key = new RSAKeyGenerator(2048).generate();
        } catch (JOSEException e) {
            throw new AssertionError(e);
        }
        keyFile = Files.writeString(directory.resolve("issuer.json"), new JWKSet(key.toPublicJWK()).toString());
    }

    /** The properties of a broker that offers the {@link #MECHANISM}. */
    public Map<String, String> brokerProperties() {
        return Map.ofEntries(
                Map.entry("sasl.oauthbearer.jwks.endpoint.url", keyFile.toUri().toString()),
                Map.entry("sasl.oauthbearer.expected.issuer", ISSUER),
                Map.entry("sasl.oauthbearer.expected.audience", AUDIENCE),
                Map.entry("sasl.oauthbearer.sub.claim.prefix", "sso:"),
                Map.entry("sasl.oauthbearer.groups.claim.name", GROUPS_CLAIM));
    }

    /** Returns the settings with which a Java client logs in as a member of a group. Only one user of a JVM can have them. */
    Map<String, Object> login(String user, String group) throws IOException {
        Path file = Files.writeString(directory.resolve(user + ".jwt"), token(user, group));
        String url = "file:" + file.toAbsolutePath();
        System.setProperty(ALLOWED_URLS, url);
        return Map.ofEntries(
                Map.entry("sasl.mechanism", MECHANISM),
                Map.entry("sasl.oauthbearer.token.endpoint.url", url),
                Map.entry("sasl.jaas.config", CLIENT_PACKAGE + "OAuthBearerLoginModule required;"),
                Map.entry("sasl.login.callback.handler.class", CLIENT_PACKAGE + "OAuthBearerLoginCallbackHandler"));
    }

    private String token(String user, String group) {
        Instant now = Instant.now();
        Map<String, Object> claims = Map.ofEntries(
                Map.entry("iss", ISSUER),
                Map.entry("aud", AUDIENCE),
                Map.entry("sub", user),
                Map.entry("iat", now.getEpochSecond()),
                Map.entry("exp", now.plus(LONGER_THAN_ANY_RUN).getEpochSecond()),
                Map.entry(GROUPS_CLAIM, List.of(group)));
        JWSObject token = new JWSObject(new JWSHeader(JWSAlgorithm.RS256), new Payload(claims));
        try {
            token.sign(new RSASSASigner(key));
        } catch (JOSEException e) {
            throw new AssertionError(e);
        }
        return token.serialize();
    }
}
