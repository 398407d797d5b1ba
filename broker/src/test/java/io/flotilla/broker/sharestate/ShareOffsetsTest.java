package io.flotilla.broker.sharestate;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.coordinator.TestLoop;
import io.flotilla.broker.coordinator.TestMemory;
import io.flotilla.broker.coordinator.TestPartition;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.internaltopic.CoordinatorClient;
import io.flotilla.broker.internaltopic.Recoveries;
import io.flotilla.broker.metadata.TestLiveness;
import io.flotilla.broker.metadata.TestMetadata;
import io.flotilla.broker.metadata.leaders.LeaderTable;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.ShareOffsetsRequest;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Brokers that ask a share coordinator about a group, with current and with lagging metadata. */
class ShareOffsetsTest {
    private static final String GROUP = "g";
    private static final UUID TOPIC = new UUID(1, 1);

    private final TestLoop loop = new TestLoop();
    private final TestMetadata metadata = new TestMetadata();
    private final ShareCoordinators coordinators = new ShareCoordinators(
            TestMemory.create(loop),
            Recoveries.NONE,
            loop,
            metadata,
            partition -> new LeaderTable.Leader(1, 1),
            new TestLiveness(1, 1),
            () -> {});
    private final CoordinatorClient client = new CoordinatorClient(coordinators, this::call, loop, loop, 1_000);
    private final ShareOffsets offsets = new ShareOffsets(client, new QueueStarts(client, metadata), Futures::done);
    private int requests;

    @BeforeEach
    void lead() {
        metadata.addBroker(1);
        UUID stateTopic = metadata.addTopic(ShareCoordinators.TOPIC, 1).id();
        TestPartition log = new TestPartition(loop, coordinators.replicaOpened(new PartitionId(stateTopic, 0)));
        log.maxBatchBytes = 1 << 20;
        log.lead();
    }

    /** A partition without a copy would start at its end, and skip the waiting jobs. */
    @Test
    void aCopyThatNeedsSeveralRequestsReachesEveryPartition() {
        byte[] state = new ShareState(
                        0,
                        LongStream.range(0, 10_000)
                                .mapToObj(
                                        job -> new StateRange(2 * job + 1, 2 * job + 1, DeliveryState.ACKNOWLEDGED, 1))
                                .toList())
                .encode();
        List<ShareOffsetsRequest.Copy> copies = IntStream.range(0, 5)
                .mapToObj(partition -> new ShareOffsetsRequest.Copy(TOPIC, partition, 0, false, false, state, state))
                .toList();
        await(offsets.copy(GROUP, 1, copies));

        assertThat(requests).isGreaterThan(1);
        assertThat(await(offsets.list(GROUP))).hasSize(5);
    }

    /** A new group of the same name would inherit the state, and skip the jobs that the old one has finished. */
    @Test
    void aBrokerThatHasNotHeardOfTheStateTopicCatchesUpAndDeletesTheState() {
        await(offsets.reset(GROUP, Map.of(new PartitionId(TOPIC, 0), 5L)));
        TestMetadata lagging = new TestMetadata();
        CompletableFuture<Void> refreshed = new CompletableFuture<>();
        CompletableFuture<?> deleted =
                new ShareOffsets(client, new QueueStarts(client, lagging), () -> refreshed).deleteGroup(GROUP);
        lagging.addBroker(1);
        lagging.addTopic(ShareCoordinators.TOPIC, 1);
        refreshed.complete(null);
        await(deleted);

        assertThat(await(offsets.list(GROUP))).isEmpty();
    }

    @Test
    void aBrokerThatCannotCatchUpDoesNotClaimThatThereIsNoState() {
        var cutOff = new ShareOffsets(
                client,
                new QueueStarts(client, new TestMetadata()),
                () -> CompletableFuture.failedFuture(new IllegalStateException("no leader")));

        assertThat(cutOff.list(GROUP)).isCompletedExceptionally();
        assertThat(cutOff.deleteGroup(GROUP)).isCompletedExceptionally();
    }

    private <T> T await(CompletableFuture<T> answer) {
        loop.advance(0);
        assertThat(answer).isDone();
        return answer.join();
    }

    @SuppressWarnings("unchecked") // Only ShareOffsets is called.
    private <R extends ApiMessage> CompletableFuture<R> call(int broker, ApiKey api, ApiMessage request) {
        requests++;
        return (CompletableFuture<R>) coordinators.offsets((ShareOffsetsRequest) request);
    }
}
