package io.flotilla.broker.authn;

import java.util.concurrent.CompletableFuture;

/** The broker's side of one login with one mechanism. Called on the connection's loop, one token at a time; never blocks. */
@FunctionalInterface
interface SaslExchange {
    /**
     * Evaluates the client's next token.
     *
     * @param address the client's IP address
     * @return completes on any thread
     * @throws MalformedTokenException if the token is not a message of this mechanism
     */
    CompletableFuture<SaslStep> evaluate(byte[] token, String address);

    /** Whether a success proves one of the cluster's stored users, and not a user of the same name from elsewhere. */
    default boolean provesStoredUser() {
        return false;
    }
}
