package io.flotilla.broker.metadata.mirror;

import org.jspecify.annotations.NullMarked;

/** How far a mirror topic is on its way to an ordinary one. Only {@link #DRAINING} can go back. */
@NullMarked
public enum MirrorStage {
    /** The leaders copy the source. */
    MIRRORING(0),
    /** The leaders still copy, and a promotion waits for the source's end. */
    DRAINING(1),
    /** The leaders stop copying and open their partitions for writes. */
    OPENING(2),
    /** Every partition takes writes. */
    PROMOTED(3);

    private final byte code;

    MirrorStage(int code) {
        this.code = (byte) code;
    }

    /** Returns the number in records and responses. */
    public byte code() {
        return code;
    }

    /** Whether the topic still follows its source. */
    public boolean copies() {
        return this == MIRRORING || this == DRAINING;
    }

    static MirrorStage of(byte code) {
        for (MirrorStage stage : values()) {
            if (stage.code == code) {
                return stage;
            }
        }
        throw new IllegalStateException("metadata log: unknown mirror stage " + code);
    }
}
