package io.flotilla.sim;

import io.flotilla.sim.RestorePlan.Store;
import io.flotilla.sim.pipeline.Pipeline;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.NullMarked;

/**
 * What a seed of {@link CutSimulation} does.
 *
 * @param store what the topics keep there; the changelog always has a backup, because it is compacted
 * @param intervalMs between two cuts
 * @param deleteDelayMs how long deleted records stay in the store anyway
 * @param trimsInputs whether the transfers are purged, as the repartition topic always is
 * @param riskyClients whether clients also abort, hang and crash
 * @param trouble what precedes each loss
 * @param losses how often the cluster is lost
 */
@NullMarked
public record CutPlan(
        int brokers,
        Store store,
        int intervalMs,
        int deleteDelayMs,
        boolean trimsInputs,
        boolean riskyClients,
        Trouble trouble,
        int losses) {

    /** What happens in the last seconds of a cluster. */
    public enum Trouble {
        /** The cut must be recent. So no client hangs, and no compaction voids a cut. */
        NONE(2_000),
        FAULTS(3_000),
        /** The store refuses cuts while uploads, trims and compaction go on, at times for longer than undo lists keep a cut's records. */
        UNSAVED_CUTS(5_000);

        final int maxMs;

        Trouble(int maxMs) {
            this.maxMs = maxMs;
        }
    }

    public static CutPlan draw(long seed) {
        RandomGenerator random = new SplittableRandom(~seed);
        int kind = random.nextInt(6);
        Trouble trouble = kind == 0 ? Trouble.NONE : kind < 3 ? Trouble.UNSAVED_CUTS : Trouble.FAULTS;
        return new CutPlan(
                random.nextInt(trouble == Trouble.FAULTS ? 2 : 4) == 0 ? 3 : 1,
                random.nextBoolean() ? Store.TIERS : Store.BACKUPS,
                250 << random.nextInt(3),
                random.nextBoolean() ? 0 : 1_500,
                random.nextInt(3) == 0,
                trouble != Trouble.NONE && random.nextBoolean(),
                trouble,
                random.nextInt(6) == 0 ? 2 : 1);
    }

    Map<String, String> properties(RandomGenerator random) {
        Map<String, String> properties = RestorePlan.properties(store, brokers);
        // The longer interval is that of the cuts. With the shorter one, the saved logs run ahead of them.
        int shorterMs = intervalMs >> random.nextInt(3);
        boolean uploadsSooner = random.nextInt(4) == 0;
        properties.put("remote.storage.upload.interval.ms", String.valueOf(uploadsSooner ? shorterMs : intervalMs));
        properties.put("remote.storage.backup.interval.ms", String.valueOf(uploadsSooner ? intervalMs : shorterMs));
        properties.put("remote.storage.object.bytes", random.nextBoolean() ? "2048" : "65536");
        properties.put("remote.storage.delete.delay.ms", String.valueOf(deleteDelayMs));
        properties.put("remote.storage.sweep.interval.ms", "1000");
        properties.put("backup.generation.max.age.ms", "200");
        properties.put("log.cleaner.backoff.ms", "200");
        properties.put("transaction.state.log.num.partitions", "2");
        return properties;
    }

    Map<String, String> settingsOf(String topic) {
        return topic.equals(Pipeline.CHANGELOG.topic())
                ? Map.of(
                        "backup.enable", "true",
                        "cleanup.policy", "compact",
                        "min.compaction.lag.ms", trouble == Trouble.NONE ? "60000" : "0",
                        "max.compaction.lag.ms", "60000",
                        "segment.ms", "200",
                        "delete.retention.ms", "100",
                        "min.cleanable.dirty.ratio", "0.1")
                : RestorePlan.topicSettings(store);
    }
}
