package io.flotilla.broker.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.FetchRequest;
import io.flotilla.wire.message.ProduceResponse;
import org.junit.jupiter.api.Test;

/** A connection's requests take effect in the order in which the client sent them. */
class RequestOrderTest extends DispatcherFixture {
    private static final ProduceResponse STORED = ProduceResponse.builder().build();

    @Test
    void aRequestStartsWhenTheOneBeforeItIsAnswered() {
        for (int i = 0; i < 3; i++) {
            client.request(heartbeat("g" + i), VERSION, i);
        }
        assertThat(client.unread()).as("reading stops behind one that waits").isEqualTo(1);
        for (int i = 0; i < 3; i++) {
            assertThat(heartbeats.asked).hasSize(i + 1);
            assertThat(heartbeats.asked(i).request().groupId()).isEqualTo("g" + i);
            heartbeats.answer(i, answer(ErrorCode.NONE));
            loop.run();
            assertThat(heartbeatResponse(i)).isEqualTo(ErrorCode.NONE);
        }
        assertThat(client.isReading()).isTrue();
    }

    @Test
    void producesRunTogetherAndTheirResponsesLeaveInOrder() {
        for (int i = 0; i < 3; i++) {
            client.request(produce(10), VERSION, i);
        }
        assertThat(client.isReading()).isTrue();
        produces.answer(2, STORED);
        produces.answer(1, STORED);
        loop.run();
        assertThat(client.responses()).isZero();
        produces.answer(0, STORED);
        loop.run();
        for (int i = 0; i < 3; i++) {
            client.response(ApiKey.PRODUCE, VERSION, i);
        }
    }

    @Test
    void anotherRequestWaitsForAllProducesBeforeItAndHoldsUpThoseBehindIt() {
        client.request(produce(10), VERSION, 0);
        client.request(produce(10), VERSION, 1);
        client.request(heartbeat("g"), VERSION, 2);
        client.request(produce(10), VERSION, 3);
        client.request(produce(10), VERSION, 4);
        produces.answer(1, null);
        loop.run();
        assertThat(heartbeats.asked).isEmpty();
        produces.answer(0, null);
        loop.run();
        assertThat(heartbeats.asked).hasSize(1);
        assertThat(produces.asked).hasSize(2);
        heartbeats.answer(0, answer(ErrorCode.NONE));
        loop.run();
        assertThat(produces.asked).hasSize(4);
    }

    @Test
    void aProduceThatWaitsTakesEffectAfterItsClientHasLeft() {
        client.request(heartbeat("g"), VERSION, 0);
        client.request(produce(10), VERSION, 1);
        client.drop();
        assertThat(produces.asked).isEmpty();
        heartbeats.answer(0, answer(ErrorCode.NONE));
        loop.run();
        assertThat(produces.asked).hasSize(1);
    }

    @Test
    void nothingIsFetchedForAClientThatHasLeft() {
        client.request(heartbeat("g"), VERSION, 0);
        client.request(FetchRequest.builder().build(), 12, 1);
        client.drop();
        heartbeats.answer(0, answer(ErrorCode.NONE));
        loop.run();
        assertThat(fetches.asked).isEmpty();
    }

    @Test
    void otherConnectionsDoNotWait() {
        client.request(heartbeat("g"), VERSION, 0);
        connect().request(heartbeat("g"), VERSION, 0);
        assertThat(heartbeats.asked).hasSize(2);
    }
}
