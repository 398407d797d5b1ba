package io.flotilla.broker.group.assignor;

import io.flotilla.broker.model.PartitionId;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.UUID;

/** Gives each partition of a subscribed topic to exactly one of its subscribers. Thread-safe. */
public enum Assignor {
    /** Evens out the members' partition counts and moves as few partitions as it can. */
    UNIFORM,
    /** Splits each topic into ranges, so that members with the same topics get the same partition numbers of equally large ones. */
    RANGE;

    /** Returns the assignor with this {@link #title}; throws IllegalArgumentException if there is none. */
    public static Assignor titled(String title) {
        return valueOf(title.toUpperCase(Locale.ROOT));
    }

    /** Returns the name in {@code group.remote.assignor}. */
    public String title() {
        return name().toLowerCase(Locale.ROOT);
    }

    /**
     * Returns the partitions of every member by its id.
     *
     * @param partitionCounts of all topics that the members subscribe to
     */
    public Map<String, SortedSet<PartitionId>> assign(
            List<Subscriber> members, SortedMap<UUID, Integer> partitionCounts) {
        return switch (this) {
            case UNIFORM -> new UniformAssignment(members, partitionCounts).compute();
            case RANGE -> RangeAssignment.compute(members, partitionCounts);
        };
    }
}
