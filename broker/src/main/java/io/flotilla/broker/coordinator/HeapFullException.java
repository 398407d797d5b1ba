package io.flotilla.broker.coordinator;

/** Ends the load of a machine whose state does not fit the heap. Carries no stack trace. */
final class HeapFullException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    HeapFullException() {
        super(null, null, false, false);
    }
}
