package io.flotilla.broker.group.assignor;

import io.flotilla.broker.model.PartitionId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Computes {@link Assignor#UNIFORM}: members keep what they had, free partitions go to the least loaded subscriber, and then the most
 * loaded members give to the least loaded. In the end no partition could move to a subscriber that has at least two fewer.
 */
final class UniformAssignment {
    private static final Comparator<Share> BY_LOAD =
            Comparator.comparingInt((Share share) -> share.load).thenComparingInt(share -> share.rank);

    private final SortedMap<UUID, Integer> partitionCounts;
    private final List<Share> shares = new ArrayList<>();
    private final Set<PartitionId> kept = new HashSet<>();

    /** One member's partitions. */
    private static final class Share {
        final Subscriber member;
        final int rank;
        /** By topic, none empty. The newest come last and leave first, because moving them costs nothing. */
        final Map<UUID, Deque<PartitionId>> topics = new TreeMap<>();

        int load;

        Share(Subscriber member, int rank) {
            this.member = member;
            this.rank = rank;
        }

        int count(UUID topic) {
            Deque<PartitionId> partitions = topics.get(topic);
            return partitions == null ? 0 : partitions.size();
        }

        void add(PartitionId partition) {
            topics.computeIfAbsent(partition.topicId(), id -> new ArrayDeque<>())
                    .addLast(partition);
            load++;
        }

        void give(Deque<PartitionId> partitions, Share receiver) {
            PartitionId partition = partitions.removeLast();
            if (partitions.isEmpty()) {
                topics.remove(partition.topicId());
            }
            load--;
            receiver.add(partition);
        }
    }

    UniformAssignment(List<Subscriber> members, SortedMap<UUID, Integer> partitionCounts) {
        this.partitionCounts = partitionCounts;
        members.forEach(member -> shares.add(new Share(member, shares.size())));
    }

    Map<String, SortedSet<PartitionId>> compute() {
        shares.forEach(this::keepPrevious);
        distributeFree();
        boolean moved = true;
        while (moved) {
            moved = balance();
        }
        Map<String, SortedSet<PartitionId>> targets = new TreeMap<>();
        for (Share share : shares) {
            NavigableSet<PartitionId> target = new TreeSet<>();
            share.topics.values().forEach(target::addAll);
            targets.put(share.member.memberId(), target);
        }
        return targets;
    }

    private void keepPrevious(Share share) {
        for (PartitionId partition : share.member.previous()) {
            if (share.member.topics().contains(partition.topicId())
                    && partition.partition() < partitionCounts.getOrDefault(partition.topicId(), 0)
                    && kept.add(partition)) {
                share.add(partition);
            }
        }
    }

    private void distributeFree() {
        partitionCounts.forEach((topic, count) -> {
            PriorityQueue<Share> readers = new PriorityQueue<>(BY_LOAD);
            shares.stream()
                    .filter(share -> share.member.topics().contains(topic))
                    .forEach(readers::add);
            for (int number = 0; number < count && !readers.isEmpty(); number++) {
                PartitionId partition = new PartitionId(topic, number);
                if (!kept.contains(partition)) {
                    Share least = readers.remove();
                    least.add(partition);
                    readers.add(least);
                }
            }
        });
    }

    /** Moves partitions until each member in turn has found nobody to give to. Every move lowers the sum of the squared loads. */
    private boolean balance() {
        NavigableSet<Share> candidates = new TreeSet<>(BY_LOAD);
        candidates.addAll(shares);
        boolean moved = false;
        while (!candidates.isEmpty()) {
            Share donor = candidates.last();
            candidates.remove(donor);
            if (giveOne(donor, candidates)) {
                candidates.add(donor);
                moved = true;
            }
        }
        return moved;
    }

    private static boolean giveOne(Share donor, NavigableSet<Share> candidates) {
        for (Share receiver : candidates) {
            if (receiver.load + 2 > donor.load) {
                break;
            }
            Deque<PartitionId> partitions = bestTopic(donor, receiver);
            if (partitions != null) {
                candidates.remove(receiver);
                donor.give(partitions, receiver);
                candidates.add(receiver);
                return true;
            }
        }
        return false;
    }

    /** Returns the donor's partitions of the common topic in which it leads by most, which spreads each topic too; null if none. */
    private static @Nullable Deque<PartitionId> bestTopic(Share donor, Share receiver) {
        Deque<PartitionId> best = null;
        int bestLead = Integer.MIN_VALUE;
        for (Map.Entry<UUID, Deque<PartitionId>> topic : donor.topics.entrySet()) {
            if (receiver.member.topics().contains(topic.getKey())) {
                int lead = topic.getValue().size() - receiver.count(topic.getKey());
                if (lead > bestLead) {
                    best = topic.getValue();
                    bestLead = lead;
                }
            }
        }
        return best;
    }
}
