package io.flotilla.broker.cut;

import java.util.Arrays;
import java.util.Optional;

/** The steps of a cut, in their order. Each begins once all brokers have answered the previous one. A link's cut ends with the release. */
public enum CutStep {
    /** Transaction coordinators stop deciding commits, and finish those under way. */
    HOLD_COMMITS(0),
    /** Precedes the marks, so that these include the output of every group that commits without a transaction. */
    READ_OFFSETS(1),
    /** Leaders note where their logs stand. */
    MARK_LOGS(2),
    /**
     * Commits go on. Each coordinator confirms that it has led and held them throughout. Leaders confirm their offsets and marks, send
     * them, and begin to upload for a backup. Before a hold, this step measures the round trips.
     */
    RELEASE(3),
    /** Repeats until the store has the marked logs. */
    POLL_UPLOADS(4),
    /** Tells brokers which cut a restore would take. */
    SAVED(5),
    /** Between cuts, tells whether commits have paused. */
    WATCH(6),
    /** A broker that is about to stop asks the metadata leader for a cut. The response follows once that is saved or void. */
    REQUEST(7);

    public final byte code;

    CutStep(int code) {
        this.code = (byte) code;
    }

    public static Optional<CutStep> of(byte code) {
        return Arrays.stream(values()).filter(step -> step.code == code).findFirst();
    }
}
