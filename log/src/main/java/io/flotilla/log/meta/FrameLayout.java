package io.flotilla.log.meta;

import org.jspecify.annotations.NullMarked;

/** The two layouts of {@link JournalFrames}. All frames of a file have the same one. */
@NullMarked
enum FrameLayout {
    /** Only read, in directories from before format version 8. A garbled frame can pass for a torn one: its count may grow, and its last sector may hold only zeros anyway. */
    PLAIN(0x464C4A31, 20),
    /**
     * The header has a CRC, and a filler pads the frame to a multiple of 8 bytes. So each sector holds at least 4 bytes of the frame that
     * are not zero, and only the loss of that sector clears them all.
     */
    CHECKED(0x464C4A32, 24);

    static final int GROUP_BYTES = 37;
    static final byte FILLER = (byte) 0xA5;

    private static final int MIN_FILLER_BYTES = 4;

    final int magic;
    final int headerBytes;

    FrameLayout(int magic, int headerBytes) {
        this.magic = magic;
        this.headerBytes = headerBytes;
    }

    /** The bytes of one frame. */
    int length(int groups) {
        int bytes = headerBytes + groups * GROUP_BYTES;
        return this == PLAIN ? bytes : (bytes + MIN_FILLER_BYTES + Long.BYTES - 1) / Long.BYTES * Long.BYTES;
    }
}
