package io.flotilla.broker.authn;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.PlainJWT;
import com.nimbusds.jwt.SignedJWT;
import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.listeners.ListenerSettings;
import io.flotilla.broker.coordinator.TestLoop;
import io.flotilla.broker.security.acl.Acls;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class BearerExchangeTest {
    private final TestLoop loop = new TestLoop();
    private final long now = loop.millis() / 1000;
    private final Map<String, Object> claims =
            new HashMap<>(Map.of("sub", "alice", "iss", "issuer", "aud", "flotilla", "exp", now + 600));
    private Path jwks;
    private ECKey key;
    private BearerExchange exchange;
    private int fetches;

    @BeforeEach
    void publishAKey(@TempDir Path directory) throws Exception {
        jwks = directory.resolve("jwks.json");
        key = newKey();
        publish(key);
        configure(Map.of());
    }

    private void configure(Map<String, String> more) {
        Map<String, String> properties = new HashMap<>(more);
        properties.putAll(Map.of(
                "node.id", "1",
                "sasl.oauthbearer.expected.issuer", "issuer",
                "sasl.oauthbearer.expected.audience", "other,flotilla"));
        BrokerConfig config = BrokerConfig.of(properties);
        IssuerKeys keys = new IssuerKeys(
                jwks.toUri(),
                3_600_000,
                loop,
                fetch -> {
                    fetches++;
                    fetch.run();
                },
                loop);
        ListenerSettings listener = config.listeners().interBroker().settings();
        exchange = new BearerExchange(
                new TokenValidator(
                        listener, () -> Acls.NONE, new ReservedNames(config, listener, Optional::empty), loop),
                keys,
                new LoginWorkers(loop, 1));
    }

    @Test
    void aTokenHoldsUntilItsExpiry() throws Exception {
        assertThat(login(signed(key))).isInstanceOfSatisfying(SaslStep.Success.class, success -> {
            assertThat(success.user()).isEqualTo("alice");
            assertThat(success.lifetimeMs()).isBetween(598_000L, 600_000L);
        });
    }

    @ParameterizedTest
    @CsvSource({
        "iss,, issuer",
        "iss, other, issuer; it has 'other'",
        "aud,, audience; it has none",
        "aud, third, audience; it has 'third'",
        "sub,, no claim sub",
        "exp,, no expiry",
        "exp, -31, expired",
        "nbf, 60, not valid yet"
    })
    void everyClaimIsChecked(String claim, String value, String reason) throws Exception {
        claims.compute(
                claim,
                (name, old) ->
                        value != null && value.matches("-?\\d+") ? (Object) (now + Long.parseLong(value)) : value);
        assertRefused(signed(key), reason);
    }

    @Test
    void aRefusalQuotesOneShortLine() throws Exception {
        claims.put("aud", List.of("a\nb", "c".repeat(1000)));
        assertRefused(signed(key), "it has 'a?b," + "c".repeat(196) + "'");
    }

    @Test
    void aPrefixKeepsTheIssuersUsersApart() throws Exception {
        configure(Map.of("sasl.oauthbearer.sub.claim.prefix", "sso:"));
        assertThat(((SaslStep.Success) login(signed(key))).user()).isEqualTo("sso:alice");
        claims.put("sub", "sso:alice");
        assertThat(((SaslStep.Success) login(signed(key))).user()).isEqualTo("sso:sso:alice");
    }

    @Test
    void anotherClaimStandsInOnlyForAMissingAudienceAndOnlyOnRequest() throws Exception {
        claims.remove("aud");
        claims.put("client_id", "flotilla");
        assertRefused(signed(key), "it has none");

        configure(Map.of("sasl.oauthbearer.audience.fallback.claim.name", "client_id"));
        assertThat(login(signed(key))).isInstanceOf(SaslStep.Success.class);
        claims.put("aud", "payroll");
        assertRefused(signed(key), "it has 'payroll'");
        claims.remove("aud");
        claims.put("client_id", "stranger");
        assertRefused(signed(key), "it has 'stranger'");
    }

    @Test
    void onlyTheIssuersSignatureCounts() throws Exception {
        SignedJWT keyAsSecret = new SignedJWT(new JWSHeader(JWSAlgorithm.HS256), JWTClaimsSet.parse(claims));
        keyAsSecret.sign(new MACSigner(key.toPublicKey().getEncoded()));

        assertRefused(keyAsSecret.serialize(), "algorithm");
        assertRefused(new PlainJWT(JWTClaimsSet.parse(claims)).serialize(), "not a signed JWT");
        assertRefused(signed(newKey()), "no key");
    }

    @Test
    void anUnusableKeyOrACarelessFieldDoesNotDropTheSet() throws Exception {
        String careless = key.toPublicJWK().toString().replace("}", ",\"alg\":\"EC\",\"x5c\":[\"?\"]}");
        Files.writeString(jwks, "{\"keys\": [7, {\"kty\":\"EC\",\"crv\":\"BP-256\"}, " + careless + "]}");
        assertThat(login(signed(key))).isInstanceOf(SaslStep.Success.class);
    }

    @Test
    void anOutageKeepsTheKeysAndARotationReplacesThem() throws Exception {
        ECKey next = newKey();
        login(signed(key));
        Files.delete(jwks);
        assertThat(login(signed(next))).isInstanceOf(SaslStep.Unavailable.class);
        assertThat(login(signed(key))).isInstanceOf(SaslStep.Success.class);

        publish(next);
        assertThat(login(signed(next))).isInstanceOf(SaslStep.Success.class);
        assertRefused(signed(key), "no key");
    }

    @Test
    void aFloodOfLoginsIsBoundedAndSharesOneFetch() throws Exception {
        String token = signed(key);
        Files.writeString(jwks, "{\"keys\": []}");
        login(token);
        List<CompletableFuture<SaslStep>> logins = new ArrayList<>();
        for (int i = 0; i < LoginWorkers.MAX_TASKS + 10; i++) {
            logins.add(begin(token));
        }
        assertThat(logins).filteredOn(CompletableFuture::isDone).hasSize(10);
        loop.run();
        assertThat(logins).filteredOn(login -> !login.isDone()).hasSize(IssuerKeys.MAX_WAITING);
        loop.advance(IssuerKeys.MIN_PAUSE_MS);
        assertThat(logins).allMatch(CompletableFuture::isDone);
        assertThat(fetches).isEqualTo(2);
    }

    private void assertRefused(String token, String reason) {
        assertThat(login(token)).isInstanceOf(SaslStep.Failure.class).asString().contains(reason);
    }

    private SaslStep login(String token) {
        CompletableFuture<SaslStep> step = begin(token);
        loop.run();
        loop.advance(0);
        if (!step.isDone()) {
            loop.advance(IssuerKeys.MIN_PAUSE_MS);
        }
        return step.getNow(null);
    }

    private CompletableFuture<SaslStep> begin(String token) {
        return exchange.evaluate(("n,,\1auth=Bearer " + token + "\1\1").getBytes(UTF_8), "127.0.0.1");
    }

    /** The token offers its own key, which must not count. */
    private String signed(ECKey signer) throws Exception {
        SignedJWT token = new SignedJWT(
                new JWSHeader.Builder(JWSAlgorithm.ES256)
                        .jwk(signer.toPublicJWK())
                        .build(),
                JWTClaimsSet.parse(claims));
        token.sign(new ECDSASigner(signer));
        return token.serialize();
    }

    private void publish(ECKey published) throws Exception {
        Files.writeString(jwks, new JWKSet(published).toString());
    }

    private static ECKey newKey() throws Exception {
        return new ECKeyGenerator(Curve.P_256).generate();
    }
}
