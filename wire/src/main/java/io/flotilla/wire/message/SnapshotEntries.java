package io.flotilla.wire.message;

import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.NullMarked;

/** Writes and reads a {@link ClusterSnapshot} one entry at a time, so that the heap never holds all entries beside all bytes. */
@NullMarked
public final class SnapshotEntries {
    private static final short VERSION = 0;

    private SnapshotEntries() {}

    /** Writes what precedes the entries. */
    public static void writeStart(ByteBuf out, int count) {
        Encode.unsignedVarint(out, count + 1);
    }

    public static void write(ByteBuf out, ClusterSnapshot.Entry entry) {
        entry.write(out, VERSION);
    }

    /** Writes what follows the entries. */
    public static void writeEnd(ByteBuf out) {
        Encode.unsignedVarint(out, 0);
    }

    /** Returns the bytes that {@link #write} takes. */
    public static int size(ClusterSnapshot.Entry entry) {
        return entry.size(VERSION);
    }

    /** Reads what precedes the entries, and returns their number. */
    public static int readStart(ByteBuf in) {
        return Decode.unsignedVarint(in) - 1;
    }

    public static ClusterSnapshot.Entry read(ByteBuf in) {
        return ClusterSnapshot.Entry.read(in, VERSION, ElementLimit.NONE);
    }
}
