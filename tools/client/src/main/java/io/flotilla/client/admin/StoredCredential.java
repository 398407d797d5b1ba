package io.flotilla.client.admin;

import io.flotilla.wire.message.AlterUserScramCredentialsRequest.Upsertion;
import io.flotilla.wire.sasl.ScramMechanism;
import java.util.Base64;
import org.jspecify.annotations.NullMarked;

/**
 * What a broker stores to check a SCRAM password. The salt and the keys are in Base64. The constructor throws {@link
 * IllegalArgumentException} for values that a broker would refuse. Neither its messages nor {@link #toString} show a key.
 */
@NullMarked
public record StoredCredential(
        ScramMechanism mechanism, int iterations, String salt, String storedKey, String serverKey) {
    public StoredCredential {
        if (iterations < ScramMechanism.MIN_ITERATIONS || iterations > ScramMechanism.MAX_ITERATIONS) {
            throw new IllegalArgumentException(
                    "the iterations must be " + ScramMechanism.MIN_ITERATIONS + " to " + ScramMechanism.MAX_ITERATIONS);
        }
        int saltBytes = decode(salt).length;
        if (saltBytes == 0 || saltBytes > ScramMechanism.MAX_SALT_BYTES) {
            throw new IllegalArgumentException("the salt must have 1 to " + ScramMechanism.MAX_SALT_BYTES + " bytes");
        }
        if (decode(storedKey).length != mechanism.keyBytes() || decode(serverKey).length != mechanism.keyBytes()) {
            throw new IllegalArgumentException(
                    "both keys of " + mechanism.mechanismName() + " must have " + mechanism.keyBytes() + " bytes");
        }
    }

    Upsertion upsertion(String user) {
        return new Upsertion(
                user,
                mechanism.type(),
                iterations,
                decode(salt),
                new byte[0],
                decode(storedKey),
                decode(serverKey),
                false);
    }

    private static byte[] decode(String text) {
        try {
            return Base64.getDecoder().decode(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("the salt and the keys must be in Base64", e);
        }
    }

    @Override
    public String toString() {
        return mechanism.mechanismName();
    }
}
