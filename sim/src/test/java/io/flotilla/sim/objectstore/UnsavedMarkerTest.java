package io.flotilla.sim.objectstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.objectstore.backup.OffsetFolders;
import io.flotilla.broker.objectstore.backup.Superseded;
import io.flotilla.broker.objectstore.generation.RestorePoints;
import io.flotilla.check.History;
import io.flotilla.check.Partition;
import io.flotilla.log.remote.Origin;
import io.flotilla.sim.CalmCluster;
import io.flotilla.sim.Seeds;
import io.flotilla.sim.txn.TransactionCluster;
import io.flotilla.sim.workloads.ConfigRequests;
import io.flotilla.sim.workloads.Directory;
import io.flotilla.sim.workloads.PlainRequests;
import io.flotilla.sim.workloads.TierWorkload;
import io.flotilla.sim.workloads.transactions.TransactionalBatches.Write;
import io.flotilla.sim.workloads.transactions.TransactionalProducer;
import io.flotilla.sim.workloads.transactions.TransactionalProducer.Protocol;
import io.flotilla.sim.workloads.transactions.TransactionalProducer.Settings;
import io.flotilla.sim.workloads.transactions.TransactionalProducer.Status;
import io.flotilla.sim.world.SimClient;
import io.flotilla.sim.world.SimObjectStore;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.FindCoordinatorRequest;
import io.flotilla.wire.message.FindCoordinatorResponse;
import io.flotilla.wire.message.IncrementalAlterConfigsResponse;
import io.flotilla.wire.message.OffsetCommitResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A commits while B is open, so the store gets A's batch without its marker. Nothing that is saved may rely on A until B ends. */
class UnsavedMarkerTest {
    private static final Partition OUT = new Partition("out", 0);
    private static final int ROUNDS_MS = 4_000;

    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    private final CalmCluster cluster = new CalmCluster(properties());
    private final SimObjectStore store = cluster.addObjectStore();
    private SimClient client;
    private TransactionalProducer a;
    private TransactionalProducer b;

    private static Map<String, String> properties() {
        Map<String, String> properties = new HashMap<>(TierWorkload.PROPERTIES);
        properties.put("remote.storage.backup.interval.ms", "500");
        properties.put("offsets.topic.num.partitions", "1");
        properties.put("transaction.state.log.num.partitions", "1");
        properties.put("log.cleaner.backoff.ms", "200");
        return properties;
    }

    @BeforeEach
    void start() {
        cluster.start(3);
        cluster.createTopic(OUT.topic(), 1);
        client = new SimClient("application", "10.0.1.7", cluster.world, cluster.network);
        a = producer("a");
        b = producer("b");
    }

    @ParameterizedTest
    @ValueSource(strings = {"backup.enable", "remote.storage.enable"})
    void aSafeOffsetWaitsForTheMarkersOfItsOutput(String setting) {
        configure(Map.of(setting, "true"));
        write(a, "result");
        // Its offset becomes visible first, as when the offsets' marker precedes the output's.
        var find = FindCoordinatorRequest.builder()
                .coordinatorKeys(List.of("group"))
                .build();
        cluster.ask(find, FindCoordinatorResponse.class, FindCoordinatorResponse::errorCode);
        cluster.run(ROUNDS_MS);
        int coordinator = cluster.leaderOf("__consumer_offsets-0");
        cluster.await(cluster.call(
                coordinator,
                PlainRequests.commit("group", OUT, 1),
                PlainRequests.COMMIT_VERSION,
                OffsetCommitResponse.class,
                answer -> answer));
        cluster.run(ROUNDS_MS);
        write(b, "open");
        await(a::commit);
        cluster.run(ROUNDS_MS);
        assertThat(savedEnd()).isEqualTo(1);
        assertThat(safeOffset()).isZero();

        await(b::commit);
        cluster.runUntil(() -> safeOffset() == 1);
    }

    @Test
    void aCopyOfACompactedLogWaitsForTheMarkerOfTheReplacingRecord() {
        configure(Map.of("cleanup.policy", "compact", "segment.ms", "500", "min.cleanable.dirty.ratio", "0"));
        write(a, "key");
        await(a::commit);
        write(a, "key");
        cluster.run(1_000);
        write(b, "open");
        await(a::commit);
        cluster.runUntil(() ->
                TransactionCluster.replica(cluster.broker(1), "out-0").log().cleanedOffset() == 3);
        configure(Map.of("backup.enable", "true"));
        cluster.run(ROUNDS_MS);
        assertThat(savedEnd()).isZero();

        await(b::commit);
        cluster.runUntil(() -> savedEnd() == 6);
    }

    private TransactionalProducer producer(String id) {
        var producer = new TransactionalProducer(
                client,
                new History(() -> 0),
                new Directory(client, 3),
                given -> {},
                new Settings(id, Protocol.V2, 600_000));
        await(producer::init);
        return producer;
    }

    private void write(TransactionalProducer producer, String key) {
        producer.begin();
        await(done -> producer.send(List.of(new Write(OUT, List.of(key), List.of())), 10_000, done));
    }

    private void await(Consumer<Consumer<Status>> operation) {
        CompletableFuture<Status> status = new CompletableFuture<>();
        client.after(0, () -> operation.accept(status::complete));
        assertThat(cluster.await(status)).isEqualTo(Status.OK);
    }

    private void configure(Map<String, String> settings) {
        ErrorCode error = cluster.ask(
                ConfigRequests.topic(OUT.topic(), settings),
                IncrementalAlterConfigsResponse.class,
                answer -> answer.responses().get(0).errorCode());
        assertThat(error).isEqualTo(ErrorCode.NONE);
        cluster.run(500);
    }

    private long savedEnd() {
        Origin origin = new Origin(
                cluster.image(1).clusterId(),
                cluster.image(1).topic(OUT.topic()).id(),
                0);
        return store.inspect(objects -> new RestorePoints(objects).saved(origin).endOffset());
    }

    private long safeOffset() {
        return store
                .inspect(objects ->
                        OffsetFolders.readAll(objects, cluster.image(1).clusterId(), Superseded.NONE))
                .stream()
                .flatMap(folder -> folder.saved().offsets().stream())
                .filter(offset -> offset.group().equals("group"))
                .mapToLong(offset -> offset.offset() - offset.rewind())
                .findFirst()
                .orElseThrow();
    }
}
