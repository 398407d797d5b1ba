package io.flotilla.broker.share.deadletter;

/** The first letter of a write is too large for its topic or for the heap. */
final class LetterTooLargeException extends LetterRefusedException {
    private static final long serialVersionUID = 1L;

    LetterTooLargeException(String message) {
        super(message);
    }
}
