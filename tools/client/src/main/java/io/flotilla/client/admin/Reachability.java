package io.flotilla.client.admin;

import io.flotilla.wire.message.DescribeBrokerStatusResponse.Link;
import io.flotilla.wire.message.DescribeReplicasResponse;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import org.jspecify.annotations.NullMarked;

/**
 * Which brokers reach each other, by their own reports.
 *
 * @param reports the links of each broker that answered, by its id
 */
@NullMarked
public record Reachability(SortedMap<Integer, List<Link>> reports) {
    /** Returns the links in a report that every release gives. They do not show which direction fails. */
    public static List<Link> linksOf(DescribeReplicasResponse report) {
        return report.peers().stream()
                .map(peer -> new Link(peer.brokerId(), peer.alive(), peer.alive()))
                .toList();
    }

    /** Empty if {@code from} did not answer, or does not know {@code to}. */
    public Optional<Link> link(int from, int to) {
        return reports.getOrDefault(from, List.of()).stream()
                .filter(link -> link.brokerId() == to)
                .findFirst();
    }

    /** Returns the brokers that exchange heartbeats with this one, and so know that it runs. */
    public List<Integer> witnesses(int broker) {
        return reports.keySet().stream()
                .filter(from -> link(from, broker).filter(Link::alive).isPresent())
                .toList();
    }

    /** Whether either end misses the other's heartbeats. */
    public boolean isBroken(int one, int other) {
        return !link(one, other).map(Link::alive).orElse(true)
                || !link(other, one).map(Link::alive).orElse(true);
    }

    /** Whether {@code from} cannot connect to {@code to}, although the opposite direction works. */
    public boolean failsOnlyFrom(int from, int to) {
        return !link(from, to).map(Link::connected).orElse(true)
                && link(to, from).map(Link::connected).orElse(false);
    }

    /** Returns those of the brokers to which this one has no broken link. That includes itself. */
    public List<Integer> reachedBy(int broker, Collection<Integer> brokers) {
        return brokers.stream().filter(other -> !isBroken(broker, other)).toList();
    }

    /** Whether no link between these brokers is broken. */
    public boolean connectsAll(Collection<Integer> brokers) {
        return brokers.stream().allMatch(broker -> reachedBy(broker, brokers).size() == brokers.size());
    }
}
