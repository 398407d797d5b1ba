package io.flotilla.broker.share.deadletter;

/** A write failed because of a letter in it, so other letters may succeed. The message is for the operator. */
public sealed class LetterRefusedException extends RuntimeException permits LetterTooLargeException {
    private static final long serialVersionUID = 1L;

    public LetterRefusedException(String message) {
        super(message);
    }
}
