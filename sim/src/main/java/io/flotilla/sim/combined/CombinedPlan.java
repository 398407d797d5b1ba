package io.flotilla.sim.combined;

import io.flotilla.sim.workloads.TierWorkload;
import io.flotilla.sim.workloads.share.ShareWorkload;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/**
 * Which features meet in a seed. The seed also draws when each step comes.
 *
 * @param roundTripMs between any two brokers
 * @param namesLetterTopic whether the queue names a dead-letter topic, or leaves its letters to the built-in ones
 */
public record CombinedPlan(
        Set<Step> steps, int roundTripMs, Store store, Retention retention, boolean namesLetterTopic) {
    static final int BROKERS = 3;
    static final int RETENTION_MS = 1_000;
    static final int CUT_INTERVAL_MS = 2_000;

    /** What may happen during a run. */
    public enum Step {
        GROWTH(70),
        /** Topics appear to which the groups and the queue have subscribed. */
        NEW_TOPICS(60),
        /** As {@code flotilla group pause} does it. */
        PAUSES(50),
        /** The setting {@code paused} alone, as with Kafka's admin API. Brokers may refuse it. */
        ADMIN_PAUSES(50),
        /** Most move the groups that they pass, as {@code flotilla topic trim} does. */
        TRIMS(60),
        CLIENT_RESTARTS(80),
        INTERRUPTED_REDRIVES(70),
        /** The topics get their {@link Store} during the run, and not at their creation. */
        LATE_STORE(60),
        CLEAN_STOPS(50),
        FAULTS(75),
        /** A partition's leader crashes once a dead letter is committed, so its successor may write the letter again. */
        CRASH_AFTER_LETTER(40),
        /** The events grow while the group that never commits is paused, and its coordinator has just crashed. */
        CRASH_AT_GROWTH(20),
        /** Many stopped groups have offsets in the events, and leave the groups' pool little spare capacity. */
        STOPPED_GROUPS(20),
        /** Before the last stop, the cluster idles until its undo lists expire and the store holds nothing needless. */
        LONG_REST(15);

        private final int percent;

        Step(int percent) {
            this.percent = percent;
        }
    }

    /** How the topics are saved. */
    public enum Store {
        TIERS,
        BACKUPS
    }

    /** What retention does to the shop's first topics. */
    public enum Retention {
        NONE,
        /** It deletes old events, and waits for the queue's unfinished jobs. */
        HELD,
        /** It names no holder, and the queue delays its jobs for longer than the topic keeps them. */
        SHORTER_THAN_DELAY
    }

    public CombinedPlan {
        Set<Step> ordered = EnumSet.noneOf(Step.class);
        ordered.addAll(steps);
        steps = Collections.unmodifiableSet(ordered);
    }

    public static CombinedPlan draw(long seed) {
        RandomGenerator random = new SplittableRandom(~seed);
        Set<Step> steps = EnumSet.allOf(Step.class);
        steps.removeIf(step -> random.nextInt(100) >= step.percent);
        Retention retention = random.nextInt(8) == 0
                ? Retention.SHORTER_THAN_DELAY
                : any(random, List.of(Retention.NONE, Retention.HELD));
        return new CombinedPlan(
                steps,
                any(random, List.of(1, 1, 2, 5, 10, 20, 40, 80)),
                any(random, List.of(Store.values())),
                retention,
                random.nextInt(3) == 0);
    }

    private static <T> T any(RandomGenerator random, List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    public boolean has(Step step) {
        return steps.contains(step);
    }

    public int brokers() {
        return BROKERS;
    }

    /** Returns the brokers' properties. */
    public Map<String, String> properties() {
        Map<String, String> properties = ShareWorkload.properties();
        properties.putAll(TierWorkload.PROPERTIES);
        properties.put("remote.storage.object.bytes", "65536");
        properties.put("remote.storage.upload.interval.ms", String.valueOf(CUT_INTERVAL_MS));
        properties.put("remote.storage.backup.interval.ms", String.valueOf(CUT_INTERVAL_MS / 4));
        properties.put("feature.auto.upgrade.enable", "true");
        properties.put("log.scrub.interval.ms", "30000");
        properties.put("log.cleaner.backoff.ms", "5000");
        properties.put("log.max.open.segments", "1000");
        return properties;
    }

    /** Returns the settings with which any topic starts. */
    public Map<String, String> firstSettings() {
        return has(Step.LATE_STORE) ? Map.of("backup.enable", "false") : storeSettings();
    }

    /** Returns the settings that save a topic. */
    Map<String, String> storeSettings() {
        return switch (store) {
            case TIERS -> Map.of("remote.storage.enable", "true", "local.retention.bytes", "1", "segment.ms", "1000");
            case BACKUPS -> Map.of("backup.enable", "true");
        };
    }

    /** Returns the settings with which a topic of the shop starts. */
    Map<String, String> firstSettings(String topic) {
        Map<String, String> settings = new HashMap<>(firstSettings());
        if (expires(topic)) {
            settings.put("retention.ms", String.valueOf(RETENTION_MS));
            settings.put("segment.ms", "500");
        }
        if (retention == Retention.HELD && topic.equals(Shop.TASKS)) {
            settings.put("retention.hold.groups", Shop.QUEUE);
        }
        return settings;
    }

    boolean expires(String topic) {
        return retention != Retention.NONE && (topic.equals(Shop.EVENTS) || topic.equals(Shop.TASKS));
    }

    /** Returns for how long the queue withholds each job. */
    int delayMs() {
        return retention == Retention.SHORTER_THAN_DELAY ? 3 * RETENTION_MS : 0;
    }
}
