package io.flotilla.client.explain;

import io.flotilla.client.admin.ReplicaReports.Report;
import io.flotilla.wire.message.DescribeReplicasResponse.Replica;
import io.flotilla.wire.message.ReplicaCodes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What it would mean to let one survivor of a partition's lost majority go on alone.
 *
 * @param topic the partition's topic
 * @param partition its number
 * @param quorum the arithmetic that has failed, in words; empty if the partition only has replicas that refuse its leader
 * @param survivors the replicas that are left, by broker; those that have lost some or all of what they had only if they still
 *     have more of the log than all others; and those that are damaged only where all others are empty
 * @param survivor the broker of the one that has most of the log, or -1 when none is left or the operator {@linkplain #needsChoice must choose}
 * @param lost the voters that do not count any more
 * @param untold brokers that may have a replica and do not tell
 * @param histories several if the copies diverge across an earlier recovery; the survivors then belong to the chosen one
 * @param highestTerm among the replicas that answer
 * @param rolledBack by broker, the replicas that keep a diverging log until they are told to yield
 */
public record Recovery(
        String topic,
        int partition,
        String quorum,
        Map<Integer, Replica> survivors,
        int survivor,
        SortedSet<Integer> lost,
        SortedSet<Integer> untold,
        List<History> histories,
        int highestTerm,
        Map<Integer, Replica> rolledBack) {
    private static final String METADATA = "__cluster_metadata";

    /** As in an election: the later last term wins, then the longer log (Raft section 5.4.1). */
    static final Comparator<Replica> BY_LOG =
            Comparator.comparingInt(Replica::lastTerm).thenComparingLong(Replica::lastIndex);

    /** The name, {@code TOPIC-N}. */
    public String name() {
        return topic + "-" + partition;
    }

    /** Whether it is the cluster's own metadata, which all other partitions depend on. */
    public boolean isMetadata() {
        return topic.equals(METADATA);
    }

    /** Whether the copies diverge, and the operator has not chosen one history. */
    public boolean needsChoice() {
        return histories.size() > 1 && survivor == Situation.NOBODY;
    }

    /** Whether the operator has chosen the history that a majority serves, so that no replica needs to be forced. */
    public boolean keepsLeader() {
        return quorum.isEmpty() && survivor != Situation.NOBODY && !chosen().diverged();
    }

    /** The replica that would go on. */
    public Replica chosen() {
        return survivors.get(survivor);
    }

    /** Whether the best that there is has a damaged log, and would go on with what comes before the damage. */
    public boolean isDamaged() {
        return survivor != Situation.NOBODY && Situation.isDamaged(chosen());
    }

    /** Whether nobody who answers has anything of it that can be used, so that it would begin anew, empty. */
    public boolean beginsAnew() {
        return survivor != Situation.NOBODY
                && (Situation.isEmpty(chosen()) || isDamaged() && chosen().highWatermark() < chosen().logStartOffset());
    }

    /**
     * Whether more may be saved by waiting: every survivor has lost some or all of what it had, and others have not told what they
     * have.
     */
    public boolean isPremature() {
        return survivor != Situation.NOBODY
                && (survivors.values().stream().allMatch(Replica::forgetful) || isDamaged())
                && !untold.isEmpty();
    }

    /** All partitions that have lost their majority or whose copies diverge, the cluster's metadata first. */
    public static List<Recovery> needed(SortedMap<Integer, Report> reports) {
        return needed(reports, Set.of());
    }

    /** Like {@link #needed(SortedMap)}. Where copies diverge, it keeps the history that the {@code preferred} brokers have, if that is only one. */
    public static List<Recovery> needed(SortedMap<Integer, Report> reports, Set<Integer> preferred) {
        SortedSet<Replica> known = new TreeSet<>(
                Comparator.comparing((Replica replica) -> !replica.topic().equals(METADATA))
                        .thenComparing(Replica::topic)
                        .thenComparingInt(Replica::partition));
        reports.values().forEach(report -> {
            if (report instanceof Report.Answered answered) {
                known.addAll(answered.response().replicas());
            }
        });
        List<Recovery> needed = new ArrayList<>();
        for (Replica replica : known) {
            Situation situation = new Situation(replica.topic(), replica.partition(), reports);
            if (isLost(situation) || situation.replicas().values().stream().anyMatch(Replica::diverged)) {
                needed.add(of(replica.topic(), replica.partition(), situation, preferred));
            }
        }
        return needed;
    }

    /** Nobody leads, and nobody can be elected: one of the sets of voters that must agree lacks its majority. */
    private static boolean isLost(Situation situation) {
        return (situation.authority() != null
                        || situation.replicas().values().stream().anyMatch(Situation::isDamaged))
                && situation.claimants().isEmpty()
                && situation.halves().stream().anyMatch(voters -> !situation.hasMajority(voters));
    }

    private static Recovery of(String topic, int partition, Situation situation, Set<Integer> preferred) {
        List<History> histories =
                isLost(situation) ? History.of(situation.replicas()) : History.besideLeader(situation.replicas());
        Map<Integer, Replica> candidates = new TreeMap<>(situation.replicas());
        if (histories.size() > 1) {
            List<History> named = histories.stream()
                    .filter(history -> !Collections.disjoint(history.brokers(), preferred))
                    .toList();
            candidates.keySet().retainAll(named.size() == 1 ? named.get(0).brokers() : Set.of());
        }
        Map<Integer, Replica> survivors = survivors(topic, situation, candidates);
        int survivor = survivors.keySet().stream()
                .max(Comparator.<Integer, Replica>comparing(survivors::get, BY_LOG)
                        .thenComparingLong(broker -> survivors.get(broker).highWatermark())
                        .thenComparing(Comparator.reverseOrder()))
                .orElse(Situation.NOBODY);
        SortedSet<Integer> lost = new TreeSet<>();
        List<String> quorums = new ArrayList<>();
        for (List<Integer> voters : situation.halves()) {
            lost.addAll(voters);
            if (!situation.hasMajority(voters)) {
                quorums.add(situation.quorum(voters, "voters"));
            }
        }
        lost.removeIf(situation::works);
        SortedSet<Integer> untold = situation.untold();
        // One that is not open for its damage tells what it has all the same.
        untold.remove(survivor);
        int highestTerm =
                situation.replicas().values().stream().mapToInt(Replica::term).reduce(0, Math::max);
        Map<Integer, Replica> rolledBack = new TreeMap<>(situation.replicas());
        rolledBack.values().removeIf(replica -> !replica.rolledBack());
        rolledBack.remove(survivor);
        return new Recovery(
                topic,
                partition,
                String.join(" ", quorums),
                survivors,
                survivor,
                lost,
                untold,
                histories,
                highestTerm,
                rolledBack);
    }

    private static Map<Integer, Replica> survivors(
            String topic, Situation situation, Map<Integer, Replica> candidates) {
        Map<Integer, Replica> whole = new LinkedHashMap<>();
        Map<Integer, Replica> others = new LinkedHashMap<>();
        Map<Integer, Replica> damaged = new LinkedHashMap<>();
        candidates.forEach((broker, replica) -> {
            if (situation.works(broker)) {
                whole.put(broker, replica);
            } else if (replica.state() == ReplicaCodes.OPEN
                    // Without any metadata it would be another cluster, unless nobody else is to have any.
                    && !(topic.equals(METADATA)
                            && Situation.isEmpty(replica)
                            && replica.assigned().isEmpty())) {
                others.put(broker, replica);
            } else if (Situation.isDamaged(replica)) {
                damaged.put(broker, replica);
            }
        });
        if (!whole.isEmpty()) {
            // A forgetful replica can hold acknowledged records that a lagging one never received.
            // Whatever its term, it must reach past what that one knows to be committed.
            Replica best = Collections.max(whole.values(), BY_LOG);
            others.values()
                    .removeIf(
                            replica -> BY_LOG.compare(replica, best) <= 0 || replica.lastIndex() <= best.commitIndex());
            whole.putAll(others);
            return whole;
        }
        return damaged.isEmpty() || !others.values().stream().allMatch(Situation::isEmpty) ? others : damaged;
    }
}
