package io.flotilla.log.remote;

/** The records from {@code offset} on have this leader epoch, which is the term in which they were written. */
public record EpochStart(int epoch, long offset) {}
