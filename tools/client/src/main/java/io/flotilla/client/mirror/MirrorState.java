package io.flotilla.client.mirror;

import java.util.Locale;

/** What a mirror partition is doing, the worst first. Scripts match these names, so they never change. */
public enum MirrorState {
    /** The copy cannot continue without an operator. */
    STOPPED,
    /** No current leader has reported. */
    UNKNOWN,
    SOURCE_UNAVAILABLE,
    PAUSED,
    /** The leader has not heard from the source yet. */
    STARTING,
    COPYING,
    CAUGHT_UP,
    PROMOTED;

    /** Returns the name for people, such as {@code caught up}. */
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
