package io.flotilla.sim;

import io.flotilla.sim.workloads.TierWorkload;
import io.flotilla.sim.workloads.share.ShareWorkload;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.NullMarked;

/**
 * What a seed of {@link RestoreSimulation} does.
 *
 * @param keepsProducers whether the producers run through the restore, against the runbook
 */
@NullMarked
public record RestorePlan(int brokers, Copies copies, Store store, boolean keepsProducers, Undo undo) {
    /** What the brokers are restored from. */
    public enum Copies {
        /** Archives of the visible files after one stop. The hidden files of the later run stay. */
        ARCHIVES,
        SIMULTANEOUS_SNAPSHOTS,
        /** So close together that the brokers may not learn of their rollback. */
        CLOSE_SNAPSHOTS,
        /** Seconds to minutes apart, so that all brokers but the newest learn of their rollback. */
        DISTANT_SNAPSHOTS
    }

    /** What the topics keep in the object store. */
    public enum Store {
        NOTHING,
        TIERS,
        BACKUPS
    }

    /** How the original volumes return. */
    public enum Undo {
        NEVER,
        TOGETHER,
        ONE_BY_ONE
    }

    public static RestorePlan draw(long seed) {
        RandomGenerator random = new SplittableRandom(~seed);
        int brokers = any(random, List.of(1, 3, 3, 4, 4));
        Copies copies = any(random, List.of(Copies.values()).subList(0, brokers == 1 ? 2 : Copies.values().length));
        // Without a recovery's term, brokers cannot tell the two histories apart, so the volumes must not meet.
        Undo hasty = copies == Copies.DISTANT_SNAPSHOTS ? Undo.ONE_BY_ONE : Undo.NEVER;
        Undo undo = any(random, List.of(Undo.NEVER, hasty, Undo.TOGETHER, hasty));
        return new RestorePlan(brokers, copies, any(random, List.of(Store.values())), random.nextInt(3) == 0, undo);
    }

    private static <T> T any(RandomGenerator random, List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    /** Whether the copies agree with each other, as disks do after a power loss. */
    boolean isOneMoment() {
        return copies == Copies.ARCHIVES || copies == Copies.SIMULTANEOUS_SNAPSHOTS;
    }

    static Map<String, String> topicSettings(Store store) {
        return store == Store.TIERS
                ? Map.of("remote.storage.enable", "true", "local.retention.bytes", "1", "segment.ms", "2000")
                : Map.of("backup.enable", String.valueOf(store == Store.BACKUPS));
    }

    static Map<String, String> properties(Store store, int replicas) {
        Map<String, String> properties = ShareWorkload.properties();
        if (store != Store.NOTHING) {
            properties.putAll(TierWorkload.PROPERTIES);
            properties.put("remote.storage.upload.interval.ms", "400");
            properties.put("remote.storage.merge.objects", "2");
            properties.put("remote.storage.object.bytes", "65536");
            properties.put("remote.storage.backup.interval.ms", "4000");
            properties.put("remote.storage.sweep.interval.ms", "3000");
        }
        properties.put("feature.auto.upgrade.enable", "true");
        properties.put("default.replication.factor", String.valueOf(replicas));
        properties.put("log.scrub.interval.ms", "30000");
        properties.put("log.cleaner.backoff.ms", "5000");
        properties.put("log.max.open.segments", "1000");
        return properties;
    }

    int replicas() {
        return Math.min(3, brokers);
    }
}
