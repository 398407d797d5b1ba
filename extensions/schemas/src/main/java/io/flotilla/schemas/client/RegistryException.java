package io.flotilla.schemas.client;

/** A registry refused a request or did not answer. The message is for the user and holds no credentials. No stack trace. */
public final class RegistryException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    static final int INVALID_SCHEMA = 42201;
    private static final int INVALID_SUBJECT = 42208;
    private static final int TOO_LARGE = 42209;

    private final int status;
    private final int errorCode;

    /** @param status the HTTP status; 0 if there was no usable response */
    public RegistryException(int status, String message) {
        this(status, status, message);
    }

    RegistryException(int status, int errorCode, String message) {
        super(message, null, false, false);
        this.errorCode = errorCode;
        this.status = status;
    }

    public int status() {
        return status;
    }

    public boolean isNotFound() {
        return status == 404;
    }

    /** Whether the schema or its subject is at fault, so that others may still pass. */
    boolean concernsOneSchema() {
        return status == 413 || errorCode == INVALID_SCHEMA || errorCode == INVALID_SUBJECT || errorCode == TOO_LARGE;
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
