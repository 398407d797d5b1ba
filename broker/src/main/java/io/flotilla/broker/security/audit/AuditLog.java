package io.flotilla.broker.security.audit;

import org.jspecify.annotations.Nullable;

/** Records events for later review. Any thread; never blocks, and drops events rather than queue them without a limit. */
@FunctionalInterface
public interface AuditLog {
    /** Records nothing. */
    AuditLog OFF = event -> {};

    /** Records an event. */
    void record(AuditEvent event);

    /**
     * Records a failed authentication. The texts may come from the client, but must hold no secret.
     *
     * @param address the client's IP address
     * @param mechanism the SASL mechanism, or {@code SSL}
     * @param user the name that the client claimed; null if it got no further
     */
    default void loginFailed(String listener, String address, String mechanism, @Nullable String user, String reason) {
        record(new AuditEvent.LoginFailed(listener, address, mechanism, user, reason));
    }
}
