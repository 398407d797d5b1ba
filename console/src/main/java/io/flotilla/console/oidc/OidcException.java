package io.flotilla.console.oidc;

/** A login or a renewal has failed. The message is for the user, and holds no token. */
public final class OidcException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final boolean outage;

    private OidcException(String message, boolean outage) {
        super(message, null, false, false);
        this.outage = outage;
    }

    static OidcException refused(String message) {
        return new OidcException(message, false);
    }

    static OidcException outage(String message) {
        return new OidcException(message, true);
    }

    /** Whether the issuer gave no answer, so that a retry may help. */
    public boolean isOutage() {
        return outage;
    }
}
