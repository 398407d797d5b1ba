package io.flotilla.client.mirror.verify;

import io.flotilla.client.ClientException;
import io.flotilla.wire.fetched.RecordDigests.Page;
import io.flotilla.wire.message.DigestMirrorResponse.Digest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Walks the records of one side between two offsets, with one page in memory. For one thread. */
final class Cursor {
    private final Side side;
    private final long end;
    private List<Digest> page = List.of();
    private int index;
    private long nextOffset;
    private long deletedTo = -1;

    Cursor(Side side, long from, long end) {
        this.side = side;
        this.nextOffset = from;
        this.end = end;
    }

    /** Returns the first record at or after an offset, or null at the end. The offsets of successive calls must not fall. */
    @Nullable
    Digest at(long offset) {
        while (true) {
            while (index < page.size() && page.get(index).offset() < offset) {
                index++;
            }
            if (index < page.size()) {
                return page.get(index).offset() < end ? page.get(index) : null;
            }
            nextOffset = Math.max(nextOffset, offset);
            if (nextOffset >= end) {
                return null;
            }
            load();
        }
    }

    /** The log start that overtook this cursor last, or -1. */
    long deletedTo() {
        return deletedTo;
    }

    private void load() {
        Page read = side.read(nextOffset);
        if (read != null) {
            page = read.digests();
            index = 0;
            nextOffset = read.nextOffset();
            return;
        }
        long start = side.readableStart();
        if (start <= nextOffset) {
            throw ClientException.fatal("a log was truncated below offset " + nextOffset + " during the comparison");
        }
        deletedTo = start;
        nextOffset = start;
    }
}
