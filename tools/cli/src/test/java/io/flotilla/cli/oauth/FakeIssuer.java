package io.flotilla.cli.oauth;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jose.util.JSONObjectUtils;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;

/** An issuer on loopback that gives everyone admin's tokens, for 100 seconds. */
public final class FakeIssuer implements AutoCloseable {
    /** The path, the Basic credentials and the form of each POST. */
    public final List<String> posted = new CopyOnWriteArrayList<>();

    /** What the token endpoint answers first: error codes, or {@code outage}. */
    public final Queue<String> errors = new ConcurrentLinkedQueue<>();

    private final ECKey key;
    private final HttpServer server;
    private int issued;

    public FakeIssuer() throws IOException, JOSEException {
        key = new ECKeyGenerator(Curve.P_256).generate();
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::answer);
        server.start();
    }

    public String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    public String token(String audience) {
        SignedJWT jwt = new SignedJWT(
                new JWSHeader(JWSAlgorithm.ES256),
                new JWTClaimsSet.Builder()
                        .issuer(url())
                        .subject("admin")
                        .audience(audience)
                        .claim("exp", Instant.now().getEpochSecond() + 100)
                        .build());
        try {
            jwt.sign(new ECDSASigner(key));
        } catch (JOSEException e) {
            throw new AssertionError(e);
        }
        return jwt.serialize();
    }

    private void answer(HttpExchange exchange) throws IOException {
        String path = exchange.getRequestURI().getPath();
        if (exchange.getRequestMethod().equals("POST")) {
            String basic = exchange.getRequestHeaders().getFirst("Authorization");
            String credentials = basic == null
                    ? ""
                    : new String(Base64.getDecoder().decode(basic.substring("Basic ".length())), UTF_8);
            posted.add(path + " " + credentials + " "
                    + new String(exchange.getRequestBody().readAllBytes(), UTF_8));
        }
        String error = path.equals("/token") ? errors.poll() : null;
        byte[] body = JSONObjectUtils.toJSONString(error == null ? document(path) : Map.of("error", error))
                .getBytes(UTF_8);
        exchange.getResponseHeaders().add("Connection", "close");
        exchange.sendResponseHeaders(error == null ? 200 : error.equals("outage") ? 503 : 400, body.length);
        exchange.getResponseBody().write(body);
        exchange.close();
    }

    private Map<String, Object> document(String path) {
        return switch (path) {
            case "/keys" -> new JWKSet(key).toJSONObject();
            case "/device" ->
                Map.of(
                        "device_code",
                        "s3cret",
                        "user_code",
                        "ABCD",
                        "verification_uri",
                        url() + "/confirm",
                        "interval",
                        1,
                        "expires_in",
                        60);
            case "/token" ->
                Map.of(
                        "access_token",
                        token("flotilla"),
                        "id_token",
                        token("cli"),
                        "refresh_token",
                        "s3cret-" + ++issued,
                        "expires_in",
                        "100");
            default ->
                Map.of(
                        "issuer",
                        url(),
                        "token_endpoint",
                        url() + "/token",
                        "device_authorization_endpoint",
                        url() + "/device",
                        "revocation_endpoint",
                        url() + "/revoke");
        };
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
