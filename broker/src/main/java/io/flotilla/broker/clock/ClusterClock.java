package io.flotilla.broker.clock;

import io.flotilla.broker.env.Clock;
import io.flotilla.wire.text.Amounts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The system clock while it agrees with the cluster's time, and otherwise the cluster's time. That is the first of these that exists:
 *
 * <ol>
 *   <li>the time of a majority's system clocks;
 *   <li>the last such time that this broker or a peer has seen, plus the monotonic time since;
 *   <li>the {@linkplain ClockComparison#cautiousMs most cautious} of the times at which the brokers started, continued likewise.
 * </ol>
 *
 * If {@linkplain ClockComparison#movedTogetherFrom all clocks leave} the second or third together, the time follows the nearest clock.
 * So no caller sees a jump until a majority has jumped. Thread-safe; {@link #millis} takes a lock at most about once a second.
 */
public final class ClusterClock implements Clock {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterClock.class);

    private static final long CHECK_INTERVAL_MS = 1_000;
    private static final long MAX_ROUND_TRIP_MS = 4_000;
    private static final long MAX_SAMPLE_AGE_MS = 10_000;
    private static final long MAX_START_WAIT_MS = 3_000;

    /** @param takenMs by the monotonic clock */
    private record Sample(ClockReading reading, long takenMs) {}

    /** The result of a comparison. It holds while the system clock is less than {@link #CHECK_INTERVAL_MS} past {@code systemMs}. */
    private record Check(
            long systemMs, long skewMs, @Nullable String problem, boolean isOutlier) {}

    private final Clock system;
    private final int nodeId;
    private final Map<Integer, Sample> samples = new TreeMap<>();

    /** An origin is the time of day at which the monotonic clock read 0. This one is by the system clock at the start. */
    private final long startOriginMs;

    private long clusterOriginMs;
    private boolean confirmed;
    private long storedMs;
    private Supplier<Set<Integer>> brokers;

    /** By the monotonic clock; null until {@link #join}. */
    private @Nullable Long joinedMs;

    private volatile Check last;

    /** @param voters stand for the cluster until {@link #join} */
    public ClusterClock(Clock system, int nodeId, Set<Integer> voters) {
        this.system = system;
        this.nodeId = nodeId;
        this.brokers = () -> voters;
        this.last = new Check(system.millis(), 0, null, false);
        this.startOriginMs = last.systemMs() - monotonicMs();
        this.clusterOriginMs = startOriginMs;
    }

    @Override
    public long millis() {
        Check check = last;
        long systemMs = system.millis();
        if (systemMs < check.systemMs() || systemMs - check.systemMs() >= CHECK_INTERVAL_MS) {
            check = check();
            systemMs = check.systemMs();
        }
        return systemMs - check.skewMs();
    }

    @Override
    public long nanoTime() {
        return system.nanoTime();
    }

    @Override
    public long skewMs() {
        return last.skewMs();
    }

    /** Compares the clocks now, and returns what is wrong with this broker's, as a clause for operators. */
    public Optional<String> problem() {
        return Optional.ofNullable(check().problem());
    }

    /** Like {@link #problem}, but only if that is a reason to let other brokers lead. */
    public Optional<String> reasonNotToLead() {
        Check check = check();
        return Optional.ofNullable(check.isOutlier() ? check.problem() : null);
    }

    /** Sets {@link ClockReading#storedMs}. */
    public synchronized void setStoredMs(long storedMs) {
        this.storedMs = storedMs;
        check();
    }

    /**
     * Starts to count majorities among the registered brokers. Call once the metadata is current, and repeat while it returns false.
     *
     * @param registered must not block
     * @return whether logs may open: the time is confirmed, or the peers have had time to answer
     */
    public synchronized boolean join(Supplier<Set<Integer>> registered) {
        brokers = registered;
        if (joinedMs == null) {
            joinedMs = monotonicMs();
        }
        check();
        return confirmed || monotonicMs() - joinedMs >= MAX_START_WAIT_MS;
    }

    /** This broker's reading, for a peer. */
    public synchronized ClockReading reading() {
        return readingAt(monotonicMs());
    }

    /** Takes a peer's answer to a request that left at {@code askedNanos}, unless it took too long to tell the time. */
    public synchronized void compare(int peer, ClockReading reading, long askedNanos) {
        long roundTripMs = (nanoTime() - askedNanos) / 1_000_000;
        if (roundTripMs <= MAX_ROUND_TRIP_MS) {
            samples.put(peer, new Sample(reading, monotonicMs() - roundTripMs / 2));
            check();
        }
    }

    private synchronized Check check() {
        long monotonicMs = monotonicMs();
        ClockReading own = readingAt(monotonicMs);
        ClockComparison clocks = comparisonAt(monotonicMs, own);
        // Until it has joined, a sole voter cannot tell whether it is the only broker.
        OptionalLong majorityMs = joinedMs == null && samples.isEmpty() ? OptionalLong.empty() : clocks.majorityMs();
        long clusterMs = clusterOriginMs + monotonicMs;
        if (majorityMs.isPresent()) {
            clusterMs = isTolerable(own.systemMs() - majorityMs.getAsLong()) ? own.systemMs() : majorityMs.getAsLong();
            warnOfJump(clusterMs - clusterOriginMs - monotonicMs);
            confirmed = true;
        } else if (!samples.isEmpty()) {
            clusterMs = timeWithoutMajority(clocks, clusterMs);
        }
        clusterOriginMs = clusterMs - monotonicMs;

        long skewMs = isTolerable(own.systemMs() - clusterMs) ? 0 : own.systemMs() - clusterMs;
        String problem = null;
        if (skewMs != 0) {
            problem = describe(
                    skewMs,
                    majorityMs.isPresent() ? "the majority's" : "the cluster's time, and no majority of clocks agrees");
        } else if (majorityMs.isEmpty()) {
            OptionalLong otherMs = clocks.driftedFrom(own.systemMs());
            if (otherMs.isPresent()) {
                problem = describe(own.systemMs() - otherMs.getAsLong(), "a peer's, and no majority of clocks agrees");
            }
        }
        return publish(new Check(own.systemMs(), skewMs, problem, clocks.isOutlier(own.systemMs(), clusterMs)));
    }

    private long timeWithoutMajority(ClockComparison clocks, long keptMs) {
        long clusterMs = keptMs;
        if (!confirmed) {
            clusterMs = clocks.confirmedMs().orElseGet(clocks::cautiousMs);
            confirmed = clocks.confirmedMs().isPresent();
        }
        OptionalLong movedMs = clocks.movedTogetherFrom(clusterMs);
        if (movedMs.isPresent()) {
            confirmed = true;
            warnOfJump(movedMs.getAsLong() - clusterMs);
        }
        return movedMs.orElse(clusterMs);
    }

    /** The time may move by the tolerance on each side of the median without any clock jumping. */
    private void warnOfJump(long jumpMs) {
        if (confirmed && Math.abs(jumpMs) > 2 * ClockComparison.TOLERANCE_MS) {
            LOG.warn(
                    "The cluster's time jumped {} {} with most system clocks. Retention and expiry follow it; if it is wrong, correct the clocks now",
                    amount(jumpMs),
                    jumpMs > 0 ? "forward" : "back");
        }
    }

    private Check publish(Check check) {
        Check before = last;
        last = check;
        if (before.skewMs() == 0 && check.skewMs() != 0) {
            LOG.warn("This broker ignores its system clock and uses the cluster's time: {}", check.problem());
        } else if (before.skewMs() != 0 && check.skewMs() == 0) {
            LOG.info("The system clock agrees with the cluster's time again");
        }
        return check;
    }

    private ClockReading readingAt(long monotonicMs) {
        long steadyMs = (confirmed ? clusterOriginMs : startOriginMs) + monotonicMs;
        return new ClockReading(system.millis(), steadyMs, confirmed, storedMs);
    }

    private ClockComparison comparisonAt(long monotonicMs, ClockReading own) {
        samples.values().removeIf(sample -> monotonicMs - sample.takenMs() > MAX_SAMPLE_AGE_MS);
        List<ClockReading> readings = new ArrayList<>(List.of(own));
        samples.values().forEach(sample -> readings.add(sample.reading().after(monotonicMs - sample.takenMs())));
        Set<Integer> all = new HashSet<>(brokers.get());
        all.addAll(samples.keySet());
        all.add(nodeId);
        return new ClockComparison(readings, all.size());
    }

    /** An ignored clock must come twice as close, or the time would flap while the clock drifts past the limit. */
    private boolean isTolerable(long skewMs) {
        return Math.abs(skewMs) <= ClockComparison.TOLERANCE_MS / (last.skewMs() == 0 ? 1 : 2);
    }

    private long monotonicMs() {
        return Math.floorDiv(system.nanoTime(), 1_000_000);
    }

    private String describe(long skewMs, String reference) {
        return "the clock of broker " + nodeId + " is " + amount(skewMs) + (skewMs > 0 ? " ahead of " : " behind ")
                + reference;
    }

    private static String amount(long ms) {
        return Amounts.duration(Duration.ofSeconds(Math.round(Math.abs(ms) / 1e3)));
    }
}
