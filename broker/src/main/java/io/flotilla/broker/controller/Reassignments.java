package io.flotilla.broker.controller;

import io.flotilla.broker.controller.rules.Duplicates;
import io.flotilla.broker.controller.rules.EvenFactorPolicy;
import io.flotilla.broker.controller.rules.Refusal;
import io.flotilla.broker.controller.rules.TopicPolicy;
import io.flotilla.broker.coordinator.MachineRecord;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.metadata.Assignment;
import io.flotilla.broker.metadata.MetadataState;
import io.flotilla.broker.metadata.RecordType;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.model.Counts;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.AlterPartitionReassignmentsRequest;
import io.flotilla.wire.message.AlterPartitionReassignmentsResponse;
import io.flotilla.wire.message.AssignmentReachedRequest;
import io.flotilla.wire.message.AssignmentReachedResponse;
import io.flotilla.wire.message.ClusterAssignmentRecord;
import io.flotilla.wire.message.ClusterRecoveryRecord;
import io.flotilla.wire.message.ListPartitionReassignmentsRequest;
import io.flotilla.wire.message.ListPartitionReassignmentsResponse;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntUnaryOperator;

/**
 * Moves partitions to other brokers, and takes moves back (KIP-455). What is written here is the wish alone; the leader of each
 * partition fulfils it and reports. Made for one request.
 */
final class Reassignments {
    private final MetadataState state;
    private final EvenFactorPolicy evenFactors;
    private final TopicPolicy policy;
    private final Set<String> resized = new HashSet<>();
    private final List<MachineRecord> records = new ArrayList<>();
    private final Set<List<Object>> seen = new HashSet<>();

    Reassignments(MetadataState state) {
        this(state, EvenFactorPolicy.ACCEPT, TopicPolicy.NONE);
    }

    Reassignments(MetadataState state, EvenFactorPolicy evenFactors, TopicPolicy policy) {
        this.state = state;
        this.evenFactors = evenFactors;
        this.policy = policy;
    }

    Outcome<AlterPartitionReassignmentsResponse> alter(AlterPartitionReassignmentsRequest request) {
        List<AlterPartitionReassignmentsResponse.Topic> topics = new ArrayList<>();
        for (AlterPartitionReassignmentsRequest.Topic topic : request.topics()) {
            List<AlterPartitionReassignmentsResponse.Partition> partitions = new ArrayList<>();
            for (AlterPartitionReassignmentsRequest.Partition partition : topic.partitions()) {
                partitions.add(alterOrRefuse(topic.name(), partition, request.allowReplicationFactorChange()));
            }
            topics.add(new AlterPartitionReassignmentsResponse.Topic(topic.name(), partitions));
        }
        return new Outcome<>(
                records,
                AlterPartitionReassignmentsResponse.builder()
                        .allowReplicationFactorChange(request.allowReplicationFactorChange())
                        .errorMessage(null)
                        .responses(topics)
                        .build());
    }

    private AlterPartitionReassignmentsResponse.Partition alterOrRefuse(
            String name, AlterPartitionReassignmentsRequest.Partition asked, boolean mayResize) {
        int index = asked.partitionIndex();
        try {
            TopicInfo topic = find(name, index);
            if (!seen.add(List.of(name, index))) {
                throw Duplicates.refusal("partition " + name + "-" + index);
            }
            Assignment now = topic.assignments().get(index);
            if (asked.replicas() == null) {
                cancel(topic, index, now);
            } else {
                move(topic, index, now, asked.replicas(), mayResize);
            }
            // Also after a cancellation, or the balancer would start its move again.
            if (asked.replicas() == null || !onlyResizes(now.target(), asked.replicas())) {
                records.addAll(Pins.pin(state, topic.id(), index, 1));
            }
            return new AlterPartitionReassignmentsResponse.Partition(index, ErrorCode.NONE.code(), null);
        } catch (Refusal refusal) {
            return new AlterPartitionReassignmentsResponse.Partition(index, refusal.code(), refusal.getMessage());
        }
    }

    /** Adding or removing replicas is how tools change the replication factor; it does not choose a placement. */
    private static boolean onlyResizes(List<Integer> before, List<Integer> after) {
        return before.containsAll(after) != after.containsAll(before);
    }

    private TopicInfo find(String name, int partition) {
        TopicInfo topic = state.topicsByName.get(name);
        if (topic == null) {
            throw new Refusal(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "Topic '" + name + "' does not exist");
        }
        if (partition < 0 || partition >= topic.partitions()) {
            throw new Refusal(
                    ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                    "Topic '%s' has the partitions 0 to %d, not %d".formatted(name, topic.partitions() - 1, partition));
        }
        return topic;
    }

    private void cancel(TopicInfo topic, int partition, Assignment now) {
        if (!now.isReassigning()) {
            throw new Refusal(
                    ErrorCode.NO_REASSIGNMENT_IN_PROGRESS,
                    "No reassignment of %s-%d is in progress".formatted(topic.name(), partition));
        }
        checkStayingBrokers(topic, partition, now.origin().size());
        put(topic, partition, now, now.origin(), now.origin());
    }

    private void move(TopicInfo topic, int partition, Assignment now, List<Integer> target, boolean mayResize) {
        String problem = problem(target, now);
        if (problem != null) {
            throw new Refusal(
                    ErrorCode.INVALID_REPLICA_ASSIGNMENT,
                    "Replicas of %s-%d: %s".formatted(topic.name(), partition, problem));
        }
        if (!mayResize && target.size() != now.origin().size()) {
            throw new Refusal(
                    ErrorCode.INVALID_REPLICATION_FACTOR,
                    "%s-%d has %s; %d would change its replication factor, which the request forbids"
                            .formatted(
                                    topic.name(),
                                    partition,
                                    Counts.of(now.origin().size(), "replica"),
                                    target.size()));
        }
        checkStayingBrokers(topic, partition, target.size());
        if (target.size() != now.origin().size()) {
            evenFactors.check(target.size(), topic.internal());
            policy.checkReplicationFactor(topic, partition, target.size()).accept();
            if (target.size() == 2 && resized.add(topic.name())) {
                EvenFactorPolicy.warnOfTwo("Partition " + topic.name() + "-" + partition, target.size());
            }
        }
        put(topic, partition, now, now.origin(), target);
    }

    /** A decommission could never end if a partition had more replicas than brokers stay. */
    private void checkStayingBrokers(TopicInfo topic, int partition, int replicas) {
        List<Integer> staying = state.brokers.keySet().stream()
                .filter(broker -> !state.balance.isLeaving(broker))
                .toList();
        if (replicas > staying.size() && staying.size() < state.brokers.size()) {
            throw new Refusal(
                    ErrorCode.INVALID_REPLICA_ASSIGNMENT,
                    "%s-%d would have %d replicas, but a decommission leaves only the brokers %s. Add a broker or cancel the decommission first"
                            .formatted(topic.name(), partition, replicas, staying));
        }
    }

    /** Gives a partition the target that the balancer chose, also in the middle of a move. */
    void retarget(TopicInfo topic, int partition, List<Integer> target) {
        Assignment now = topic.assignments().get(partition);
        put(topic, partition, now, now.origin(), target);
    }

    /** The records of the changes so far. */
    List<MachineRecord> records() {
        return records;
    }

    /**
     * Raises the partitions of an internal topic, with replicas on the first of these brokers that have none.
     *
     * @param factor the number of replicas for a number of brokers
     */
    List<MachineRecord> addReplicas(TopicInfo topic, List<Integer> brokers, IntUnaryOperator factor) {
        for (int partition = 0; partition < topic.partitions(); partition++) {
            Assignment now = topic.assignments().get(partition);
            List<Integer> target = new ArrayList<>(now.target());
            List<Integer> candidates = Assignment.without(brokers, target);
            int missing = factor.applyAsInt(target.size() + candidates.size()) - target.size();
            for (int broker : candidates.subList(0, Math.max(0, missing))) {
                int count = target.size() + 1;
                // It is preferred as leader by its share of them.
                target.add(partition % count == count - 1 ? 0 : count - 1, broker);
            }
            if (missing > 0) {
                put(topic, partition, now, now.origin(), target);
            }
        }
        return records;
    }

    private String problem(List<Integer> replicas, Assignment now) {
        if (replicas.isEmpty()) {
            return "there must be at least one";
        }
        if (replicas.size() > PartitionPlanner.MAX_REPLICAS) {
            return "there can be at most %d, not %d".formatted(PartitionPlanner.MAX_REPLICAS, replicas.size());
        }
        if (new HashSet<>(replicas).size() != replicas.size()) {
            return replicas + " names a broker twice";
        }
        if (!state.brokers.keySet().containsAll(replicas)) {
            return "%s names a broker that is not registered; these are: %s"
                    .formatted(replicas, state.brokers.keySet());
        }
        List<Integer> added = Assignment.without(replicas, now.replicas());
        if (added.stream().anyMatch(state.balance::isLeaving)) {
            return replicas + " adds a broker that is being decommissioned";
        }
        if (added.stream()
                .map(state.featureSupport::get)
                .anyMatch(support -> support != null && support.isCordoned())) {
            return replicas + " adds a broker whose log directories are all cordoned";
        }
        return null;
    }

    /** Writes an assignment that leads from the origin to the target, unless it is the present one. */
    private void put(TopicInfo topic, int partition, Assignment now, List<Integer> origin, List<Integer> target) {
        List<Integer> replicas = new ArrayList<>(target);
        replicas.addAll(Assignment.without(origin, target));
        List<Integer> adding = Assignment.without(target, origin);
        List<Integer> removing = Assignment.without(origin, target);
        // Whoever was on the way in may be in the group already, and must not drop its data before it is out again.
        List<Integer> leaving = new ArrayList<>(now.leaving());
        leaving.addAll(now.adding());
        leaving.removeAll(replicas);
        if (!replicas.equals(now.replicas())
                || !adding.equals(now.adding())
                || !removing.equals(now.removing())
                || !leaving.equals(now.leaving())) {
            records.add(RecordType.encode(
                    new ClusterAssignmentRecord(topic.id(), partition, replicas, adding, removing, leaving)));
        }
    }

    /**
     * Ends a reassignment whose leader has reported that the Raft group consists of the target alone. What is reported although nobody
     * waits for it is written down as well: the record's offset tells that the group has gone on since.
     */
    Outcome<AssignmentReachedResponse> reached(AssignmentReachedRequest request) {
        TopicInfo topic = state.topicsById.get(request.topicId());
        int partition = request.partition();
        if (topic == null || partition < 0 || partition >= topic.partitions()) {
            return refused(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "There is no such partition any more");
        }
        Assignment now = topic.assignments().get(partition);
        if (request.recoveryTerm() != 0) {
            if (request.recoveryTerm() > now.recoveryTerm()) {
                records.add(
                        RecordType.encode(new ClusterRecoveryRecord(topic.id(), partition, request.recoveryTerm())));
            }
            return new Outcome<>(records, AssignmentReachedResponse.builder().build());
        }
        if (now.offset() != request.assignmentOffset()) {
            return refused(ErrorCode.INVALID_REQUEST, "The partition has got another assignment meanwhile");
        }
        if (!new TreeSet<>(now.target()).equals(new TreeSet<>(request.voters()))) {
            return refused(
                    ErrorCode.INVALID_REPLICA_ASSIGNMENT,
                    "The partition is to have the replicas %s, not %s".formatted(now.target(), request.voters()));
        }
        records.add(RecordType.encode(
                new ClusterAssignmentRecord(topic.id(), partition, now.target(), List.of(), List.of(), List.of())));
        return new Outcome<>(records, AssignmentReachedResponse.builder().build());
    }

    private static Outcome<AssignmentReachedResponse> refused(ErrorCode error, String message) {
        return Outcome.read(AssignmentReachedResponse.builder()
                .errorCode(error.code())
                .errorMessage(message)
                .build());
    }

    /** The reassignments under way, of all partitions or of those asked for. */
    Outcome<ListPartitionReassignmentsResponse> list(ListPartitionReassignmentsRequest request) {
        List<ListPartitionReassignmentsResponse.Topic> topics = new ArrayList<>();
        if (request.topics() == null) {
            state.topicsByName.values().forEach(topic -> addReassigning(topics, topic, allOf(topic)));
        } else {
            for (ListPartitionReassignmentsRequest.Topic asked : request.topics()) {
                TopicInfo topic = state.topicsByName.get(asked.name());
                if (topic != null) {
                    addReassigning(topics, topic, new TreeSet<>(asked.partitionIndexes()));
                }
            }
        }
        return Outcome.read(ListPartitionReassignmentsResponse.builder()
                .errorMessage(null)
                .topics(topics)
                .build());
    }

    private static List<Integer> allOf(TopicInfo topic) {
        List<Integer> partitions = new ArrayList<>();
        for (int partition = 0; partition < topic.partitions(); partition++) {
            partitions.add(partition);
        }
        return partitions;
    }

    private static void addReassigning(
            List<ListPartitionReassignmentsResponse.Topic> topics, TopicInfo topic, Collection<Integer> asked) {
        List<ListPartitionReassignmentsResponse.Partition> partitions = new ArrayList<>();
        for (int partition : asked) {
            boolean exists = partition >= 0 && partition < topic.partitions();
            Assignment assignment = exists ? topic.assignments().get(partition) : null;
            if (exists && assignment.isReassigning()) {
                partitions.add(new ListPartitionReassignmentsResponse.Partition(
                        partition, assignment.replicas(), assignment.adding(), assignment.removing()));
            }
        }
        if (!partitions.isEmpty()) {
            topics.add(new ListPartitionReassignmentsResponse.Topic(topic.name(), partitions));
        }
    }
}
