package io.flotilla.client.explain;

import io.flotilla.wire.message.DescribeReplicasResponse.Replica;
import io.flotilla.wire.message.ReplicaCodes;
import io.flotilla.wire.message.ReplicaHistories;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The copies of a partition that no forced recovery has made to diverge.
 *
 * @param best the most complete copy
 */
@NullMarked
public record History(SortedSet<Integer> brokers, Replica best) {
    /** Like {@link #of}, for a group with a majority: the replicas that refuse its leader come last. */
    static List<History> besideLeader(Map<Integer, Replica> replicas) {
        Map<Integer, Replica> following = new TreeMap<>(replicas);
        following.values().removeIf(Replica::diverged);
        Map<Integer, Replica> refusing = new TreeMap<>(replicas);
        refusing.keySet().removeAll(following.keySet());
        return Stream.concat(of(following).stream(), of(refusing).stream()).toList();
    }

    /** Groups the open replicas that have entries, the latest history first. A copy that fits several joins the latest. */
    static List<History> of(Map<Integer, Replica> replicas) {
        List<Map.Entry<Integer, Replica>> copies = new ArrayList<>(replicas.entrySet());
        copies.removeIf(copy ->
                copy.getValue().state() != ReplicaCodes.OPEN || copy.getValue().lastIndex() == 0);
        copies.sort(Map.Entry.comparingByValue(Recovery.BY_LOG.reversed()));
        List<History> histories = new ArrayList<>();
        while (!copies.isEmpty()) {
            Replica best = copies.get(0).getValue();
            SortedSet<Integer> brokers = new TreeSet<>();
            for (Map.Entry<Integer, Replica> copy : copies) {
                if (!ReplicaHistories.diverges(
                        copy.getValue().lastTerm(), copy.getValue().lastIndex(), best.gaps())) {
                    brokers.add(copy.getKey());
                }
            }
            copies.removeIf(copy -> brokers.contains(copy.getKey()));
            histories.add(new History(brokers, best));
        }
        return histories;
    }
}
