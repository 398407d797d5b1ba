package io.flotilla.broker.controller;

import io.flotilla.broker.coordinator.MachineRecord;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.metadata.Assignment;
import io.flotilla.broker.metadata.MetadataState;
import io.flotilla.broker.metadata.RecordType;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.leaders.Liveness;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.wire.message.BrokerState;
import io.flotilla.wire.message.ClusterBrokerRemovalRecord;
import io.flotilla.wire.message.ClusterRebalanceRecord;
import io.flotilla.wire.message.RebalanceResponse;
import io.flotilla.wire.message.SetBrokerStateRequest;
import io.flotilla.wire.message.SetBrokerStateResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntPredicate;
import org.jspecify.annotations.NullMarked;

/**
 * The commands of the balancer. It plans on an image that may be outdated by the time a command runs, so each command checks its
 * premises again. Made for one command.
 */
@NullMarked
public final class BalanceChanges {
    /** A decommission never leaves fewer metadata voters than this, or than there were. */
    public static final int MIN_VOTERS = 3;

    private final MetadataState state;
    private final Liveness liveness;

    /**
     * A new target assignment.
     *
     * @param basis offset of the assignment that the plan started from
     * @param overridesPin whether it takes replicas off a broker that leaves
     */
    public record Target(PartitionId partition, long basis, List<Integer> replicas, boolean overridesPin) {}

    BalanceChanges(MetadataState state, Liveness liveness) {
        this.state = state;
        this.liveness = liveness;
    }

    public Outcome<SetBrokerStateResponse> setBrokerState(SetBrokerStateRequest request) {
        return new BrokerStates(state).set(request);
    }

    /**
     * Has the balancer work until its plan is empty.
     *
     * @param unpin whether to forget which placements users chose
     * @param planned the response if the request is accepted
     */
    public Outcome<RebalanceResponse> requestRebalance(boolean dryRun, boolean unpin, RebalanceResponse planned) {
        List<MachineRecord> records = new ArrayList<>(unpin ? Pins.unpinAll(state) : List.of());
        records.addAll(progress(true, state.balance.copying()));
        return Outcome.ofMany(dryRun ? List.of() : records, planned);
    }

    /** Starts the reassignments that are still valid; responds with their number. */
    public Outcome<Integer> start(List<Target> targets) {
        Reassignments reassignments = new Reassignments(state);
        boolean copies = false;
        for (Target target : targets) {
            TopicInfo topic = state.topicsById.get(target.partition().topicId());
            int partition = target.partition().partition();
            if (topic != null && isValid(target, topic.assignments().get(partition))) {
                copies |= !topic.assignments().get(partition).origin().containsAll(target.replicas());
                reassignments.retarget(topic, partition, target.replicas());
            }
        }
        // The throttle comes first, so that no leader starts to copy without it.
        List<MachineRecord> records =
                new ArrayList<>(progress(state.balance.requested(), copies || state.balance.copying()));
        records.addAll(reassignments.records());
        return Outcome.ofMany(records, reassignments.records().size());
    }

    private boolean isValid(Target target, Assignment now) {
        PartitionId id = target.partition();
        return now.offset() == target.basis()
                && (target.overridesPin() || !state.balance.isPinned(id.topicId(), id.partition()))
                && Assignment.without(target.replicas(), now.target()).stream().allMatch(this::isActive);
    }

    /** Notes that the requested rebalance is complete, that no move is left, or both; responds whether that is news. */
    public Outcome<Boolean> rest(boolean endsRequest, boolean endsCopying) {
        List<MachineRecord> records =
                progress(state.balance.requested() && !endsRequest, state.balance.copying() && !endsCopying);
        return new Outcome<>(records, !records.isEmpty());
    }

    private List<MachineRecord> progress(boolean requested, boolean copying) {
        return requested == state.balance.requested() && copying == state.balance.copying()
                ? List.of()
                : List.of(RecordType.encode(new ClusterRebalanceRecord(requested, copying)));
    }

    /**
     * Takes the next step for a broker that leaves: replaces it as a metadata voter, or else unregisters a decommissioned one. A
     * decommissioned voter that is alive keeps its vote until it has no replicas, so that cancelling is cheap until then.
     *
     * @param gone the brokers that have been down for too long
     * @param votes whether a broker still votes in the metadata group's Raft configuration
     * @return what was done, for the log
     */
    public Outcome<Optional<String>> retireOne(Set<Integer> gone, IntPredicate votes) {
        for (int broker : state.brokers.keySet()) {
            boolean leaving = state.balance.isLeaving(broker);
            boolean drained = leaving && hostsNothing(broker);
            if (state.metadataVoters.contains(broker)) {
                boolean lost = (leaving || gone.contains(broker)) && !liveness.isAlive(broker);
                Optional<List<Integer>> voters = drained || lost ? votersWithout(broker, drained) : Optional.empty();
                if (voters.isPresent()) {
                    return done(
                            MetadataVoters.record(voters.get()),
                            "Removing broker %d as a metadata voter; the voters become %s"
                                    .formatted(broker, voters.get()));
                }
            } else if (drained && !votes.test(broker)) {
                return done(
                        RecordType.encode(new ClusterBrokerRemovalRecord(broker)),
                        "Broker " + broker + " is decommissioned and no longer registered");
            }
        }
        return Outcome.read(Optional.empty());
    }

    /**
     * Spreads the metadata voters as planned, unless they have changed since, or one of the planned voters is down or not active.
     *
     * @return what was done, for the log
     */
    public Outcome<Optional<String>> replaceVoters(List<Integer> before, List<Integer> after) {
        boolean valid = state.metadataVoters.equals(before)
                && state.brokers.keySet().containsAll(before)
                && after.stream().allMatch(voter -> isActive(voter) && liveness.isAlive(voter));
        return valid
                ? done(
                        MetadataVoters.record(after),
                        "One rack has most of the metadata voters %s; the voters become %s".formatted(before, after))
                : Outcome.read(Optional.empty());
    }

    private static Outcome<Optional<String>> done(MachineRecord record, String description) {
        return new Outcome<>(List.of(record), Optional.of(description));
    }

    /** Prefers a successor in a rack that has few voters. Empty if there is none and the voters must not become fewer. */
    private Optional<List<Integer>> votersWithout(int broker, boolean mayShrink) {
        List<Integer> voters = new ArrayList<>(Assignment.without(state.metadataVoters, List.of(broker)));
        Optional<Integer> successor = state.brokers.keySet().stream()
                .filter(other -> !state.metadataVoters.contains(other) && isActive(other) && liveness.isAlive(other))
                .min(Comparator.comparingLong(other -> voters.stream()
                        .filter(voter -> BrokerStates.rack(state, voter).equals(BrokerStates.rack(state, other)))
                        .count()));
        successor.ifPresent(voters::add);
        return successor.isPresent() || (mayShrink && voters.size() >= MIN_VOTERS)
                ? Optional.of(voters.stream().sorted().toList())
                : Optional.empty();
    }

    private boolean isActive(int broker) {
        return state.brokers.containsKey(broker) && state.balance.stateOf(broker) == BrokerState.ACTIVE;
    }

    private boolean hostsNothing(int broker) {
        // The count is cheap, but leaves out the replicas of cancelled moves.
        return state.replicaCounts.replicas(broker) == 0
                && state.topicsByName.values().stream()
                        .flatMap(topic -> topic.assignments().stream())
                        .noneMatch(assignment -> assignment.isHostedBy(broker));
    }
}
