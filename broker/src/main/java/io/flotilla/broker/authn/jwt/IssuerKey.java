package io.flotilla.broker.authn.jwt;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSVerifier;
import com.nimbusds.jose.crypto.ECDSAVerifier;
import com.nimbusds.jose.crypto.RSASSAVerifier;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.util.Base64URL;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.Signature;
import java.security.spec.X509EncodedKeySpec;
import java.text.ParseException;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One public key with which an OAuth issuer signs tokens. Only the fields that make up the key must be well-formed: issuers fill in
 * {@code alg}, {@code x5c} and the other optional ones carelessly, and a signature does not depend on them. Thread-safe.
 */
final class IssuerKey {
    private static final List<String> KEY_FIELDS = List.of("kty", "n", "e", "crv", "x", "y");

    /** What precedes an Edwards key in X.509's encoding (RFC 8410), by curve. */
    private static final Map<String, String> EDWARDS_PREFIXES =
            Map.of("Ed25519", "302a300506032b6570032100", "Ed448", "3043300506032b6571033a00");

    private final @Nullable Object id;
    private final Check check;

    private interface Check {
        boolean verifies(JWSAlgorithm algorithm, byte[] signed, Base64URL signature)
                throws JOSEException, GeneralSecurityException;
    }

    private IssuerKey(@Nullable Object id, Check check) {
        this.id = id;
        this.check = check;
    }

    /** Whether the issuer has not reserved this member of its key set for something other than signatures. */
    static boolean isForSignatures(Map<?, ?> jwk) {
        Object use = jwk.get("use");
        return (use == null || use.equals("sig"))
                && (!(jwk.get("key_ops") instanceof List<?> operations)
                        || operations.contains("verify")
                        || operations.contains("sign"));
    }

    /**
     * Reads a member of a key set (RFC 7517).
     *
     * @throws ParseException if the key is malformed, symmetric, or of an unsupported type; the message quotes no secret
     */
    static IssuerKey parse(Map<?, ?> jwk) throws ParseException {
        Map<String, Object> key = new HashMap<>();
        for (String field : KEY_FIELDS) {
            if (jwk.get(field) instanceof String value) {
                key.put(field, value);
            }
        }
        try {
            Check check = switch (String.valueOf(key.get("kty"))) {
                case "RSA" -> using(new RSASSAVerifier(RSAKey.parse(key)));
                case "EC" -> using(new ECDSAVerifier(ECKey.parse(key)));
                case "OKP" -> edwards(key);
                default -> throw new ParseException("kty must be RSA, EC or OKP", 0);
            };
            return new IssuerKey(jwk.get("kid"), check);
        } catch (JOSEException | GeneralSecurityException | RuntimeException e) {
            throw new ParseException(String.valueOf(e.getMessage()), 0);
        }
    }

    /** Whether this key made the signature. A token without {@code kid} may come from any key. */
    boolean verifies(@Nullable Object keyId, JWSAlgorithm algorithm, byte[] signed, Base64URL signature) {
        try {
            return (keyId == null || keyId.equals(id)) && check.verifies(algorithm, signed, signature);
        } catch (JOSEException | GeneralSecurityException notOfThisKey) {
            return false;
        }
    }

    private static Check using(JWSVerifier verifier) {
        return (algorithm, signed, signature) ->
                verifier.supportedJWSAlgorithms().contains(algorithm)
                        && verifier.verify(new JWSHeader(algorithm), signed, signature);
    }

    /** Nimbus needs another library for these keys; the JDK does not. */
    private static Check edwards(Map<String, Object> jwk) throws ParseException, GeneralSecurityException {
        String prefix = EDWARDS_PREFIXES.get(String.valueOf(jwk.get("crv")));
        if (prefix == null || !(jwk.get("x") instanceof String point)) {
            throw new ParseException("an OKP key needs x, and crv must be Ed25519 or Ed448", 0);
        }
        HexFormat hex = HexFormat.of();
        byte[] encoded = hex.parseHex(prefix + hex.formatHex(new Base64URL(point).decode()));
        PublicKey key = KeyFactory.getInstance("EdDSA").generatePublic(new X509EncodedKeySpec(encoded));
        return (algorithm, signed, signature) -> {
            if (!algorithm.equals(JWSAlgorithm.EdDSA)) {
                return false;
            }
            Signature verifier = Signature.getInstance("EdDSA");
            verifier.initVerify(key);
            verifier.update(signed);
            return verifier.verify(signature.decode());
        };
    }
}
