package io.flotilla.broker.oauth;

import io.flotilla.broker.oauth.IssuerHttp.Answer;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An issuer's discovery document, which names its endpoints. Methods block, and throw {@link OAuthException}. Thread-safe. */
public final class Discovery {
    private static final Duration LIFETIME = Duration.ofMinutes(5);

    private final IssuerHttp http;
    private final String issuer;
    private final String property;
    private final InstantSource clock;
    private volatile @Nullable Cached cached;

    private record Cached(Answer document, Instant loaded) {}

    /** Takes a URL that {@link IssuerHttp#isSafe}, and for messages the property that sets it. */
    public Discovery(IssuerHttp http, String issuer, String property, InstantSource clock) {
        this.http = http;
        this.issuer = issuer;
        this.property = property;
        this.clock = clock;
    }

    /** Returns the URL under a name such as {@code token_endpoint}. */
    public String endpoint(String name) {
        String url = document().text(name);
        if (!IssuerHttp.isSafe(url)) {
            throw OAuthException.refused("The issuer's discovery document has no https URL for " + name + ".");
        }
        return url;
    }

    boolean has(String endpoint) {
        return !document().text(endpoint).isEmpty();
    }

    /** Returns how the issuer takes a client's secret. */
    public OAuthClient.SecretIn secretIn() {
        return document().json().get("token_endpoint_auth_methods_supported") instanceof List<?> methods
                        && !methods.contains("client_secret_basic")
                ? OAuthClient.SecretIn.FORM
                : OAuthClient.SecretIn.HEADER;
    }

    private Answer document() {
        Cached known = cached;
        if (known != null && clock.instant().isBefore(known.loaded().plus(LIFETIME))) {
            return known.document();
        }
        String url = issuer.replaceFirst("/$", "") + "/.well-known/openid-configuration";
        Answer document = http.get(url);
        String named = document.text("issuer");
        if (document.status() != 200 || !named.equals(issuer)) {
            throw OAuthException.refused("The issuer " + issuer + " is wrong: " + url
                    + (named.isEmpty() ? " is no discovery document" : " names the issuer " + named)
                    + ". Check " + property + ".");
        }
        cached = new Cached(document, clock.instant());
        return document;
    }
}
