package io.flotilla.bench.mixed.client;

import java.util.Map;
import java.util.TreeMap;

/** Counts by name. Thread-safe. */
public final class Tally {
    private final Map<String, Long> counts = new TreeMap<>();

    public synchronized void add(String name, long count) {
        counts.merge(name, count, Long::sum);
    }

    /** Returns a copy, sorted by name. */
    public synchronized Map<String, Long> counts() {
        return new TreeMap<>(counts);
    }
}
