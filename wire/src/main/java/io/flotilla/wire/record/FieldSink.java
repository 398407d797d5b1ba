package io.flotilla.wire.record;

import io.flotilla.wire.record.RecordProbe.Field;
import org.jspecify.annotations.NullMarked;

/** Takes the fields of one record from a {@link RecordReader}, in pieces: the key, the value, and each header's name and value. */
@NullMarked
public interface FieldSink {
    /**
     * Starts a field. Its bytes follow, unless the batch turns out to be malformed.
     *
     * @param length in bytes; -1 if the field is null
     */
    void begin(Field field, int length);

    /** Takes the next bytes of the field. The array is valid only during the call. */
    void accept(byte[] bytes, int offset, int length);

    /** Returns a sink that passes everything to this one and then to another. */
    default FieldSink and(FieldSink other) {
        FieldSink first = this;
        return new FieldSink() {
            @Override
            public void begin(Field field, int length) {
                first.begin(field, length);
                other.begin(field, length);
            }

            @Override
            public void accept(byte[] bytes, int offset, int length) {
                first.accept(bytes, offset, length);
                other.accept(bytes, offset, length);
            }
        };
    }
}
