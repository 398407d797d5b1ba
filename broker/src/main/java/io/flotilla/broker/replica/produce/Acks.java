package io.flotilla.broker.replica.produce;

import org.jspecify.annotations.NullMarked;

/** Which replicas must hold a batch before its producer gets an answer. */
@NullMarked
public enum Acks {
    /** A majority: for {@code acks=0}, {@code acks=1} and the broker's own records. */
    MAJORITY,
    /** A majority, and at least {@code min.insync.replicas}: for {@code acks=all}. */
    ALL
}
