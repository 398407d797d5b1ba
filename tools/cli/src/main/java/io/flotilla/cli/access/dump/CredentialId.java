package io.flotilla.cli.access.dump;

import static io.flotilla.broker.config.read.UserPasswords.MAX_NAME_LENGTH;

import io.flotilla.wire.sasl.ScramMechanism;
import org.jspecify.annotations.NullMarked;

/** Identifies a credential: Kafka sets and removes each mechanism of a user separately. */
@NullMarked
record CredentialId(String user, ScramMechanism mechanism) {
    CredentialId {
        if (user.isEmpty() || user.length() > MAX_NAME_LENGTH) {
            throw new IllegalArgumentException("a user name must have 1 to " + MAX_NAME_LENGTH + " characters");
        }
    }
}
