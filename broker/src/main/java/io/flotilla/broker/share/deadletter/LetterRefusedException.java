package io.flotilla.broker.share.deadletter;

/** A write failed because of a letter in it, so other letters may succeed. The message is for the operator. */
public final class LetterRefusedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public LetterRefusedException(String message) {
        super(message);
    }
}
