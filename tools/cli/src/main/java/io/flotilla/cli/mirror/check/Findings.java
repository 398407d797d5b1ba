package io.flotilla.cli.mirror.check;

import java.util.Comparator;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** What a check found. Topics, users and settings with the same problem share one finding. For one thread. */
public final class Findings {
    private final SortedMap<Finding, SortedSet<String>> names = new TreeMap<>(
            Comparator.comparing(Finding::level).thenComparing(Finding::kind).thenComparing(Finding::problem));

    /** How much a finding matters, most first. */
    public enum Level {
        /** A link would not copy something, or would stop. */
        PROBLEM,
        /** The check could not read something. */
        UNCHECKED,
        /** Something works differently, or must be set up by hand. */
        WARNING,
        NOTE
    }

    /**
     * One difference from the source.
     *
     * @param kind a stable word for programs
     * @param advice what to do
     */
    public record Finding(Level level, String kind, String problem, String advice) {}

    public void add(Level level, String kind, String problem, String advice, String name) {
        names.computeIfAbsent(new Finding(level, kind, problem, advice), first -> new TreeSet<>())
                .add(name);
    }

    static String sentence(String clause) {
        return Character.toUpperCase(clause.charAt(0)) + clause.substring(1) + ".";
    }

    /** Returns each finding with the names that it concerns, most important first. */
    public SortedMap<Finding, SortedSet<String>> all() {
        return names;
    }

    public long count(Level level) {
        return names.keySet().stream()
                .filter(finding -> finding.level() == level)
                .count();
    }
}
