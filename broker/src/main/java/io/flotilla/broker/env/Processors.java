package io.flotilla.broker.env;

/** How busy the processors are that a broker may use, whoever has them. */
public enum Processors {
    /** A thread that has work gets one. */
    FREE,

    /** They were exhausted, and are still so busy that they would be again without what is done to spare them. */
    SCARCE,

    /** Threads have to wait for one. */
    EXHAUSTED
}
