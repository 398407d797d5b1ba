package io.flotilla.wire.sasl;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Optional;
import javax.crypto.Mac;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/** The SCRAM mechanisms of Kafka, with the functions of RFC 5802, section 3. Thread-safe. */
public enum ScramMechanism {
    SCRAM_SHA_256(1, 256),
    SCRAM_SHA_512(2, 512);

    /** The fewest iterations that Kafka accepts, and the default of its tools. */
    public static final int MIN_ITERATIONS = 4096;

    /** The most iterations that Kafka accepts. */
    public static final int MAX_ITERATIONS = 16_384;

    /** The longest salt that Flotilla stores. */
    public static final int MAX_SALT_BYTES = 1024;

    private final byte type;
    private final int bits;

    ScramMechanism(int type, int bits) {
        this.type = (byte) type;
        this.bits = bits;
    }

    /** Returns the mechanism with this number in the protocol. */
    public static Optional<ScramMechanism> ofType(byte type) {
        return Arrays.stream(values()).filter(known -> known.type == type).findFirst();
    }

    /** Returns the mechanism with this SASL name. */
    public static Optional<ScramMechanism> ofName(String name) {
        return Arrays.stream(values())
                .filter(known -> known.mechanismName().equals(name))
                .findFirst();
    }

    /** The mechanism's number in the protocol. */
    public byte type() {
        return type;
    }

    /** The SASL name, such as {@code SCRAM-SHA-512}. */
    public String mechanismName() {
        return "SCRAM-SHA-" + bits;
    }

    /** The length of every key, signature and proof. */
    public int keyBytes() {
        return bits / Byte.SIZE;
    }

    /**
     * Derives SaltedPassword. Takes milliseconds, so never call it on an event loop. Like Kafka, it does not normalize the password.
     *
     * @throws IllegalArgumentException if the salt is empty or the iterations are not positive
     */
    public byte[] saltedPassword(String password, byte[] salt, int iterations) {
        try {
            return SecretKeyFactory.getInstance("PBKDF2WithHmacSHA" + bits)
                    .generateSecret(new PBEKeySpec(password.toCharArray(), salt, iterations, bits))
                    .getEncoded();
        } catch (GeneralSecurityException e) {
            throw unavailable(e);
        }
    }

    /** Derives ClientKey; its {@link #hash} is StoredKey. */
    public byte[] clientKey(byte[] saltedPassword) {
        return hmac(saltedPassword, "Client Key".getBytes(UTF_8));
    }

    /** Derives ServerKey. */
    public byte[] serverKey(byte[] saltedPassword) {
        return hmac(saltedPassword, "Server Key".getBytes(UTF_8));
    }

    /** Computes an HMAC; the key must not be empty. */
    public byte[] hmac(byte[] key, byte[] message) {
        try {
            Mac mac = Mac.getInstance("HmacSHA" + bits);
            mac.init(new SecretKeySpec(key, mac.getAlgorithm()));
            return mac.doFinal(message);
        } catch (GeneralSecurityException e) {
            throw unavailable(e);
        }
    }

    /** Computes a digest. */
    public byte[] hash(byte[] message) {
        try {
            return MessageDigest.getInstance("SHA-" + bits).digest(message);
        } catch (GeneralSecurityException e) {
            throw unavailable(e);
        }
    }

    /** Turns 17 or more random bytes into a salt of the form that Kafka's tools create, so that no salt tells where it came from. */
    public static byte[] salt(byte[] random) {
        return new BigInteger(1, random)
                .mod(BigInteger.ONE.shiftLeft(130))
                .toString(36)
                .getBytes(UTF_8);
    }

    /** Returns the exclusive or of two arrays of one length. */
    public static byte[] xor(byte[] first, byte[] second) {
        byte[] result = new byte[first.length];
        for (int i = 0; i < result.length; i++) {
            result[i] = (byte) (first[i] ^ second[i]);
        }
        return result;
    }

    private IllegalStateException unavailable(GeneralSecurityException cause) {
        return new IllegalStateException("This Java runtime cannot compute " + mechanismName(), cause);
    }
}
