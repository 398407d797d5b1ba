package io.flotilla.broker.peer;

import io.flotilla.broker.config.read.Secret;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.UUID;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What both brokers sign with the shared secret on one connection. The nonces keep a proof from being replayed, the role from being
 * reflected, and the node ids and the certificate from being relayed to another broker or through a TLS proxy.
 *
 * @param certificate the called broker's; null without TLS
 */
@NullMarked
record SecretProof(
        int callerId,
        int calledId,
        UUID nonce,
        UUID challenge,
        @Nullable X509Certificate certificate) {
    private static final String HMAC = "HmacSHA256";

    /** Who gives the proof. The names are part of the protocol. */
    enum Role {
        CALLER,
        CALLED
    }

    byte[] sign(Role role, Secret secret) {
        try {
            Mac mac = Mac.getInstance(HMAC);
            mac.init(new SecretKeySpec(secret.reveal().getBytes(StandardCharsets.UTF_8), HMAC));
            mac.update(("flotilla peer " + role.name()).getBytes(StandardCharsets.US_ASCII));
            mac.update(ByteBuffer.allocate(2 * Integer.BYTES + 4 * Long.BYTES)
                    .putInt(callerId)
                    .putInt(calledId)
                    .putLong(nonce.getMostSignificantBits())
                    .putLong(nonce.getLeastSignificantBits())
                    .putLong(challenge.getMostSignificantBits())
                    .putLong(challenge.getLeastSignificantBits())
                    .array());
            return mac.doFinal(certificate == null ? new byte[0] : certificate.getEncoded());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("cannot compute " + HMAC, e);
        }
    }

    /** Whether the proof was made with one of the secrets. The time taken does not depend on the proof's content. */
    boolean verify(Role role, List<Secret> secrets, byte[] proof) {
        boolean valid = false;
        for (Secret secret : secrets) {
            valid |= MessageDigest.isEqual(sign(role, secret), proof);
        }
        return valid;
    }
}
