package io.flotilla.cli.oauth;

import io.flotilla.broker.oauth.Discovery;
import io.flotilla.broker.oauth.IssuerHttp.Answer;
import io.flotilla.broker.oauth.OAuthClient;
import io.flotilla.broker.oauth.OAuthException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** One login that a person confirms in a browser on any machine (RFC 8628). Methods block, and throw {@link OAuthException}. For one thread. */
public final class DeviceFlow {
    /** The RFC's default interval, and what it adds for {@code slow_down}. */
    private static final Duration POLL_STEP = Duration.ofSeconds(5);

    private static final Duration DEFAULT_LIFETIME = Duration.ofMinutes(10);

    private final OAuthClient client;
    private final String tokenEndpoint;
    private final InstantSource clock;
    private final Answer codes;
    private final Instant deadline;
    private Duration interval;

    /** Asks the issuer for a code. An empty audience is not sent. */
    public DeviceFlow(OAuthClient client, Discovery issuer, List<String> scopes, String audience, InstantSource clock) {
        this.client = client;
        this.tokenEndpoint = issuer.endpoint("token_endpoint");
        this.clock = clock;
        this.codes = client.request(
                issuer.endpoint("device_authorization_endpoint"),
                Map.of("scope", OAuthClient.openIdScope(scopes), "audience", audience));
        this.deadline = clock.instant().plus(codes.seconds("expires_in").orElse(DEFAULT_LIFETIME));
        this.interval = codes.seconds("interval").orElse(POLL_STEP);
    }

    /** Returns the page that the person must open. */
    public String url() {
        // The last name is Google's.
        return Stream.of("verification_uri_complete", "verification_uri", "verification_url")
                .map(codes::text)
                .filter(url -> !url.isEmpty())
                .findFirst()
                .orElseThrow(() -> OAuthException.refused("The issuer's answer has no verification_uri."));
    }

    public String userCode() {
        return codes.text("user_code");
    }

    /** Returns how long to wait before the next {@link #poll}. */
    public Duration interval() {
        return interval;
    }

    /** Returns the tokens once the person has confirmed. An outage of the issuer counts only when the code expires. */
    public Optional<Answer> poll() {
        boolean expired = clock.instant().isAfter(deadline);
        try {
            Answer answer = client.post(
                    tokenEndpoint,
                    Map.of(
                            "grant_type",
                            "urn:ietf:params:oauth:grant-type:device_code",
                            "device_code",
                            codes.text("device_code")));
            switch (answer.text("error")) {
                case "authorization_pending" -> {}
                case "slow_down" -> interval = interval.plus(POLL_STEP);
                case "expired_token" -> expired = true;
                default -> {
                    return Optional.of(client.requireSuccess(answer));
                }
            }
        } catch (OAuthException e) {
            if (!e.isOutage() || expired) {
                throw e;
            }
            interval = interval.plus(POLL_STEP);
        }
        if (expired) {
            throw OAuthException.refused("The code expired before anyone confirmed it. Log in again.");
        }
        return Optional.empty();
    }
}
