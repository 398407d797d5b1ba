package io.flotilla.broker.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.testing.NoLeaks;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.FetchRequest;
import io.flotilla.wire.message.FetchResponse;
import io.flotilla.wire.message.ProduceResponse;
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
            assertThat(open).hasSizeLessThanOrEqualTo(LIMITS.maxRequests());
            if (!open.isEmpty() && random.nextBoolean()) {
                produces.answer(
                        open.remove(random.nextInt(open.size())),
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
        for (int i = 0; i < LIMITS.maxRequests() + 2; i++) {
            client.request(produce(10), VERSION, i);
        }
        assertThat(produces.asked).hasSize(LIMITS.maxRequests());
        assertThat(client.unread()).isEqualTo(2);
        produces.answer(0, null);
        loop.run();
        assertThat(produces.asked).hasSize(LIMITS.maxRequests() + 1);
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
    void reachingTheBytesOfAllConnectionsStopsThemAllAndNoneIsForgotten() {
        TestConnection second = connect();
        TestConnection third = connect();
        client.request(produce(9_900), VERSION, 1);
        second.request(produce(11_000), VERSION, 1);
        assertThat(second.isReading()).isFalse();
        // Stops with its own first request, having nothing to wait for itself.
        third.request(heartbeat("g"), VERSION, 1);
        heartbeats.answer(0, answer(ErrorCode.NONE));
        loop.run();
        third.request(heartbeat("g"), VERSION, 2);
        assertThat(third.unread()).isEqualTo(1);
        produces.answer(1, null);
        loop.run();
        assertThat(third.unread()).isZero();
        assertThat(second.isReading()).isTrue();
        assertThat(client.isReading()).isTrue();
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
        client.request(produce(25_000), VERSION, 1);
        TestConnection broker = new TestConnection(loop, dispatcher.peer());
        connections.add(broker);
        for (int i = 0; i < 2 * LIMITS.maxRequests(); i++) {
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
