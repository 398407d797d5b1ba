package io.flotilla.client.records;

import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.NullMarked;

/**
 * Walks one partition for a {@link RecordBrowser}, one fetch at a time. Brokers read only forward, so a backward scan fetches a window
 * that ends at its position, and adapts the window's width to what fits in one fetch. For one thread.
 */
@NullMarked
final class PartitionScan {
    private final WindowReader reader;
    private final boolean forward;
    private final long start;
    private final long end;

    /** Read but not taken, in the direction of the scan. */
    private final Deque<Found> found = new ArrayDeque<>();

    /** The border between the offsets that were read and the rest; between {@link #start} and {@link #end}. */
    private long border;

    /** How many offsets the next backward window spans; at least one. */
    private long width;

    PartitionScan(WindowReader reader, long start, long end, long position) {
        this.reader = reader;
        this.forward = reader.query().isForward();
        this.start = start;
        this.end = end;
        this.border = clamp(position);
        this.width = reader.keep();
    }

    int partition() {
        return reader.partition().partition();
    }

    RecordScan whole(long until) {
        return new RecordScan(reader, border, Math.min(end, until));
    }

    boolean hasFound() {
        return !found.isEmpty();
    }

    boolean needsMore() {
        return found.isEmpty() && remaining() > 0;
    }

    Found peek() {
        return found.element();
    }

    Found take() {
        return found.remove();
    }

    /** Where another scan must begin to return what this one has not. */
    long position() {
        return found.isEmpty() ? border : clamp(forward ? peek().offset() : peek().nextOffset());
    }

    /** The offsets between the position and the partition's end in the direction of the scan. */
    long remaining() {
        return forward ? end - position() : position() - start;
    }

    /** Moves the border, as a rule with one fetch, and returns the bytes that took. */
    long advance() {
        return forward ? advanceForward() : advanceBackward();
    }

    private long advanceForward() {
        WindowReader.Window window = reader.read(border, border, end);
        found.addAll(window.found());
        border = window.reached();
        return window.bytes();
    }

    private long advanceBackward() {
        // One fetch reads on only one side of the last stable offset.
        long floor = border > reader.stable() ? Math.max(start, reader.stable()) : start;
        long from = Math.max(floor, border - width);
        boolean searching = !reader.query().filter().equals(RecordFilter.ALL);
        WindowReader.Window window = reader.read(searching ? floor : from, from, border);
        long bytes = window.bytes();
        while (window.reached() < border) {
            // The newest records of the window did not fit.
            width = Math.max(1, (window.reached() - from) * 3 / 4);
            from = Math.max(floor, border - width);
            window = reader.read(from, from, border);
            bytes += window.bytes();
        }
        window.found().forEach(found::addFirst);
        boolean full = window.found().size() == reader.keep();
        border = clamp(
                found.isEmpty()
                        ? window.began()
                        : Math.min(
                                full ? border : window.began(), found.getLast().offset()));
        if (!full && window.usedBytes() < reader.fetchBytes() / 2) {
            width *= 2;
        }
        return bytes;
    }

    private long clamp(long offset) {
        return Math.max(start, Math.min(end, offset));
    }
}
