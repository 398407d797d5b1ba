package io.flotilla.console.oidc;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.nimbusds.jose.util.Base64URL;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.flotilla.broker.config.read.Secret;
import io.flotilla.console.oidc.IssuerHttp.Answer;
import java.net.URLEncoder;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.text.ParseException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The issuer, at the URLs of its discovery document. Methods block, and throw {@link OidcException}. Thread-safe. */
public final class Issuer {
    private static final Duration DISCOVERY_LIFETIME = Duration.ofMinutes(5);

    private final OidcSettings settings;
    private final InstantSource clock;
    private final IssuerHttp http = new IssuerHttp();
    private volatile @Nullable Discovery discovery;

    private record Discovery(Answer document, Instant loaded) {}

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
    }

    /** Returns where the browser logs in. */
    public String authorizationUrl(Challenge challenge) {
        Map<String, String> query = new LinkedHashMap<>();
        query.put("response_type", "code");
        query.put("client_id", settings.clientId());
        query.put("redirect_uri", challenge.redirectUri());
        query.put(
                "scope",
                Stream.concat(Stream.of("openid"), settings.scopes().stream())
                        .distinct()
                        .collect(Collectors.joining(" ")));
        query.put("state", challenge.state());
        query.put("nonce", challenge.nonce());
        query.put("code_challenge", sha256(challenge.verifier()));
        query.put("code_challenge_method", "S256");
        if (settings.audience() != null) {
            query.put("audience", settings.audience());
        }
        String endpoint = endpoint("authorization_endpoint");
        return endpoint + (endpoint.contains("?") ? "&" : "?") + IssuerHttp.encode(query);
    }

    /** Exchanges the browser's code for tokens. The result names a user whom no broker has confirmed yet. */
    public Grant redeem(Challenge challenge, String code) {
        Answer answer = requestTokens(Map.of(
                "grant_type",
                "authorization_code",
                "code",
                code,
                "redirect_uri",
                challenge.redirectUri(),
                "code_verifier",
                challenge.verifier()));
        Map<String, Object> keys = http.get(endpoint("jwks_uri")).json();
        IdTokens.verify(answer.text("id_token"), keys, settings, challenge.nonce(), clock.instant());
        return new Grant(this, issued(answer, ""), clock);
    }

    Issued refresh(String refreshToken) {
        return issued(
                requestTokens(Map.of("grant_type", "refresh_token", "refresh_token", refreshToken)), refreshToken);
    }

    /** Does nothing if the issuer offers no revocation. */
    void revoke(String refreshToken) {
        if (!discover().text("revocation_endpoint").isEmpty()) {
            post("revocation_endpoint", Map.of("token", refreshToken, "token_type_hint", "refresh_token"));
        }
    }

    /** Explains an error code of OAuth. The issuer's description is left out, since it may quote a token. */
    public String explain(String error) {
        String advice =
                switch (error) {
                    case "invalid_client", "unauthorized_client" ->
                        "It does not accept the client id " + settings.clientId()
                                + " or its secret; check console.oidc.client.id and console.oidc.client.secret.";
                    case "invalid_scope" -> "Check console.oidc.scopes.";
                    case "access_denied" -> "Ask its administrator for access to " + settings.clientId() + ".";
                    case "invalid_grant" -> "Log in again.";
                    default -> "Its log may say why.";
                };
        return "The issuer refused the login" + (error.matches("\\w{1,40}") ? " (" + error + "). " : ". ") + advice;
    }

    private Answer requestTokens(Map<String, String> form) {
        Answer answer = post("token_endpoint", form);
        if (answer.status() != 200) {
            String error = answer.text("error");
            throw OidcException.refused(explain(error.isEmpty() && answer.status() == 401 ? "invalid_client" : error));
        }
        return answer;
    }

    private Answer post(String endpoint, Map<String, String> fields) {
        Map<String, String> form = new LinkedHashMap<>(fields);
        Secret secret = settings.clientSecret();
        boolean takesBasic =
                !(discover().json().get("token_endpoint_auth_methods_supported") instanceof List<?> methods)
                        || methods.contains("client_secret_basic");
        if (secret != null && takesBasic) {
            String pair =
                    URLEncoder.encode(settings.clientId(), UTF_8) + ":" + URLEncoder.encode(secret.reveal(), UTF_8);
            return http.post(
                    endpoint(endpoint), form, "Basic " + Base64.getEncoder().encodeToString(pair.getBytes(UTF_8)));
        }
        form.put("client_id", settings.clientId());
        if (secret != null) {
            form.put("client_secret", secret.reveal());
        }
        return http.post(endpoint(endpoint), form, null);
    }

    /** An issuer that sends no new refresh token keeps the earlier one valid. */
    private Issued issued(Answer answer, String earlierRefreshToken) {
        String token = answer.text("access_token");
        JWTClaimsSet claims;
        try {
            claims = SignedJWT.parse(token).getJWTClaimsSet();
        } catch (ParseException e) {
            throw OidcException.refused("The access token is not a signed JWT. Ask the issuer for the brokers' audience"
                    + " with console.oidc.scopes or console.oidc.audience.");
        }
        if (!(claims.getClaim(settings.userClaim()) instanceof String user) || claims.getExpirationTime() == null) {
            throw OidcException.refused("The access token lacks the claim exp, or " + settings.userClaim()
                    + ", which sasl.oauthbearer.sub.claim.name names.");
        }
        String refreshToken = answer.text("refresh_token");
        return new Issued(
                user,
                token,
                refreshToken.isEmpty() ? earlierRefreshToken : refreshToken,
                claims.getExpirationTime().toInstant());
    }

    private String endpoint(String name) {
        String url = discover().text(name);
        if (!OidcSettings.isSafe(url)) {
            throw OidcException.refused("The issuer's discovery document has no https URL for " + name + ".");
        }
        return url;
    }

    private Answer discover() {
        Discovery known = discovery;
        if (known != null && clock.instant().isBefore(known.loaded().plus(DISCOVERY_LIFETIME))) {
            return known.document();
        }
        String url = settings.issuer().replaceFirst("/$", "") + "/.well-known/openid-configuration";
        Answer document = http.get(url);
        String named = document.text("issuer");
        if (document.status() != 200 || !named.equals(settings.issuer())) {
            throw OidcException.refused("The issuer " + settings.issuer() + " is wrong: " + url
                    + (named.isEmpty() ? " is no discovery document" : " names the issuer " + named)
                    + ". Check console.oidc.issuer.url and sasl.oauthbearer.expected.issuer.");
        }
        discovery = new Discovery(document, clock.instant());
        return document;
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
