package io.flotilla.sim.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.metadata.ConfigResource;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.Replica;
import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.sim.CalmCluster;
import io.flotilla.sim.Seeds;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.StopReason;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.AlterPartitionReassignmentsRequest;
import io.flotilla.wire.message.AlterPartitionReassignmentsResponse;
import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.CreateTopicsResponse;
import io.flotilla.wire.message.DeleteTopicsRequest;
import io.flotilla.wire.message.DeleteTopicsResponse;
import io.flotilla.wire.message.ForceReplicaRequest;
import io.flotilla.wire.message.ForceReplicaResponse;
import io.flotilla.wire.message.IncrementalAlterConfigsRequest;
import io.flotilla.wire.message.IncrementalAlterConfigsResponse;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Whole brokers whose metadata log is snapshotted and dropped. */
@Tag("ci")
class MetadataSnapshotsTest {
    private static final Path DATA = Path.of("/data");
    private static final Path LOG = DATA.resolve("__cluster_metadata-0");
    /** Also limits a batch. */
    private static final int SEGMENT_BYTES = 16_384;

    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    private final CalmCluster cluster = new CalmCluster(Map.of(
            "log.segment.bytes",
            String.valueOf(SEGMENT_BYTES),
            "metadata.log.max.record.bytes.between.snapshots",
            "8192",
            "log.redo.journal.bytes",
            "0"));
    private int changes;

    @Test
    void diskUseDoesNotGrowWithHistoryAndTheClusterRestartsFromTheSnapshot() throws IOException {
        start();
        for (int round = 0; round < 10; round++) {
            changeUntilDropped();
        }
        cluster.run(2_000);
        for (int id = 1; id <= 3; id++) {
            assertThat(bytesOfLog(id)).isLessThan(4 * SEGMENT_BYTES);
        }
        MetadataImage before = cluster.image(3);
        IntStream.rangeClosed(1, 3).forEach(id -> cluster.broker(id).losePower());
        IntStream.rangeClosed(1, 3).forEach(id -> cluster.broker(id).start());
        awaitEqualImages(1, 2, 3);
        assertThat(cluster.image(1).clusterId()).isEqualTo(before.clusterId());
        assertThat(cluster.image(1).topics()).containsExactlyElementsOf(before.topics());
        cluster.runUntil(() -> create("kept") == ErrorCode.TOPIC_ALREADY_EXISTS);
    }

    @Test
    void aNewControllerLoadsASnapshotThatTakesSeveralSteps() {
        start();
        for (int i = 0; i < 22; i++) {
            var configs = IntStream.range(100 * i, 100 * i + 100)
                    .mapToObj(group -> new IncrementalAlterConfigsRequest.Resource(
                            ConfigResource.GROUP,
                            "g" + group,
                            List.of(new IncrementalAlterConfigsRequest.Config(
                                    "share.auto.offset.reset", (byte) 0, "earliest"))))
                    .toList();
            assertThat(cluster.ask(
                            new IncrementalAlterConfigsRequest(configs, false),
                            IncrementalAlterConfigsResponse.class,
                            response -> response.responses().get(0).errorCode()))
                    .isEqualTo(ErrorCode.NONE);
        }
        changeUntilDropped();
        IntStream.rangeClosed(1, 3).forEach(id -> cluster.broker(id).losePower());
        IntStream.rangeClosed(1, 3).forEach(id -> cluster.broker(id).start());
        awaitEqualImages(1, 2, 3);

        cluster.runUntil(() -> create("kept") == ErrorCode.TOPIC_ALREADY_EXISTS);
    }

    @Test
    void aNewBrokerAndAWipedOneJoin() {
        start();
        changeUntilDropped();
        cluster.add(CalmCluster.VOTERS);
        cluster.broker(1).kill();
        cluster.broker(1).disk().replace();
        cluster.broker(1).start();
        awaitEqualImages(1, 2, 3, 4);
        assertThat(cluster.image(4).topic("kept")).isNotNull();
        cluster.runUntil(() -> metadata(1).group().core().isFullMember());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aBrokerThatWasAwayDeletesWhatWasDeletedAndKeepsTheRest(boolean keepsRunning) throws IOException {
        start();
        assertThat(create("again")).isEqualTo(ErrorCode.NONE);
        assertThat(create("gone")).isEqualTo(ErrorCode.NONE);
        cluster.run(1_000);
        PartitionId old = partitionOf("again");
        Path marker = DATA.resolve("kept-0").resolve("marker");
        SmallFiles.replace(cluster.broker(1).disk().files(), marker, "here");
        if (keepsRunning) {
            isolate(1);
        } else {
            cluster.broker(1).kill();
        }
        awaitLeaderOtherThan(1);
        delete("gone");
        delete("again");
        assertThat(create("again")).isEqualTo(ErrorCode.NONE);
        changeUntilDropped();

        cluster.network.unblockAll();
        cluster.broker(1).start();
        awaitEqualImages(1, 2, 3);
        cluster.runUntil(() -> cluster.broker(1).broker().replicas().get(partitionOf("again")) != null);
        assertThat(cluster.broker(1).broker().replicas().get(old)).isNull();
        assertThat(cluster.broker(1).disk().files().list(DATA))
                .noneMatch(name -> name.equals("gone-0") || name.endsWith("-stray"));
        assertThat(cluster.broker(1).disk().files().exists(marker)).isTrue();
    }

    @Test
    void aLeaderThatFailsInTheMiddleOfASnapshotDropsNothing() {
        start();
        addLargeTopics();
        cluster.run(2_000);
        int leader = cluster.leaderOf("__cluster_metadata-0");
        List<SimBroker> followers = List.of(cluster.broker(leader % 3 + 1), cluster.broker((leader + 1) % 3 + 1));
        long start = metadata(leader).logStartOffset();
        long firstPart = changeUntilASnapshotIsAppended(leader);
        long end = metadata(leader).logEndOffset();
        followers.forEach(follower -> follower.disk().crashAtOperation(12, follower::kill));
        cluster.runUntil(() -> followers.stream().noneMatch(SimBroker::isRunning));
        assertThat(metadata(leader).logStartOffset()).isEqualTo(start);
        cluster.broker(leader).kill();
        followers.forEach(SimBroker::start);
        int next = awaitLeaderOtherThan(leader);
        long survived = metadata(next).logEndOffset();
        assertThat(survived).as("only some parts survived").isBetween(firstPart + 1, end - 1);

        cluster.runUntil(() -> metadata(next).logStartOffset() > start);
        assertThat(metadata(next).logStartOffset()).as("a new snapshot").isGreaterThanOrEqualTo(survived);
        cluster.broker(leader).start();
        cluster.add(CalmCluster.VOTERS);
        awaitEqualImages(1, 2, 3, 4);
    }

    @Test
    void aCorruptLogThatThePeersHaveDroppedIsCopiedAgain() throws IOException {
        start();
        cluster.run(2_000);
        cluster.broker(1).kill();
        corruptLog(1);
        awaitLeaderOtherThan(1);
        changeUntilDropped();
        cluster.broker(1).start();
        awaitEqualImages(1, 2, 3);
        assertThat(cluster.broker(1).disk().files().list(DATA))
                .anyMatch(name -> name.startsWith("__cluster_metadata") && name.endsWith("-stray"));
    }

    /** After a clean stop the log opens unchecked, and the peers answer the repair before they have a leader. */
    @Test
    void anOpenLogDropsCorruptionThatThePeersHaveDropped() throws IOException {
        start();
        cluster.run(2_000);
        cluster.broker(1).stop();
        cluster.runUntil(() -> !cluster.broker(1).isRunning());
        MemoryFileSystem corrupt = cluster.broker(1).disk().copy();
        corrupt.flip(LOG.resolve("00000000000000000000.log"), 300, 1);
        cluster.broker(1).disk().restoreDamaged(corrupt, false);
        awaitLeaderOtherThan(1);
        changeUntilDropped();
        cluster.run(2_000);
        IntStream.of(2, 3).forEach(id -> cluster.broker(id).kill());
        IntStream.of(2, 3).forEach(id -> cluster.broker(id).start());
        cluster.run(20);

        cluster.broker(1).setDiskDelay(2_000_000);
        cluster.broker(1).start();
        cluster.runUntil(() -> metadata(1) != null && metadata(1).isRepairing());

        awaitEqualImages(1, 2, 3);
        cluster.runUntil(() -> !metadata(1).isRepairing());
        assertThat(metadata(1).isFailed()).isFalse();
    }

    @Test
    void aCorruptLogWaitsForTheCurrentVotersAndNotForTheConfiguredOnes() throws IOException {
        start();
        SimBroker learner = cluster.add(CalmCluster.VOTERS);
        SimBroker corrupt = cluster.add(CalmCluster.VOTERS + ",4@10.0.0.4:9092,6@10.0.0.6:9092");
        awaitEqualImages(learner.id(), corrupt.id());
        cluster.run(2_000);
        corrupt.kill();
        corruptLog(corrupt.id());
        changeUntilDropped();
        cluster.broker(2).kill();
        corrupt.start();
        cluster.run(5_000);
        assertThat(corrupt.disk().files().list(DATA)).noneMatch(name -> name.endsWith("-stray"));
        cluster.broker(2).start();
        awaitEqualImages(corrupt.id());
    }

    @Test
    void anUnsafeRecoveryRefusesAReplicaThatHasOnlyPartOfTheSnapshot() {
        start();
        cluster.broker(1).kill();
        awaitLeaderOtherThan(1);
        changeUntilDropped();
        cluster.broker(1).start();
        cluster.runUntil(() -> metadata(1) != null && metadata(1).logStartOffset() > 0);
        isolate(1);
        cluster.run(10_000);
        assertThat(forceMetadata(1)).contains("snapshot");
    }

    /** The recovery loses a move from broker 2 to broker 1. A snapshot hides from both where their history has ended. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void brokersThatMissAnUnsafeRecoveryAndASnapshotDeleteNothingAndPresumeNothing(boolean keepRunning)
            throws IOException {
        cluster.start(3);
        assertThat(create("kept", List.of(3))).isEqualTo(ErrorCode.NONE);
        assertThat(create("moved", List.of(2))).isEqualTo(ErrorCode.NONE);
        cluster.run(1_000);
        PartitionId moved = partitionOf("moved");
        isolate(3);
        int leader = awaitLeaderOtherThan(3);
        cluster.run(2_000);
        var target = new AlterPartitionReassignmentsRequest.Partition(0, List.of(1));
        var move = AlterPartitionReassignmentsRequest.builder()
                .timeoutMs(5_000)
                .topics(List.of(new AlterPartitionReassignmentsRequest.Topic("moved", List.of(target))))
                .build();
        cluster.await(cluster.call(leader, move, 0, AlterPartitionReassignmentsResponse.class, answer -> true));
        cluster.runUntil(() -> cluster.broker(2).broker().replicas().get(moved) == null);
        cluster.run(2_000);
        if (!keepRunning) {
            cluster.broker(1).kill();
            cluster.broker(2).kill();
        }
        cluster.run(10_000);
        assertThat(forceMetadata(3)).isNull();
        changeUntilDropped();

        cluster.network.unblockAll();
        List<SimBroker> old = List.of(cluster.broker(1), cluster.broker(2));
        // A broker that starts with superseded metadata stops by itself.
        old.forEach(broker -> broker.expectStop(StopReason.SUPERSEDED_METADATA));
        old.forEach(SimBroker::start);
        old.forEach(this::restartOnceSuperseded);
        cluster.runUntil(() -> IntStream.of(1, 2)
                .allMatch(id -> cluster.image(id).offset() == cluster.image(3).offset()));
        cluster.run(5_000);
        assertThat(cluster.broker(1).disk().files().list(DATA))
                .as("the only copy")
                .anyMatch(name -> name.startsWith("moved-0") && name.endsWith("-stray"));
        assertThat(cluster.broker(2).broker().replicas().get(moved).isLeading())
                .as("an empty replica leads")
                .isFalse();
    }

    private void restartOnceSuperseded(SimBroker broker) {
        cluster.runUntil(() -> !broker.isRunning()
                || (metadata(broker.id()) != null && metadata(broker.id()).isFailed()));
        if (broker.isRunning()) {
            broker.stop();
            cluster.runUntil(() -> !broker.isRunning());
        }
        broker.start();
    }

    /** Returns why a broker refuses to continue the metadata alone, or null. */
    private String forceMetadata(int broker) {
        ForceReplicaRequest force = ForceReplicaRequest.builder()
                .topicId(PartitionId.METADATA.topicId())
                .term(metadata(broker).term())
                .lastIndex(metadata(broker).group().core().lastIndex())
                .build();
        return cluster.await(
                cluster.call(broker, force, 0, ForceReplicaResponse.class, ForceReplicaResponse::errorMessage));
    }

    private void start() {
        cluster.start(3);
        assertThat(create("kept")).isEqualTo(ErrorCode.NONE);
    }

    private void corruptLog(int broker) throws IOException {
        Path segment = LOG.resolve("00000000000000000000.log");
        byte[] bytes = SmallFiles.read(cluster.broker(broker).disk().files(), segment);
        bytes[bytes.length / 2] ^= 1;
        SmallFiles.write(cluster.broker(broker).disk().files(), segment, ByteBuffer.wrap(bytes));
    }

    private Replica metadata(int broker) {
        return cluster.broker(broker).broker().replicas().metadata();
    }

    private PartitionId partitionOf(String topic) {
        UUID id = cluster.image(3).topic(topic).id();
        return new PartitionId(id, 0);
    }

    private void isolate(int broker) {
        for (int id = 1; id <= 3; id++) {
            cluster.network.block(SimBroker.host(broker), SimBroker.host(id));
            cluster.network.block(SimBroker.host(id), SimBroker.host(broker));
        }
    }

    private int awaitLeaderOtherThan(int broker) {
        int[] others = IntStream.rangeClosed(1, 3).filter(id -> id != broker).toArray();
        IntPredicate leads = id -> metadata(id) != null && metadata(id).isLeading();
        cluster.runUntil(() -> IntStream.of(others).anyMatch(leads));
        return IntStream.of(others).filter(leads).findFirst().orElseThrow();
    }

    private void awaitEqualImages(int... brokers) {
        cluster.runUntil(() ->
                IntStream.of(brokers).allMatch(id -> cluster.broker(id).isReady())
                        && IntStream.of(brokers)
                                .allMatch(id -> cluster.image(id).offset()
                                        == cluster.image(3).offset()));
        for (int id : brokers) {
            assertThat(cluster.image(id))
                    .usingRecursiveComparison()
                    .ignoringFields("topicHistory")
                    .isEqualTo(cluster.image(3));
        }
    }

    /** Changes a setting until broker 3 has dropped all that its log holds now, and a segment more. */
    private void changeUntilDropped() {
        long end = metadata(3).log().lastIndex() + SEGMENT_BYTES / 64;
        cluster.runUntil(() -> {
            change();
            return metadata(3).log().firstIndex() > end;
        });
    }

    /** Returns the offset of the snapshot's first part, at the moment when only the leader has it. */
    private long changeUntilASnapshotIsAppended(int leader) {
        for (int i = 0; i < 10_000; i++) {
            var answer = cluster.call(3, nextChange(), 1, IncrementalAlterConfigsResponse.class, response -> true);
            long[] ends = {metadata(leader).logEndOffset(), 0};
            cluster.runUntil(() -> {
                ends[1] = ends[0];
                ends[0] = metadata(leader).logEndOffset();
                return answer.isDone() || ends[0] > ends[1] + 1;
            });
            if (ends[0] > ends[1] + 1) {
                return ends[1];
            }
        }
        throw new AssertionError("no snapshot was written");
    }

    private void change() {
        assertThat(cluster.ask(
                        nextChange(),
                        IncrementalAlterConfigsResponse.class,
                        answer -> answer.responses().get(0).errorCode()))
                .isEqualTo(ErrorCode.NONE);
    }

    private IncrementalAlterConfigsRequest nextChange() {
        var config = new IncrementalAlterConfigsRequest.Config("retention.ms", (byte) 0, "1000000" + ++changes);
        return IncrementalAlterConfigsRequest.builder()
                .resources(List.of(new IncrementalAlterConfigsRequest.Resource((byte) 2, "kept", List.of(config))))
                .build();
    }

    /** Makes the image larger than several batches. */
    private void addLargeTopics() {
        String replicas = IntStream.range(0, 1_500).mapToObj(i -> i + ":1").collect(Collectors.joining(","));
        for (int i = 0; i < 6; i++) {
            var config = new CreateTopicsRequest.Config("leader.replication.throttled.replicas", replicas);
            assertThat(create("large" + i, config)).isEqualTo(ErrorCode.NONE);
        }
    }

    private ErrorCode create(String topic, CreateTopicsRequest.Config... configs) {
        return create(topic, List.of(2, 3, 1), configs);
    }

    private ErrorCode create(String topic, List<Integer> replicas, CreateTopicsRequest.Config... configs) {
        CreateTopicsRequest request = CreateTopicsRequest.builder()
                .topics(List.of(CreateTopicsRequest.Topic.builder()
                        .name(topic)
                        .numPartitions(-1)
                        .replicationFactor((short) -1)
                        .assignments(List.of(new CreateTopicsRequest.Assignment(0, replicas)))
                        .configs(List.of(configs))
                        .build()))
                .timeoutMs(5_000)
                .build();
        return cluster.await(cluster.call(
                3,
                request,
                7,
                CreateTopicsResponse.class,
                answer -> answer == null
                        ? ErrorCode.NETWORK_EXCEPTION
                        : ErrorCode.of(answer.topics().get(0).errorCode())));
    }

    private void delete(String topic) {
        DeleteTopicsRequest request = DeleteTopicsRequest.builder()
                .topics(List.of(DeleteTopicsRequest.Topic.builder().name(topic).build()))
                .timeoutMs(5_000)
                .build();
        assertThat(cluster.ask(
                        request,
                        DeleteTopicsResponse.class,
                        answer -> answer.responses().get(0).errorCode()))
                .isEqualTo(ErrorCode.NONE);
    }

    private long bytesOfLog(int broker) throws IOException {
        long bytes = 0;
        for (String name : cluster.broker(broker).disk().files().list(LOG)) {
            bytes += SmallFiles.read(cluster.broker(broker).disk().files(), LOG.resolve(name)).length;
        }
        return bytes;
    }
}
