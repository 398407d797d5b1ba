package io.flotilla.broker.authn;

import com.nimbusds.jwt.JWTClaimsSet;
import io.flotilla.broker.authn.SaslMessages.Bearer;
import io.flotilla.broker.authn.SaslStep.Failure;
import io.flotilla.broker.authn.jwt.InvalidTokenException;
import io.flotilla.broker.authn.jwt.KeySet;
import io.flotilla.broker.config.listeners.ListenerSettings;
import io.flotilla.broker.config.listeners.SaslProperties;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.security.acl.Acls;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Decides whether a JWT proves an identity: by its algorithm, signature, issuer, audience and times. Thread-safe. */
final class TokenValidator {
    /** The one failure that newer keys can cure. */
    static final SaslStep UNKNOWN_KEY = Failure.of(null, InvalidTokenException.UNKNOWN_KEY);

    private static final int MAX_QUOTED_CHARACTERS = 200;

    private final List<String> algorithms;
    private final String issuer;
    private final List<String> audiences;
    private final @Nullable String audienceFallback;
    private final String userPrefix;
    private final String userClaim;
    private final GroupsClaim groupsClaim;
    private final ReservedNames reservedNames;
    private final long skewMs;
    private final Clock clock;

    TokenValidator(ListenerSettings settings, Supplier<Acls> acls, ReservedNames reservedNames, Clock clock) {
        this.reservedNames = reservedNames;
        String mechanism = SaslProperties.OAUTHBEARER;
        this.algorithms = settings.get(mechanism, SaslProperties.ALGORITHMS);
        this.issuer = settings.get(mechanism, SaslProperties.ISSUER);
        this.audiences = settings.get(mechanism, SaslProperties.AUDIENCE);
        this.audienceFallback = settings.get(mechanism, SaslProperties.AUDIENCE_FALLBACK);
        this.userPrefix = SaslProperties.userPrefix(settings);
        this.userClaim = settings.get(mechanism, SaslProperties.USER_CLAIM);
        this.groupsClaim = new GroupsClaim(
                settings.get(mechanism, SaslProperties.GROUPS_CLAIM),
                settings.get(mechanism, SaslProperties.GROUPS_REQUIRED),
                new MissingClaims(acls));
        this.skewMs = 1000L * settings.get(mechanism, SaslProperties.CLOCK_SKEW_SECONDS);
        this.clock = clock;
    }

    /** Returns a success or a failure. Takes up to milliseconds, so never call it on an event loop. */
    SaslStep validate(Bearer message, KeySet keys) {
        try {
            return checkClaims(keys.verify(message.token(), algorithms::contains), message);
        } catch (InvalidTokenException e) {
            return Failure.of(null, String.valueOf(e.getMessage()));
        }
    }

    private SaslStep checkClaims(JWTClaimsSet claims, Bearer message) {
        if (!(claims.getClaim(userClaim) instanceof String name) || name.isBlank()) {
            return Failure.of(null, "the token has no claim " + userClaim);
        }
        String user = userPrefix + name;
        if (!issuer.equals(claims.getIssuer())) {
            return Failure.of(
                    user,
                    "the token's issuer is not " + SaslProperties.ISSUER + "; it has " + quote(claims.getIssuer()));
        }
        List<String> audience = audience(claims);
        if (audiences.stream().noneMatch(audience::contains)) {
            return Failure.of(
                    user,
                    "the token's audience is not in " + SaslProperties.AUDIENCE + "; it has "
                            + quote(String.join(",", audience)));
        }
        if (!List.of("", name, user).contains(message.authorizationId())) {
            return Failure.of(user, "the authorization id differs from the token's user");
        }
        SaslStep step = checkTimes(claims, user);
        if (step instanceof SaslStep.Success valid) {
            step = reservedNames.check(valid);
        }
        return step instanceof SaslStep.Success login ? groupsClaim.addTo(login, claims.getClaims()) : step;
    }

    /** The fallback never overrides {@code aud}, so a token for another service stays refused. */
    private List<String> audience(JWTClaimsSet claims) {
        return claims.getAudience().isEmpty()
                        && audienceFallback != null
                        && claims.getClaim(audienceFallback) instanceof String fallback
                ? List.of(fallback)
                : claims.getAudience();
    }

    /** Makes a signed claim fit for a line of the log. */
    static String quote(@Nullable String claim) {
        return claim == null || claim.isEmpty()
                ? "none"
                : "'"
                        + claim.substring(0, Math.min(claim.length(), MAX_QUOTED_CHARACTERS))
                                .replaceAll("\\P{Print}", "?")
                        + "'";
    }

    private SaslStep checkTimes(JWTClaimsSet claims, String user) {
        long now = clock.millis();
        if (claims.getNotBeforeTime() != null
                && claims.getNotBeforeTime().toInstant().toEpochMilli() > now + skewMs) {
            return Failure.of(user, "the token is not valid yet");
        }
        if (claims.getExpirationTime() == null) {
            return Failure.of(user, "the token has no expiry");
        }
        long expiresAt = claims.getExpirationTime().toInstant().toEpochMilli();
        if (expiresAt <= now - skewMs) {
            return Failure.of(user, "the token has expired");
        }
        return new SaslStep.Success(user, "", expiresAt > now ? expiresAt - now : expiresAt + skewMs - now);
    }
}
