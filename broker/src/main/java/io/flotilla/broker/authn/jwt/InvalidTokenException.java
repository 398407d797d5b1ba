package io.flotilla.broker.authn.jwt;

/** A token's form or signature is wrong. The message quotes nothing of the token. */
public final class InvalidTokenException extends Exception {
    /** The message of the one failure that newer keys can cure. */
    public static final String UNKNOWN_KEY = "no key of the issuer verifies the token's signature";

    private static final long serialVersionUID = 1L;

    InvalidTokenException(String message) {
        super(message, null, false, false);
    }
}
