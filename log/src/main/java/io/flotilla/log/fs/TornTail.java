package io.flotilla.log.fs;

import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * Restores a journal's last frame, or a segment's batch, if it ends just past a sector boundary and one bit is wrong there. A power loss that drops the sector
 * and a {@linkplain BitFlip flipped bit} both explain such a frame. Dropping it could lose synced data, and reporting corruption takes the
 * vote from the replicas that depend on the file. The restored frame is right in both cases.
 */
@NullMarked
public final class TornTail {
    private static final int SECTOR = 512;

    /** The loss of a longer tail practically always changes more than one bit. */
    private static final int MAX_TAIL_BYTES = 32;

    private TornTail() {}

    /**
     * Corrects the bit in place, and returns whether there was one.
     *
     * @param file the file's bytes from a sector boundary on
     * @param start where the frame begins
     * @param end where its header says that it ends; within the file
     * @param isWhole checks the frame's CRC
     */
    public static boolean restore(byte[] file, int start, int end, BooleanSupplier isWhole) {
        int tail = end - end % SECTOR;
        if (tail <= start || end - tail > MAX_TAIL_BYTES) {
            return false;
        }
        for (int at = tail; at < end; at++) {
            byte found = file[at];
            for (int bit = 0; bit < Byte.SIZE; bit++) {
                file[at] = (byte) (found ^ (1 << bit));
                if (isWhole.getAsBoolean()) {
                    return true;
                }
            }
            file[at] = found;
        }
        return false;
    }
}
