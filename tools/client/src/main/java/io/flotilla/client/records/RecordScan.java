package io.flotilla.client.records;

import io.flotilla.client.ClientException;
import io.flotilla.wire.record.Record;
import org.jspecify.annotations.NullMarked;

/** Hands over the whole records of one partition that match a query, oldest first. Failures are {@link ClientException}s. For one thread. */
@NullMarked
public final class RecordScan {
    private final WindowReader reader;
    private final long end;
    private long position;

    /** Takes what a scan finds. Each method says whether to go on. */
    public interface Visitor {
        /** The record's buffers are valid only during the call. */
        boolean record(Record record, Outcome outcome);

        /** Takes the offsets of a batch that is too large, or of a record with too many headers; {@code to} is exclusive. */
        boolean skipped(long from, long to);
    }

    RecordScan(WindowReader reader, long position, long end) {
        this.reader = reader;
        this.position = position;
        this.end = end;
    }

    /** The next offset to examine. */
    public long position() {
        return position;
    }

    /** The exclusive end, which does not grow with the partition. */
    public long end() {
        return end;
    }

    public boolean isDone() {
        return position >= end;
    }

    /** Fetches once. After a failure the visitor may have seen records beyond {@link #position}. */
    public void advance(Visitor visitor) {
        position = reader.visit(position, end, visitor);
    }
}
