package io.flotilla.sim;

import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.check.Partition;
import io.flotilla.client.admin.ReplicaReports.Report;
import io.flotilla.client.explain.History;
import io.flotilla.client.explain.Recovery;
import io.flotilla.sim.cluster.SimCluster;
import io.flotilla.sim.ledger.Ledger;
import io.flotilla.sim.workloads.ConfigRequests;
import io.flotilla.sim.workloads.PlainRequests;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.SimNetwork;
import io.flotilla.sim.world.Subnet;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.AlterShareGroupOffsetsResponse;
import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.CreateTopicsResponse;
import io.flotilla.wire.message.DescribeReplicasRequest;
import io.flotilla.wire.message.DescribeReplicasResponse;
import io.flotilla.wire.message.DescribeSavedTopicRequest;
import io.flotilla.wire.message.DescribeSavedTopicResponse;
import io.flotilla.wire.message.FindCoordinatorRequest;
import io.flotilla.wire.message.FindCoordinatorResponse;
import io.flotilla.wire.message.ForceReplicaRequest;
import io.flotilla.wire.message.ForceReplicaResponse;
import io.flotilla.wire.message.OffsetCommitResponse;
import io.flotilla.wire.message.ReplicaCodes;
import io.flotilla.wire.message.RestoreTopicRequest;
import io.flotilla.wire.message.RestoreTopicResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/** The steps of the runbooks around a restore. */
@NullMarked
final class RestoreOperator extends ScriptedCluster {
    private static final int DEADLOCK_SECONDS = 10;

    private int waitedSeconds;

    RestoreOperator(SimNetwork network, SimCluster cluster) {
        this(network, cluster, Subnet.PRIMARY);
    }

    RestoreOperator(SimNetwork network, SimCluster cluster, Subnet subnet) {
        super(network, cluster, subnet);
    }

    void setUp(int replicas, Map<String, String> topicSettings) {
        heal();
        create(Ledger.topics(replicas), topic -> topicSettings);
        subscribe();
    }

    /** @param settings by the topic's name */
    void create(List<CreateTopicsRequest.Topic> topics, Function<String, Map<String, String>> settings) {
        call(
                cluster.broker(1),
                CreateTopicsRequest.builder()
                        .topics(topics)
                        .timeoutMs(TIMEOUT_MS)
                        .build(),
                CreateTopicsResponse.class);
        topics.forEach(topic -> configure(ConfigRequests.topic(topic.name(), settings.apply(topic.name()))));
    }

    /** Starts the groups and the queue at the end of their empty topics, as their first consumers would. */
    void subscribe() {
        configure(Ledger.QUEUE_SETTINGS);
        createCoordinators();
        for (Partition input : Ledger.FIRST_ENTRIES) {
            commit(Ledger.GROUP, input, 0);
            commit(Ledger.LAGGING_GROUP, input, 0);
        }
        seekQueue(0);
    }

    private void createCoordinators() {
        insist(
                FindCoordinatorRequest.builder()
                        .coordinatorKeys(List.of(Ledger.GROUP))
                        .build(),
                FindCoordinatorResponse.class,
                response -> response.coordinators().get(0).errorCode());
    }

    void resumeCleanup() {
        configure(ConfigRequests.allBrokers(Map.of("log.cleanup.paused", "false")));
    }

    /** Restores the ledger's topics and offsets from what a lost cluster saved, and returns the answer for each partition. */
    List<RestoreTopicResponse.Partition> restoreFromStore(MetadataImage lost) {
        configure(Ledger.QUEUE_SETTINGS);
        return restore(lost, Ledger.PARTITIONS);
    }

    /** Returns why a restore with default options would refuse for the sake of transactions. */
    List<String> checkRestore(MetadataImage lost, List<Partition> wanted) {
        return topicsOf(wanted).stream()
                .map(topic -> DescribeSavedTopicRequest.builder()
                        .clusterId(lost.clusterId())
                        .topicId(lost.topic(topic).id())
                        .checkCut(true)
                        .build())
                .map(request ->
                        insist(request, DescribeSavedTopicResponse.class, DescribeSavedTopicResponse::errorCode))
                .map(DescribeSavedTopicResponse::cutProblem)
                .filter(problem -> !problem.isEmpty())
                .toList();
    }

    private static List<String> topicsOf(List<Partition> partitions) {
        return partitions.stream().map(Partition::topic).distinct().toList();
    }

    /** Restores topics and their groups' offsets, and returns the answer for each partition. */
    List<RestoreTopicResponse.Partition> restore(MetadataImage lost, List<Partition> wanted) {
        createCoordinators();
        List<RestoreTopicResponse.Partition> partitions = new ArrayList<>();
        for (String topic : topicsOf(wanted)) {
            var request = RestoreTopicRequest.builder()
                    .atCut(true)
                    .name(topic)
                    .clusterId(lost.clusterId())
                    .topicId(lost.topic(topic).id())
                    .withShareGroups(true)
                    .build();
            RestoreTopicResponse restored =
                    insist(request, RestoreTopicResponse.class, RestoreTopicResponse::errorCode);
            partitions.addAll(restored.partitions());
            for (RestoreTopicResponse.Offset each : restored.offsets()) {
                if (each.shared()) {
                    seekQueue(each.offset());
                } else {
                    commit(each.group(), new Partition(topic, each.partition()), each.offset());
                }
            }
        }
        return partitions;
    }

    private void commit(String group, Partition input, long offset) {
        insist(
                PlainRequests.commit(group, input, offset),
                OffsetCommitResponse.class,
                response -> response.topics().get(0).partitions().get(0).errorCode());
    }

    private void seekQueue(long offset) {
        insist(
                PlainRequests.seekQueue(Ledger.QUEUE, Ledger.RESULTS, offset),
                AlterShareGroupOffsetsResponse.class,
                response -> response.errorCode() != 0
                        ? response.errorCode()
                        : response.responses().get(0).partitions().get(0).errorCode());
    }

    void stop(List<SimBroker> brokers) {
        brokers.forEach(SimBroker::stopAtOnce);
        await(() -> brokers.stream().noneMatch(SimBroker::isRunning), "the brokers do not stop");
    }

    /**
     * Heals a cluster that may need {@code partition recover --all}.
     *
     * @param choice picks from diverging histories, which come the latest first
     */
    void healByHand(Function<List<History>, History> choice) {
        waitedSeconds = 0;
        heal(() -> {
            if (++waitedSeconds % DEADLOCK_SECONDS == 0) {
                recoverAll(choice);
            }
        });
    }

    private void recoverAll(Function<List<History>, History> choice) {
        SortedMap<Integer, Report> reports = new TreeMap<>();
        for (SimBroker broker : cluster.all()) {
            var response = call(
                    broker, DescribeReplicasRequest.builder().topics(null).build(), DescribeReplicasResponse.class);
            if (response == null) {
                return;
            }
            reports.put(broker.id(), new Report.Answered(response));
        }
        List<Recovery> needed = Recovery.needed(reports);
        for (int i = 0; i < needed.size(); i++) {
            Recovery shown = needed.get(i);
            recover(
                    shown.needsChoice()
                            ? Recovery.needed(
                                            reports,
                                            choice.apply(shown.histories()).brokers())
                                    .get(i)
                            : shown);
        }
    }

    private void recover(Recovery recovery) {
        var chosen = recovery.chosen();
        if (chosen == null) {
            return;
        }
        world.note("the operator recovers " + recovery.name() + " from broker " + recovery.survivor());
        if (!recovery.keepsLeader()) {
            cluster.oracle().rebase(new PartitionId(chosen.topicId(), chosen.partition()), chosen.commitIndex());
        }
        if (recovery.keepsLeader() || force(recovery.survivor(), chosen, chosen.term(), recovery.highestTerm())) {
            recovery.rolledBack().forEach((broker, replica) -> force(broker, replica, ReplicaCodes.YIELD_TERM, 0));
        }
    }

    private boolean force(int broker, DescribeReplicasResponse.Replica seen, int term, int highestTerm) {
        var request = new ForceReplicaRequest(seen.topicId(), seen.partition(), term, seen.lastIndex(), highestTerm);
        var response = call(cluster.broker(broker), request, ForceReplicaResponse.class);
        return response != null && response.errorCode() == ErrorCode.NONE.code();
    }
}
