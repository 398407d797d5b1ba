package io.flotilla.console.oidc;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.nimbusds.jose.util.Base64URL;
import com.nimbusds.jwt.JWTClaimsSet;
import io.flotilla.broker.config.read.Secret;
import io.flotilla.broker.oauth.BearerToken;
import io.flotilla.broker.oauth.Discovery;
import io.flotilla.broker.oauth.IssuerHttp;
import io.flotilla.broker.oauth.IssuerHttp.Answer;
import io.flotilla.broker.oauth.OAuthClient;
import io.flotilla.broker.oauth.OAuthException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.Map;

/** The issuer, at the URLs of its discovery document. Methods block, and throw {@link OAuthException}. Thread-safe. */
public final class Issuer {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final OidcSettings settings;
    private final InstantSource clock;
    private final IssuerHttp http = new IssuerHttp(null, TIMEOUT);
    private final Discovery discovery;
    private final OAuthClient client;

    /** The secrets of one login. Only the verifier stays away from the browser. */
    public record Challenge(String state, String nonce, String verifier, String redirectUri) {}

    /** What the token endpoint gave. The refresh token is empty if there is none. */
    record Issued(String user, String accessToken, String refreshToken, Instant expires) {
        @Override
        public String toString() {
            return "tokens of " + user;
        }
    }

    public Issuer(OidcSettings settings, InstantSource clock) {
        this.settings = settings;
        this.clock = clock;
        this.discovery = new Discovery(
                http, settings.issuer(), "console.oidc.issuer.url and sasl.oauthbearer.expected.issuer", clock);
        Secret secret = settings.clientSecret();
        this.client = new OAuthClient(
                http,
                settings.clientId(),
                secret == null ? "" : secret.reveal(),
                discovery::secretIn,
                new OAuthClient.PropertyNames(
                        "console.oidc.client.id", "console.oidc.client.secret", "console.oidc.scopes"));
    }

    /** Returns where the browser logs in. */
    public String authorizationUrl(Challenge challenge) {
        Map<String, String> query = new LinkedHashMap<>();
        query.put("response_type", "code");
        query.put("client_id", settings.clientId());
        query.put("redirect_uri", challenge.redirectUri());
        query.put("scope", OAuthClient.openIdScope(settings.scopes()));
        query.put("state", challenge.state());
        query.put("nonce", challenge.nonce());
        query.put("code_challenge", sha256(challenge.verifier()));
        query.put("code_challenge_method", "S256");
        if (settings.audience() != null) {
            query.put("audience", settings.audience());
        }
        String endpoint = discovery.endpoint("authorization_endpoint");
        return endpoint + (endpoint.contains("?") ? "&" : "?") + IssuerHttp.encode(query);
    }

    /** Exchanges the browser's code for tokens. The result names a user whom no broker has confirmed yet. */
    public Grant redeem(Challenge challenge, String code) {
        Answer answer = client.request(
                discovery.endpoint("token_endpoint"),
                Map.of(
                        "grant_type",
                        "authorization_code",
                        "code",
                        code,
                        "redirect_uri",
                        challenge.redirectUri(),
                        "code_verifier",
                        challenge.verifier()));
        Map<String, Object> keys = http.get(discovery.endpoint("jwks_uri")).json();
        IdTokens.verify(answer.text(BearerToken.ID), keys, settings, challenge.nonce(), clock.instant());
        return new Grant(this, issued(answer, ""), clock);
    }

    Issued refresh(String refreshToken) {
        return issued(client.refresh(discovery, refreshToken), refreshToken);
    }

    void revoke(String refreshToken) {
        client.revoke(discovery, refreshToken);
    }

    /** Explains the error code with which a browser returned. */
    public String explain(String error) {
        return client.explain(error);
    }

    /** An issuer that sends no new refresh token keeps the earlier one valid. */
    private Issued issued(Answer answer, String earlierRefreshToken) {
        String token = answer.text(settings.usesIdToken() ? BearerToken.ID : BearerToken.ACCESS);
        JWTClaimsSet claims = BearerToken.unverifiedClaims(token)
                .orElseThrow(
                        () -> OAuthException.refused(
                                settings.usesIdToken()
                                        ? "The issuer sent no new ID token."
                                        : "The access token is not a signed JWT. Ask the issuer for the brokers' audience with"
                                                + " console.oidc.scopes or console.oidc.audience, or set console.oidc.use.id.token."));
        if (!(claims.getClaim(settings.userClaim()) instanceof String name) || claims.getExpirationTime() == null) {
            throw OAuthException.refused("The token lacks the claim exp, or " + settings.userClaim()
                    + ", which sasl.oauthbearer.sub.claim.name names.");
        }
        String refreshToken = answer.text("refresh_token");
        return new Issued(
                settings.userPrefix() + name,
                token,
                refreshToken.isEmpty() ? earlierRefreshToken : refreshToken,
                claims.getExpirationTime().toInstant());
    }

    private static String sha256(String text) {
        try {
            return Base64URL.encode(MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8)))
                    .toString();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }
}
