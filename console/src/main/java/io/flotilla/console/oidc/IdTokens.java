package io.flotilla.console.oidc;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.source.ImmutableJWKSet;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.proc.DefaultJWTProcessor;
import java.text.ParseException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;

/** Checks that an ID token answers this console's login (OpenID Connect Core, 3.1.3.7). Brokers check the access token. */
final class IdTokens {
    private IdTokens() {}

    /** Throws an {@link OidcException} that names what is wrong. */
    static void verify(String token, Map<String, Object> keys, OidcSettings settings, String nonce, Instant now) {
        JWTClaimsSet claims = signedClaims(token, keys);
        if (!settings.issuer().equals(claims.getIssuer())) {
            throw OidcException.refused(
                    "The ID token's issuer is " + claims.getIssuer() + ", not " + settings.issuer() + ".");
        }
        Object party = claims.getClaim("azp");
        if (!claims.getAudience().contains(settings.clientId())
                || (party != null && !party.equals(settings.clientId()))) {
            throw OidcException.refused("The ID token is for another client id than " + settings.clientId()
                    + ". Check console.oidc.client.id.");
        }
        if (!nonce.equals(claims.getClaim("nonce"))) {
            throw OidcException.refused("The ID token's nonce belongs to another login. Log in again.");
        }
        if (claims.getIssueTime() == null || claims.getExpirationTime() == null) {
            throw OidcException.refused("The ID token lacks the claim iat or exp.");
        }
        Instant issued = claims.getIssueTime().toInstant();
        Instant expires = claims.getExpirationTime().toInstant();
        if (issued.isAfter(now.plus(settings.clockSkew())) || expires.isBefore(now.minus(settings.clockSkew()))) {
            throw OidcException.refused("The ID token is valid from " + issued + " to " + expires
                    + ", but the broker's clock says " + now.truncatedTo(ChronoUnit.SECONDS)
                    + ". Correct the clock of the issuer or the broker.");
        }
    }

    private static JWTClaimsSet signedClaims(String token, Map<String, Object> keys) {
        try {
            DefaultJWTProcessor<SecurityContext> processor = new DefaultJWTProcessor<>();
            processor.setJWSKeySelector(new JWSVerificationKeySelector<>(
                    JWSAlgorithm.Family.SIGNATURE,
                    new ImmutableJWKSet<>(JWKSet.parse(keys).toPublicJWKSet())));
            // The caller checks the claims, with messages that name the cause.
            processor.setJWTClaimsSetVerifier(null);
            return processor.process(token, null);
        } catch (ParseException | BadJOSEException | JOSEException e) {
            // The library's messages may quote the token.
            throw OidcException.refused("The issuer sent no ID token that one of its keys verifies.");
        }
    }
}
