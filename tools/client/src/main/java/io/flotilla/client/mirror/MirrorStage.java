package io.flotilla.client.mirror;

import io.flotilla.client.ClientException;
import java.util.Locale;

/** How far a mirror topic is on its way to accepting writes. */
public enum MirrorStage {
    MIRRORING,
    /** A promotion is armed, and waits for the source. */
    DRAINING,
    /** The leaders are ending the copy. There is no way back. */
    OPENING,
    PROMOTED;

    static MirrorStage of(byte code) {
        return switch (code) {
            case 0 -> MIRRORING;
            case 1 -> DRAINING;
            case 2 -> OPENING;
            case 3 -> PROMOTED;
            default ->
                throw ClientException.fatal("the cluster reports the unknown mirror stage " + code
                        + "; use a newer release of this program");
        };
    }

    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
