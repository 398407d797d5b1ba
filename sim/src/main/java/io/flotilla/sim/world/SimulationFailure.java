package io.flotilla.sim.world;

/** What a simulation found wrong. */
public final class SimulationFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** @param cause null when the message says all */
    public SimulationFailure(String message, Throwable cause) {
        super(message, cause);
    }
}
