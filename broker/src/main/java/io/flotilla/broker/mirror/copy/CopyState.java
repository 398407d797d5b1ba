package io.flotilla.broker.mirror.copy;

/** The state of a mirror partition, with its number in DescribeMirrors. */
enum CopyState {
    STARTING(0),
    COPYING(1),
    PAUSED(2),
    SOURCE_UNAVAILABLE(3),
    STOPPED(4),
    PROMOTED(5);

    private final byte code;

    CopyState(int code) {
        this.code = (byte) code;
    }

    byte code() {
        return code;
    }
}
