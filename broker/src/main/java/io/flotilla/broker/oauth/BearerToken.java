package io.flotilla.broker.oauth;

import com.nimbusds.jose.util.Base64URL;
import com.nimbusds.jwt.JWTClaimsSet;
import io.flotilla.broker.oauth.IssuerHttp.Answer;
import java.text.ParseException;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.Optional;

/** A token for brokers, with its times by this machine's clock. A value that is no token causes an {@link OAuthException}. */
public record BearerToken(String value, Instant renewAt, Instant expires) {
    public static final String ACCESS = "access_token";
    public static final String ID = "id_token";

    public BearerToken {
        if (!value.matches("[\\w.~+/-]+=*")) {
            throw OAuthException.refused("The token is empty, or has characters that no bearer token has.");
        }
    }

    /**
     * Takes a token from the token endpoint's answer. It is due for renewal after three quarters of its lifetime, or at once if that is unknown.
     *
     * @param member {@link #ACCESS} or {@link #ID}
     */
    public static BearerToken of(Answer answer, String member, Instant now) {
        String value = answer.text(member);
        if (value.isEmpty()) {
            throw OAuthException.refused("The issuer's answer has no " + member + ".");
        }
        // Unlike exp, expires_in holds even if this machine's clock is wrong. It describes only the access token.
        Instant expires = answer.seconds("expires_in")
                .filter(lifetime -> member.equals(ACCESS))
                .map(now::plus)
                .or(() -> unverifiedClaims(value)
                        .map(JWTClaimsSet::getExpirationTime)
                        .map(Date::toInstant))
                .orElse(now);
        return new BearerToken(value, renewalTime(now, expires), expires);
    }

    public static Instant renewalTime(Instant now, Instant expires) {
        return expires.minus(Duration.between(now, expires).dividedBy(4));
    }

    /** Returns what a token says, which proves nothing; empty unless it has the form of a signed JWT. */
    public static Optional<JWTClaimsSet> unverifiedClaims(String token) {
        String[] parts = token.split("\\.", -1);
        try {
            return parts.length == 3
                    ? Optional.of(JWTClaimsSet.parse(new Base64URL(parts[1]).decodeToString()))
                    : Optional.empty();
        } catch (ParseException | RuntimeException e) {
            return Optional.empty();
        }
    }

    public boolean isDue(Instant now) {
        return !now.isBefore(renewAt) || !now.isBefore(expires);
    }

    @Override
    public String toString() {
        return "a token until " + expires;
    }
}
