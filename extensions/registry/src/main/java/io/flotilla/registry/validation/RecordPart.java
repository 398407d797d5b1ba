package io.flotilla.registry.validation;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.flotilla.schemas.model.SchemaId;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The key or the value of the record that a scan is at, with its schema id header. Reused for each record; not thread-safe. */
final class RecordPart {
    private static final byte[] NONE = {};

    final Subjects.Rule rule;
    private final byte[] headerName;
    private final int maxBytes;

    private byte[] data = NONE;
    private byte[] header = NONE;

    /** As in the record, so they may exceed the arrays; -1 for null. */
    private int dataLength;

    private int headerLength;

    /** The bytes of the id that was accepted last. */
    private byte[] accepted = NONE;

    /** Keeps at most {@code maxBytes} of the data, and of the header. */
    RecordPart(Subjects.Rule rule, String headerName, int maxBytes) {
        this.rule = rule;
        this.headerName = headerName.getBytes(UTF_8);
        this.maxBytes = maxBytes;
    }

    /** Starts the next record, and returns the array for its data. */
    byte[] dataTarget(int length) {
        dataLength = length;
        headerLength = -1;
        data = fitting(data, length);
        return data;
    }

    boolean isHeader(byte[] name, int length) {
        return length == headerName.length && Arrays.equals(name, 0, length, headerName, 0, length);
    }

    byte[] headerTarget(int length) {
        headerLength = length;
        header = fitting(header, length);
        return header;
    }

    private byte[] fitting(byte[] array, int length) {
        return array.length >= Math.min(length, maxBytes) ? array : new byte[(int) Math.min(2L * length, maxBytes)];
    }

    boolean isNull() {
        return dataLength < 0;
    }

    boolean isComplete() {
        return Math.max(dataLength, headerLength) <= maxBytes;
    }

    /** The id and as much of the payload as was kept; null if the record names no schema. */
    SchemaId.@Nullable Framed read() {
        return SchemaId.read(kept(data, dataLength), headerLength < 0 ? null : kept(header, headerLength));
    }

    private static ByteBuffer kept(byte[] array, int length) {
        return ByteBuffer.wrap(array, 0, Math.min(length, array.length));
    }

    void setAccepted(SchemaId id) {
        accepted = id.frame(NONE);
    }

    /** Whether the record has the id that was accepted last, as nearly all have. Allocates nothing. */
    boolean repeatsAccepted() {
        int size = accepted.length;
        return size > 0
                && (headerLength < 0 ? dataLength : headerLength) >= size
                && Arrays.equals(headerLength < 0 ? data : header, 0, size, accepted, 0, size);
    }
}
