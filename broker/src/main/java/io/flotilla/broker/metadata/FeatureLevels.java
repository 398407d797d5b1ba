package io.flotilla.broker.metadata;

import io.flotilla.wire.format.FormatGate;
import io.flotilla.wire.message.ClusterFeaturesRecord;
import java.util.Arrays;
import java.util.Map;
import java.util.SortedMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.pcollections.TreePMap;

/**
 * The finalized feature levels of a cluster. Immutable. Levels never fall, so what an image allows, every later image allows too.
 *
 * @param epoch how often the levels have changed; 0 while nothing is finalized
 * @param finalized the levels in the metadata log; no feature works below its {@linkplain Feature#lowest lowest}, whatever they say
 */
@NullMarked
public record FeatureLevels(long epoch, SortedMap<Feature, Integer> finalized) {
    /** The levels of a cluster that has finalized nothing. */
    public static final FeatureLevels INITIAL = new FeatureLevels(0, TreePMap.empty());

    public FeatureLevels {
        finalized = TreePMap.fromSortedMap(finalized);
    }

    /**
     * Reads the levels in a metadata record.
     *
     * @throws IllegalStateException if this release does not support one of them
     */
    public static FeatureLevels of(ClusterFeaturesRecord record) {
        TreePMap<Feature, Integer> levels = TreePMap.empty();
        for (ClusterFeaturesRecord.Level level : record.levels()) {
            Feature feature = Feature.titled(level.name());
            if (feature == null || level.level() > feature.highest()) {
                throw new IllegalStateException("This broker is too old: "
                        + FeatureSupport.shortfall(
                                level.name(), level.level(), feature == null ? 0 : feature.highest()));
            }
            levels = levels.plus(feature, (int) level.level());
        }
        return new FeatureLevels(record.epoch(), levels);
    }

    /** Returns the record that restores these levels. */
    public ClusterFeaturesRecord toRecord() {
        return new ClusterFeaturesRecord(
                epoch,
                finalized.entrySet().stream()
                        .map(level -> new ClusterFeaturesRecord.Level(
                                level.getKey().title(), level.getValue().shortValue()))
                        .toList());
    }

    /** Returns the level in force. */
    public int level(Feature feature) {
        return Math.max(feature.lowest(), finalized.getOrDefault(feature, 0));
    }

    /** Returns whether the metadata log itself says that the format is at the floor or above. An older release reads only that. */
    public boolean recordsFloor() {
        return finalized.getOrDefault(Feature.FORMAT, 0) >= FormatGate.FLOOR;
    }

    /** Returns the newest format of records, peer messages and files that every broker of the cluster reads. */
    public int formatVersion() {
        return level(Feature.FORMAT);
    }

    /** Returns whether every broker of the cluster understands what the gate guards. */
    public boolean allows(FormatGate gate) {
        return gate.isOpenAt(formatVersion());
    }

    /** Returns whether every feature is at the highest level of this release. */
    public boolean areHighest() {
        return Arrays.stream(Feature.values()).allMatch(feature -> level(feature) == feature.highest());
    }

    /** Returns the levels of the next epoch, with these changes. */
    public FeatureLevels with(Map<Feature, Integer> changes) {
        return new FeatureLevels(epoch + 1, TreePMap.fromSortedMap(finalized).plusAll(changes));
    }

    @Override
    public String toString() {
        return Arrays.stream(Feature.values())
                .map(feature -> feature.title() + "=" + level(feature))
                .collect(Collectors.joining(", ", "", " (epoch " + epoch + ")"));
    }
}
