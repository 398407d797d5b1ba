package io.flotilla.sim.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.sim.LoggedWarnings;
import io.flotilla.sim.txn.ScriptedProducer;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.AlterMirrorRequest;
import io.flotilla.wire.message.AlterMirrorResponse;
import io.flotilla.wire.message.DescribeMirrorsResponse.Partition;
import io.flotilla.wire.message.ProduceResponse;
import io.flotilla.wire.message.WriteTxnMarkersRequest;
import io.flotilla.wire.message.WriteTxnMarkersResponse;
import io.flotilla.wire.record.RecordBatch;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a mirror makes of the logs and faults of a Kafka source. */
class MirrorFromKafkaTest extends MirrorScenario {
    private static final long FAR = 5_000_000_000L;

    private ScriptedSource source;

    @BeforeEach
    void start() throws IOException {
        cluster.start(3);
        source = new ScriptedSource(cluster.world, cluster.network);
    }

    private void mirrorUpTo(long offset) {
        alter(1, "kafka", CREATE);
        awaitCopied(offset);
    }

    /** The header alone, as Kafka's cleaner leaves it of a producer's last batch or marker. */
    private static ByteBuf emptied(ByteBuf batch) {
        batch.writerIndex(RecordBatch.HEADER_BYTES)
                .setInt(8, RecordBatch.HEADER_BYTES - RecordBatch.SIZE_PREFIX_BYTES)
                .setInt(57, 0);
        return batch.setInt(17, (int) new RecordBatch().wrap(batch, 0).computeCrc());
    }

    private void assertStopped(String cause, String... kept) {
        assertThat(awaitState(STOPPED).cause()).isEqualTo(cause);
        assertThat(readCommitted(leader(STANDBY))).containsExactly(kept);
    }

    @Test
    void gapsAndWhatCompactionLeavesKeepTheirOffsetsOnEveryReplica() {
        source.settings.put("segment.bytes", "1048576");
        source.end = FAR - 1;
        source.start = FAR;
        source.append(plain("deleted", "a"));
        source.append(emptied(transactional(7, 5, "gone")));
        source.append(emptied(marker(7, false)));
        source.append(records(batch().control(), "no producer"));
        source.end += FAR;
        String large = "x".repeat(1_100_000);
        source.append(idempotent(7, 99, large));
        mirrorUpTo(source.end);
        changeLeader();
        source.append(plain("b"));

        Partition report = awaitCopied(source.end);
        assertThat(report.startOffset()).isEqualTo(FAR);
        assertThat(report.skippedOffsets()).isZero();
        assertThat(report.lagMs()).isZero();
        for (int broker : STANDBY) {
            cluster.runUntil(() -> replica(broker).lastStableOffset() == source.end);
            assertThat(readCommitted(broker))
                    .containsExactly(FAR + "=a", (2 * FAR + 4) + "=" + large, (2 * FAR + 5) + "=b");
        }
    }

    @Test
    void aFailoverAbortsOpenTransactionsAndForgetsTheSourcesProducers() {
        source.append(idempotent(7, 0, "mirrored"));
        source.append(transactional(8, 0, "committed"));
        source.append(marker(8, true));
        source.append(transactional(8, 1, "open"));
        mirrorUpTo(4);
        ProduceResponse.Partition refused = produce(leader(STANDBY), idempotent(7, 0, "local"));
        assertThat(refused.errorCode()).isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS.code());
        assertThat(refused.errorMessage()).contains("flotilla mirror promote kafka");
        WriteTxnMarkersRequest commit = new WriteTxnMarkersRequest(List.of(WriteTxnMarkersRequest.Marker.builder()
                .producerId(8)
                .transactionResult(true)
                .coordinatorEpoch(9)
                .topics(List.of(new WriteTxnMarkersRequest.Topic("t", List.of(0))))
                .build()));
        cluster.await(cluster.call(leader(STANDBY), commit, 1, WriteTxnMarkersResponse.class, answer -> answer));
        assertThat(awaitCopied(4).openTransactions()).isEqualTo(1);

        var failover = AlterMirrorRequest.builder().link("kafka").action(FAIL_OVER);
        assertThat(cluster.await(cluster.call(1, failover.build(), 0, AlterMirrorResponse.class, answer -> answer))
                        .errorMessage())
                .contains("could split transactions", "--newest-records");
        alter(1, failover.newestRecords(true).build());
        assertThat(awaitState(PROMOTED).promotedAt()).isEqualTo(4);
        source.append(marker(8, true));
        changeLeader();
        assertThat(produce(leader(STANDBY), idempotent(7, 0, "local")).baseOffset())
                .isEqualTo(5);
        assertThat(readCommitted(leader(STANDBY))).containsExactly("0=mirrored", "1=committed", "5=local");
    }

    /** A mirror drops markers. If one overtook the verification during a promotion, the batch would outlive its transaction. */
    @Test
    void aMirrorDoesNotJoinALocalTransaction() {
        source.append(plain("a"));
        mirrorUpTo(1);
        cluster.createTopic("__transaction_state", 1);
        ScriptedProducer producer = new ScriptedProducer(cluster);
        cluster.runUntil(() -> producer.init() == ErrorCode.NONE);

        assertThat(cluster.await(producer.produce(leader(STANDBY), 12, 0))).isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS);
        assertThat(producer.describe().topics()).isEmpty();
    }

    @Test
    @Tag("full")
    void producersRetryInOrderWhileAPromotionWaits() {
        source.append(idempotent(7, 0, "mirrored"));
        mirrorUpTo(1);
        source.error = ErrorCode.NOT_LEADER_OR_FOLLOWER;
        awaitState(UNAVAILABLE);
        alter(1, "kafka", PROMOTE);
        cluster.run(500);
        int leader = leader(STANDBY);
        assertThat(produce(leader, idempotent(7, 0, "first")).errorCode())
                .isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS.code());

        alter(1, "kafka", FAIL_OVER);
        awaitState(PROMOTED);
        assertThat(produce(leader, idempotent(7, 1, "second")).errorCode())
                .isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER.code());
        produce(leader, idempotent(7, 0, "first"));
        produce(leader, idempotent(7, 1, "second"));
        assertThat(readCommitted(leader)).containsExactly("0=mirrored", "1=first", "2=second");
    }

    @Test
    @Tag("full")
    void theLogStartFollowsAnIdleSourceAndSkipsWhatItDeleted() {
        source.append(plain("a"));
        source.append(transactional(8, 0, "its marker is skipped"));
        mirrorUpTo(2);
        changeLeader();
        source.start = 1;
        cluster.runUntil(() -> replica(leader(STANDBY)).logStartOffset() == 1);

        alter(1, "kafka", PAUSE);
        awaitState(PAUSED);
        source.append(marker(8, false));
        source.append(plain("lost", "too"));
        source.start = source.end;
        alter(1, "kafka", RESUME);
        assertThat(awaitCopied(5).skippedOffsets()).isEqualTo(3);
        source.append(plain("b"));
        assertThat(awaitCopied(6).openTransactions()).isZero();
        assertThat(readCommitted(leader(STANDBY))).containsExactly("5=b");
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 12})
    void aFreshLeaderIsNoDivergenceButATruncationThatRegrewIs(int fetchVersion) {
        source.versions.put(ApiKey.FETCH, fetchVersion);
        source.append(plain("a"));
        source.append(plain("b"));
        mirrorUpTo(2);
        source.elect(2);
        source.highWatermarkLimit = 1;
        source.error = ErrorCode.OFFSET_NOT_AVAILABLE;
        changeLeader();
        awaitState(UNAVAILABLE);
        source.error = ErrorCode.NONE;
        awaitCopied(2);
        source.highWatermarkLimit = Long.MAX_VALUE;
        source.append(plain("c"));
        awaitCopied(3);

        source.elect(1);
        List.of("B", "C", "D").forEach(value -> source.append(plain(value)));
        source.start = 2;
        assertStopped("diverged", "0=a", "1=b", "2=c");
        source.error = ErrorCode.NOT_LEADER_OR_FOLLOWER;
        changeLeader();
        assertStopped("diverged", "0=a", "1=b", "2=c");
    }

    @Test
    void aBatchThatOverlapsTheCopyIsADivergenceEvenInTheSameEpoch() {
        source.append(plain("a"));
        source.append(plain("b"));
        mirrorUpTo(2);

        source.end = 1;
        source.append(plain("B", "C"));
        assertStopped("diverged", "0=a", "1=b");
    }

    @Test
    @Tag("full")
    void neitherAnotherClusterNorAnotherTopicAddsOrDeletesAnything() {
        source.append(plain("a"));
        mirrorUpTo(1);
        source.clusterId = "another";
        source.disconnect();
        source.append(plain("b"));
        assertStopped("other-cluster", "0=a");
        source.clusterId = "source";
        awaitCopied(2);

        source.exists = false;
        assertStopped("source-deleted", "0=a", "1=b");
        source.exists = true;
        awaitCopied(2);

        source.topicId = new UUID(6, 6);
        source.append(plain("foreign"));
        source.start = 2;
        assertStopped("source-recreated", "0=a", "1=b");
    }

    @Test
    @Tag("full")
    void aCompactedTopicStopsOnlyIfItLaggedAndOffsetsAreMissing() {
        source.settings.put("cleanup.policy", "compact");
        source.settings.put("delete.retention.ms", "3000");
        source.append(plain("a"));
        mirrorUpTo(1);
        source.end++;
        source.append(plain("b"));
        awaitCopied(3);

        source.error = ErrorCode.NOT_LEADER_OR_FOLLOWER;
        cluster.run(4_000);
        source.append(plain("c"));
        source.end++;
        source.append(plain("d"));
        source.error = ErrorCode.NONE;
        awaitReport(STANDBY, report -> report.copiedOffset() == 4);
        assertStopped("too-far-behind", "0=a", "2=b", "3=c");
    }

    @Test
    @Tag("full")
    void raisingTheRetentionSavesNoTombstoneThatIsAlreadyDue() {
        source.settings.put("cleanup.policy", "compact");
        source.settings.put("delete.retention.ms", "3000");
        source.append(plain("a"));
        mirrorUpTo(1);
        source.error = ErrorCode.NOT_LEADER_OR_FOLLOWER;
        cluster.run(4_000);
        source.end++;
        source.append(plain("b"));
        source.settings.put("delete.retention.ms", "3600000");
        Runnable raise =
                () -> cluster.runUntil(() -> replica(leader(STANDBY)).config().deleteRetentionMs() == 3_600_000);
        assertThat(LoggedWarnings.of("io.flotilla.broker.mirror.link", raise))
                .singleElement()
                .asString()
                .contains("over 3000 ms behind", "flotilla mirror verify kafka");
        source.error = ErrorCode.NONE;
        assertStopped("too-far-behind", "0=a");
        assertThat(awaitState(STOPPED).problem())
                .contains("for only 3000 ms", "delete.retention.ms", "delete the topic here");
    }

    @Test
    void aNamedTopicThatTheSourceDoesNotShowIsReported() {
        var create = AlterMirrorRequest.builder()
                .link("kafka")
                .topics("t|hidden")
                .groups("")
                .build();
        assertThat(cluster.await(cluster.call(1, create, 0, AlterMirrorResponse.class, AlterMirrorResponse::warnings)))
                .singleElement()
                .asString()
                .contains("no topic hidden", "DESCRIBE");
    }

    @Test
    @Tag("full")
    void aCorruptBatchIsNotCopied() {
        source.append(plain("a"));
        mirrorUpTo(1);
        byte[] stored = source.append(plain("b"));
        stored[stored.length - 2] ^= 1;
        assertThat(awaitState(UNAVAILABLE).problem()).contains("offset 1", "CRC");
        stored[stored.length - 2] ^= 1;
        awaitCopied(2);
        assertThat(readCommitted(leader(STANDBY))).containsExactly("0=a", "1=b");
    }
}
