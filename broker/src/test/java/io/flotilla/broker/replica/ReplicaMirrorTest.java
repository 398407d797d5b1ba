package io.flotilla.broker.replica;

import static io.flotilla.wire.frame.ErrorCode.NONE;
import static io.flotilla.wire.frame.ErrorCode.NOT_ENOUGH_REPLICAS;
import static io.flotilla.wire.frame.ErrorCode.POLICY_VIOLATION;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.metadata.mirror.MirrorStage;
import io.flotilla.broker.metadata.mirror.MirrorTopic;
import io.flotilla.broker.replica.produce.ProduceResult;
import io.flotilla.log.mirror.MirrorMark;
import io.flotilla.testing.NoLeaks;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.record.TransactionMarker;
import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A mirror's offsets belong to its source until its promotion is committed. Broker 1 leads first. */
class ReplicaMirrorTest {
    private static final UUID SOURCE_TOPIC = new UUID(3, 4);
    private static final MirrorMark COPYING =
            new MirrorMark(1, "source", SOURCE_TOPIC, MirrorMark.Progress.startingAt(0, 0), List.of());
    private static final MirrorMark PROMOTED = COPYING.endedBy(new MirrorMark.Promoted(0));
    private static final TransactionMarker ABORT = new TransactionMarker(7, (short) 0, false, 0);

    @Order(1)
    @RegisterExtension
    final NoLeaks noLeaks = new NoLeaks();

    @Order(2)
    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    @Test
    void theMetadataClosesAPartitionAndOnlyACommittedPromotionOpensIt() {
        assertThat(write(1)).isEqualTo(NONE);
        assign(1, MirrorStage.MIRRORING);
        assertReadOnly(1);
        append(COPYING);
        assign(1, MirrorStage.PROMOTED);
        assertThat(write(1)).isEqualTo(NOT_ENOUGH_REPLICAS);

        cluster.brokersRunning(true).forEach(broker -> cluster.broker(broker).holdDisk());
        assertThat(mirror().append(PROMOTED)).isTrue();
        CompletableFuture<Void> committed = new CompletableFuture<>();
        mirror().afterCommit(() -> committed.complete(null));
        assertThat(write(1)).isEqualTo(NOT_ENOUGH_REPLICAS);
        assertThat(committed).isNotDone();

        cluster.letCommit();
        cluster.await(committed::isDone);
        assertThat(write(1)).isEqualTo(NONE);
        assign(2, MirrorStage.MIRRORING);
        assertReadOnly(1);
    }

    @Test
    void theLogClosesAPartitionForALeaderWithOldMetadata() {
        assertThat(write(1)).isEqualTo(NONE);
        cluster.transfer(1, 2);
        append(COPYING);
        assertReadOnly(2);

        cluster.transfer(2, 1);
        assertReadOnly(1);
    }

    @Test
    void copiesKeepTheirOffsetsAndEndWithThePromotion() {
        append(COPYING);
        assertThat(mirror().appendCopy(copy(0, "a"))).isTrue();
        assertThat(mirror().appendCopy(copy(0, "a"))).as("a repeated batch").isFalse();
        assertThat(mirror().appendCopy(copy(3, "b"))).as("after a gap").isFalse();
        assertThat(mirror().fillTo(3)).isTrue();
        assertThat(mirror().appendCopy(copy(3, "b"))).isTrue();
        assertThat(mirror().startLogAt(5)).as("beyond the end").isFalse();

        append(COPYING.endedBy(new MirrorMark.Opening(4)));
        assertThat(mirror().appendCopy(copy(4, "late"))).isFalse();
        assertThat(cluster.records(1)).containsExactly("0:a", "3:b");
    }

    @Test
    void onlyALocalTransactionOrThePromotionGetsAMarker() {
        TestTransactions transactions = new TestTransactions(cluster);
        transactions.write(7, 0, 0, "local");
        transactions.write(8, 0, 0, "local");
        assign(1, MirrorStage.MIRRORING);
        assertThat(transactions.end(ABORT, 1).error()).isEqualTo(NONE);
        assertThat(transactions.end(ABORT, 1).error()).as("it has ended").isEqualTo(POLICY_VIOLATION);

        append(COPYING);
        TransactionMarker other = new TransactionMarker(8, (short) 0, false, 0);
        assertThat(transactions.end(other, 1).error()).as("the copy has begun").isEqualTo(POLICY_VIOLATION);
        assertThat(mirror().appendMarker(other)).isFalse();
        append(COPYING.endedBy(new MirrorMark.Opening(3)));
        assertThat(mirror().appendMarker(other)).isTrue();
    }

    private ReplicaMirror mirror() {
        return cluster.replica(cluster.awaitLeader()).mirror();
    }

    private void append(MirrorMark mark) {
        assertThat(mirror().append(mark)).isTrue();
        cluster.awaitEqualReplicas();
    }

    private void assign(int generation, MirrorStage stage) {
        UUID id = TestCluster.topicId(TestCluster.TOPIC);
        cluster.replica(1)
                .assignMirror(new MirrorTopic(
                        id, "link", "source", SOURCE_TOPIC, generation, stage, 1, List.of(), false, false, null));
    }

    private void assertReadOnly(int broker) {
        ProduceResult result = cluster.produce(broker, Batches.of("local"));
        assertThat(result.error()).isEqualTo(NOT_ENOUGH_REPLICAS);
        assertThat(result.message()).contains("read-only mirror");
    }

    private ErrorCode write(int broker) {
        return cluster.produce(broker, Batches.of("local")).error();
    }

    private static ByteBuf copy(long offset, String value) {
        ByteBuf batch = Batches.of(value);
        return batch.setLong(batch.readerIndex(), offset);
    }
}
