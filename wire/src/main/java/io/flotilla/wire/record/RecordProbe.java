package io.flotilla.wire.record;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Reads parts of the records while {@link BatchValidator} walks a batch, so that a compressed batch is not decompressed again.
 * The walk may still find the batch malformed, and until then lengths are only the producer's claims.
 */
@NullMarked
public interface RecordProbe {
    /** The parts of a record, in their order. The last two repeat for each header. */
    enum Field {
        KEY,
        VALUE,
        HEADER_NAME,
        HEADER_VALUE
    }

    /**
     * Returns the array that gets as many of a field's first bytes as fit, before the next call; null to skip the field.
     *
     * @param length of the field in bytes; -1 if it is null
     */
    byte @Nullable [] target(Field field, int length);

    /** Ends the record with this index in its batch. */
    void endRecord(int index);
}
