package io.flotilla.broker.metadata;

import io.flotilla.wire.message.ClusterBrokerRecord;
import io.flotilla.wire.message.RegisterBrokerRequest;
import java.util.List;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.function.BiFunction;
import org.jspecify.annotations.NullMarked;
import org.pcollections.TreePMap;

/**
 * The feature levels that one broker supports, as it registered them. Immutable.
 *
 * @param highestLevels by feature name; a newer broker may name features that this release does not know
 * @param holdsLevels whether the broker forbids automatic upgrades
 */
@NullMarked
public record FeatureSupport(SortedMap<String, Integer> highestLevels, boolean holdsLevels) {
    /** The support of a broker from before feature levels, and of any broker whose registration such a broker recorded. */
    public static final FeatureSupport NONE = new FeatureSupport(TreePMap.empty(), false);

    /** Listed among the features, but never finalized: it says that the broker serves the schema registry. */
    private static final String SCHEMA_REGISTRY = "schema.registry";

    /** Likewise: the broker has an Iceberg catalog, and the module that writes to it. */
    private static final String ICEBERG = "iceberg";

    /** Likewise: the level is the broker's heap in MiB, up to the highest level. Unlike a new field, an older leader records it. */
    private static final String HEAP_MIB = "heap.mib";

    /** Likewise: all working log directories of the broker are cordoned. */
    private static final String CORDONED = "cordoned";

    public FeatureSupport {
        highestLevels = TreePMap.fromSortedMap(highestLevels);
    }

    /** Returns what a broker of this release supports. */
    public static FeatureSupport ofThisRelease(boolean holdsLevels) {
        TreePMap<String, Integer> levels = TreePMap.empty();
        for (Feature feature : Feature.values()) {
            levels = levels.plus(feature.title(), feature.highest());
        }
        return new FeatureSupport(levels, holdsLevels);
    }

    /** Reads what a broker says in its registration. */
    public static FeatureSupport of(RegisterBrokerRequest request) {
        TreePMap<String, Integer> levels = TreePMap.empty();
        for (RegisterBrokerRequest.Feature feature : request.features()) {
            levels = levels.plus(feature.name(), (int) feature.highestLevel());
        }
        return new FeatureSupport(levels, request.holdsLevels());
    }

    /** Reads what the metadata log says of a broker. */
    public static FeatureSupport of(ClusterBrokerRecord record) {
        TreePMap<String, Integer> levels = TreePMap.empty();
        for (ClusterBrokerRecord.Feature feature : record.features()) {
            levels = levels.plus(feature.name(), (int) feature.highestLevel());
        }
        return new FeatureSupport(levels, record.holdsLevels());
    }

    /** Returns this support for a broker that serves the schema registry. */
    public FeatureSupport servingSchemas() {
        return new FeatureSupport(TreePMap.fromSortedMap(highestLevels).plus(SCHEMA_REGISTRY, 1), holdsLevels);
    }

    public boolean servesSchemas() {
        return highestLevels.containsKey(SCHEMA_REGISTRY);
    }

    /** Returns this support for a broker that writes Iceberg tables. */
    public FeatureSupport writingTables() {
        return new FeatureSupport(TreePMap.fromSortedMap(highestLevels).plus(ICEBERG, 1), holdsLevels);
    }

    public boolean writesTables() {
        return highestLevels.containsKey(ICEBERG);
    }

    /** Returns this support for a broker that has no log directory for new replicas. */
    public FeatureSupport cordoned() {
        return new FeatureSupport(TreePMap.fromSortedMap(highestLevels).plus(CORDONED, 1), holdsLevels);
    }

    public boolean isCordoned() {
        return highestLevels.containsKey(CORDONED);
    }

    /** Returns this support for a broker with so much heap. */
    public FeatureSupport withHeap(long bytes) {
        int mib = (int) Math.min(bytes >> 20, Short.MAX_VALUE);
        return new FeatureSupport(TreePMap.fromSortedMap(highestLevels).plus(HEAP_MIB, mib), holdsLevels);
    }

    /** Returns the broker's heap, rounded down to MiB; empty for an older release, and from 32 GiB on. */
    public OptionalLong heapBytes() {
        int mib = highestLevels.getOrDefault(HEAP_MIB, (int) Short.MAX_VALUE);
        return mib == Short.MAX_VALUE ? OptionalLong.empty() : OptionalLong.of((long) mib << 20);
    }

    /** Returns the highest level of a feature that the broker supports. A broker that names no format version knows only the first. */
    public int highest(Feature feature) {
        return highestLevels.getOrDefault(feature.title(), feature == Feature.FORMAT ? 1 : feature.lowest());
    }

    /** Returns the highest levels as elements of a message, for example {@code toList(ClusterBrokerRecord.Feature::new)}. */
    public <T> List<T> toList(BiFunction<String, Short, T> element) {
        return highestLevels.entrySet().stream()
                .map(level -> element.apply(level.getKey(), level.getValue().shortValue()))
                .toList();
    }

    /** Explains to an operator that a broker does not support a finalized level. */
    public static String shortfall(String feature, int finalized, int supported) {
        return ("the cluster has finalized %s=%d, and the broker supports only levels up to %d. Levels never fall;"
                        + " install a newer release on this broker")
                .formatted(feature, finalized, supported);
    }
}
