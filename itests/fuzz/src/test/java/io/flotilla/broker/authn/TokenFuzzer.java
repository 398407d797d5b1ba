package io.flotilla.broker.authn;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.nimbusds.jose.util.Base64URL;
import com.nimbusds.jose.util.JSONObjectUtils;
import io.flotilla.broker.authn.jwt.InvalidTokenException;
import io.flotilla.broker.authn.jwt.KeySet;
import io.flotilla.broker.oauth.BearerToken;
import io.flotilla.broker.oauth.IssuerHttp;
import io.flotilla.broker.oauth.OAuthException;
import io.flotilla.broker.security.acl.Acls;
import io.flotilla.fuzz.Fuzz;
import java.text.ParseException;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Reads a JSON object as each thing that an OAuth issuer sends. A login gets all of a token's groups or is refused, no key set verifies an
 * unsigned token, and a client renews a token before it expires.
 */
public final class TokenFuzzer {
    private static final Instant NOW = Instant.ofEpochSecond(1_000);
    private static final SaslStep.Success LOGIN = new SaslStep.Success("ann", null, SaslStep.Success.UNLIMITED);

    private TokenFuzzer() {}

    public static List<byte[]> seeds() {
        return Stream.of(
                        "{'groups':['a','b'],'exp':2000}",
                        "{'_claim_names':{'groups':'src1'},'hasgroups':true}",
                        "{'access_token':'a.b.c','expires_in':'60'}",
                        "{'alg':'RS256','kid':'k','crit':['b64'],'b64':true,'keys':[{'kid':'k','use':'sig','kty':'RSA','e':'AQAB','n':'"
                                + "x".repeat(171) + "'}]}",
                        "{'alg':'EdDSA','keys':[{'key_ops':['verify'],'kty':'OKP','crv':'Ed25519','x':'"
                                + "A".repeat(43) + "'},{'kty':'EC','crv':'P-256','x':'AQ','y':'AQ'}]}")
                .map(seed -> seed.replace('\'', '"').getBytes(UTF_8))
                .toList();
    }

    public static void fuzzerTestOneInput(byte[] input) {
        Map<String, Object> json;
        try {
            json = Objects.requireNonNullElse(JSONObjectUtils.parse(new String(input, UTF_8)), Map.of());
        } catch (ParseException refused) {
            return;
        }
        MissingClaims missing = new MissingClaims(() -> Acls.NONE);
        checkGroups(new GroupsClaim("groups", false, missing).addTo(LOGIN, json), json);
        checkGroups(new GroupsClaim("/realm/groups", false, missing).addTo(LOGIN, Map.of("realm", json)), json);

        // The input is both the header and the claims.
        String token = Base64URL.encode(input) + "." + Base64URL.encode(input) + ".AAAA";
        Fuzz.check(!verifies(json, token), "an unsigned token is accepted");
        checkRenewal(json, BearerToken.ACCESS);
        checkRenewal(Map.of(BearerToken.ID, token), BearerToken.ID);
    }

    private static void checkGroups(SaslStep step, Map<String, Object> claims) {
        if (step instanceof SaslStep.Success login) {
            Object claim = claims.getOrDefault("groups", List.of());
            List<?> named = claim instanceof List<?> list
                    ? list
                    : Stream.ofNullable(claim).toList();
            Fuzz.check(
                    new HashSet<Object>(login.groups().names()).equals(new HashSet<Object>(named)),
                    "the login's groups are not the token's");
        }
    }

    private static boolean verifies(Map<String, Object> keySet, String token) {
        try {
            KeySet.parse(keySet).verify(token, algorithm -> true);
            return true;
        } catch (ParseException | InvalidTokenException refused) {
            return false;
        }
    }

    private static void checkRenewal(Map<String, Object> answer, String member) {
        try {
            BearerToken token = BearerToken.of(new IssuerHttp.Answer(200, answer), member, NOW);
            Fuzz.check(token.isDue(NOW) || !token.renewAt().isAfter(token.expires()), "the renewal is too late");
        } catch (OAuthException refused) {
            Fuzz.check(refused.getMessage() != null, "a refusal has no reason");
        }
    }
}
