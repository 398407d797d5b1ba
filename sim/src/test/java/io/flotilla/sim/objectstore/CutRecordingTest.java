package io.flotilla.sim.objectstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.objectstore.backup.CutFolder;
import io.flotilla.broker.objectstore.backup.CutHistory;
import io.flotilla.broker.objectstore.backup.KeptCut;
import io.flotilla.broker.objectstore.undo.UndoList;
import io.flotilla.broker.replica.Replica;
import io.flotilla.check.History;
import io.flotilla.check.Partition;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.Origin;
import io.flotilla.sim.CalmCluster;
import io.flotilla.sim.Seeds;
import io.flotilla.sim.txn.TransactionCluster;
import io.flotilla.sim.workloads.ConfigRequests;
import io.flotilla.sim.workloads.Directory;
import io.flotilla.sim.workloads.transactions.TransactionalBatches.Write;
import io.flotilla.sim.workloads.transactions.TransactionalProducer;
import io.flotilla.sim.workloads.transactions.TransactionalProducer.Protocol;
import io.flotilla.sim.workloads.transactions.TransactionalProducer.Settings;
import io.flotilla.sim.workloads.transactions.TransactionalProducer.Status;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.SimClient;
import io.flotilla.sim.world.SimObjectStore;
import io.flotilla.sim.world.SimWorld;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DeleteRecordsRequest;
import io.flotilla.wire.message.DeleteRecordsResponse;
import io.flotilla.wire.message.DescribeBackupRequest;
import io.flotilla.wire.message.DescribeBackupResponse;
import io.flotilla.wire.message.IncrementalAlterConfigsRequest;
import io.flotilla.wire.message.IncrementalAlterConfigsResponse;
import io.flotilla.wire.message.SavedCut;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which cuts a cluster saves, and what it reports while it cannot. */
class CutRecordingTest {
    private static final Partition OUT = new Partition("out", 0);
    private static final int INTERVAL_MS = 4_000;
    private static final int LONG_INTERVAL_MS = 24_000;

    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    private CalmCluster cluster;
    private SimObjectStore store;
    private SimClient client;

    @BeforeEach
    void start() {
        start(INTERVAL_MS);
    }

    private void start(int intervalMs) {
        cluster = new CalmCluster(Map.of(
                "remote.log.storage.system.enable", "true",
                "remote.storage.url", "s3://simulated",
                "remote.storage.upload.interval.ms", String.valueOf(intervalMs),
                "remote.storage.backup.interval.ms", String.valueOf(intervalMs),
                "remote.storage.delete.delay.ms", "0",
                "transaction.state.log.num.partitions", "1",
                "transaction.max.timeout.ms", "3600000",
                "log.cleaner.backoff.ms", "200"));
        store = cluster.addObjectStore();
        cluster.start(3);
        cluster.createTopic(OUT.topic(), 1);
        client = new SimClient("application", "10.0.1.7", cluster.world, cluster.network);
    }

    @Test
    void aClusterWithoutTransactionsAndDelayTakesNoCut() {
        configure(Map.of("backup.enable", "true"));
        cluster.run(3 * INTERVAL_MS);

        assertThat(savedCut()).isEmpty();
        assertThat(keptTimes()).isEmpty();
        assertThat(statuses()).allMatch(status -> status.cutLagMs() == -1);
    }

    @Test
    void aClusterWithoutTransactionsKeepsCutsForTheDeleteDelay() {
        configure(Map.of("backup.enable", "true", "retention.ms", "1000000"));
        setDelay(5 * INTERVAL_MS);
        cluster.run(3 * INTERVAL_MS);
        long first = keptTimes().getFirst();
        configure(Map.of("retention.ms", "2000000"));
        cluster.run(2 * INTERVAL_MS);

        assertThat(keptAt(first).topics().get(origin().topicId()).retentionMs()).isEqualTo(1_000_000);
        assertThat(keptAt(Long.MAX_VALUE).topics().get(origin().topicId()).retentionMs())
                .isEqualTo(2_000_000);
        assertThat(savedCut()).isEmpty();
        assertThat(statuses()).allMatch(status -> status.cutLagMs() == -1);

        cluster.run(5 * INTERVAL_MS);
        assertThat(keptTimes()).hasSizeBetween(4, 6).doesNotContain(first);
        assertThat(statuses().map(DescribeBackupResponse::oldestCutMs).filter(timeMs -> timeMs > 0))
                .singleElement()
                .matches(timeMs -> Math.abs(timeMs - keptTimes().getFirst()) < 2 * INTERVAL_MS);

        setDelay(0);
        cluster.run(INTERVAL_MS);
        assertThat(keptTimes()).isEmpty();
        assertThat(statuses()).allMatch(status -> status.oldestCutMs() == 0);
    }

    @Test
    void anUndoListRemembersWhenItsLastForgottenRangeWasDeleted() {
        configure(Map.of("backup.enable", "true"));
        commit(producer("a"));
        cluster.runUntil(() -> savedEnd() == 2);
        trim(2);
        cluster.runUntil(() -> !undoList().ranges().isEmpty());
        long deletedMs = undoList().ranges().getLast().deletedMs();
        assertThat(undoList().forgottenMs()).isZero();

        for (int i = 0; i < 18; i++) {
            cluster.run(INTERVAL_MS);
        }
        assertThat(undoList()).isEqualTo(new UndoList(List.of(), deletedMs + UndoList.graceMs(15 * INTERVAL_MS)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"backup.enable", "remote.storage.enable"})
    void theBackupIsCaughtUpOnlyOnceACutHasTheLastTransaction(String setting) {
        configure(Map.of(setting, "true"));
        TransactionalProducer producer = producer("a");
        cluster.runUntil(() -> savedEnd() == 0);
        commit(producer);
        assertThat(statuses()).anyMatch(status -> status.cutLagMs() > 0);

        cluster.runUntil(() -> savedEnd() == 2);
        cluster.run(100);

        assertThat(statuses()).allMatch(status -> status.cutLagMs() == 0);
        assertThat(savedPartition()).contains(new SavedCut.Partition(0, 2, 2, term(), true));
    }

    @Test
    void distantBrokersSaveCutsWhileTransactionsCommit() {
        configure(Map.of("backup.enable", "true"));
        List<TransactionalProducer> producers = List.of(producer("a"), producer("b"), producer("c"));
        for (int one = 1; one <= 3; one++) {
            String host = cluster.broker(one).host();
            cluster.network.setLink(host, cluster.broker(one % 3 + 1).host(), 160 * SimWorld.MILLIS, 100_000_000);
        }
        producers.forEach(producer -> client.after(0, () -> keepCommitting(producer)));

        for (int i = 0; i < 3; i++) {
            long before = savedEnd();
            cluster.run(2 * INTERVAL_MS);
            assertThat(savedEnd()).isGreaterThan(before);
        }
    }

    private void keepCommitting(TransactionalProducer producer) {
        producer.begin();
        producer.send(
                List.of(new Write(OUT, List.of("key"), List.of())),
                10_000,
                sent -> producer.commit(committed -> keepCommitting(producer)));
    }

    @Test
    void aCutFollowsSoonAfterCommitsPauseButOnlyOncePerInterval() {
        TransactionalProducer producer = justAfterACut();
        commit(producer);
        cluster.run(LONG_INTERVAL_MS / 3);
        assertThat(savedEnd()).isEqualTo(2);

        commit(producer);
        cluster.run(LONG_INTERVAL_MS / 3);
        assertThat(savedEnd()).isEqualTo(2);
    }

    @Test
    void aCleanStopSavesALastCut() {
        commit(justAfterACut());
        List<SimBroker> brokers = Stream.of(1, 2, 3).map(cluster::broker).toList();
        String prefix =
                CutFolder.prefix(cluster.image(1).clusterId(), cluster.image(1).backupId());
        brokers.forEach(SimBroker::stop);
        cluster.run(1_000);

        assertThat(brokers).noneMatch(SimBroker::isRunning);
        assertThat(store.inspect(objects -> CutFolder.read(objects, prefix))
                        .orElseThrow()
                        .topics())
                .flatMap(SavedCut.Topic::partitions)
                .map(SavedCut.Partition::endOffset)
                .containsExactly(2L);
    }

    @Test
    void anOpenTransactionDelaysAStopOnlyBriefly() {
        write(justAfterACut());
        cluster.broker(2).stop();
        cluster.run(6_000);

        assertThat(cluster.broker(2).isRunning()).isFalse();
    }

    /** Returns a producer of a cluster whose next regular cut is a long interval away. */
    private TransactionalProducer justAfterACut() {
        start(LONG_INTERVAL_MS);
        configure(Map.of("backup.enable", "true"));
        TransactionalProducer producer = producer("a");
        for (int i = 0; i < 100; i++) {
            cluster.run(LONG_INTERVAL_MS / 40);
        }
        long takenMs = savedCut().orElseThrow().takenMs();
        while (savedCut().orElseThrow().takenMs() == takenMs) {
            cluster.run(200);
        }
        return producer;
    }

    @Test
    void anUndoListRemembersRecordsThatLeftWithoutADelay() {
        configure(Map.of("backup.enable", "true"));
        Replica leader = TransactionCluster.replica(cluster.broker(1), "out-0");
        cluster.append(leader);
        cluster.run(2 * INTERVAL_MS);
        assertThat(undoList()).isEqualTo(UndoList.EMPTY);

        configure(Map.of("backup.enable", "false"));
        cluster.runUntil(() -> undoList().forgottenMs() > 0);
        assertThat(undoList().ranges()).isEmpty();
    }

    @Test
    void statusAndHealthNameTheOpenTransactionThatHoldsTheCutBack() {
        configure(Map.of("backup.enable", "true"));
        TransactionalProducer producer = producer("a");
        write(producer);
        cluster.run(3 * INTERVAL_MS);
        assertThat(statuses().map(DescribeBackupResponse::cutObstacle))
                .anyMatch(text -> text != null && text.endsWith("has an open transaction in out-0 from offset 0"));
        assertThat(oldCutAlerts()).isEmpty();

        for (int i = 0; i < 48; i++) {
            cluster.run(20_000);
        }
        assertThat(oldCutAlerts()).singleElement().asString().contains("last 16 minutes", "out-0");

        await(producer::commit);
        cluster.runUntil(() -> savedEnd() == 2);
        assertThat(oldCutAlerts()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"backup.enable", "remote.storage.enable"})
    void aTrimWaitsForTheUploadOfACutWhoseRecordsThenStayInTheUndoList(String setting) {
        TransactionalProducer producer = markedWhileOpen(Map.of(setting, "true"));
        await(producer::commit);
        store.slowDown(100_000_000);
        trim(1);
        store.heal();

        cluster.runUntil(() -> savedEnd() == 1);
        cluster.run(INTERVAL_MS / 2);
        assertThat(store.inspect(objects -> UndoList.read(objects, origin())).ranges())
                .anyMatch(range -> range.startOffset() == 0 && range.endOffset() == 1);
    }

    @Test
    void aTrimThatCannotWaitAnyLongerVoidsTheCut() {
        TransactionalProducer producer = markedWhileOpen(Map.of("backup.enable", "true"));
        trim(1);
        await(producer::commit);

        cluster.runUntil(() -> savedEnd() > 0);
        assertThat(savedPartition().orElseThrow().startOffset()).isEqualTo(1);
    }

    @Test
    void compactionThatOvertakesTheUploadVoidsTheCut() {
        TransactionalProducer producer = markedWhileOpen(Map.of(
                "backup.enable", "true",
                "cleanup.policy", "compact",
                "segment.ms", "300",
                "min.cleanable.dirty.ratio", "0"));
        store.fail(1);
        await(producer::commit);
        for (int i = 0; i < 3; i++) {
            cluster.run(500);
            commit(producer);
        }
        cluster.runUntil(() ->
                TransactionCluster.replica(cluster.broker(1), "out-0").log().cleanedOffset() >= 4);
        store.heal();

        cluster.runUntil(() -> savedEnd() > 0);
        assertThat(savedEnd()).isEqualTo(8);
    }

    /** Returns a producer whose open transaction, at offset 0, keeps a cut that ends at offset 1 from its upload. */
    private TransactionalProducer markedWhileOpen(Map<String, String> settings) {
        configure(settings);
        TransactionalProducer producer = producer("a");
        cluster.runUntil(() -> savedEnd() == 0);
        write(producer);
        for (int waitedMs = 0;
                statuses()
                        .noneMatch(
                                status -> String.valueOf(status.cutObstacle()).contains("open"));
                waitedMs += 100) {
            assertThat(waitedMs).isLessThan(2 * INTERVAL_MS);
            cluster.run(100);
        }
        return producer;
    }

    private TransactionalProducer producer(String id) {
        var producer = new TransactionalProducer(
                client,
                new History(() -> 0),
                new Directory(client, 3),
                given -> {},
                new Settings(id, Protocol.V2, 3_600_000));
        await(producer::init);
        return producer;
    }

    private void write(TransactionalProducer producer) {
        producer.begin();
        await(done -> producer.send(List.of(new Write(OUT, List.of("key"), List.of())), 10_000, done));
    }

    private void commit(TransactionalProducer producer) {
        write(producer);
        await(producer::commit);
        cluster.run(50);
    }

    private void await(Consumer<Consumer<Status>> operation) {
        CompletableFuture<Status> status = new CompletableFuture<>();
        client.after(0, () -> operation.accept(status::complete));
        assertThat(cluster.await(status)).isEqualTo(Status.OK);
    }

    private void trim(long offset) {
        var partition = new DeleteRecordsRequest.Partition(0, offset);
        var request = new DeleteRecordsRequest(
                List.of(new DeleteRecordsRequest.Topic(OUT.topic(), List.of(partition))), 10_000);
        DeleteRecordsResponse response =
                cluster.await(cluster.call(1, request, 2, DeleteRecordsResponse.class, answer -> answer));
        assertThat(response.topics().get(0).partitions().get(0).lowWatermark()).isEqualTo(offset);
    }

    private void configure(Map<String, String> settings) {
        alter(ConfigRequests.topic(OUT.topic(), settings));
    }

    private void setDelay(long delayMs) {
        alter(ConfigRequests.allBrokers(Map.of("remote.storage.delete.delay.ms", String.valueOf(delayMs))));
    }

    private void alter(IncrementalAlterConfigsRequest request) {
        ErrorCode error = cluster.ask(
                request,
                IncrementalAlterConfigsResponse.class,
                answer -> answer.responses().get(0).errorCode());
        assertThat(error).isEqualTo(ErrorCode.NONE);
    }

    private Stream<DescribeBackupResponse> statuses() {
        return Stream.of(1, 2, 3)
                .map(broker -> cluster.await(cluster.call(
                        broker,
                        DescribeBackupRequest.builder().build(),
                        0,
                        DescribeBackupResponse.class,
                        answer -> answer)));
    }

    private Stream<String> oldCutAlerts() {
        return statuses()
                .flatMap(status -> status.alerts().stream())
                .filter(alert -> alert.kind().equals("BACKUP_CUT_OLD"))
                .map(DescribeBackupResponse.Alert::message);
    }

    private int term() {
        return TransactionCluster.replica(cluster.broker(1), "out-0").term();
    }

    private Origin origin() {
        return new Origin(
                cluster.image(1).clusterId(),
                cluster.image(1).topic(OUT.topic()).id(),
                0);
    }

    private Optional<SavedCut> savedCut() {
        String prefix =
                CutFolder.prefix(cluster.image(1).clusterId(), cluster.image(1).backupId());
        return store.inspect(objects -> CutFolder.read(objects, prefix));
    }

    private Optional<SavedCut.Partition> savedPartition() {
        return savedCut().stream()
                .flatMap(cut -> cut.topics().stream())
                .filter(topic -> topic.topicId().equals(origin().topicId()))
                .flatMap(topic -> topic.partitions().stream())
                .findFirst();
    }

    private long savedEnd() {
        return savedPartition().map(SavedCut.Partition::endOffset).orElse(-1L);
    }

    private UndoList undoList() {
        return store.inspect(objects -> UndoList.read(objects, origin()));
    }

    private CutHistory history(ObjectStore objects) {
        return new CutHistory(
                objects, cluster.image(1).clusterId(), cluster.image(1).backupId());
    }

    private List<Long> keptTimes() {
        return store.inspect(objects -> history(objects).times());
    }

    private KeptCut keptAt(long timeMs) {
        return store.inspect(objects -> history(objects).before(timeMs)).orElseThrow();
    }
}
