package io.flotilla.wire.message;

import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Why {@code mirror return} sends a ReportReturn request. */
@NullMarked
public enum ReturnEvent {
    /** It only names topics that it is about to write to the source. */
    OWN_TOPICS(0),
    /** {@code --follow} has started, and with it a trial. */
    STARTED(1),
    /** {@code --follow} still runs. This starts no trial, so a late report cannot undo the end of one. */
    RUNNING(2),
    /** Everything has returned, which ends the trial. */
    FINISHED(3);

    private final byte code;

    ReturnEvent(int code) {
        this.code = (byte) code;
    }

    public byte code() {
        return code;
    }

    public static Optional<ReturnEvent> of(byte code) {
        return Stream.of(values()).filter(event -> event.code == code).findFirst();
    }
}
