package io.flotilla.sim.objectstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.objectstore.generation.RestorePoint;
import io.flotilla.broker.objectstore.generation.RestorePoints;
import io.flotilla.broker.replica.Replica;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.log.remote.Origin;
import io.flotilla.sim.CalmCluster;
import io.flotilla.sim.workloads.ConfigRequests;
import io.flotilla.sim.workloads.TierWorkload;
import io.flotilla.sim.world.HeapAllocator;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.SimObjectStore;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DescribeBackupRequest;
import io.flotilla.wire.message.DescribeBackupResponse;
import io.flotilla.wire.message.IncrementalAlterConfigsRequest;
import io.flotilla.wire.message.IncrementalAlterConfigsResponse;
import io.flotilla.wire.message.RescueTopicRequest;
import io.flotilla.wire.message.RescueTopicResponse;
import io.flotilla.wire.message.VerifyBackupRequest;
import io.flotilla.wire.message.VerifyBackupResponse;
import io.flotilla.wire.record.RecordBatchBuilder;
import io.flotilla.wire.record.Records;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** A {@link CalmCluster} with one saved partition on broker 1, whose records have their offsets in their keys. */
final class SavedLog {
    static final String TIERED = "remote.storage.enable";
    static final String COPIED = "backup.enable";
    static final int SWEEP_MS = 2_000;

    /** A rewrite, its save and the sweep of the old object take at most this long. */
    static final int ERASURE_MS = 4 * SWEEP_MS;

    final CalmCluster cluster;
    final SimObjectStore store;
    final Origin origin;

    /** @param overrides of the brokers' properties, by default without merges and without an undo window */
    SavedLog(String setting, Map<String, String> overrides) {
        Map<String, String> properties = new HashMap<>(TierWorkload.PROPERTIES);
        properties.put("remote.storage.upload.interval.ms", "50");
        properties.put("remote.storage.backup.interval.ms", "50");
        properties.put("remote.storage.sweep.interval.ms", String.valueOf(SWEEP_MS));
        properties.put("remote.storage.object.bytes", "1000000");
        properties.put("remote.storage.merge.objects", "1");
        properties.put("remote.storage.delete.delay.ms", "0");
        properties.put("feature.auto.upgrade.enable", "true");
        properties.putAll(overrides);
        cluster = new CalmCluster(properties);
        store = cluster.addObjectStore();
        cluster.start(3);
        cluster.runUntil(() -> cluster.image(1).features().areHighest());
        cluster.createTopic("t", 1);
        configure(Map.of(setting, "true"));
        origin = new Origin(cluster.image(1).clusterId(), leader().id().topicId(), 0);
        cluster.run(1_000);
    }

    void configure(Map<String, String> settings) {
        alter(TierWorkload.setting("t", settings));
    }

    void pauseCleanup(boolean paused) {
        alter(ConfigRequests.allBrokers(Map.of("log.cleanup.paused", String.valueOf(paused))));
    }

    private void alter(IncrementalAlterConfigsRequest request) {
        assertThat(cluster.ask(
                        request,
                        IncrementalAlterConfigsResponse.class,
                        answer -> answer.responses().get(0).errorCode()))
                .isEqualTo(ErrorCode.NONE);
        cluster.run(500);
    }

    Replica leader() {
        return leader("t-0");
    }

    Replica leader(String partition) {
        cluster.runUntil(() -> cluster.leaderOf(partition) != 0);
        return cluster.broker(cluster.leaderOf(partition)).broker().replicas().all().stream()
                .filter(replica -> replica.name().equals(partition))
                .findAny()
                .orElseThrow();
    }

    /** Writes objects of one batch each. */
    void write(int objects, int recordsEach) {
        for (int i = 0; i < objects; i++) {
            Replica leader = leader();
            long end = leader.highWatermark() + recordsEach;
            try (RecordBatchBuilder builder = new RecordBatchBuilder(HeapAllocator.INSTANCE)) {
                LongStream.range(end - recordsEach, end)
                        .forEach(offset ->
                                builder.append(cluster.broker(1).process().millis(), key(offset), "value"));
                cluster.await(CompletableFuture.completedFuture(builder.build())
                        .thenComposeAsync(leader::append, leader.loop()));
            }
            cluster.runUntil(() -> saved().endOffset() == end);
        }
    }

    private static String key(long offset) {
        return "record-%04d".formatted(offset);
    }

    void trim(long offset) {
        trim(leader(), offset);
    }

    void trim(Replica leader, long offset) {
        leader.loop().execute(() -> leader.retention().deleteBelow(offset, Long.MAX_VALUE / 2, result -> {}));
        cluster.run(300);
    }

    /** Restarts broker 1 from a snapshot of its disk. */
    void restart(MemoryFileSystem snapshot) {
        SimBroker broker = cluster.broker(1);
        broker.kill();
        broker.disk().restore(snapshot);
        broker.start();
        cluster.runUntil(broker::isReady);
    }

    MemoryFileSystem snapshot() {
        return cluster.broker(1).disk().snapshot();
    }

    /** The keys of the objects whose bytes hold the record of an offset. */
    List<String> holders(long offset) {
        return store.objects().entrySet().stream()
                .filter(object -> new String(object.getValue(), StandardCharsets.ISO_8859_1).contains(key(offset)))
                .map(Map.Entry::getKey)
                .toList();
    }

    RestorePoint saved() {
        return store.inspect(objects -> new RestorePoints(objects).saved(origin));
    }

    /** The offsets of the records that a restore reads, which must be whole. */
    List<Long> savedOffsets() {
        RestorePoint point = saved();
        List<Long> offsets = new ArrayList<>();
        List<String> problems = store.inspect(objects -> new RestorePoints(objects)
                .read(point, batch -> Records.list(batch, 1 << 20).forEach(record -> offsets.add(record.offset()))));
        assertThat(problems).isEmpty();
        return offsets;
    }

    /** Restores the partition as topic {@code r}. */
    Replica rescue(boolean withDeleted) {
        var request = new RescueTopicRequest(
                "t", origin.clusterId(), origin.topicId(), "r", withDeleted, (short) 1, false, -1, -1, 0, 0, false);
        assertThat(cluster.ask(request, RescueTopicResponse.class, RescueTopicResponse::errorCode))
                .isEqualTo(ErrorCode.NONE);
        return leader("r-0");
    }

    VerifyBackupResponse verify(boolean onlyErasure) {
        var request = new VerifyBackupRequest(origin.topicId(), 0, 0, onlyErasure);
        VerifyBackupResponse response =
                cluster.await(cluster.call(1, request, 0, VerifyBackupResponse.class, answer -> answer));
        assertThat(response.errorMessage()).isNull();
        return response;
    }

    /** Why objects with deleted records stay. */
    List<String> reasons() {
        return verify(true).remnants().stream()
                .map(VerifyBackupResponse.Remnant::reason)
                .toList();
    }

    /** The kinds of all brokers' alerts, and their problems. */
    List<String> complaints() {
        return Stream.of(1, 2, 3).flatMap(this::complaintsOf).distinct().toList();
    }

    private Stream<String> complaintsOf(int broker) {
        DescribeBackupResponse status = cluster.await(cluster.call(
                broker, DescribeBackupRequest.builder().build(), 0, DescribeBackupResponse.class, answer -> answer));
        return Stream.of(
                        status.alerts().stream().map(DescribeBackupResponse.Alert::kind),
                        Stream.ofNullable(status.problem()),
                        status.partitions().stream().flatMap(partition -> Stream.ofNullable(partition.problem())))
                .flatMap(texts -> texts);
    }
}
