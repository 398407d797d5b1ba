package io.flotilla.client.explain;

import io.flotilla.client.admin.Reachability;
import io.flotilla.client.admin.ReplicaReports.Report;
import io.flotilla.wire.message.DescribeBrokerStatusResponse.Link;
import io.flotilla.wire.message.DescribeReplicasResponse.Follower;
import io.flotilla.wire.message.DescribeReplicasResponse.Peer;
import io.flotilla.wire.message.DescribeReplicasResponse.Replica;
import io.flotilla.wire.message.ReplicaCodes;
import io.flotilla.wire.message.ReplicaCodes.Role;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * One partition as all brokers see it, put together: who has a replica, who says what, whom to believe. Reports were taken one
 * after the other, so they may differ by what happened meanwhile. Immutable.
 */
final class Situation {
    static final int NOBODY = -1;

    private final String topic;
    private final int partition;
    private final SortedMap<Integer, Report> reports;
    private final SortedMap<Integer, Replica> replicas = new TreeMap<>();
    private final Replica authority;

    /** @param reports by broker, about this partition or about more */
    Situation(String topic, int partition, SortedMap<Integer, Report> reports) {
        this.topic = topic;
        this.partition = partition;
        this.reports = reports;
        reports.forEach((broker, report) -> {
            if (report instanceof Report.Answered answered) {
                answered.response().replicas().stream()
                        .filter(replica -> replica.topic().equals(topic) && replica.partition() == partition)
                        .forEach(replica -> replicas.put(broker, replica));
            }
        });
        authority = replicas.values().stream()
                .filter(replica -> replica.state() == ReplicaCodes.OPEN)
                .max(Comparator.comparing((Replica replica) -> !replica.forgetful())
                        .thenComparing(replica -> !replica.voters().isEmpty())
                        .thenComparingInt(Replica::term)
                        .thenComparing(replica -> isLeader(replica) ? 1 : 0)
                        .thenComparingInt(Replica::lastTerm)
                        .thenComparingLong(Replica::lastIndex))
                .orElse(null);
    }

    String name() {
        return topic + "-" + partition;
    }

    SortedMap<Integer, Report> reports() {
        return reports;
    }

    /** What the brokers that answered say of their replica, by broker. */
    SortedMap<Integer, Replica> replicas() {
        return replicas;
    }

    /** The replica that knows best: in the newest term, the leader before others. Null when none is open. */
    Replica authority() {
        return authority;
    }

    static boolean isLeader(Replica replica) {
        return replica.state() == ReplicaCodes.OPEN && replica.role() == Role.LEADER.ordinal();
    }

    /** Brokers that have the role of leader, in whatever term. */
    List<Integer> claimants() {
        return replicas.keySet().stream()
                .filter(broker -> isLeader(replicas.get(broker)))
                .toList();
    }

    /** The leader in the newest term seen, or {@link #NOBODY}. */
    int leader() {
        return claimants().stream()
                .filter(broker -> replicas.get(broker) == authority)
                .findFirst()
                .orElse(NOBODY);
    }

    /** Whether any broker knows the partition. */
    boolean isKnown() {
        return replicas.values().stream().anyMatch(replica -> replica.state() != ReplicaCodes.UNKNOWN);
    }

    /** All brokers that have, or are to have, a replica. */
    SortedSet<Integer> hosts() {
        SortedSet<Integer> hosts = new TreeSet<>();
        for (Replica replica : replicas.values()) {
            hosts.addAll(replica.assigned());
        }
        if (authority != null) {
            hosts.addAll(authority.voters());
            hosts.addAll(authority.outgoing());
            hosts.addAll(authority.learners());
        }
        replicas.forEach((broker, replica) -> {
            if (replica.state() >= ReplicaCodes.OPEN) {
                hosts.add(broker);
            }
        });
        return hosts;
    }

    /**
     * The sets of voters that must each have a majority: two while a change is under way. Where no replica knows its group, what
     * metadata says of it.
     */
    List<List<Integer>> halves() {
        List<List<Integer>> halves = new ArrayList<>();
        if (authority != null && !authority.voters().isEmpty()) {
            halves.add(authority.voters());
            if (!authority.outgoing().isEmpty()) {
                halves.add(authority.outgoing());
            }
        } else {
            replicas.values().stream()
                    .map(replica -> replica.assigned().stream()
                            .filter(broker -> !replica.adding().contains(broker))
                            .toList())
                    .filter(assigned -> !assigned.isEmpty())
                    .findFirst()
                    .ifPresent(halves::add);
        }
        return halves;
    }

    /** Whether a broker's replica can vote and acknowledge, as far as it says itself. */
    boolean works(int broker) {
        Replica replica = replicas.get(broker);
        return replica != null && replica.state() == ReplicaCodes.OPEN && !replica.forgetful();
    }

    /** Whether no broker that answers has anything of the partition: each open replica is empty, and knows no group. */
    boolean isNothingLeft() {
        return authority != null
                && isEmpty(authority)
                && replicas.values().stream().noneMatch(Situation::isDamaged);
    }

    /** Whether a broker says that its replica is not open for damage. */
    boolean isDamaged(int broker) {
        return replicas.containsKey(broker) && isDamaged(replicas.get(broker));
    }

    /** Whether a replica is not open because its log is damaged or missing. Its offsets then say what can be read before the damage. */
    static boolean isDamaged(Replica replica) {
        return replica.state() == ReplicaCodes.NOT_OPENED && replica.logEndOffset() >= 0;
    }

    /** Whether a replica has nothing, and would have to learn all from a leader. */
    static boolean isEmpty(Replica replica) {
        return replica.state() == ReplicaCodes.OPEN
                && replica.forgetful()
                && replica.lastIndex() == 0
                && replica.voters().isEmpty();
    }

    /** Brokers that may have a replica, and do not tell: they do not answer, or have not opened it. */
    SortedSet<Integer> untold() {
        SortedSet<Integer> untold = hosts();
        untold.removeIf(
                broker -> replicas.containsKey(broker) && replicas.get(broker).state() == ReplicaCodes.OPEN);
        return untold;
    }

    static int majority(int voters) {
        return voters / 2 + 1;
    }

    /** Whether enough of these voters work to decide something. */
    boolean hasMajority(List<Integer> voters) {
        return lacking(voters) == 0;
    }

    /**
     * How many more of these voters must work to decide something. Where a leader is to be elected, those that may lack entries help only
     * if all voters are there.
     */
    int lacking(List<Integer> voters) {
        int working = (int) voters.stream().filter(this::works).count();
        int incomplete = !claimants().isEmpty()
                ? 0
                : (int) voters.stream()
                        .filter(voter -> works(voter) && replicas.get(voter).incomplete())
                        .count();
        return Math.min(Math.max(0, majority(voters.size()) - working + incomplete), voters.size() - working);
    }

    /**
     * The arithmetic of one majority, in a sentence.
     *
     * @param which whose majority it is, such as {@code old voters}
     */
    String quorum(List<Integer> voters, String which) {
        List<Integer> working = voters.stream().filter(this::works).toList();
        String there = working.isEmpty()
                ? "none answers"
                : "%s%s %s"
                        .formatted(
                                hasMajority(voters) ? "" : "only ",
                                Words.brokers(working),
                                working.size() == 1 ? "answers" : "answer");
        int needed = hasMajority(voters) ? majority(voters.size()) : working.size() + lacking(voters);
        return "%d of %d %s (%s) are needed to elect a leader and to commit; %s with a working replica."
                .formatted(needed, voters.size(), which, Words.ids(voters), there);
    }

    /** What the leader knows of a follower, or null. */
    Follower follower(int broker) {
        return authority == null
                ? null
                : authority.followers().stream()
                        .filter(follower -> follower.brokerId() == broker)
                        .findFirst()
                        .orElse(null);
    }

    /** What one broker knows of another's life, or null. */
    Peer peer(int broker, int other) {
        return reports.get(broker) instanceof Report.Answered answered
                ? answered.response().peers().stream()
                        .filter(peer -> peer.brokerId() == other)
                        .findFirst()
                        .orElse(null)
                : null;
    }

    Reachability links() {
        SortedMap<Integer, List<Link>> links = new TreeMap<>();
        reports.forEach((broker, report) -> {
            if (report instanceof Report.Answered answered) {
                links.put(broker, Reachability.linksOf(answered.response()));
            }
        });
        return new Reachability(links);
    }

    /** Whether a broker did not answer, although another broker knows that it runs. */
    boolean runsOutOfReach(int broker) {
        return silence(broker) != null && !links().witnesses(broker).isEmpty();
    }

    /** Whether a broker did not answer, and its host did not show that it is down. */
    boolean mayRun(int broker) {
        return reports.get(broker) instanceof Report.Unreachable unreachable && !unreachable.refused();
    }

    /** The leader that answering replicas follow in the newest term, if it does not answer itself; else {@link #NOBODY}. */
    int unreachableLeader() {
        return replicas.values().stream()
                .filter(replica -> replica.state() == ReplicaCodes.OPEN && replica.term() >= authority.term())
                .map(Replica::leaderId)
                .filter(this::runsOutOfReach)
                .findFirst()
                .orElse(NOBODY);
    }

    /** The offset of the last metadata record that a broker has applied, or -1. */
    long metadataOffset(int broker) {
        return reports.get(broker) instanceof Report.Answered answered
                ? answered.response().metadataOffset()
                : -1;
    }

    /** Why a broker did not answer, or null when it did. */
    String silence(int broker) {
        Report report = reports.get(broker);
        if (report == null) {
            return "no broker with this id is registered";
        }
        return report instanceof Report.Unreachable unreachable ? unreachable.why() : null;
    }
}
