package io.flotilla.raft.pacing;

import java.util.ArrayDeque;
import java.util.Queue;

/**
 * Reads for followers that wait for their turn. Urgent ones go first: new entries, for somebody waits for their commit, and
 * those of internal groups, for a broker that lacks the cluster's metadata is of little use.
 */
final class ReadQueue<T> {
    private final Queue<T> urgent = new ArrayDeque<>();
    private final Queue<T> others = new ArrayDeque<>();

    void add(T read, boolean isUrgent) {
        (isUrgent ? urgent : others).add(read);
    }

    boolean isEmpty() {
        return urgent.isEmpty() && others.isEmpty();
    }

    /** Takes out the next one; there must be one. */
    T remove() {
        return (urgent.isEmpty() ? others : urgent).remove();
    }
}
