package io.flotilla.broker.oauth;

/** A login or a renewal has failed. The message is for the user, and holds no token. */
public final class OAuthException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final boolean outage;

    private OAuthException(String message, boolean outage) {
        super(message, null, false, false);
        this.outage = outage;
    }

    public static OAuthException refused(String message) {
        return new OAuthException(message, false);
    }

    static OAuthException outage(String message) {
        return new OAuthException(message, true);
    }

    /** Whether the issuer gave no answer, so that a retry may help. */
    public boolean isOutage() {
        return outage;
    }
}
