package io.flotilla.broker.net.tls;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/**
 * Reads certificates and private keys from PEM text. Line breaks do not matter, because a properties file drops them. Every failure is an
 * {@link IOException} whose message continues "the file ..." and never quotes the text.
 */
final class Pem {
    /** As in Kafka, the number of dashes and the blanks in a label do not matter. */
    private static final Pattern BEGIN = Pattern.compile("-BEGIN([A-Z0-9\\s]{1,60}+)-++");

    /** A line such as {@code Comment: text} before the Base64. */
    private static final Pattern HEADER = Pattern.compile("(?m)^[^\\r\\n:]*+:.*+");

    private static final String CONVERT = "convert it with: openssl pkcs8 -topk8 -v2 aes-256-cbc -in OLD -out NEW";
    private static final int SEQUENCE = 0x30;
    private static final int OCTET_STRING = 0x04;

    private record Block(String label, String body) {
        byte[] bytes() throws IOException {
            try {
                return Base64.getDecoder()
                        .decode(HEADER.matcher(body).replaceAll("").replaceAll("\\s|-++$", ""));
            } catch (IllegalArgumentException e) {
                throw new IOException("has a " + label + " that is not valid Base64", e);
            }
        }
    }

    private Pem() {}

    static boolean hasBlock(String text) {
        return BEGIN.matcher(text).find();
    }

    /** Returns the certificates in their order; at least one. */
    static List<X509Certificate> certificates(String text) throws IOException {
        List<X509Certificate> certificates = new ArrayList<>();
        for (Block block : blocks(text, "CERTIFICATE")) {
            try {
                certificates.add((X509Certificate) CertificateFactory.getInstance("X.509")
                        .generateCertificate(new ByteArrayInputStream(block.bytes())));
            } catch (CertificateException e) {
                throw new IOException("has a malformed certificate: " + e.getMessage(), e);
            }
        }
        if (certificates.isEmpty()) {
            throw new IOException("has no certificate; expected -----BEGIN CERTIFICATE-----");
        }
        return certificates;
    }

    /** Returns the one private key, which must be of the same kind as the certificate's public key. */
    static PrivateKey privateKey(String text, StorePassword password, PublicKey certified) throws IOException {
        List<Block> keys = blocks(text, "PRIVATE KEY");
        if (keys.size() != 1) {
            throw new IOException(
                    "has " + keys.size() + " private keys, and must have one; if the key is in a file of its"
                            + " own, set ssl.key.location");
        }
        Block key = keys.get(0);
        if (key.body().contains("4,ENCRYPTED")) {
            throw new IOException("has a key in OpenSSL's legacy encryption; " + CONVERT);
        }
        byte[] pkcs8 = switch (key.label()) {
            case "ENCRYPTED PRIVATE KEY" -> decrypt(key.bytes(), password);
            case "OPENSSH PRIVATE KEY" -> throw new IOException("has a key in OpenSSH's format; must be PKCS#8");
            default -> isPkcs8(key.bytes()) ? key.bytes() : toPkcs8(key.bytes(), certified);
        };
        try {
            return KeyFactory.getInstance(certified.getAlgorithm()).generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
        } catch (GeneralSecurityException e) {
            throw new IOException(
                    "has a private key that is damaged or does not match the certificate, whose key is of type "
                            + certified.getAlgorithm(),
                    e);
        }
    }

    private static List<Block> blocks(String text, String labelEnd) throws IOException {
        List<Block> blocks = new ArrayList<>();
        Matcher begin = BEGIN.matcher(text);
        for (int from = 0; begin.find(from); ) {
            String label = begin.group(1).strip().replaceAll("\\s+", " ");
            from = begin.end();
            if (label.endsWith(labelEnd)) {
                from = text.indexOf("-END", from);
                if (from < 0) {
                    throw new IOException("has a " + label + " without its END line");
                }
                blocks.add(new Block(label, text.substring(begin.end(), from)));
            }
        }
        return blocks;
    }

    private static byte[] decrypt(byte[] encrypted, StorePassword password) throws IOException {
        EncryptedPrivateKeyInfo info;
        Cipher cipher;
        try {
            info = new EncryptedPrivateKeyInfo(encrypted);
            AlgorithmParameters parameters = info.getAlgParameters();
            // JDK 17 names only the scheme; the parameters name its cipher.
            String algorithm = info.getAlgName().equals("PBES2") ? parameters.toString() : info.getAlgName();
            cipher = Cipher.getInstance(algorithm);
            cipher.init(
                    Cipher.DECRYPT_MODE,
                    SecretKeyFactory.getInstance(algorithm).generateSecret(new PBEKeySpec(password.characters())),
                    parameters);
        } catch (InvalidKeySpecException e) {
            throw new IOException("has an encrypted key, and " + password.failure(), e);
        } catch (IOException | GeneralSecurityException e) {
            throw new IOException("has a key whose encryption the JDK does not support; " + CONVERT, e);
        }
        try {
            return info.getKeySpec(cipher).getEncoded();
        } catch (GeneralSecurityException e) {
            throw new IOException("has an encrypted key, and " + password.failure(), e);
        }
    }

    /** The label may be wrong. After its version, PKCS#8 has a sequence where a bare key has a number or a string. */
    private static boolean isPkcs8(byte[] key) {
        int afterVersion = key.length < 2 ? key.length : contentStart(key) + 3;
        return afterVersion < key.length && key[afterVersion] == SEQUENCE;
    }

    private static int contentStart(byte[] der) {
        return 2 + ((der[1] & 0x80) == 0 ? 0 : der[1] & 0x7f);
    }

    /** Wraps a bare RSA or EC key, as cert-manager writes them, with the algorithm identifier that begins its public key. */
    private static byte[] toPkcs8(byte[] bareKey, PublicKey certified) throws IOException {
        if (certified.getAlgorithm().equals("DSA")) {
            throw new IOException("has a key that is not PKCS#8, which a DSA key must be; " + CONVERT);
        }
        byte[] publicKey = certified.getEncoded();
        int start = contentStart(publicKey);
        byte[] algorithm = Arrays.copyOfRange(publicKey, start, start + 2 + (publicKey[start + 1] & 0x7f));
        byte[] version = {0x02, 0x01, 0x00};
        return der(SEQUENCE, version, algorithm, der(OCTET_STRING, bareKey));
    }

    private static byte[] der(int tag, byte[]... contents) {
        int length = Arrays.stream(contents).mapToInt(content -> content.length).sum();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        if (length > 0xff) {
            out.write(0x82);
            out.write(length >> 8);
        } else if (length > 0x7f) {
            out.write(0x81);
        }
        out.write(length);
        Arrays.stream(contents).forEach(out::writeBytes);
        return out.toByteArray();
    }
}
