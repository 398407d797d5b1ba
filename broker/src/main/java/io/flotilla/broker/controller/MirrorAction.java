package io.flotilla.broker.controller;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** What an AlterMirror request asks for. */
@NullMarked
public enum MirrorAction {
    CREATE(0),
    UPDATE(1),
    PAUSE(2),
    RESUME(3),
    DELETE(4),
    PROMOTE(5),
    CANCEL(6),
    FAILOVER(7),
    /** Starts a promotion, but opens no topic before {@link #PROMOTE}. */
    HOLD_PROMOTION(8),
    /** The applications stay here, so the source may fall behind. */
    END_TRIAL(9),
    /** Replaces topics that cannot mirror back with new mirrors. */
    RECOPY(10);

    private final byte code;

    MirrorAction(int code) {
        this.code = (byte) code;
    }

    public byte code() {
        return code;
    }

    public static Optional<MirrorAction> of(byte code) {
        return Stream.of(values()).filter(action -> action.code == code).findFirst();
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
