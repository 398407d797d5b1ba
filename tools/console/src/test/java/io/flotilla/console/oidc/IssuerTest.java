package io.flotilla.console.oidc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jose.util.Base64URL;
import com.nimbusds.jose.util.JSONObjectUtils;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.sun.net.httpserver.HttpServer;
import io.flotilla.broker.oauth.IssuerHttp;
import io.flotilla.broker.oauth.OAuthException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The console's side of OpenID Connect, against an issuer whose answers and clock the test sets. */
class IssuerTest {
    /** The verifier is the example of RFC 7636. */
    private static final Issuer.Challenge CHALLENGE = new Issuer.Challenge(
            "state", "nonce", "dBjftJeZ4CVP-mB92K27uhbUJU1p1r_wW1gFWFOEjXk", "https://console.example/login/callback");

    private static final String DISCOVERY = "/.well-known/openid-configuration";

    private final Map<String, Map<String, Object>> answers = new ConcurrentHashMap<>();
    private final List<String> posted = new CopyOnWriteArrayList<>();
    private volatile int tokenStatus = 200;
    private Instant now = Instant.parse("2030-01-01T00:00:00Z");
    private HttpServer server;
    private String url;
    private ECKey key;
    private Issuer issuer;

    @BeforeEach
    void start() throws IOException, JOSEException {
        key = new ECKeyGenerator(Curve.P_256).generate();
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        url = "http://127.0.0.1:" + server.getAddress().getPort();
        server.createContext("/", exchange -> {
            String path = exchange.getRequestURI().getPath();
            if (exchange.getRequestMethod().equals("POST")) {
                posted.add(path + " " + new String(exchange.getRequestBody().readAllBytes(), UTF_8));
            }
            byte[] body = JSONObjectUtils.toJSONString(answers.getOrDefault(path, Map.of()))
                    .getBytes(UTF_8);
            exchange.getResponseHeaders().add("Connection", "close");
            exchange.sendResponseHeaders(path.equals("/token") ? tokenStatus : 200, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        server.start();
        answers.put(DISCOVERY, discovery(url, url + "/token"));
        answers.put("/keys", new JWKSet(key).toJSONObject());
        configure(false);
    }

    private void configure(boolean usesIdToken) {
        issuer = new Issuer(
                new OidcSettings(
                        url, "console", null, List.of(), null, usesIdToken, "sub", "sso:", Duration.ofSeconds(30)),
                () -> now);
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private Map<String, Object> discovery(String name, String tokenEndpoint) {
        return Map.of(
                "issuer", name,
                "authorization_endpoint", url + "/authorize",
                "token_endpoint", tokenEndpoint,
                "revocation_endpoint", url + "/revoke",
                "jwks_uri", url + "/keys");
    }

    private JWTClaimsSet.Builder claims() {
        return new JWTClaimsSet.Builder()
                .issuer(url)
                .subject("alice")
                .audience("console")
                .claim("nonce", "nonce")
                .claim("iat", now.getEpochSecond())
                .claim("exp", now.getEpochSecond() + 100);
    }

    /** The token serves as ID token and as access token. */
    private String issue(JWTClaimsSet.Builder claims, String refreshToken) throws JOSEException {
        SignedJWT jwt = new SignedJWT(new JWSHeader(JWSAlgorithm.ES256), claims.build());
        jwt.sign(new ECDSASigner(key));
        String token = jwt.serialize();
        answers.put("/token", Map.of("id_token", token, "access_token", token, "refresh_token", refreshToken));
        return token;
    }

    private Grant logIn() {
        return issuer.redeem(CHALLENGE, "code");
    }

    private void assertRefused(String why) {
        assertThatThrownBy(this::logIn)
                .isInstanceOf(OAuthException.class)
                .hasMessageContaining(why)
                .hasMessageNotContaining("eyJ");
    }

    @Test
    void theBrowserGetsTheChallengeAndOnlyTheIssuerTheVerifier() throws JOSEException {
        assertThat(issuer.authorizationUrl(CHALLENGE))
                .contains("code_challenge=E9Melhoa2OwvFrEMTJguCHaoeK1t8URWbuGJSstw-cM", "method=S256", "scope=openid")
                .doesNotContain(CHALLENGE.verifier());
        issue(claims(), "first");

        logIn().revoke();

        assertThat(posted.get(0)).contains("code_verifier=" + CHALLENGE.verifier(), "client_id=console");
        assertThat(posted.get(1)).contains("/revoke", "token=first");
    }

    @Test
    void aWrongIdTokenIsRefusedWithItsCause() throws JOSEException {
        issue(claims().issuer("https://other.example"), "");
        assertRefused("issuer is https://other.example");
        issue(claims().audience("other"), "");
        assertRefused("console.oidc.client.id");
        issue(claims().claim("nonce", "other"), "");
        assertRefused("nonce");
        issue(claims().claim("iat", now.getEpochSecond() + 60), "");
        assertRefused("clock");
        issue(claims().claim("exp", now.getEpochSecond() - 60), "");
        assertRefused("clock");
        key = new ECKeyGenerator(Curve.P_256).generate();
        issue(claims(), "");
        assertRefused("its keys");
    }

    @Test
    void itAcceptsTheKeysThatAListenerAccepts() throws GeneralSecurityException {
        KeyPair pair = KeyPairGenerator.getInstance("Ed25519").generateKeyPair();
        byte[] encoded = pair.getPublic().getEncoded();
        String point = Base64URL.encode(Arrays.copyOfRange(encoded, encoded.length - 32, encoded.length))
                .toString();
        answers.put(
                "/keys",
                Map.of(
                        "keys",
                        List.of(
                                Map.of("kty", "EC", "crv", "BP-256"),
                                Map.of("kty", "OKP", "crv", "Ed25519", "x", point, "x5c", "?"))));
        String signed = Base64URL.encode("{\"alg\":\"EdDSA\",\"typ\":\"jwt\",\"x5c\":7}") + "."
                + Base64URL.encode(claims().build().toString());
        Signature signer = Signature.getInstance("EdDSA");
        signer.initSign(pair.getPrivate());
        signer.update(signed.getBytes(UTF_8));
        String token = signed + "." + Base64URL.encode(signer.sign());
        answers.put("/token", Map.of("id_token", token, "access_token", token));

        assertThat(logIn().user()).isEqualTo("sso:alice");
    }

    @Test
    void aTokenOfAnotherTypeIsNoIdToken() throws JOSEException {
        SignedJWT jwt = new SignedJWT(
                new JWSHeader.Builder(JWSAlgorithm.ES256)
                        .type(new JOSEObjectType("at+jwt"))
                        .build(),
                claims().build());
        jwt.sign(new ECDSASigner(key));
        answers.put("/token", Map.of("id_token", jwt.serialize(), "access_token", jwt.serialize()));
        assertRefused("typ is not JWT");
    }

    @Test
    void anIdTokenNeedsAnAsymmetricSignature() {
        for (String algorithm : List.of("none", "HS256")) {
            String token = Base64URL.encode("{\"alg\":\"" + algorithm + "\"}") + "."
                    + Base64URL.encode(claims().build().toString()) + ".AAAA";
            answers.put("/token", Map.of("id_token", token, "access_token", token));
            assertRefused("its keys");
        }
    }

    @Test
    void theIdTokenReplacesAnOpaqueAccessTokenOnlyOnRequest() throws JOSEException {
        String first = issue(claims(), "");
        answers.put("/token", Map.of("id_token", first, "access_token", "opaque", "refresh_token", "first"));
        assertRefused("console.oidc.use.id.token");

        configure(true);
        Grant grant = logIn();
        assertThat(grant.accessToken()).contains(first);
        now = now.plusSeconds(80);
        String second = issue(claims(), "");
        answers.put("/token", Map.of("id_token", second, "access_token", "opaque"));
        assertThat(grant.accessToken()).contains(second);
    }

    @Test
    void aWrongIssuerOrClientIsRefusedWithItsProperty() {
        answers.put(DISCOVERY, discovery("https://other.example", url + "/token"));
        assertRefused("console.oidc.issuer.url");

        answers.put(DISCOVERY, discovery(url, url + "/token"));
        tokenStatus = 401;
        assertRefused("console.oidc.client.secret");
        answers.put("/token", Map.of("padding", "x".repeat(2 << 20)));
        assertRefused("1 MiB");
    }

    @Test
    void secretsGoOnlyToSafeUrls() {
        assertThat(List.of("http://issuer.example", "http://127.0.0.1.example", "file:///token", "https://a@b.example"))
                .noneMatch(IssuerHttp::isSafe);
        answers.put(DISCOVERY, discovery(url, "ftp://127.0.0.1/token"));
        assertRefused("no https URL for token_endpoint");
    }

    @Test
    void aTokenIsRenewedBeforeItExpiresUntilTheIssuerRefuses() throws JOSEException {
        String first = issue(claims(), "first");
        Grant grant = logIn();
        now = now.plusSeconds(74);
        String second = issue(claims(), "second");
        assertThat(grant.accessToken()).contains(first);

        now = now.plusSeconds(1);
        assertThat(grant.accessToken()).contains(second);

        now = now.plusSeconds(80);
        tokenStatus = 400;
        assertThat(grant.accessToken()).isEmpty();
        assertThat(posted).hasSize(3).last().asString().contains("refresh_token=second");
    }

    @Test
    void anOutageEndsTheGrantOnlyWithItsToken() throws JOSEException {
        String first = issue(claims(), "first");
        Grant grant = logIn();
        tokenStatus = 503;

        now = now.plusSeconds(80);
        assertThat(grant.accessToken()).contains(first);
        assertThat(grant.accessToken()).contains(first);
        assertThat(posted).as("retries wait").hasSize(2);

        now = now.plusSeconds(20);
        assertThat(grant.accessToken()).isEmpty();
    }

    @Test
    void aRenewalCannotChangeTheUser() throws JOSEException {
        issue(claims(), "first");
        Grant grant = logIn();
        now = now.plusSeconds(80);
        issue(claims().subject("admin"), "second");

        assertThat(grant.accessToken()).isEmpty();
    }
}
