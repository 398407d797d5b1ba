package io.flotilla.log.write;

import io.flotilla.log.fs.FileHandle;
import io.flotilla.log.fs.ShortageException;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Nothing can be appended to a segment, because the disk does not give the sector any more in which it ends: of a sector that is written
 * in part the system reads the rest first. Nothing was written, and it says nothing about other files.
 */
final class UnreadableEndException extends IOException {
    private static final long serialVersionUID = 1L;

    private UnreadableEndException(IOException cause) {
        super("the end of its last segment cannot be read: " + cause.getMessage(), cause);
    }

    /** Throws this exception if the byte before {@code end} cannot be read, which explains a failed write or truncation there. */
    static void check(FileHandle handle, long end) throws IOException {
        try {
            handle.read(ByteBuffer.allocate(1), Math.max(0, end - 1));
        } catch (ShortageException e) {
            throw e;
        } catch (IOException e) {
            throw new UnreadableEndException(e);
        }
    }
}
