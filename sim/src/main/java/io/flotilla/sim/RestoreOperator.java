package io.flotilla.sim;

import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.check.Partition;
import io.flotilla.client.admin.ReplicaReports.Report;
import io.flotilla.client.explain.History;
import io.flotilla.client.explain.Recovery;
import io.flotilla.sim.TimeWorkload.Entry;
import io.flotilla.sim.cluster.Health;
import io.flotilla.sim.cluster.SimCluster;
import io.flotilla.sim.ledger.Ledger;
import io.flotilla.sim.workloads.ConfigRequests;
import io.flotilla.sim.workloads.PlainRequests;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.SimNetwork;
import io.flotilla.sim.world.SimulationFailure;
import io.flotilla.sim.world.Subnet;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.AlterShareGroupOffsetsResponse;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.CreateTopicsResponse;
import io.flotilla.wire.message.DeleteTopicsRequest;
import io.flotilla.wire.message.DeleteTopicsResponse;
import io.flotilla.wire.message.DescribeReplicasRequest;
import io.flotilla.wire.message.DescribeReplicasResponse;
import io.flotilla.wire.message.DescribeSavedTopicRequest;
import io.flotilla.wire.message.DescribeSavedTopicResponse;
import io.flotilla.wire.message.FetchRequest;
import io.flotilla.wire.message.FetchResponse;
import io.flotilla.wire.message.FindCoordinatorRequest;
import io.flotilla.wire.message.FindCoordinatorResponse;
import io.flotilla.wire.message.ForceReplicaRequest;
import io.flotilla.wire.message.ForceReplicaResponse;
import io.flotilla.wire.message.OffsetCommitResponse;
import io.flotilla.wire.message.ReplicaCodes;
import io.flotilla.wire.message.RestoreTopicRequest;
import io.flotilla.wire.message.RestoreTopicResponse;
import io.flotilla.wire.record.BatchCursor;
import io.flotilla.wire.record.RecordBatch;
import io.flotilla.wire.record.Records;
import io.flotilla.wire.record.TransactionMarker;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.NullMarked;

/** The steps of the runbooks around a restore. */
@NullMarked
final class RestoreOperator extends ScriptedCluster {
    private static final int DEADLOCK_SECONDS = 10;

    private record Progress(long nextOffset, long highWatermark) {}

    private final Health health;
    private int waitedSeconds;

    RestoreOperator(SimNetwork network, SimCluster cluster) {
        this(network, cluster, Subnet.PRIMARY);
    }

    RestoreOperator(SimNetwork network, SimCluster cluster, Subnet subnet) {
        super(network, cluster, subnet);
        this.health = new Health(cluster, network);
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

    /** Creates a topic on all brokers, whatever faults come between, and returns its id. */
    UUID create(String name, int partitions, Map<String, String> settings) {
        var topic = CreateTopicsRequest.Topic.builder()
                .name(name)
                .numPartitions(partitions)
                .replicationFactor((short) cluster.size())
                .configs(settings.entrySet().stream()
                        .map(each -> new CreateTopicsRequest.Config(each.getKey(), each.getValue()))
                        .toList())
                .build();
        insist(
                CreateTopicsRequest.builder()
                        .topics(List.of(topic))
                        .timeoutMs(TIMEOUT_MS)
                        .build(),
                CreateTopicsResponse.class,
                response -> unless(
                        ErrorCode.TOPIC_ALREADY_EXISTS,
                        response.topics().getFirst().errorCode()));
        return topicId(name);
    }

    void delete(String name) {
        var topic = new DeleteTopicsRequest.Topic(null, topicId(name));
        insist(
                DeleteTopicsRequest.builder()
                        .topics(List.of(topic))
                        .timeoutMs(TIMEOUT_MS)
                        .build(),
                DeleteTopicsResponse.class,
                response -> unless(
                        ErrorCode.UNKNOWN_TOPIC_ID,
                        response.responses().getFirst().errorCode()));
        await(
                () -> cluster.running().size() == cluster.size()
                        && cluster.running().stream()
                                .allMatch(broker -> broker.broker().image().offset() > 0
                                        && broker.broker().image().isDeleted(topic.topicId())),
                "the topic stays");
    }

    private UUID topicId(String name) {
        await(() -> newestImage().topic(name) != null, "the topic does not appear");
        return Objects.requireNonNull(newestImage().topic(name)).id();
    }

    /** Of the running brokers. */
    MetadataImage newestImage() {
        return cluster.running().stream()
                .map(broker -> broker.broker().image())
                .max(Comparator.comparingLong(MetadataImage::offset))
                .orElse(MetadataImage.EMPTY);
    }

    /** Counts the error with which a broker answers a repeated request as none. */
    static int unless(ErrorCode harmless, short errorCode) {
        return errorCode == harmless.code() ? ErrorCode.NONE.code() : errorCode;
    }

    /** Like {@link #insist}, but takes a refusal for an answer. */
    <R extends ApiMessage> R ask(ApiMessage request, Class<R> type, Function<R, Short> errorOf) {
        return insist(request, type, response -> unless(ErrorCode.INVALID_REQUEST, errorOf.apply(response)));
    }

    /** Like {@link #insist}, at a partition's leader. */
    <R extends ApiMessage> R insistAt(
            Partition partition, Supplier<ApiMessage> request, Class<R> type, ToIntFunction<R> errorOf) {
        R response = null;
        for (int attempt = 0; attempt < 50 * Simulation.PATIENCE_SECONDS; attempt++) {
            Health.Leader leader = health.leader(partition);
            response = leader == null ? null : call(leader.broker(), request.get(), type);
            if (response != null && errorOf.applyAsInt(response) == ErrorCode.NONE.code()) {
                return response;
            }
            pass(20);
        }
        throw new SimulationFailure("a request for " + partition + " keeps failing: " + response, null);
    }

    /** Returns -1 without a leader. */
    long highWatermark(Partition partition) {
        Health.Leader leader = health.leader(partition);
        return leader == null ? -1 : leader.replica().highWatermark();
    }

    /** Reads a partition to its end, as a consumer with {@code read_committed} does. */
    List<Entry> readCommitted(Partition partition, long fromOffset) {
        UUID topicId = topicId(partition.topic());
        List<Entry> entries = new ArrayList<>();
        long next = fromOffset;
        for (int reads = 0; reads < 100 * Simulation.PATIENCE_SECONDS; reads++) {
            long from = next;
            var request = FetchRequest.builder()
                    .isolationLevel((byte) 1)
                    .maxBytes(1 << 20)
                    .topics(PlainRequests.fetch(topicId, partition, from).topics())
                    .build();
            Health.Leader leader = health.leader(partition);
            Progress progress = leader == null
                    ? null
                    : call(leader.broker(), request, FetchResponse.class, response -> {
                        FetchResponse.Partition read = PlainRequests.fetched(response);
                        return read == null
                                ? null
                                : new Progress(addCommitted(read, from, entries), read.highWatermark());
                    });
            if (progress != null && progress.nextOffset() >= progress.highWatermark()) {
                return entries;
            }
            next = progress == null ? from : progress.nextOffset();
            pass(10);
        }
        throw new SimulationFailure("the records of " + partition + " do not end", null);
    }

    /** Returns the next offset to read. */
    private static long addCommitted(FetchResponse.Partition read, long fromOffset, List<Entry> entries) {
        var aborted = new ArrayList<>(Objects.requireNonNullElse(read.abortedTransactions(), List.of()));
        Set<Long> aborting = new HashSet<>();
        long next = fromOffset;
        BatchCursor cursor = new BatchCursor().wrap(Objects.requireNonNullElse(read.records(), Unpooled.EMPTY_BUFFER));
        while (cursor.next() == BatchCursor.Step.BATCH) {
            RecordBatch batch = cursor.batch();
            next = batch.nextOffset();
            aborted.stream()
                    .filter(each -> each.firstOffset() < batch.nextOffset())
                    .forEach(each -> aborting.add(each.producerId()));
            aborted.removeIf(each -> each.firstOffset() < batch.nextOffset());
            if (TransactionMarker.is(batch)) {
                aborting.remove(batch.producerId());
            } else if (!batch.isControl() && !(batch.isTransactional() && aborting.contains(batch.producerId()))) {
                Records.list(batch, 1 << 20).stream()
                        .filter(record -> record.offset() >= fromOffset)
                        .forEach(record -> entries.add(new Entry(
                                record.offset(), Objects.requireNonNull(record.keyText()), record.valueText())));
            }
        }
        return next;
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

    void createCoordinators() {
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

    void commit(String group, Partition input, long offset) {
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
