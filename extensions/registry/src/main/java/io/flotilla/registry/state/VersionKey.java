package io.flotilla.registry.state;

/** Names one version of a subject. */
public record VersionKey(Subject subject, int version) implements Comparable<VersionKey> {
    @Override
    public int compareTo(VersionKey other) {
        int order = subject.compareTo(other.subject);
        return order != 0 ? order : Integer.compare(version, other.version);
    }
}
