package io.flotilla.broker.authn.jwt;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.util.Base64URL;
import com.nimbusds.jose.util.JSONObjectUtils;
import com.nimbusds.jwt.JWTClaimsSet;
import io.flotilla.broker.config.listeners.SaslProperties;
import java.text.ParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * An issuer's public keys (RFC 7517), which verify its tokens. It reads no claim before the signature is verified, and never takes a key
 * or a URL from a token. Of the header it reads only {@code alg}, {@code kid} and {@code crit}. Immutable.
 */
public final class KeySet {
    public static final KeySet EMPTY = new KeySet(List.of(), List.of());

    private static final String MALFORMED = "the token is not a signed JWT";

    private final List<IssuerKey> keys;
    private final List<String> skipped;

    private KeySet(List<IssuerKey> keys, List<String> skipped) {
        this.keys = List.copyOf(keys);
        this.skipped = List.copyOf(skipped);
    }

    /** Reads a JWKS document. A key that cannot be used does not affect the others (RFC 7517, section 5). */
    public static KeySet parse(Map<String, Object> document) throws ParseException {
        if (!(document.get("keys") instanceof List<?> members)) {
            throw new ParseException("the key set has no array named keys", 0);
        }
        List<IssuerKey> keys = new ArrayList<>();
        List<String> skipped = new ArrayList<>();
        for (Object member : members) {
            if (member instanceof Map<?, ?> jwk && IssuerKey.isForSignatures(jwk)) {
                try {
                    keys.add(IssuerKey.parse(jwk));
                } catch (ParseException e) {
                    skipped.add("kid " + jwk.get("kid") + ": " + e.getMessage());
                }
            }
        }
        return new KeySet(keys, skipped);
    }

    /** Says what is wrong with each unusable key. The texts quote the issuer. */
    public List<String> skipped() {
        return skipped;
    }

    /**
     * Returns the claims of a token that one of the keys has signed; the caller checks them. Takes up to milliseconds.
     *
     * @param allowsAlgorithm narrows the algorithms that fit the keys, all of which are asymmetric
     */
    public JWTClaimsSet verify(String token, Predicate<String> allowsAlgorithm) throws InvalidTokenException {
        String[] parts = token.split("\\.", -1);
        require(parts.length == 3 && !parts[2].isEmpty(), MALFORMED);
        try {
            Map<String, Object> header = JSONObjectUtils.parse(new Base64URL(parts[0]).decodeToString());
            JWSAlgorithm algorithm = JWSAlgorithm.parse(String.valueOf(header.get("alg")));
            require(
                    allowsAlgorithm.test(algorithm.getName()),
                    "the token's algorithm is not in " + SaslProperties.ALGORITHMS);
            require(!needsExtension(header), "the token's header requires an extension (crit) that is not supported");
            byte[] signed = (parts[0] + "." + parts[1]).getBytes(UTF_8);
            Base64URL signature = new Base64URL(parts[2]);
            require(
                    keys.stream().anyMatch(key -> key.verifies(header.get("kid"), algorithm, signed, signature)),
                    InvalidTokenException.UNKNOWN_KEY);
            return JWTClaimsSet.parse(new Base64URL(parts[1]).decodeToString());
        } catch (ParseException | RuntimeException e) {
            // The library's messages quote the token.
            throw new InvalidTokenException(MALFORMED);
        }
    }

    /** The extension b64 (RFC 7797) changes nothing while it is true. */
    private static boolean needsExtension(Map<String, Object> header) {
        Object critical = header.get("crit");
        return Boolean.FALSE.equals(header.get("b64"))
                || (critical != null
                        && !(critical instanceof List<?> names && names.stream().allMatch("b64"::equals)));
    }

    private static void require(boolean holds, String otherwise) throws InvalidTokenException {
        if (!holds) {
            throw new InvalidTokenException(otherwise);
        }
    }
}
