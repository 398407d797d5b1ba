package io.flotilla.sim;

import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.NullMarked;

/**
 * What a seed of {@link TimeSimulation} does.
 *
 * @param partitions of each topic at first
 * @param steps of the workload
 * @param mistakes whether the workload also trims, seeks, re-creates topics and changes settings
 * @param cutsLinger whether expired cuts stay in the store, as if their deletion had failed. Only the undo lists can then tell
 */
@NullMarked
public record TimePlan(
        int brokers,
        int partitions,
        int steps,
        int intervalMs,
        int deleteDelayMs,
        boolean transactions,
        boolean mistakes,
        boolean faults,
        boolean cutsLinger) {
    static final List<Integer> DELAYS_MS = List.of(0, 500, 1_500, 60_000);

    public static TimePlan draw(long seed) {
        RandomGenerator random = new SplittableRandom(~seed);
        return new TimePlan(
                random.nextInt(6) == 0 ? 3 : 1,
                1 + random.nextInt(2),
                random.nextInt(40, 90),
                150 << random.nextInt(2),
                DELAYS_MS.get(1 + random.nextInt(DELAYS_MS.size() - 1)),
                random.nextBoolean(),
                true,
                random.nextInt(4) == 0,
                random.nextBoolean());
    }

    Map<String, String> properties(RandomGenerator random) {
        Map<String, String> properties = RestorePlan.properties(RestorePlan.Store.BACKUPS, brokers);
        properties.put("remote.storage.upload.interval.ms", String.valueOf(intervalMs >> random.nextInt(2)));
        properties.put("remote.storage.backup.interval.ms", String.valueOf(intervalMs));
        properties.put("remote.storage.object.bytes", random.nextBoolean() ? "2048" : "65536");
        properties.put("remote.storage.delete.delay.ms", String.valueOf(deleteDelayMs));
        if (mistakes) {
            properties.put("remote.storage.sweep.interval.ms", "1000");
            properties.put("backup.generation.max.age.ms", "200");
            properties.put("log.cleaner.backoff.ms", "100");
        } else {
            properties.put("remote.storage.sweep.interval.ms", "3600000");
            properties.put("log.scrub.interval.ms", "3600000");
            properties.put("log.max.open.segments", "10000");
        }
        properties.put("transaction.state.log.num.partitions", "1");
        return properties;
    }
}
