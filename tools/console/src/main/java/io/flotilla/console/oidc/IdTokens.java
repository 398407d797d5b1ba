package io.flotilla.console.oidc;

import com.nimbusds.jose.JOSEObject;
import com.nimbusds.jose.util.JSONObjectUtils;
import com.nimbusds.jwt.JWTClaimsSet;
import io.flotilla.broker.authn.jwt.InvalidTokenException;
import io.flotilla.broker.authn.jwt.KeySet;
import io.flotilla.broker.oauth.OAuthException;
import java.text.ParseException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;

/** Checks that an ID token answers this console's login (OpenID Connect Core, 3.1.3.7). Brokers check the access token. */
final class IdTokens {
    private IdTokens() {}

    /** Throws an {@link OAuthException} that names what is wrong. */
    static void verify(String token, Map<String, Object> keys, OidcSettings settings, String nonce, Instant now) {
        JWTClaimsSet claims = signedClaims(token, keys);
        if (!settings.issuer().equals(claims.getIssuer())) {
            throw OAuthException.refused(
                    "The ID token's issuer is " + claims.getIssuer() + ", not " + settings.issuer() + ".");
        }
        Object party = claims.getClaim("azp");
        if (!claims.getAudience().contains(settings.clientId())
                || (party != null && !party.equals(settings.clientId()))) {
            throw OAuthException.refused("The ID token is for another client id than " + settings.clientId()
                    + ". Check console.oidc.client.id.");
        }
        if (!nonce.equals(claims.getClaim("nonce"))) {
            throw OAuthException.refused("The ID token's nonce belongs to another login. Log in again.");
        }
        if (claims.getIssueTime() == null || claims.getExpirationTime() == null) {
            throw OAuthException.refused("The ID token lacks the claim iat or exp.");
        }
        Instant issued = claims.getIssueTime().toInstant();
        Instant expires = claims.getExpirationTime().toInstant();
        if (issued.isAfter(now.plus(settings.clockSkew())) || expires.isBefore(now.minus(settings.clockSkew()))) {
            throw OAuthException.refused("The ID token is valid from " + issued + " to " + expires
                    + ", but the broker's clock says " + now.truncatedTo(ChronoUnit.SECONDS)
                    + ". Correct the clock of the issuer or the broker.");
        }
    }

    private static JWTClaimsSet signedClaims(String token, Map<String, Object> keys) {
        try {
            // An issuer may sign ID tokens with another algorithm than the tokens that the listener allows.
            JWTClaimsSet claims = KeySet.parse(keys).verify(token, algorithm -> true);
            Object type = JSONObjectUtils.parse(JOSEObject.split(token)[0].decodeToString())
                    .get("typ");
            if (type != null && !type.toString().matches("(?i)(application/)?jwt")) {
                throw OAuthException.refused("The ID token's typ is not JWT, so it has another purpose.");
            }
            return claims;
        } catch (ParseException | InvalidTokenException e) {
            throw OAuthException.refused(
                    "The issuer sent no ID token that one of its keys verifies: " + e.getMessage() + ".");
        }
    }
}
