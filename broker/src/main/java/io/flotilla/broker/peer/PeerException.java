package io.flotilla.broker.peer;

/** A call to another broker got no response, and may have taken effect. Carries no stack trace: it is an expected outcome. */
public final class PeerException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final boolean timedOut;

    /**
     * @param message which broker, and what happened
     * @param timedOut whether the call waited for its whole timeout
     */
    public PeerException(String message, boolean timedOut) {
        super(message, null, false, false);
        this.timedOut = timedOut;
    }

    /** False if the link was missing or broke. */
    public boolean timedOut() {
        return timedOut;
    }
}
