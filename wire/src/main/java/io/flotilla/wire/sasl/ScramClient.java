package io.flotilla.wire.sasl;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.MessageDigest;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** The client's messages of one SCRAM exchange (RFC 5802). A bad message from the broker causes {@link IllegalArgumentException}. */
@NullMarked
public final class ScramClient {
    private static final Pattern CHALLENGE = Pattern.compile("r=([^,]+),s=([^,]+),i=(\\d{1,9})(?:,.*)?");

    /** Limits the work that a broker can ask for. */
    private static final int MAX_ITERATIONS = 1_000_000;

    private final ScramMechanism mechanism;
    private final String password;
    private final String nonce;
    private final String firstBare;

    /** Empty until {@link #proof} has run. */
    private byte[] expectedVerifier = new byte[0];

    public ScramClient(ScramMechanism mechanism, String user, String password, String nonce) {
        this.mechanism = mechanism;
        this.password = password;
        this.nonce = nonce;
        this.firstBare = "n=" + user.replace("=", "=3D").replace(",", "=2C") + ",r=" + nonce;
    }

    public String first() {
        return "n,," + firstBare;
    }

    /** Returns the final message, which answers the broker's first. */
    public String proof(String challenge) {
        Matcher parts = CHALLENGE.matcher(challenge);
        require(parts.matches() && parts.group(1).startsWith(nonce), "the broker's challenge is not for this login");
        int iterations = Integer.parseInt(parts.group(3));
        // With few iterations, an impostor could guess the password from the proof cheaply.
        require(
                iterations >= ScramMechanism.MIN_ITERATIONS && iterations <= MAX_ITERATIONS,
                "the broker asks for " + iterations + " iterations");
        byte[] salted = mechanism.saltedPassword(password, Base64.getDecoder().decode(parts.group(2)), iterations);
        String withoutProof = "c=biws,r=" + parts.group(1);
        byte[] transcript = (firstBare + "," + challenge + "," + withoutProof).getBytes(UTF_8);
        expectedVerifier = ("v=" + base64(mechanism.hmac(mechanism.serverKey(salted), transcript))).getBytes(UTF_8);
        byte[] clientKey = mechanism.clientKey(salted);
        byte[] signature = mechanism.hmac(mechanism.hash(clientKey), transcript);
        return withoutProof + ",p=" + base64(ScramMechanism.xor(clientKey, signature));
    }

    /** Checks the broker's final message, which proves that it holds the user's credential. */
    public void verify(String outcome) {
        byte[] verifier = outcome.split(",", 2)[0].getBytes(UTF_8);
        require(
                expectedVerifier.length > 0 && MessageDigest.isEqual(expectedVerifier, verifier),
                "the broker did not prove that it knows this user");
    }

    private static String base64(byte[] bytes) {
        return Base64.getEncoder().encodeToString(bytes);
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalArgumentException(otherwise);
        }
    }
}
