package io.flotilla.itests.harness;

/** Maven runs several test JVMs at a time, which must share no directory. */
final class Fork {
    static final String PROPERTY = "flotilla.fork";

    /** Which of them this is, from 1. */
    static final int NUMBER = Integer.getInteger(PROPERTY, 1);

    private Fork() {}
}
