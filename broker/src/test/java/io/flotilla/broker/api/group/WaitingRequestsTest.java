package io.flotilla.broker.api.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.coordinator.TestMemory;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.group.TestCoordinators;
import io.flotilla.broker.request.ApiException;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.JoinGroupRequest;
import io.flotilla.wire.message.SyncGroupRequest;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A request that waits for a rebalance stays on the heap whole, even where the group stores little of it. */
class WaitingRequestsTest {
    private static final int LARGE = 30_000;

    private final TestCoordinators bed = new TestCoordinators();
    private final RequestContext context = new RequestContext(bed.loop, (short) 3, "me", "127.0.0.1", 1, 0, false);

    @Test
    void aJoinCountsUntilItIsAnswered() {
        bed.leadTopic(1);
        JoinGroupRequest request = JoinGroupRequest.builder()
                .groupId("g")
                .sessionTimeoutMs(10_000)
                .protocolType("consumer")
                .protocols(List.of(new JoinGroupRequest.Protocol("range", new byte[0])))
                .reason("r".repeat(LARGE))
                .build();
        CompletableFuture<?> answer = new JoinGroupHandler(bed.groups).handle(context, request);
        assertThat(answer).isNotDone();
        assertThat(bed.heap.usedBytes()).isGreaterThan(LARGE - 1_000);

        bed.loop.advance(100);
        assertThat(answer).isCompleted();
        assertThat(bed.heap.usedBytes()).isLessThan(5_000);
    }

    @Test
    void aLargeSyncNeedsRoom() {
        bed.leadTopic(1);
        TestMemory.exhaust(bed.heap);
        SyncGroupRequest request = SyncGroupRequest.builder()
                .groupId("g")
                .assignments(Collections.nCopies(10, new SyncGroupRequest.Assignment("m", new byte[LARGE])))
                .build();
        assertThat(new SyncGroupHandler(bed.groups)
                        .handle(context, request)
                        .handle((response, thrown) -> ((ApiException) Futures.cause(thrown)).error()))
                .isCompletedWithValue(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    }
}
