package io.flotilla.broker.net.tls;

import java.io.IOException;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.AlgorithmParameterSpec;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PSSParameterSpec;
import java.util.Arrays;
import java.util.Map;

/** Which kinds of key each TLS engine can use. The message of every {@link IOException} continues "the file ...". */
final class KeyKinds {
    private static final String PSS = "RSASSA-PSS";
    private static final String P_256 = "secp256r1";
    private static final String P_384 = "secp384r1";
    private static final String P_521 = "secp521r1";
    private static final int MAX_BORINGSSL_RSA_BITS = 8192;

    /** A signature algorithm for each algorithm of keys. */
    private static final Map<String, String> SIGNATURES = Map.ofEntries(
            Map.entry("RSA", "SHA256withRSA"),
            Map.entry(PSS, PSS),
            Map.entry("EC", "SHA256withECDSA"),
            Map.entry("EdDSA", "EdDSA"),
            Map.entry("Ed25519", "EdDSA"),
            Map.entry("Ed448", "EdDSA"),
            Map.entry("DSA", "SHA256withDSA"));

    private KeyKinds() {}

    /** Whether BoringSSL can both present and verify a chain with this certificate. The JDK's engine takes all others. */
    static boolean suitsBoringSsl(X509Certificate certificate) {
        PublicKey key = certificate.getPublicKey();
        boolean usualKey = key instanceof RSAPublicKey rsa
                ? key.getAlgorithm().equals("RSA") && rsa.getModulus().bitLength() <= MAX_BORINGSSL_RSA_BITS
                : key instanceof ECPublicKey ec && isOnCurve(ec, P_256, P_384);
        return usualKey && certificate.getSigAlgName().matches("SHA\\d+with(RSA|ECDSA)|" + PSS);
    }

    /** Refuses a certificate with whose key no engine can sign a handshake. */
    static void requireUsable(X509Certificate certificate) throws IOException {
        PublicKey key = certificate.getPublicKey();
        if (!SIGNATURES.containsKey(key.getAlgorithm())) {
            throw new IOException("has a certificate for a key of type " + key.getAlgorithm()
                    + "; must be RSA, RSA-PSS, EC, Ed25519, Ed448 or DSA");
        }
        if (key instanceof ECPublicKey ec && !isOnCurve(ec, P_256, P_384, P_521)) {
            throw new IOException(
                    "has a certificate for a key on the curve " + ec.getParams() + "; must be P-256, P-384 or P-521");
        }
    }

    /** Without this check, a key of another certificate would show only as handshakes that fail. */
    static void requirePair(PrivateKey key, X509Certificate certificate) throws IOException {
        PublicKey certified = certificate.getPublicKey();
        String mismatch = "has a private key that does not match the first certificate of the chain, "
                + certificate.getSubjectX500Principal().getName();
        try {
            Signature signature = Signature.getInstance(SIGNATURES.getOrDefault(certified.getAlgorithm(), ""));
            if (certified.getAlgorithm().equals(PSS)) {
                signature.setParameter(
                        ((RSAPublicKey) certified).getParams() instanceof PSSParameterSpec restricted
                                ? restricted
                                : new PSSParameterSpec("SHA-256", "MGF1", MGF1ParameterSpec.SHA256, 32, 1));
            }
            signature.initSign(key);
            signature.update((byte) 0);
            byte[] signed = signature.sign();
            signature.initVerify(certified);
            signature.update((byte) 0);
            if (!signature.verify(signed)) {
                throw new IOException(mismatch);
            }
        } catch (GeneralSecurityException e) {
            throw new IOException(mismatch, e);
        }
    }

    /** Compares encodings, because JDKs differ in what they call a key's curve. */
    private static boolean isOnCurve(ECPublicKey key, String... curves) {
        try {
            for (String curve : curves) {
                if (Arrays.equals(encode(key.getParams()), encode(new ECGenParameterSpec(curve)))) {
                    return true;
                }
            }
            return false;
        } catch (GeneralSecurityException | IOException unknownCurve) {
            return false;
        }
    }

    private static byte[] encode(AlgorithmParameterSpec curve) throws GeneralSecurityException, IOException {
        AlgorithmParameters parameters = AlgorithmParameters.getInstance("EC");
        parameters.init(curve);
        return parameters.getEncoded();
    }
}
