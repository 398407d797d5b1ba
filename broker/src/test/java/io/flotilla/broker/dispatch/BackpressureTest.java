package io.flotilla.broker.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.memory.Pool;
import io.flotilla.broker.request.FetchMemory;
import io.flotilla.broker.request.TestConnection;
import io.flotilla.testing.NoLeaks;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.frame.FrameEncoder;
import io.flotilla.wire.message.DescribeGroupsRequest;
import io.flotilla.wire.message.DescribeGroupsResponse;
import io.flotilla.wire.message.FetchRequest;
import io.flotilla.wire.message.FetchResponse;
import io.flotilla.wire.message.ProduceResponse;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When a connection is read from, and when it has to wait. */
class BackpressureTest extends DispatcherFixture {
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void manyPipelinedRequestsAreAnsweredInOrderUnderLimits(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        List<Integer> open = new ArrayList<>();
        int answered = 0;
        for (int sent = 0; sent < 500 || answered < 500; ) {
            if (sent < 500 && random.nextBoolean()) {
                client.request(produce(10), VERSION, sent++);
            }
            for (int i = answered + open.size(); i < produces.asked.size(); i++) {
                open.add(i);
            }
            assertThat(open).hasSizeLessThanOrEqualTo(limits.maxRequests());
            if (!open.isEmpty() && random.nextBoolean()) {
                produces.answer(
                        open.remove(/* index */ random.nextInt(open.size())),
                        ProduceResponse.builder().build());
                answered++;
                loop.run();
            }
        }
        assertThat(client.responses()).isEqualTo(500);
        for (int i = 0; i < 500; i++) {
            client.response(ApiKey.PRODUCE, VERSION, i);
        }
    }

    @Test
    void reachingTheNumberOfRequestsStopsReadingUntilOneIsAnswered() {
        for (int i = 0; i < limits.maxRequests() + 2; i++) {
            client.request(produce(10), VERSION, i);
        }
        assertThat(produces.asked).hasSize(limits.maxRequests());
        assertThat(client.unread()).isEqualTo(2);
        produces.answer(0, null);
        loop.run();
        assertThat(produces.asked).hasSize(limits.maxRequests() + 1);
        assertThat(client.isReading()).isFalse();
    }

    @Test
    void reachingTheBytesOfOneConnectionStopsReadingUntilSomeAreAnswered() {
        client.request(produce(6_000), VERSION, 1);
        client.request(produce(6_000), VERSION, 2);
        client.request(produce(10), VERSION, 3);
        assertThat(client.unread()).isEqualTo(1);
        produces.answer(1, null);
        loop.run();
        assertThat(client.unread()).isZero();
    }

    @Test
    void aRunningProduceCountsTheWholeBufferThatItWasReadInto() {
        long before = NoLeaks.inUse();
        ByteBuf request = FrameEncoder.request(PooledByteBufAllocator.DEFAULT, produce(5_000), (short) VERSION, 1, "c");
        client.bytes(PooledByteBufAllocator.DEFAULT.directBuffer(32 << 10).writeBytes(request));
        request.release();

        assertThat(memory.pool(Pool.REQUESTS).usedBytes()).isEqualTo(32 << 10).isEqualTo(NoLeaks.inUse() - before);
        produces.answer(0, null);
        loop.run();
        assertThat(memory.pool(Pool.REQUESTS).usedBytes()).isZero();
    }

    @Test
    void recordsBehindALongPollStopNoOtherConnection() {
        client.request(heartbeat("g"), VERSION, 1);
        client.request(produce(25_000), VERSION, 2);
        assertThat(client.isReading()).isFalse();
        TestConnection second = connect();
        second.request(heartbeat("g"), VERSION, 1);
        assertThat(second.isReading()).isTrue();
        heartbeats.answer(0, answer(ErrorCode.NONE));
        loop.run();
        assertThat(produces.asked).hasSize(1);
    }

    @Test
    void onlyASmallRequestIsReadBeforeItCanStart() {
        client.request(FetchRequest.builder().build(), 12, 1);
        client.request(heartbeat("g".repeat(RequestAdmission.MAX_QUEUED_BYTES)), VERSION, 2);
        client.request(heartbeat("g"), VERSION, 3);
        assertThat(client.unread()).isEqualTo(2);

        fetches.answer(0, fetched(0));
        loop.run();
        assertThat(heartbeats.asked).hasSize(1);
        assertThat(client.unread()).isZero();
    }

    @Test
    void aClosedConnectionsLastRequestsRunInOrderWithoutWaitingForItsLongPoll() {
        client.request(FetchRequest.builder().build(), 12, 1);
        client.leaveAfter(VERSION, heartbeat("first"), heartbeat("second"));
        assertThat(heartbeats.asked).hasSize(1);
        heartbeats.answer(0, answer(ErrorCode.NONE));
        loop.run();
        assertThat(heartbeats.asked(1).request().groupId()).isEqualTo("second");
        fetches.answer(0, fetched(100));
        loop.run();
    }

    @Test
    void anExhaustedBudgetLeavesLargeProducesInTheirSocketsAndAdmitsThemInOrder() {
        client.request(produce(40_000), VERSION, 1);
        List<TestConnection> others = List.of(connect(), connect(), connect(), connect());
        others.forEach(other -> other.request(produce(25_000), VERSION, 1));
        others.get(0).drop();
        assertThat(produces.asked).hasSize(1);

        produces.answer(0, null);
        loop.run();
        assertThat(others).map(TestConnection::unread).containsExactly(0, 0, 0, 1);
        produces.answer(1, null);
        loop.run();
        assertThat(others.get(3).unread()).isZero();
        produces.asked.forEach(asked -> asked.answer().complete(null));
        loop.run();
        assertThat(dispatcher.budget().used()).isZero();
    }

    @Test
    void anExhaustedBudgetDelaysNeitherOtherRequestsNorSmallProduces() {
        client.request(produce(40_000), VERSION, 1);
        TestConnection bystander = connect();
        for (int i = 0; i < 3; i++) {
            bystander.request(heartbeat("g".repeat(5_000)), VERSION, i);
            heartbeats.answer(i, answer(ErrorCode.NONE));
            loop.run();
        }
        for (int i = 3; i < 6; i++) {
            bystander.request(produce(400), VERSION, i);
        }
        assertThat(produces.asked)
                .as("two of the three fit the guaranteed bytes")
                .hasSize(3);
        produces.answer(1, null);
        loop.run();
        assertThat(bystander.unread()).isZero();
    }

    @Test
    void theSecondHalfOfTheBudgetIsForConnectionsThatHoldNothing() {
        client.request(produce(2_000), VERSION, 1);
        connect().request(produce(20_000), VERSION, 1);
        client.request(produce(2_000), VERSION, 2);
        connect().request(produce(2_000), VERSION, 1);
        assertThat(client.unread()).isEqualTo(1);
        assertThat(produces.asked).hasSize(3);
        produces.answer(0, null);
        loop.run();
        assertThat(client.unread()).isZero();
    }

    @Test
    void aPartitionAboveItsShareLimitsOnlyItsOwnProducersToOneRequest() {
        produces.heldBytes = 6_000;
        client.request(produce(6_000), VERSION, 1);
        client.request(produce(2_000), VERSION, 2);
        assertThat(client.unread()).isEqualTo(1);

        produces.heldBytes = 0;
        TestConnection bystander = connect();
        bystander.request(produce(2_000), VERSION, 1);
        bystander.request(produce(2_000), VERSION, 2);
        assertThat(bystander.unread()).isZero();
        produces.answer(0, null);
        loop.run();
        assertThat(client.unread()).isZero();
    }

    @Test
    void aClientThatAnnouncesAProduceAndSendsNothingLosesItsReservation() {
        connect().announceProduce(40_000);
        client.request(produce(2_000), VERSION, 1);
        assertThat(produces.asked).isEmpty();
        loop.advance(2 * RequestAdmission.RESERVATION_PERIOD_MS);
        assertThat(produces.asked).hasSize(1);
    }

    @Test
    void aProduceThatWaitsForItsTurnKeepsItsReservation() {
        TestConnection waiting = connect();
        waiting.announceProduce(40_000);
        waiting.queueAnnounced();
        client.request(produce(2_000), VERSION, 1);
        loop.advance(10 * RequestAdmission.RESERVATION_PERIOD_MS);
        assertThat(produces.asked).isEmpty();

        waiting.drop();
        loop.run();
        assertThat(produces.asked).hasSize(1);
    }

    @Test
    void aDelayedResponseHoldsMemoryUntilItLeaves() {
        client.request(FetchRequest.builder().build(), 12, 1);
        fetches.asked(0).context().maxFetchBytes().delayResponse(500);
        fetches.answer(0, FetchResponse.builder().build());
        loop.run();
        loop.advance(499);
        assertThat(client.responses()).isZero();
        assertThat(memory.pool(Pool.RESPONSES).usedBytes()).isPositive();
        loop.advance(1);
        assertThat(client.responses()).isOne();
        assertThat(memory.pool(Pool.RESPONSES).usedBytes()).isZero();
    }

    @Test
    void fetchesShrinkWhileClientsLeaveLargeResponsesUnread() {
        TestConnection reading = leaveUnread(1_500_000);
        TestConnection leaving = leaveUnread(1_500_000);
        assertThat(maxBytesOfAnotherFetch()).isEqualTo(ResponseMemory.SMALL_FETCH_BYTES);
        reading.setPendingBytes(0);
        loop.advance(ResponseMemory.SWEEP_INTERVAL_MS);
        assertThat(maxBytesOfAnotherFetch()).isEqualTo(ResponseMemory.SMALL_FETCH_BYTES);
        leaving.drop();
        assertThat(maxBytesOfAnotherFetch()).isEqualTo(Integer.MAX_VALUE);
    }

    @Test
    void fetchesShrinkWhileAnotherHoldsItsRecords() {
        client.request(FetchRequest.builder().build(), 12, 1);
        fetches.asked(0).context().maxFetchBytes().hold(1_500_000);
        assertThat(maxBytesOfAnotherFetch()).isEqualTo(ResponseMemory.SMALL_FETCH_BYTES);
        client.drop();
        fetches.answer(0, fetched(0));
        loop.run();
        assertThat(maxBytesOfAnotherFetch()).isEqualTo(Integer.MAX_VALUE);
    }

    @Test
    void unreadResponsesAtTheLimitStopFetchesUntilAClientReads() {
        TestConnection slow = leaveUnread(1_000_000);
        leaveUnread(1_000_000);
        assertThat(memoryOfAnotherFetch().isExhausted()).isFalse();
        leaveUnread(1_000_000);
        assertThat(memoryOfAnotherFetch().isExhausted()).isTrue();

        slow.setPendingBytes(0);
        loop.advance(ResponseMemory.STALL_MS);
        assertThat(memoryOfAnotherFetch().isExhausted()).isFalse();
        loop.run();
        assertThat(connections).as("below the limit, clients may be slow").noneMatch(TestConnection::isClosed);
    }

    @Test
    void atTheLimitTheBrokerClosesOnlyConnectionsThatHaveStalled() {
        TestConnection frozen = leaveUnread(2_000_000);
        loop.advance(ResponseMemory.STALL_MS);
        TestConnection recent = leaveUnread(1_000_000);
        loop.advance(ResponseMemory.SWEEP_INTERVAL_MS);
        assertThat(memoryOfAnotherFetch().isExhausted()).isTrue();
        loop.run();
        assertThat(frozen.isClosed()).isTrue();
        assertThat(recent.isClosed()).isFalse();
        assertThat(memoryOfAnotherFetch().isExhausted()).isFalse();
    }

    @Test
    void beyondTheReserveALargeResponseClosesItsConnectionAndASmallOneIsSent() {
        leaveUnread(3_000_000);
        assertThat(describeLargeGroup().responses()).isEqualTo(1);
        TestConnection slow = leaveUnread(1_500_000);

        TestConnection refused = describeLargeGroup();
        assertThat(refused.responses()).isZero();
        assertThat(refused.isClosed()).isTrue();
        client.request(heartbeat("g"), VERSION, 1);
        heartbeats.answer(0, answer(ErrorCode.NONE));
        loop.run();
        assertThat(heartbeatResponse(1)).isEqualTo(ErrorCode.NONE);

        slow.setPendingBytes(0);
        assertThat(describeLargeGroup().responses()).isEqualTo(1);
    }

    @Test
    void unreadResponsesGetLessMemoryWhileOtherUsesHoldMuch() {
        leaveUnread(800_000);
        assertThat(memoryOfAnotherFetch().isExhausted()).isFalse();

        fillClientMemory();
        assertThat(memoryOfAnotherFetch().isExhausted()).isTrue();
        assertThat(leaveUnread(400_000).isClosed()).isFalse();
        assertThat(describeLargeGroup().isClosed()).isTrue();
    }

    @Test
    void aLargeResponseClosesStalledConnectionsThoughNobodyFetches() {
        TestConnection frozen = leaveUnread(3_000_000);
        loop.advance(ResponseMemory.STALL_MS);
        assertThat(describeLargeGroup().responses()).isEqualTo(1);
        assertThat(frozen.isClosed()).isTrue();
    }

    @Test
    void smallResponsesCountOnceTheyPileUp() {
        int small = ResponseMemory.FREE_BYTES / 2;
        for (int i = 0; i < 100; i++) {
            client.request(FetchRequest.builder().build(), 12, i);
            fetches.answer(i, fetched(small));
            loop.run();
            client.setPendingBytes((i + 1L) * small);
        }
        assertThat(memoryOfAnotherFetch().isExhausted()).isTrue();
    }

    @Test
    void aThrottledFetchPausesAClientThatIgnoresTheThrottleTime() {
        client.request(FetchRequest.builder().build(), 12, 1);
        fetches.answer(
                0,
                FetchResponse.builder().throttleTimeMs(FetchMemory.THROTTLE_MS).build());
        loop.run();
        client.request(FetchRequest.builder().build(), 12, 2);
        assertThat(fetches.asked).hasSize(1);
        loop.advance(FetchMemory.THROTTLE_MS);
        assertThat(fetches.asked).hasSize(2);
    }

    private TestConnection leaveUnread(int bytes) {
        TestConnection consumer = connect();
        consumer.request(FetchRequest.builder().build(), 12, 1);
        fetches.answer(fetches.asked.size() - 1, fetched(bytes));
        loop.run();
        consumer.setPendingBytes(bytes);
        return consumer;
    }

    private TestConnection describeLargeGroup() {
        TestConnection admin = connect();
        admin.request(DescribeGroupsRequest.builder().build(), VERSION, 1);
        var group = DescribeGroupsResponse.Group.builder()
                .groupId("g".repeat(30_000))
                .build();
        describes.answer(
                describes.asked.size() - 1,
                DescribeGroupsResponse.builder()
                        .groups(List.of(group, group, group))
                        .build());
        loop.run();
        return admin;
    }

    private static FetchResponse fetched(int bytes) {
        FetchResponse.Partition partition = FetchResponse.Partition.builder()
                .records(Unpooled.wrappedBuffer(new byte[bytes]))
                .build();
        return FetchResponse.builder()
                .responses(List.of(FetchResponse.Topic.builder()
                        .partitions(List.of(partition))
                        .build()))
                .build();
    }

    private int maxBytesOfAnotherFetch() {
        return memoryOfAnotherFetch().getAsInt();
    }

    private FetchMemory memoryOfAnotherFetch() {
        connect().request(FetchRequest.builder().build(), 12, 1);
        return fetches.asked(fetches.asked.size() - 1).context().maxFetchBytes();
    }

    @Test
    void whatWasReadAndHoldsNoRecordsKeepsNobodyWaitingHoweverLongItWaits() {
        long before = NoLeaks.inUse();
        client.request(heartbeat("x".repeat(25_000)), VERSION, 1);
        assertThat(heartbeats.asked).hasSize(1);
        assertThat(NoLeaks.inUse()).isEqualTo(before);
        client.drop();
        TestConnection second = connect();
        second.request(heartbeat("g"), VERSION, 1);
        assertThat(second.isReading()).isTrue();
    }

    @Test
    void aBrokersRequestsAreReadHoweverMuchIsInFlight() {
        client.request(produce(45_000), VERSION, 1);
        TestConnection broker = new TestConnection(loop, dispatcher.peer());
        connections.add(broker);
        for (int i = 0; i < 2 * limits.maxRequests(); i++) {
            broker.request(heartbeat("g"), VERSION, i);
        }
        assertThat(broker.unread()).isZero();
    }

    /** Their answers are large, and it may send many at once. */
    @Test
    void oneFetchOfAClientIsAnsweredAtATime() {
        for (int i = 0; i < 3; i++) {
            client.request(FetchRequest.builder().build(), 12, i);
        }
        client.request(heartbeat("g"), VERSION, 3);
        assertThat(fetches.asked).hasSize(1);
        loop.advance(300);
        fetches.answer(0, FetchResponse.builder().build());
        loop.run();
        assertThat(fetches.asked).hasSize(2);
        assertThat(fetches.asked(1).context().waitedMs()).isEqualTo(300);

        client.setWritable(false);
        fetches.answer(1, FetchResponse.builder().build());
        loop.run();
        assertThat(fetches.asked).hasSize(2);
        client.setWritable(true);
        assertThat(fetches.asked).hasSize(3);
        fetches.answer(2, FetchResponse.builder().build());
        loop.run();
        heartbeats.answer(0, answer(ErrorCode.NONE));
        loop.run();
        for (int i = 0; i < 3; i++) {
            client.response(ApiKey.FETCH, 12, i);
        }
        assertThat(heartbeatResponse(3)).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void aClientThatTakesNoResponsesIsNotReadFrom() {
        client.request(heartbeat("g"), VERSION, 1);
        client.setWritable(false);
        heartbeats.answer(0, answer(ErrorCode.NONE));
        loop.run();
        client.request(heartbeat("g"), VERSION, 2);
        assertThat(client.unread()).isEqualTo(1);
        client.setWritable(true);
        assertThat(client.unread()).isZero();
        assertThat(heartbeatResponse(1)).isEqualTo(ErrorCode.NONE);
    }
}
