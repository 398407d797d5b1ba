package io.flotilla.sim.cut;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.objectstore.backup.CutHistory;
import io.flotilla.broker.replica.Rules;
import io.flotilla.broker.txn.WrongCoordinator;
import io.flotilla.sim.CalmCluster;
import io.flotilla.sim.Seeds;
import io.flotilla.sim.cut.CutSource.Teller;
import io.flotilla.sim.txn.TransactionCluster;
import io.flotilla.sim.workloads.ConfigRequests;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.SimWorld;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DeleteRecordsRequest;
import io.flotilla.wire.message.DeleteRecordsResponse;
import io.flotilla.wire.message.DescribeBackupRequest;
import io.flotilla.wire.message.DescribeBackupResponse;
import io.flotilla.wire.message.IncrementalAlterConfigsResponse;
import io.flotilla.wire.message.RequestCutRequest;
import io.flotilla.wire.message.RequestCutResponse;
import io.flotilla.wire.message.RequestCutResponse.Mark;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The cuts that a source takes for mirror links. */
@Tag("ci")
class LinkCutTest {
    private static final String METADATA = "__cluster_metadata-0";

    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    private final List<RequestCutResponse> responses = new ArrayList<>();
    private CutSource source;
    private CalmCluster cluster;

    private void start(Rules rules, boolean hasBackups) {
        source = new CutSource(rules, hasBackups);
        cluster = source.cluster;
    }

    /** The credits' markers follow the debits' by several milliseconds. */
    private void addTellers() {
        cluster.runUntil(cluster.add(CalmCluster.VOTERS)::isReady);
        source.addTeller(1, 4);
        source.addTeller(2, 4);
        cluster.broker(4).process().setDiskDelay(10 * SimWorld.MILLIS);
    }

    @Test
    void eachTransactionIsWholeWithItsOffsetInAClusterWithoutAStore() {
        start(Rules.ALL, false);
        addTellers();
        assertThat(splitTransfers(20)).isEmpty();
    }

    @Test
    void cutsThatHoldNoCommitsSplitTransactions() {
        start(Rules.ALL.withTransactions(WrongCoordinator.CUTS_HOLD_NO_COMMITS), false);
        addTellers();
        assertThat(splitTransfers(20)).isNotEmpty();
    }

    private List<List<Long>> splitTransfers(int cuts) {
        List<List<Long>> split = new ArrayList<>();
        for (int i = 0; i < cuts; i++) {
            List<Long> before =
                    source.tellers.stream().map(each -> each.commits).toList();
            RequestCutResponse cut = source.cut();
            assertThat(cut.errorMessage()).isNull();
            for (int t = 0; t < before.size(); t++) {
                List<Long> counts = source.tellers.get(t).transfers(cut);
                if (Set.copyOf(counts).size() > 1 || counts.getFirst() < before.get(t)) {
                    split.add(counts);
                }
            }
        }
        return split;
    }

    @Test
    void theCutsOfLinksAndBackupsDoNotVoidEachOther() {
        start(Rules.ALL, true);
        addTellers();
        source.tellers.forEach(teller -> saveTopic(teller.debits.topic()));
        cluster.run(2 * CutSource.BACKUP_INTERVAL_MS);
        List<Long> earlier = savedCuts();
        long startMs = source.nowMs();

        while (source.nowMs() - startMs < 8 * CutSource.BACKUP_INTERVAL_MS) {
            assertThat(splitTransfers(1)).isEmpty();
        }

        long intervals = (source.nowMs() - startMs) / CutSource.BACKUP_INTERVAL_MS;
        assertThat(savedCuts().size() - earlier.size()).isGreaterThanOrEqualTo((int) intervals * 2 / 3);
    }

    @Test
    void aLinksCutWaitsForTheHoldOfABackupsCut() {
        start(Rules.ALL, true);
        saveTopic(source.addTeller(1, 2, 3, 1).debits.topic());
        // A backup's cut then takes about half of each interval.
        source.setRoundTrip(60);
        for (int i = 0; i < 4; i++) {
            cluster.run(20_000);
            cluster.run(20_000 + 330L * i);
            assertThat(splitTransfers(1)).isEmpty();
        }
    }

    @Test
    void aLinksCutLeavesTheUploadsOfABackupsCutAlone() {
        start(Rules.ALL, true);
        Teller teller = source.addTeller(1, 2, 3, 1);
        teller.pauseMs = 100;
        saveTopic(teller.debits.topic());
        source.store.slowDown(300 * SimWorld.MILLIS);
        source.keepAsking(1, responses::add);
        Set<String> obstacles = new HashSet<>();
        for (int i = 0; i < 60; i++) {
            cluster.run(100);
            obstacles.add(String.valueOf(cluster.await(cluster.call(
                    cluster.leaderOf(METADATA),
                    DescribeBackupRequest.builder().build(),
                    0,
                    DescribeBackupResponse.class,
                    DescribeBackupResponse::cutObstacle))));
        }

        assertThat(obstacles).anyMatch(text -> text.contains("debits")).noneMatch(text -> text.contains("another cut"));
        assertThat(savedCuts()).isNotEmpty();
        assertThat(responses).hasSizeGreaterThan(10).allMatch(cut -> cut.errorCode() == 0);
    }

    @Test
    void aCutMarksAllButInternalTopicsAndDefersNoTrim() {
        start(Rules.ALL, true);
        cluster.createTopic("_schemas", 1, 2, 3);
        cluster.createTopic("orders", 1, 2, 3);
        saveTopic("orders");
        source.store.fail(1);
        cluster.runUntil(() -> cluster.leaderOf("orders-0") == 1);
        var leader = TransactionCluster.replica(cluster.broker(1), "orders-0");
        cluster.append(leader);

        RequestCutResponse cut = source.cut();
        assertThat(cut.topics()).map(RequestCutResponse.Topic::name).containsExactlyInAnyOrder("_schemas", "orders");
        assertThat(CutSource.marks(cut, "_schemas")).hasSize(1);
        assertThat(CutSource.marks(cut, "orders")).containsExactly(new Mark(0, 1, 1, leader.term()));

        long startMs = source.nowMs();
        var trim = new DeleteRecordsRequest(
                List.of(new DeleteRecordsRequest.Topic("orders", List.of(new DeleteRecordsRequest.Partition(0, 1)))),
                10_000);
        cluster.await(cluster.call(1, trim, 2, DeleteRecordsResponse.class, answer -> answer));
        assertThat(source.nowMs() - startMs).isLessThan(1_000);
        assertThat(CutSource.marks(source.cut(), "orders")).containsExactly(new Mark(1, 1, 1, leader.term()));
    }

    @Test
    void requestsShareACutThatBeginsAfterThem() {
        start(Rules.ALL, false);
        Teller teller = source.addTeller(1, 2, 3, 1);
        source.cut();
        var without = source.request(source.newClient(), 1, false);
        var with = source.request(source.newClient(), 2, true);
        long commits = teller.commits;

        assertThat(cluster.await(without).topics())
                .isEqualTo(cluster.await(with).topics());
        assertThat(without.join().offsets()).isEmpty();
        assertThat(teller.transfers(with.join())).allMatch(count -> count >= commits);
        assertThat(with.join().topics()).noneMatch(topic -> topic.name().startsWith("__"));
    }

    @Test
    void aRequestDuringACutGetsTheNextOne() {
        start(Rules.ALL, false);
        cluster.createTopic("orders", 1, 2, 3);
        cluster.runUntil(() -> cluster.leaderOf("orders-0") == 1);
        source.setRoundTrip(40);
        int leader = cluster.leaderOf(METADATA);
        var first = source.request(source.newClient(), leader, true);
        cluster.run(100);
        assertThat(first).isNotDone();
        var second = source.request(source.newClient(), leader, true);

        cluster.await(first);
        cluster.append(TransactionCluster.replica(cluster.broker(1), "orders-0"));
        assertThat(CutSource.marks(cluster.await(second), "orders").getFirst().endOffset())
                .isOne();
    }

    @Test
    void distantBrokersTakeFewCutsHoweverOftenLinksAsk() {
        start(Rules.ALL, false);
        source.addTeller(1, 2, 3, 1);
        source.setRoundTrip(80);
        Set<List<RequestCutResponse.Topic>> cuts = new HashSet<>();
        Set<ErrorCode> errors = new HashSet<>();
        IntStream.of(1, 2, 3)
                .forEach(broker -> source.keepAsking(broker, response -> {
                    errors.add(ErrorCode.of(response.errorCode()));
                    if (response.errorCode() == 0) {
                        cuts.add(response.topics());
                    }
                }));
        cluster.run(1_500);
        assertThat(cuts).as("the first cut begins at once").hasSize(1);
        for (int i = 0; i < 4; i++) {
            cluster.run(20_000);
        }

        // Each hold takes three round trips or more, which pay for 24 s.
        assertThat(cuts).hasSizeBetween(2, 5);
        assertThat(errors).containsOnly(ErrorCode.NONE, ErrorCode.THROTTLING_QUOTA_EXCEEDED);
        assertThat(ErrorCode.THROTTLING_QUOTA_EXCEEDED.isRetriable()).isTrue();
    }

    @Test
    void expiredHoldsCountInFull() {
        start(Rules.ALL, false);
        // Creates the coordinators before the slow broker joins.
        source.addTeller(1, 2, 3, 1).pauseMs = 60_000;
        cluster.add(CalmCluster.VOTERS);
        cluster.runUntil(cluster.broker(4)::isReady);
        Teller teller = source.addTeller(1, 4);
        cluster.broker(4).process().setDiskDelay(1_500 * SimWorld.MILLIS);
        long commits = teller.commits;
        cluster.runUntil(() -> teller.commits > commits && teller.isCommitting);
        // The commit's marker now waits for the slow disk.
        cluster.run(50);

        RequestCutResponse expired = source.cut();
        assertThat(ErrorCode.of(expired.errorCode())).isEqualTo(ErrorCode.LEADER_NOT_AVAILABLE);
        assertThat(expired.topics()).isEmpty();
        cluster.run(20_000);
        assertThat(ErrorCode.of(source.cut().errorCode())).isEqualTo(ErrorCode.THROTTLING_QUOTA_EXCEEDED);
        cluster.run(15_000);
        teller.pauseMs = 60_000;
        cluster.broker(4).process().resetDiskDelay();
        cluster.run(2_000);
        assertThat(splitTransfers(1)).isEmpty();
    }

    @Test
    void onlySomeRequestsMayWait() {
        start(Rules.ALL, false);
        source.cut();
        List<CompletableFuture<RequestCutResponse>> cuts = IntStream.range(0, 40)
                .mapToObj(_ -> source.request(source.newClient(), 1, true))
                .toList();

        assertThat(cuts.stream().map(cluster::await).map(cut -> ErrorCode.of(cut.errorCode())))
                .filteredOn(error -> error != ErrorCode.NONE)
                .hasSize(8)
                .containsOnly(ErrorCode.THROTTLING_QUOTA_EXCEEDED);
    }

    @Test
    void aPartitionsLeaderWithoutAMajorityGivesNoMark() {
        start(Rules.ALL, false);
        SimBroker follower = cluster.add(CalmCluster.VOTERS);
        cluster.runUntil(follower::isReady);
        cluster.createTopic("orders", 1, 4);
        cluster.runUntil(() -> cluster.leaderOf("orders-0") == 1);
        assertThat(source.cut().errorMessage()).isNull();
        cluster.run(200);

        follower.kill();
        RequestCutResponse cut = source.cut();
        assertThat(ErrorCode.of(cut.errorCode()).isRetriable()).isTrue();
        assertThat(cut.errorMessage()).isEqualTo("orders-0 has no confirmed leader");
    }

    @Test
    void aClusterWithAnOlderFormatGivesNoCut() {
        cluster = new CalmCluster();
        SimBroker founder = cluster.add(CalmCluster.VOTERS);
        cluster.add(CalmCluster.VOTERS);
        cluster.add(CalmCluster.VOTERS);
        cluster.runUntil(() -> founder.broker().replicas().directories().foundingId() != null);
        // The format version stays at its floor while a voter has never registered.
        cluster.broker(3).kill();
        cluster.runUntil(founder::isReady);

        assertThat(cluster.await(cluster.call(
                        1, new RequestCutRequest(true), 0, RequestCutResponse.class, RequestCutResponse::errorCode)))
                .isEqualTo(ErrorCode.UNSUPPORTED_VERSION.code());
    }

    private void saveTopic(String topic) {
        ErrorCode error = cluster.ask(
                ConfigRequests.topic(topic, Map.of("backup.enable", "true")),
                IncrementalAlterConfigsResponse.class,
                answer -> answer.responses().getFirst().errorCode());
        assertThat(error).isEqualTo(ErrorCode.NONE);
    }

    private List<Long> savedCuts() {
        var image = cluster.image(1);
        return source.store.inspect(objects -> new CutHistory(objects, image.clusterId(), image.backupId()).times());
    }
}
