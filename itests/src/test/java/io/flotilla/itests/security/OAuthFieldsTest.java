package io.flotilla.itests.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.authn.Authenticators;
import io.flotilla.broker.authn.LoginEvents;
import io.flotilla.broker.authn.SaslSession;
import io.flotilla.broker.authn.SaslStep;
import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.env.SystemClock;
import io.flotilla.broker.env.SystemRandom;
import io.flotilla.broker.metrics.Metrics;
import io.flotilla.broker.net.NettyScheduler;
import io.flotilla.broker.security.acl.Acls;
import io.flotilla.itests.security.TestKeys.Kind;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.jose4j.json.JsonUtil;
import org.jose4j.jwa.AlgorithmConstraints;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jwk.PublicJsonWebKey;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.jwt.consumer.InvalidJwtException;
import org.jose4j.jwt.consumer.JwtConsumerBuilder;
import org.jose4j.keys.resolvers.JwksVerificationKeyResolver;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Key sets and token headers get the verdict of jose4j, set up as Kafka's {@code BrokerJwtValidator} does. */
@Tag("full")
final class OAuthFieldsTest {
    @TempDir
    Path directory;

    /** The columns: the key, the algorithm, more fields of the key, more of the header, what precedes the key in the set, the verdict. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            RSA     | PS384 | | | | true
            P_256   | ES256 | | | | true
            P_521   | ES512 | | | | true
            ED25519 | EdDSA | | | | true
            ED448   | EdDSA | | | | true
            RSA     | RS256 | | | {'kty':'EC','crv':'BP-256','x':'AA','y':'AA'}, | true
            RSA     | RS256 | | | {'kty':'EC','crv':'P-256','x':'AA','y':'AA'}, | true
            RSA     | RS256 | | | {'kty':'RSA'},{'kty':'AKP'},{},{'kty':7},{'kty':'OKP','crv':'X25519','x':'AA'}, | true
            RSA     | RS256 | 'kid':'a' | 'kid':'a' | {'kty':'RSA','kid':'a','n':'AQAB'}, | true
            RSA     | RS256 | 'use':'sig','key_ops':['verify','encrypt','custom'] | | | true
            RSA     | RS256 | 'use':null,'kid':null,'alg':null | | | true
            RSA     | RS256 | 'alg':'RSA256' | | | true
            RSA     | RS512 | 'alg':'RS256' | | | true
            RSA     | RS256 | 'x5c':[],'x5u':'not a URL','x5t':'?','exp':'never','revoked':false | | | true
            RSA     | RS256 | 'kid':'a' | | | true
            RSA     | RS256 | | 'typ':'at+jwt','cty':'json','x5t':'AA','nonce':1 | | true
            RSA     | RS256 | | 'jku':'not a URL','x5u':' ','x5c':'AA','jwk':{},'enc':'none' | | true
            RSA     | RS256 | | 'crit':['b64'],'b64':true | | true
            RSA     | RS256 | | 'crit':['custom'],'custom':1 | | false
            RSA     | RS256 | 'use':'enc' | | | false
            RSA     | RS256 | 'key_ops':['encrypt'] | | | false
            RSA     | RS256 | 'kid':'a' | 'kid':'b' | | false
            """)
    void theVerdictIsKafkas(Kind kind, String algorithm, String fields, String header, String others, boolean accepted)
            throws Exception {
        String key = PublicJsonWebKey.Factory.newPublicJwk(kind.pair().getPublic())
                .toJson()
                .replace("}", fields == null ? "}" : "," + fields + "}");
        String keys = ("{'keys':[" + (others == null ? "" : others) + key + "]}").replace('\'', '"');
        String token = token(kind, algorithm, header == null ? "" : header, "alice");

        assertThat(kafkaAccepts(keys, token)).as("Kafka").isEqualTo(accepted);
        assertThat(login(keys, token)).isInstanceOf(accepted ? SaslStep.Success.class : SaslStep.Failure.class);
    }

    @ParameterizedTest
    @CsvSource({"RSA, RS256", "P_256, ES256", "ED25519, EdDSA"})
    void theSignatureOfOtherClaimsIsRefused(Kind kind, String algorithm) throws Exception {
        String keys = new JsonWebKeySet(
                        PublicJsonWebKey.Factory.newPublicJwk(kind.pair().getPublic()))
                .toJson();
        String alice = token(kind, algorithm, "", "alice");
        String admin = token(kind, algorithm, "", "admin");

        String forged = admin.substring(0, admin.lastIndexOf('.')) + alice.substring(alice.lastIndexOf('.'));
        assertThat(login(keys, forged)).isInstanceOf(SaslStep.Failure.class);
    }

    private static String token(Kind kind, String algorithm, String header, String user) throws Exception {
        long now = Instant.now().getEpochSecond();
        JsonWebSignature token = new JsonWebSignature();
        token.setAlgorithmHeaderValue(algorithm);
        JsonUtil.parseJson("{" + header.replace('\'', '"') + "}").forEach(token.getHeaders()::setObjectHeaderValue);
        token.setPayload(JsonUtil.toJson(Map.of("sub", user, "iss", "i", "aud", "a", "iat", now, "exp", now + 600)));
        token.setKey(kind.pair().getPrivate());
        return token.getCompactSerialization();
    }

    private static boolean kafkaAccepts(String keys, String token) throws Exception {
        try {
            new JwtConsumerBuilder()
                    .setExpectedAudience("a")
                    .setExpectedIssuer("i")
                    .setJwsAlgorithmConstraints(AlgorithmConstraints.DISALLOW_NONE)
                    .setRequireExpirationTime()
                    .setRequireIssuedAt()
                    .setVerificationKeyResolver(
                            new JwksVerificationKeyResolver(new JsonWebKeySet(keys).getJsonWebKeys()))
                    .build()
                    .process(token);
            return true;
        } catch (InvalidJwtException refused) {
            return false;
        }
    }

    private SaslStep login(String keys, String token) throws Exception {
        Path file = Files.writeString(directory.resolve("keys.json"), keys);
        BrokerConfig config = BrokerConfig.of(Map.of(
                "node.id", "1",
                "listeners", "SASL_PLAINTEXT://127.0.0.1:1",
                "sasl.enabled.mechanisms", "OAUTHBEARER",
                "sasl.oauthbearer.jwks.endpoint.url", file.toUri().toString(),
                "sasl.oauthbearer.expected.issuer", "i",
                "sasl.oauthbearer.expected.audience", "a"));
        SystemClock clock = new SystemClock();
        try (NettyScheduler scheduler = new NettyScheduler(1, 1)) {
            LoginEvents events = new LoginEvents(() -> event -> {}, new Metrics(), clock);
            Authenticators all = new Authenticators(
                    config, Optional::empty, () -> Acls.NONE, events, scheduler, clock, new SystemRandom());
            SaslSession session =
                    all.open(config.listeners().interBroker().settings()).newSession("127.0.0.1", () -> {});
            session.begin("OAUTHBEARER");
            return session.evaluate(("n,,\1auth=Bearer " + token + "\1\1").getBytes(UTF_8), Runnable::run)
                    .get(30, SECONDS);
        }
    }
}
