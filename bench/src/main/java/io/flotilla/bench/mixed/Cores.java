package io.flotilla.bench.mixed;

import io.flotilla.bench.mixed.apps.Quiet;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Tells the event loops' waits for a core apart from the brokers' own delays. Times are seconds of the run.
 *
 * @param samples in order of time
 */
record Cores(long count, List<Sample> samples) {
    private static final double SHARED = 0.25;

    /** A loop that misses so much time can lose its leaderships. */
    private static final double STARVED_SECONDS = 1;

    /** The default of {@code raft.election.timeout.ms}. */
    private static final double ELECTION_SECONDS = 1.5;

    /** Totals since boot: the user time of other programs, and the time that the host took from all cores. */
    record Sample(double second, double others, double stolen, List<Loop> loops) {}

    /** A thread's total time on a core, and in the run queue. */
    record Loop(double ran, double queued) {}

    /**
     * Whether the machine kept a loop from running for long enough to cause an election. A seed's own load must cause none, so this
     * needs other programs and the host to take a quarter of the cores.
     */
    boolean starvedALoop() {
        return samples.stream().anyMatch(first -> {
            Sample last = firstFrom(first.second() + ELECTION_SECONDS);
            double taken = last.others() - first.others() + last.stolen() - first.stolen();
            return taken > SHARED * count * Math.max(ELECTION_SECONDS, last.second() - first.second())
                    && between(first, last).stream().anyMatch(loop -> loop.queued() >= STARVED_SECONDS);
        });
    }

    /**
     * The seconds of a wait that are the brokers' own: those in which the busiest loop ran, or those that no loop's wait explains. All
     * are their own if the busiest loop mostly had a core when it wanted one.
     */
    double ownSeconds(Quiet.Wait wait) {
        List<Loop> loops = between(lastUntil(wait.from()), firstFrom(wait.from() + wait.seconds()));
        double queued = loops.stream().mapToDouble(Loop::queued).max().orElse(0);
        return loops.stream()
                .max(Comparator.comparingDouble(Loop::ran))
                .filter(loop -> loop.queued() > loop.ran())
                .map(loop ->
                        Math.max(wait.seconds() * loop.ran() / (loop.ran() + loop.queued()), wait.seconds() - queued))
                .orElse(wait.seconds());
    }

    private Sample lastUntil(double second) {
        return samples.stream()
                .filter(s -> s.second() <= second)
                .reduce((a, b) -> b)
                .orElse(samples.get(0));
    }

    private Sample firstFrom(double second) {
        return samples.stream().filter(s -> s.second() >= second).findFirst().orElse(samples.getLast());
    }

    /** The loops' times between two samples, with steal as queued time. */
    private List<Loop> between(Sample first, Sample last) {
        double stolen = last.stolen() - first.stolen();
        return IntStream.range(0, last.loops().size())
                .mapToObj(i -> new Loop(
                        last.loops().get(i).ran() - first.loops().get(i).ran(),
                        last.loops().get(i).queued() - first.loops().get(i).queued() + stolen / count))
                .toList();
    }
}
