package io.flotilla.broker.oauth;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.flotilla.broker.oauth.IssuerHttp.Answer;
import java.net.URLEncoder;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Sends requests as a client that is registered at an issuer (RFC 6749). Methods block, and throw {@link OAuthException}. Thread-safe. */
public final class OAuthClient {
    /** Where a request carries the client's id and secret. */
    public enum SecretIn {
        HEADER,
        /** Without the URL encoding that the RFC asks for, as Kafka's clients send it by default. */
        UNENCODED_HEADER,
        FORM
    }

    /** The properties that a message tells the user to check. */
    public record PropertyNames(String id, String secret, String scopes) {}

    private final IssuerHttp http;
    private final String id;
    private final String secret;
    private final Supplier<SecretIn> secretIn;
    private final PropertyNames names;

    /** The secret is empty for a public client. */
    public OAuthClient(IssuerHttp http, String id, String secret, Supplier<SecretIn> secretIn, PropertyNames names) {
        this.http = http;
        this.id = id;
        this.secret = secret;
        this.secretIn = secretIn;
        this.names = names;
    }

    /** Returns the parameter {@code scope} for a person's login. */
    public static String openIdScope(List<String> others) {
        return Stream.concat(Stream.of("openid"), others.stream()).distinct().collect(Collectors.joining(" "));
    }

    /** Posts the fields that are not empty, and returns the answer if it is a success. */
    public Answer request(String url, Map<String, String> fields) {
        return requireSuccess(post(url, fields));
    }

    public Answer refresh(Discovery issuer, String refreshToken) {
        return request(
                issuer.endpoint("token_endpoint"),
                Map.of("grant_type", "refresh_token", "refresh_token", refreshToken));
    }

    /** Does nothing if the issuer offers no revocation. */
    public void revoke(Discovery issuer, String refreshToken) {
        if (issuer.has("revocation_endpoint")) {
            request(
                    issuer.endpoint("revocation_endpoint"),
                    Map.of("token", refreshToken, "token_type_hint", "refresh_token"));
        }
    }

    /** Explains an error code of OAuth. The issuer's description is left out, since it may quote a token. */
    public String explain(String error) {
        String advice = switch (error) {
            case "invalid_client", "unauthorized_client" ->
                "It does not accept the client id " + id + " or its secret for this kind of login; check " + names.id()
                        + " and " + names.secret() + ".";
            case "invalid_scope" -> "Check " + names.scopes() + ".";
            case "access_denied" -> "Ask its administrator for access to " + id + ".";
            case "invalid_grant" -> "Log in again.";
            default -> "Its log may say why.";
        };
        return "The issuer refused the login" + (error.matches("\\w{1,40}") ? " (" + error + "). " : ". ") + advice;
    }

    public Answer requireSuccess(Answer answer) {
        String error = answer.text("error");
        return switch (answer.status()) {
            case 200, 204 -> answer;
            case 301, 302, 307, 308, 404, 405 ->
                throw OAuthException.refused(
                        "The issuer has no such endpoint (status " + answer.status() + "). Check its URL.");
            case 401 -> throw OAuthException.refused(explain(error.isEmpty() ? "invalid_client" : error));
            default -> throw OAuthException.refused(explain(error));
        };
    }

    public Answer post(String url, Map<String, String> fields) {
        Map<String, String> form = new LinkedHashMap<>(fields);
        String authorization = switch (secret.isEmpty() ? SecretIn.FORM : secretIn.get()) {
            case HEADER -> basic(URLEncoder.encode(id, UTF_8), URLEncoder.encode(secret, UTF_8));
            case UNENCODED_HEADER -> basic(id, secret);
            case FORM -> null;
        };
        if (authorization == null) {
            form.put("client_id", id);
            form.put("client_secret", secret);
        }
        form.values().removeIf(String::isEmpty);
        return http.post(url, form, authorization);
    }

    private static String basic(String user, String password) {
        return "Basic " + Base64.getEncoder().encodeToString((user + ":" + password).getBytes(UTF_8));
    }
}
