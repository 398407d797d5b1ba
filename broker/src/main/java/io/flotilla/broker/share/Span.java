package io.flotilla.broker.share;

/** Consecutive offsets, both ends included, with the same status. */
record Span(long first, long last, Status status) {
    long size() {
        return last - first + 1;
    }

    /** Returns the part of this span between two offsets, which must overlap it. */
    Span within(long from, long to) {
        return new Span(Math.max(first, from), Math.min(last, to), status);
    }
}
