package io.flotilla.sim.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import io.flotilla.wire.message.SaslAuthenticateRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Signs tokens for simulated brokers, which read its key from a real file. All name the user ann. */
final class TokenIssuer {
    private static final long YEAR_2100 = 4_102_444_800L;

    private final RSAKey key = new RSAKeyGenerator(2048).generate();
    private final Path keys;

    TokenIssuer(Path directory) throws IOException, JOSEException {
        keys = Files.writeString(directory.resolve("keys.json"), new JWKSet(key.toPublicJWK()).toString());
    }

    Map<String, String> brokerProperties() {
        return Map.of(
                "listener.security.protocol.map", "PLAINTEXT:SASL_PLAINTEXT",
                "sasl.enabled.mechanisms", "OAUTHBEARER",
                "sasl.oauthbearer.jwks.endpoint.url", keys.toUri().toString(),
                "sasl.oauthbearer.expected.issuer", "issuer",
                "sasl.oauthbearer.expected.audience", "brokers",
                "sasl.oauthbearer.groups.claim.name", "groups");
    }

    /** Without groups, which is null, the token lacks the claim. */
    SaslAuthenticateRequest login(List<String> groups) {
        Map<String, Object> claims =
                new HashMap<>(Map.of("sub", "ann", "iss", "issuer", "aud", "brokers", "exp", YEAR_2100));
        if (groups != null) {
            claims.put("groups", groups);
        }
        JWSObject token = new JWSObject(new JWSHeader(JWSAlgorithm.RS256), new Payload(claims));
        try {
            token.sign(new RSASSASigner(key));
        } catch (JOSEException e) {
            throw new AssertionError(e);
        }
        return new SaslAuthenticateRequest(("n,,\1auth=Bearer " + token.serialize() + "\1\1").getBytes(UTF_8));
    }
}
