package io.flotilla.schemas.model;

import java.nio.ByteBuffer;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** How a record names its schema: in a prefix of its key or value, or in a header. No method moves a buffer's position. */
public sealed interface SchemaId {
    String KEY_HEADER = "__key_schema_id";
    String VALUE_HEADER = "__value_schema_id";

    /** Returns the name of the header for a key or for a value. */
    static String header(boolean isKey) {
        return isKey ? KEY_HEADER : VALUE_HEADER;
    }

    /** Byte 0, then the id in four bytes. */
    record Id(int id) implements SchemaId {
        public static final int BYTES = 5;

        @Override
        public byte[] frame(byte[] payload) {
            return ByteBuffer.allocate(BYTES + payload.length)
                    .put((byte) 0)
                    .putInt(id)
                    .put(payload)
                    .array();
        }
    }

    /** Byte 1, then the GUID in sixteen bytes. */
    record Guid(UUID guid) implements SchemaId {
        public static final int BYTES = 17;

        @Override
        public byte[] frame(byte[] payload) {
            return ByteBuffer.allocate(BYTES + payload.length)
                    .put((byte) 1)
                    .putLong(guid.getMostSignificantBits())
                    .putLong(guid.getLeastSignificantBits())
                    .put(payload)
                    .array();
        }
    }

    /** A key or value, split into its schema's id and the payload that {@link Schema} takes. */
    record Framed(SchemaId id, ByteBuffer payload) {}

    /** Returns this id followed by the payload; with an empty payload, the value of a header. */
    byte[] frame(byte[] payload);

    /**
     * Splits a key or value; null if it names no schema.
     *
     * @param header the value of the record's last {@link #KEY_HEADER} or {@link #VALUE_HEADER}, if it has one. It takes precedence over a prefix
     */
    static @Nullable Framed read(ByteBuffer data, @Nullable ByteBuffer header) {
        if (header == null) {
            return readPrefix(data);
        }
        Framed named = readPrefix(header);
        if (named == null) {
            return null;
        }
        if (!named.payload().hasRemaining()) {
            return new Framed(named.id(), data.slice());
        }
        // Protobuf's message indexes follow the id, so they are in the header too.
        ByteBuffer joined = ByteBuffer.allocate(named.payload().remaining() + data.remaining());
        return new Framed(
                named.id(), joined.put(named.payload()).put(data.duplicate()).flip());
    }

    private static @Nullable Framed readPrefix(ByteBuffer data) {
        ByteBuffer in = data.slice();
        if (in.remaining() >= Id.BYTES && in.get(0) == 0) {
            return new Framed(new Id(in.getInt(1)), in.position(Id.BYTES).slice());
        }
        if (in.remaining() >= Guid.BYTES && in.get(0) == 1) {
            return new Framed(
                    new Guid(new UUID(in.getLong(1), in.getLong(9))),
                    in.position(Guid.BYTES).slice());
        }
        return null;
    }
}
