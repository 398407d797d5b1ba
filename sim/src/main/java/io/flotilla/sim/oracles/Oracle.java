package io.flotilla.sim.oracles;

import io.flotilla.broker.Broker;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.Replica;
import io.flotilla.check.Partition;
import io.flotilla.log.PartitionLog;
import io.flotilla.log.model.LogFailure;
import io.flotilla.raft.core.RaftCore;
import io.flotilla.raft.core.Role;
import io.flotilla.raft.quorum.Configuration;
import io.flotilla.raft.quorum.NodeSet;
import io.flotilla.sim.oracles.PartitionTruth.Moment;
import io.flotilla.sim.world.Excuse;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.SimProcess;
import io.flotilla.sim.world.SimWorld;
import io.flotilla.wire.record.RecordBatch;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Sees all replicas at once, and holds them against what Raft promises after every event: one leader per term, who has
 * everything that is committed; one term per committed index, which a majority has on disk; positions that never go back; nothing
 * fetched or acknowledged that is not committed. What bytes stand where is compared at the end.
 *
 * <p>A simulation that gives up committed entries says how many, with {@link #rebase} or {@link #restored}. The checks then go on in the
 * new history ({@link PartitionTruth}).
 */
public final class Oracle implements ClientOracle {
    private final SimWorld world;
    private final Map<PartitionId, PartitionTruth> truths = new HashMap<>();
    private final Map<String, PartitionTruth> newest = new HashMap<>();
    private final Map<Replica, Seen> seen = new HashMap<>();
    private final Map<SimBroker, List<Seen>> lastSeen = new HashMap<>();
    private final Map<Integer, SimBroker> machines = new HashMap<>();
    private final Set<Long> producerIds = new HashSet<>();
    private final ImageCheck images;
    private final PromiseOracle promises;
    private final CommitCheck commits;
    private boolean mayBeClosed;

    public Oracle(SimWorld world) {
        this.world = world;
        this.images = new ImageCheck(world);
        this.promises = new PromiseOracle(world);
        this.commits = new CommitCheck(world, machines, promises);
    }

    /** What a replica has shown in its present life. */
    private static final class Seen {
        final SimBroker machine;
        final Replica replica;
        final PartitionTruth truth;
        final InSyncCheck inSync;

        /** The history to which its committed entries belong. */
        CommittedLog history;

        long committed;
        long highWatermark;
        long lastStable;
        long logStart;
        int ledTerm = -1;
        int term;

        Seen(SimBroker machine, Replica replica, PartitionTruth truth, InSyncCheck inSync) {
            this.inSync = inSync;
            this.machine = machine;
            this.replica = replica;
            this.truth = truth;
            this.history = truth.newest();
        }
    }

    /** Inspects all replicas of a broker. */
    public void look(SimBroker machine) {
        look(machine, replica -> true);
    }

    /** Inspects the replicas that the last event of a broker can have changed. */
    public void lookAfterEvent(SimBroker machine) {
        EventLoop loop = machine.isRunning() ? machine.process().lastLoop() : null;
        if (loop != null) {
            look(machine, replica -> replica.loop() == loop);
        }
    }

    private void look(SimBroker machine, Predicate<Replica> wanted) {
        Broker broker = machine.broker();
        if (broker != null) {
            // This runs after every event, and a broker mostly has the replicas that it had, in the same order.
            List<Seen> last = lastSeen.computeIfAbsent(machine, this::register);
            int position = 0;
            for (Replica replica : broker.replicas().all()) {
                if (position == last.size()) {
                    last.add(seen(machine, replica));
                } else if (last.get(position).replica != replica) {
                    last.set(position, seen(machine, replica));
                }
                if (wanted.test(replica)) {
                    look(machine, replica, last.get(position));
                }
                position++;
            }
            Replica metadata = broker.replicas().metadata();
            if (metadata != null && wanted.test(metadata)) {
                images.check(machine.id(), broker.image(), historyOf(metadata));
            }
        }
    }

    private List<Seen> register(SimBroker machine) {
        machines.put(machine.id(), machine);
        return new ArrayList<>();
    }

    private Seen seen(SimBroker machine, Replica replica) {
        Seen before = seen.get(replica);
        if (before == null) {
            PartitionTruth truth = truths.computeIfAbsent(replica.id(), id -> new PartitionTruth());
            newest.put(replica.name(), truth);
            before = new Seen(machine, replica, truth, new InSyncCheck(world, machines));
            seen.put(replica, before);
            promises.opened(machine, replica);
        }
        return before;
    }

    /** A broker that stops drops the writes that wait for free space, which fails a replica that has not closed yet. */
    private static boolean stopsOnFullDisk(SimBroker machine, Replica replica) {
        LogFailure failure = replica.directory().failure();
        return machine.isStopping()
                && machine.hasHadShortage()
                && failure != null
                && failure.kind() == LogFailure.Kind.ABANDONED;
    }

    private void look(SimBroker machine, Replica replica, Seen before) {
        if (replica.isFailed()
                && !world.excuse(Excuse.DISK_FAILURE, !machine.hasGoodDisk())
                && !world.excuse(Excuse.READ_FAILURE, machine.explainsUnreadableEnd(replica.failure()))
                && !world.excuse(Excuse.SUPERSEDED_METADATA, machine.explainsSupersededMetadata(replica.failure()))
                && !world.excuse(Excuse.SHORTAGE_STOP, stopsOnFullDisk(machine, replica))) {
            world.fail(where(machine, replica) + " has stopped: " + replica.failure(), null);
        }
        if (replica.isRepairing() && machine.disk().isSound()) {
            world.fail(where(machine, replica) + " takes its files for damaged, which they are not", null);
        }
        RaftCore core = replica.group().core();
        if (core.role() == Role.LEADER && core.term() != before.ledTerm && !replica.isFailed()) {
            before.ledTerm = core.term();
            leads(machine, replica, before);
        }
        if (replica.log().committedIndex() != before.committed) {
            committed(machine, replica, before);
        }
        if (core.term() != before.term) {
            // One event can win a term and lose it. The first replica to hold an entry of that term has appended it
            // itself.
            int lastTerm = core.status().lastTerm();
            if (before.term > 0 && lastTerm >= before.term && !before.truth.hasHadLeader(lastTerm)) {
                before.truth.led(machine.id(), lastTerm);
            }
            before.term = core.term();
        }
        if (replica.isServing()) {
            before.inSync.check(machine, replica, before.history);
        }
        before.highWatermark =
                notBack(machine, replica, "high watermark", before.highWatermark, replica.highWatermark());
        before.lastStable =
                notBack(machine, replica, "last stable offset", before.lastStable, replica.lastStableOffset());
        if (before.lastStable > before.highWatermark) {
            world.fail(where(machine, replica) + ": the last stable offset is above the high watermark", null);
        }
        before.logStart = notBack(machine, replica, "log start", before.logStart, replica.logStartOffset());
        before.history.logStart = Math.max(before.history.logStart, before.logStart);
        before.history.lastStableOffset = Math.max(before.history.lastStableOffset, before.lastStable);
    }

    private long notBack(SimBroker machine, Replica replica, String what, long before, long now) {
        if (now < before) {
            world.fail(where(machine, replica) + ": the " + what + " went back from " + before + " to " + now, null);
        }
        return now;
    }

    static String where(SimBroker machine, Replica replica) {
        return replica.name() + " on " + machine.name();
    }

    private void committed(SimBroker machine, Replica replica, Seen before) {
        PartitionLog log = replica.log();
        PartitionTruth truth = before.truth;
        long now = log.committedIndex();
        if (now < before.committed) {
            world.fail(
                    where(machine, replica) + ": the commit index went back from " + before.committed + " to " + now,
                    null);
        }
        truth.startedFromSnapshot |= log.firstIndex() > before.committed + 1;
        RaftCore core = replica.group().core();
        if (core.term() != before.ledTerm) {
            before.history = truth.historyOf(log, core.term(), before.history, before.committed);
        }
        CommittedLog history = before.history;
        long conflict = history.firstConflict(log, before.committed);
        if (conflict > 0) {
            world.fail(
                    where(machine, replica) + ": index " + conflict + " is committed in term " + log.termAt(conflict)
                            + ", elsewhere in term " + history.termAt(conflict),
                    null);
        }
        history.extend(log, core.term());
        history.highWatermark = Math.max(history.highWatermark, log.offsetAfter(now));
        before.committed = now;
        if (core.role() == Role.LEADER && !replica.isFailed()) {
            truth.members = core.configuration();
            if (before.term > 0) { // Otherwise it committed before the oracle began to watch.
                commits.checkDurable(machine, replica, now);
            }
            commits.checkClock(machine, replica);
            promises.committed(machine, replica, now);
        }
    }

    public static boolean isDecided(Configuration members, IntPredicate agrees) {
        return isMajority(members.voters(), agrees) && (!members.isJoint() || isMajority(members.outgoing(), agrees));
    }

    /** Counted here, and not by the broker's own rule. */
    private static boolean isMajority(NodeSet voters, IntPredicate agrees) {
        int count = 0;
        for (int i = 0; i < voters.size(); i++) {
            count += agrees.test(voters.get(i)) ? 1 : 0;
        }
        return 2 * count > voters.size();
    }

    private void leads(SimBroker machine, Replica replica, Seen before) {
        PartitionLog log = replica.log();
        PartitionTruth truth = before.truth;
        int term = replica.group().core().term();
        String leads = where(machine, replica) + " leads in term " + term;
        world.note(leads);
        truth.led(machine.id(), term);
        truth.lastElection = world.now();
        SimProcess other = truth.rivalOf(machine.process(), term);
        if (other != null) {
            world.fail(leads + ", as " + other.name() + " does or did", null);
        }
        long required = truth.requiredOf(term);
        if (truth.heldBy(log, term) < required) {
            world.fail(leads + " and lacks index " + required + ", which is committed", null);
        }
        CommittedLog former = truth.historyIn(term);
        before.history = truth.elect(log, term);
        world.excuse(Excuse.RECOVERY_LOSS, former.sharedWith(log) < former.committedUpTo(term));
    }

    /** A consumer was sent a batch. */
    @Override
    public void fetched(Partition partition, RecordBatch batch) {
        if (!isCommitted(partition, batch.lastOffset())) {
            world.fail(
                    partition + ": a consumer got offset " + batch.lastOffset() + ", but no more than "
                            + highWatermark(partition) + " are committed",
                    null);
        }
    }

    /** A producer was told that its records up to this offset are kept. */
    @Override
    public void acknowledged(Partition partition, long offset) {
        if (!isCommitted(partition, offset)) {
            world.fail(
                    partition + ": offset " + offset + " was acknowledged, but no more than " + highWatermark(partition)
                            + " are committed",
                    null);
        }
    }

    private boolean isCommitted(Partition partition, long offset) {
        if (offset >= highWatermark(partition)) {
            // A broker stops listing a replica before it closes it, and the replica may commit in between.
            PartitionTruth truth = newest.get(partition.toString());
            for (Seen before : seen.values()) {
                if (before.truth == truth && before.replica.log().committedIndex() > before.committed) {
                    committed(before.machine, before.replica, before);
                }
            }
        }
        return offset < highWatermark(partition);
    }

    /** A producer was given an id. */
    @Override
    public void given(long producerId) {
        if (!producerIds.add(producerId)) {
            world.fail("producer id " + producerId + " was given twice", null);
        }
    }

    /** The partitions of a topic that any broker has had. */
    public List<Partition> partitions(String topic) {
        return IntStream.iterate(0, number -> newest.containsKey(topic + "-" + number), number -> number + 1)
                .mapToObj(number -> new Partition(topic, number))
                .toList();
    }

    /** The first offset that no replica knows to be committed. */
    @Override
    public long highWatermark(Partition partition) {
        PartitionTruth truth = newest.get(partition.toString());
        return truth == null ? 0 : truth.newest().highWatermark;
    }

    /** The highest last stable offset that any replica has had. */
    public long lastStableOffset(Partition partition) {
        PartitionTruth truth = newest.get(partition.toString());
        return truth == null ? 0 : truth.newest().lastStableOffset;
    }

    /** The highest log start offset that any replica has had. */
    public long logStart(Partition partition) {
        PartitionTruth truth = newest.get(partition.toString());
        return truth == null ? 0 : truth.newest().logStart;
    }

    /** Whether any replica has started from a snapshot, without the entries before it. */
    @Override
    public boolean startedFromSnapshot(Partition partition) {
        PartitionTruth truth = newest.get(partition.toString());
        return truth != null && truth.startedFromSnapshot;
    }

    /** When a replica last began to lead, in virtual nanoseconds. */
    public long lastElection(Partition partition) {
        PartitionTruth truth = newest.get(partition.toString());
        return truth == null ? 0 : truth.lastElection;
    }

    /** The last index that any replica knows to be committed. */
    public long committed(Replica replica) {
        return committed(replica.id(), Integer.MAX_VALUE);
    }

    /** The same in the history to which a term belongs. */
    long committed(PartitionId partition, int term) {
        PartitionTruth truth = truths.get(partition);
        return truth == null ? 0 : truth.historyIn(term).lastIndex();
    }

    /** Returns the history of a replica that this oracle has inspected. */
    CommittedLog historyOf(Replica replica) {
        return seen.get(replica).history;
    }

    /** Whether no recovery or restore has replaced a history. */
    boolean isNewest(PartitionId partition, CommittedLog history) {
        return truths.get(partition).newest() == history;
    }

    /** Lets the partition's next forced recovery give up the entries after the survivor's commit index. */
    public void rebase(PartitionId partition, long survivorIndex) {
        truths.computeIfAbsent(partition, id -> new PartitionTruth()).rebase(survivorIndex);
    }

    /** Returns what to pass to {@link #restored} for a copy of a broker's volume that is taken now. */
    public Checkpoint checkpoint(SimBroker machine) {
        Map<PartitionId, Moment> moments = new HashMap<>();
        truths.forEach((partition, truth) -> moments.put(partition, truth.now()));
        return new Checkpoint(machine.id(), world.happened(), moments, promises.of(machine));
    }

    /**
     * Gives a new base to each partition that has a majority on these restored volumes. The other partitions must lose nothing.
     *
     * @param earlier the volumes that the same restore has returned before
     */
    public void restored(List<Checkpoint> returned, List<Checkpoint> earlier) {
        List<Checkpoint> volumes =
                Stream.concat(returned.stream(), earlier.stream()).toList();
        Checkpoint oldest = Collections.min(volumes, Comparator.comparingLong(volume -> volume.event));
        NodeSet brokers =
                NodeSet.of(volumes.stream().mapToInt(volume -> volume.broker).toArray());
        truths.forEach((partition, truth) -> {
            if (truth.losesMajority(brokers, oldest.moment(partition))) {
                long mostComplete = volumes.stream()
                        .mapToLong(volume -> volume.committedOnVolume(partition))
                        .max()
                        .orElseThrow();
                truth.restore(brokers, oldest.moment(partition), mostComplete);
                returned.forEach(volume -> promises.restore(volume.broker, partition, volume.promised(partition)));
            }
        });
    }

    /** Call it before a standby of this cluster fails over. */
    public void allowClosing() {
        mayBeClosed = true;
    }

    @Override
    public boolean mayBeClosed() {
        return mayBeClosed;
    }

    /** Whether a broker has led a partition in a term. */
    boolean hasLed(PartitionId partition, int broker, int term) {
        PartitionTruth truth = truths.get(partition);
        return truth != null && truth.hasLed(broker, term);
    }
}
