package io.flotilla.broker.group.share;

import io.flotilla.broker.model.PartitionId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * The {@code simple} assignor, a pure function. Topics with the same subscribers form a pool. In a pool every partition has equally many
 * members, as few as give each member something, and the members' shares differ by one partition at most. Within those bounds members
 * keep what they have.
 */
final class SimpleAssignor {
    static final String NAME = "simple";

    private final List<String> members;
    /** How many more members each partition needs. */
    private final SortedMap<PartitionId, Integer> openSeats = new TreeMap<>();

    private final Map<String, SortedSet<PartitionId>> shares = new TreeMap<>();
    private final int minShare;
    /** How many more members may get one partition above {@link #minShare}. */
    private int largerShares;

    private SimpleAssignor(List<String> members, List<PartitionId> partitions) {
        int sharing = (members.size() + partitions.size() - 1) / partitions.size();
        this.members = members;
        this.minShare = sharing * partitions.size() / members.size();
        this.largerShares = sharing * partitions.size() % members.size();
        partitions.forEach(partition -> openSeats.put(partition, sharing));
    }

    /**
     * Returns the members' targets.
     *
     * @param subscriptions topic names by member
     * @param partitions returns a topic's partitions; none if it does not exist
     * @param current returns a member's present target
     */
    static Map<String, SortedSet<PartitionId>> assign(
            SortedMap<String, List<String>> subscriptions,
            Function<String, List<PartitionId>> partitions,
            Function<String, SortedSet<PartitionId>> current) {
        SortedMap<String, List<String>> subscribers = new TreeMap<>();
        subscriptions.forEach((member, topics) -> topics.forEach(topic ->
                subscribers.computeIfAbsent(topic, name -> new ArrayList<>()).add(member)));
        Map<List<String>, List<PartitionId>> pools = new LinkedHashMap<>();
        subscribers.forEach((topic, members) ->
                pools.computeIfAbsent(members, key -> new ArrayList<>()).addAll(partitions.apply(topic)));
        pools.values().removeIf(List::isEmpty);

        Map<String, SortedSet<PartitionId>> targets = new TreeMap<>();
        pools.forEach((members, pool) -> new SimpleAssignor(members, pool)
                .distribute(current)
                .forEach((member, share) ->
                        targets.computeIfAbsent(member, key -> new TreeSet<>()).addAll(share)));
        return targets;
    }

    private Map<String, SortedSet<PartitionId>> distribute(Function<String, SortedSet<PartitionId>> current) {
        members.forEach(member -> fillTo(minShare, member, current.apply(member)));
        members.forEach(member -> enlarge(member, current.apply(member)));
        members.forEach(member -> fillTo(minShare, member, openSeats.keySet()));
        members.forEach(member -> enlarge(member, openSeats.keySet()));
        return shares;
    }

    private void enlarge(String member, Collection<PartitionId> candidates) {
        if (largerShares > 0 && shareOf(member).size() == minShare) {
            fillTo(minShare + 1, member, candidates);
            largerShares -= shareOf(member).size() - minShare;
        }
    }

    private void fillTo(int size, String member, Collection<PartitionId> candidates) {
        SortedSet<PartitionId> share = shareOf(member);
        List<PartitionId> taken = new ArrayList<>();
        for (Iterator<PartitionId> rest = candidates.iterator(); share.size() < size && rest.hasNext(); ) {
            PartitionId partition = rest.next();
            if (openSeats.containsKey(partition) && share.add(partition)) {
                taken.add(partition);
            }
        }
        taken.forEach(partition -> openSeats.computeIfPresent(partition, (key, seats) -> seats > 1 ? seats - 1 : null));
    }

    private SortedSet<PartitionId> shareOf(String member) {
        return shares.computeIfAbsent(member, key -> new TreeSet<>());
    }
}
