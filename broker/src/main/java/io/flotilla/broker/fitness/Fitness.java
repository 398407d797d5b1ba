package io.flotilla.broker.fitness;

import io.flotilla.broker.metadata.leaders.LeaderTable;
import io.flotilla.broker.metadata.leaders.Liveness;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.raft.quorum.NodeSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What this broker knows of its own and its peers' fitness to lead. As a {@link Liveness}, it also counts the peers that answer only
 * through a relay. Knowledge of peers is about a second old. Thread-safe.
 */
public final class Fitness implements Liveness {
    private final int nodeId;
    private final Liveness heartbeats;
    private final LeaderTable leaders;
    private final Supplier<Set<Integer>> brokers;

    /** The last status of each broker, this one included. A status is valid while its process is alive. */
    private final Map<Integer, BrokerStatus> statuses = new ConcurrentHashMap<>();

    /** The incarnation of each peer that answered its last poll although the link is broken. */
    private final Map<Integer, Long> relayed = new ConcurrentHashMap<>();

    private volatile Verdict verdict = Verdict.FIT;

    /**
     * @param heartbeats knows with which brokers this one exchanges heartbeats
     * @param brokers the cluster's brokers, dead or alive, in order
     */
    public Fitness(int nodeId, Liveness heartbeats, LeaderTable leaders, Supplier<Set<Integer>> brokers) {
        this.nodeId = nodeId;
        this.heartbeats = heartbeats;
        this.leaders = leaders;
        this.brokers = brokers;
    }

    /** This broker's verdict. */
    public Verdict verdict() {
        Verdict last = verdict;
        return last.isFit() || isInMinority() ? last : last.filter(problem -> problem.reason() != Reason.MINORITY);
    }

    /** Any broker's verdict. A broker that has reported none, such as a dead one, counts as fit. */
    public Verdict verdictOf(int broker) {
        if (broker == nodeId) {
            return verdict();
        }
        BrokerStatus status = statusOf(broker);
        return status == null ? Verdict.FIT : status.verdict();
    }

    /** The live brokers that have a problem, if only in one directory. */
    public NodeSet unfitBrokers() {
        return NodeSet.of(brokers.get().stream()
                .filter(broker -> !verdictOf(broker).isFit())
                .mapToInt(broker -> broker)
                .toArray());
    }

    /**
     * Whether the other brokers may be running without this one: it exchanges heartbeats with no majority of them, itself included, and
     * with no metadata leader. Unlike the verdict, this follows the links without delay, and also holds while a broker starts.
     */
    public boolean isInMinority() {
        LeaderTable.Leader leader = leaders.leader(PartitionId.METADATA);
        if (leader != null && heartbeats.isAlive(leader.brokerId())) {
            return false;
        }
        return 2 * (linkedPeers().size() + 1) <= peers().size() + 1;
    }

    public LinkState linkTo(int broker) {
        if (heartbeats.isAlive(broker)) {
            return links().isLossy(nodeId, broker) ? LinkState.LOSSY : LinkState.UP;
        }
        return isAlive(broker) ? LinkState.RELAYED : LinkState.DOWN;
    }

    /** The number of live brokers to which a broker cannot replicate. */
    public int brokenLinksOf(int broker) {
        return links().brokenLinks(broker);
    }

    /** The other brokers with which this one exchanges heartbeats. */
    public List<Integer> linkedPeers() {
        return peers().stream().filter(heartbeats::isAlive).toList();
    }

    @Override
    public boolean isAlive(int brokerId) {
        return heartbeats.isAlive(brokerId) || relayed.containsKey(brokerId);
    }

    @Override
    public boolean hasFailed(int brokerId) {
        return heartbeats.hasFailed(brokerId) && !isAlive(brokerId);
    }

    @Override
    public boolean isAlive(int brokerId, long incarnation) {
        return heartbeats.isAlive(brokerId)
                ? heartbeats.isAlive(brokerId, incarnation)
                : Objects.equals(relayed.get(brokerId), incarnation);
    }

    /** Returns the current problems of this broker's links; see {@link FitnessCheck}. */
    List<Problem> linkProblems() {
        if (isInMinority()) {
            return List.of(Problem.of(
                    Reason.MINORITY,
                    "broker " + nodeId + " reaches " + linkedPeers().size() + " of its " + peers().size()
                            + " peers, and no metadata leader"));
        }
        return links().problemsOf(nodeId);
    }

    int nodeId() {
        return nodeId;
    }

    boolean isLinked(int broker) {
        return heartbeats.isAlive(broker);
    }

    List<Integer> peers() {
        return brokers.get().stream().filter(broker -> broker != nodeId).toList();
    }

    @Nullable
    BrokerStatus statusOf(int broker) {
        BrokerStatus status = statuses.get(broker);
        return status != null && isAlive(broker, status.incarnation()) ? status : null;
    }

    private LinkMatrix links() {
        SortedMap<Integer, BrokerStatus> live = new TreeMap<>(statuses);
        live.entrySet()
                .removeIf(entry -> !isAlive(entry.getKey(), entry.getValue().incarnation()));
        return new LinkMatrix(live);
    }

    void setVerdict(Verdict verdict) {
        this.verdict = verdict;
    }

    void setStatus(int broker, BrokerStatus status) {
        statuses.put(broker, status);
    }

    /** Returns whether that is news. */
    boolean setRelayed(int broker, long incarnation) {
        return relayed.put(broker, incarnation) == null;
    }

    void clearRelayed(int broker) {
        relayed.remove(broker);
    }
}
