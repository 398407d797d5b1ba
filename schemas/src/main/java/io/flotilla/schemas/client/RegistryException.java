package io.flotilla.schemas.client;

/** A registry refused a request or did not answer. The message is for the user and holds no credentials. No stack trace. */
public final class RegistryException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final int status;

    /** @param status the HTTP status; 0 if there was no usable response */
    public RegistryException(int status, String message) {
        super(message, null, false, false);
        this.status = status;
    }

    public int status() {
        return status;
    }

    public boolean isNotFound() {
        return status == 404;
    }

    public boolean isDenial() {
        return status == 401 || status == 403;
    }

    /** Whether other requests would probably fail too, for now. */
    public boolean isOutage() {
        return status == 0 || status == 429 || status >= 500;
    }

    public String text() {
        return String.valueOf(getMessage());
    }
}
