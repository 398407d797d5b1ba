package io.flotilla.console.web;

import io.flotilla.client.ClientException;
import io.flotilla.wire.frame.ErrorCode;

/** Ends a request with an HTTP status and a message for the user, which says what is wrong and what to do. No stack trace. */
public final class Refusal extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final int status;

    Refusal(int status, String message) {
        super(message, null, false, false);
        this.status = status;
    }

    public static Refusal badInput(String message) {
        return new Refusal(400, message);
    }

    public static Refusal denied(String message) {
        return new Refusal(403, message);
    }

    public static Refusal notFound(String message) {
        return new Refusal(404, message);
    }

    /** The cluster cannot answer now, and trying again may help. */
    public static Refusal unavailable(String message) {
        return new Refusal(503, message);
    }

    /** Translates a failure of the cluster. */
    static Refusal of(ClientException failure) {
        if (failure.error() == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) {
            return notFound("There is no such topic or partition. It may have been deleted.");
        }
        int status = failure.isDenial() ? 403 : failure.retriable() ? 503 : 400;
        return new Refusal(status, Formats.sentence(String.valueOf(failure.getMessage())));
    }

    /** Returns this refusal with more sentences, which start with a space. */
    public Refusal followedBy(String more) {
        return new Refusal(status, text() + more);
    }

    public int status() {
        return status;
    }

    public String title() {
        return switch (status) {
            case 403 -> "Not allowed";
            case 404 -> "Not found";
            case 503 -> "Not available right now";
            default -> "That did not work";
        };
    }

    public String text() {
        return String.valueOf(getMessage());
    }
}
