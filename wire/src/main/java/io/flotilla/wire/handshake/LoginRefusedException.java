package io.flotilla.wire.handshake;

import org.jspecify.annotations.Nullable;

/** One side refused the other's login. The message says what is wrong; the caller adds which of its settings to correct. */
public final class LoginRefusedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Selects the caller's advice. */
    public enum Reason {
        NO_SASL,
        WRONG_MECHANISM,
        WRONG_PASSWORD,
        UNTRUSTED_BROKER,
        /** The message comes from Kerberos or the broker, and needs no advice. */
        OTHER
    }

    private final Reason reason;

    LoginRefusedException(Reason reason, @Nullable String message) {
        super(message, null, false, false);
        this.reason = reason;
    }

    public Reason reason() {
        return reason;
    }
}
