package io.flotilla.broker.authn;

import io.flotilla.broker.security.Groups;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** The broker's reaction to one token from a client. */
public sealed interface SaslStep {
    /** The client must answer this token. */
    record Challenge(ByteBuffer token) implements SaslStep {}

    /**
     * The client has proved who it is.
     *
     * @param token the broker's last token, possibly empty; null if the mechanism ends with the client's
     * @param lifetimeMs how long the proof holds; positive, or {@link #UNLIMITED}
     */
    record Success(String user, @Nullable String token, long lifetimeMs, Groups groups) implements SaslStep {
        /** The lifetime that never ends, as the protocol writes it. */
        public static final long UNLIMITED = 0;

        /** For a proof that names no groups. */
        public Success(String user, @Nullable String token, long lifetimeMs) {
            this(user, token, lifetimeMs, Groups.NONE);
        }
    }

    /**
     * The login is refused. Clients treat this as fatal.
     *
     * @param user the name that the client claimed, if it got that far
     * @param reason for the operator; contains no text from the client, except claims that the issuer signed
     * @param message for the client
     */
    record Failure(@Nullable String user, String reason, String message) implements SaslStep {
        /** Refuses for a reason that the client may know. */
        public static Failure of(@Nullable String user, String reason) {
            return new Failure(user, reason, "Authentication failed: " + reason);
        }

        /** Refuses without telling the client whether the user exists. */
        static Failure badCredentials(String user, boolean userExists) {
            return new Failure(
                    user,
                    userExists ? "wrong password" : "unknown user",
                    "Authentication failed: Invalid username or password");
        }
    }

    /** The broker cannot decide now. It closes the connection without an error, so that the client tries again. */
    record Unavailable(String reason) implements SaslStep {}
}
