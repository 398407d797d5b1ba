package io.flotilla.broker.authn;

/** A SASL token breaks its mechanism's syntax. The message never quotes the token. Carries no stack trace. */
public final class MalformedTokenException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    MalformedTokenException(String message) {
        super(message, null, false, false);
    }
}
