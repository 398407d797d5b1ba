package io.flotilla.log.write;

import java.io.IOException;

/**
 * Nothing can be appended to a segment, because the disk does not give the sector any more in which it ends: of a sector that is written
 * in part the system reads the rest first. Nothing was written, and it says nothing about other files.
 */
final class UnreadableEndException extends IOException {
    private static final long serialVersionUID = 1L;

    UnreadableEndException(IOException cause) {
        super("the end of its last segment cannot be read: " + cause.getMessage(), cause);
    }
}
