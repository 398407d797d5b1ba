package io.flotilla.broker.fitness;

import io.flotilla.wire.message.BrokerStatusResponse.Link;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Who reaches whom, and which end of a faulty link must stop leading. Both ends compute the same from the same statuses.
 *
 * @param statuses of the live brokers, by id
 */
record LinkMatrix(SortedMap<Integer, BrokerStatus> statuses) {
    /** Per minute. */
    private static final int LOSSY_INTERRUPTIONS = 3;

    /** A broken link weighs more than any lossy one. */
    private static final int BROKEN_WEIGHT = 1_000;

    /** Whether one of two live brokers needs a relay to call the other. */
    boolean isBroken(int one, int other) {
        return link(one, other).relayed() || link(other, one).relayed();
    }

    boolean isLossy(int one, int other) {
        return interruptions(one, other) >= LOSSY_INTERRUPTIONS;
    }

    /** Leaves out lossy links, which break and heal too often to act on each time. */
    int brokenLinks(int broker) {
        return (int) peersOf(broker)
                .filter(peer -> isBroken(broker, peer) && !isLossy(broker, peer))
                .count();
    }

    /** The problems of the links for which this broker takes the blame. */
    List<Problem> problemsOf(int broker) {
        return Stream.concat(
                        blame(broker, peer -> isBroken(broker, peer))
                                .map(peers -> Problem.of(
                                        Reason.BROKEN_LINK,
                                        "broker " + broker + " reaches broker " + peers
                                                + " only through another broker")),
                        blame(broker, peer -> isLossy(broker, peer) && hasSteadyLink(peer))
                                .map(peers -> Problem.of(
                                        Reason.LOSSY_LINK,
                                        "heartbeats keep stalling between broker " + broker + " and broker " + peers)))
                .toList();
    }

    private Stream<String> blame(int broker, Predicate<Integer> isFaulty) {
        // The end whose links are worse in all; of equal ends, the one that started last, whose address may be new.
        Comparator<Integer> suspicion = Comparator.comparingInt(this::weightOfFaults)
                .thenComparingLong(
                        id -> Objects.requireNonNull(statuses.get(id)).startedMs())
                .thenComparingInt(id -> id);
        return peersOf(broker)
                .filter(isFaulty)
                .filter(peer -> suspicion.compare(broker, peer) > 0)
                .map(String::valueOf)
                .reduce((some, next) -> some + " and " + next)
                .stream();
    }

    private int weightOfFaults(int broker) {
        return peersOf(broker)
                .mapToInt(peer -> isBroken(broker, peer) ? BROKEN_WEIGHT : interruptions(broker, peer))
                .sum();
    }

    /** Without such a link the whole network may be bad, and no broker would lead better. */
    private boolean hasSteadyLink(int broker) {
        return peersOf(broker).anyMatch(peer -> link(broker, peer).up() && interruptions(broker, peer) == 0);
    }

    /** A broker that pauses counts no interruptions itself, so only the network raises both ends' counts. */
    private int interruptions(int one, int other) {
        return Math.min(link(one, other).interruptions(), link(other, one).interruptions());
    }

    private Link link(int from, int to) {
        BrokerStatus status = statuses.get(from);
        return status == null ? new Link(to, false, false, 0) : status.linkTo(to);
    }

    private Stream<Integer> peersOf(int broker) {
        return statuses.keySet().stream().filter(peer -> peer != broker);
    }
}
