package io.flotilla.sim.combined;

import io.flotilla.sim.workloads.share.QueueWorker.Delivery;
import io.flotilla.sim.workloads.share.QueueWorker.Outcome;
import java.util.random.RandomGenerator;

/** What workers do with a job, which its key says. The cause of a failure is gone once a redrive returns the job. */
enum JobKind {
    PLAIN,
    FAILS_ONCE,
    /** It runs out of deliveries. */
    POISON,
    /** Like {@link #POISON}, and its copy does not fit the named dead-letter topic. */
    LARGE_POISON,
    REJECTED;

    /** Each redrive appends this to the key, so that a check can tell the job's records apart. */
    private static final String REDRIVEN = "+";

    static JobKind draw(RandomGenerator random) {
        int dice = random.nextInt(40);
        return dice == 0 ? LARGE_POISON : dice < 8 ? POISON : dice < 12 ? REJECTED : dice < 16 ? FAILS_ONCE : PLAIN;
    }

    /** Returns the key of a job of this kind. */
    String key(String name) {
        return name + "/" + this;
    }

    static JobKind of(String key) {
        String first = firstKey(key);
        return valueOf(first.substring(first.lastIndexOf('/') + 1));
    }

    static String redriven(String key) {
        return key + REDRIVEN;
    }

    static boolean isRedriven(String key) {
        return key.endsWith(REDRIVEN);
    }

    /** Returns the key that the job had before any redrive. */
    static String firstKey(String key) {
        return key.replace(REDRIVEN, "");
    }

    static Outcome outcome(Delivery job) {
        return switch (isRedriven(job.key()) ? PLAIN : of(job.key())) {
            case PLAIN -> Outcome.ACCEPT;
            case FAILS_ONCE -> job.count() == 1 ? Outcome.RELEASE : Outcome.ACCEPT;
            case POISON, LARGE_POISON -> Outcome.RELEASE;
            case REJECTED -> Outcome.REJECT;
        };
    }
}
