package io.flotilla.broker.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.env.Closed;
import io.flotilla.broker.env.Connection;
import io.flotilla.broker.env.ConnectionHandler;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.FrameEncoder;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.HeartbeatRequest;
import io.flotilla.wire.message.PeerFrameRequest;
import io.flotilla.wire.message.PeerHelloRequest;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What is taken from connections that others have made. */
class PeerReceptionTest extends PeerLinksFixture {
    @Test
    void nothingIsTakenFromAProcessThatAnotherOneHasFollowed() {
        Broker two = broker(2, 22);
        Caller former = new Caller(11);
        loop.run();
        former.send(frame("a"));
        loop.advance(PeerReception.SILENCE_MS);
        Caller next = new Caller(12);
        // Arrives right after the greeting, when the former connection is still to be closed.
        loop.execute(() -> former.send(frame("late")));
        loop.run();
        next.send(frame("b"));
        loop.run();
        assertThat(two.heard()).containsExactly("frame 1 11 a", "frame 1 12 b");
    }

    /** The network may deliver what is on a broken connection long after another one is up. */
    @Test
    void nothingIsTakenFromAConnectionThatAnotherOneHasFollowed() {
        Broker two = broker(2, 22);
        Caller broken = new Caller(11);
        loop.run();
        broken.send(frame("a"));
        loop.run();
        Caller next = new Caller(11);
        loop.execute(() -> broken.send(frame("late")));
        loop.run();
        next.send(frame("b"));
        loop.run();
        assertThat(two.heard()).containsExactly("frame 1 11 a", "frame 1 11 b");
    }

    @Test
    void whoCallsIsKnownUntilItLeavesOrFallsSilent() {
        Broker two = broker(2, 22);
        assertThat(two.links.callers()).isEmpty();
        Caller caller = new Caller(11);
        loop.run();
        assertThat(two.links.callers()).containsExactly(1);
        loop.advance(PeerReception.SILENCE_MS);
        assertThat(two.links.callers()).isEmpty();
        caller.send(frame("a"));
        loop.run();
        assertThat(two.links.callers()).containsExactly(1);
        caller.connection.close();
        loop.run();
        assertThat(two.links.callers()).isEmpty();
    }

    private static PeerFrameRequest frame(String text) {
        return new PeerFrameRequest(Unpooled.copiedBuffer(text, StandardCharsets.UTF_8));
    }

    /** A process of broker 1 that calls broker 2, and says what a test has it say. */
    private final class Caller implements ConnectionHandler {
        private final long incarnation;
        private Connection connection;

        Caller(long incarnation) {
            this.incarnation = incarnation;
            network.connect(address(2), MAX_FRAME, loop, this);
        }

        void send(ApiMessage message) {
            connection.send(PeerLink.encode(network.memory, message, (short) 0, 1));
        }

        @Override
        public void opened(Connection connection) {
            this.connection = connection;
            send(PeerHelloRequest.builder()
                    .clusterId("cluster")
                    .nodeId(1)
                    .incarnation(incarnation)
                    .calledId(2)
                    .build());
        }

        @Override
        public void frame(Connection connection, ByteBuf frame) {
            frame.release();
        }

        @Override
        public void closed(Connection connection, Closed why) {
            // What the other side makes of it is what a test looks at.
        }
    }

    @Test
    void nothingButAGreetingIsTakenFromABrokerAtFirst() {
        broker(1, 11);
        List<String> ends = new ArrayList<>();
        network.connect(address(1), MAX_FRAME, loop, new ConnectionHandler() {
            @Override
            public void opened(Connection connection) {
                ByteBuf hello = Unpooled.buffer()
                        .writeShort(ApiKey.PEER_HELLO.number())
                        .writeShort(0)
                        .writeInt(1);
                connection.send(PooledByteBufAllocator.DEFAULT.directBuffer().writeBytes(hello));
            }

            @Override
            public void frame(Connection connection, ByteBuf frame) {
                frame.release();
            }

            @Override
            public void closed(Connection connection, Closed why) {
                ends.add(why.detail());
            }
        });
        loop.run();
        assertThat(ends).hasSize(1);
    }

    @Test
    void whereOnlyBrokersAreAcceptedWhoSaysNothingIsNotWaitedForLong() {
        Broker one = broker(1, 11, 2);
        Broker two = new Broker(2, 22);
        List<String> refused = new ArrayList<>();
        network.listen(
                address(2),
                MAX_FRAME,
                () -> new BrokersOnly(two.links.accept(null, () -> two.new Echo()), refused::add));
        network.connect(address(2), MAX_FRAME, loop, two.new Echo());
        loop.advance(2 * PeerReception.SILENCE_MS);
        assertThat(refused).hasSize(1);
        assertThat(one.links.isConnected(2)).isTrue();
        assertThat(one.heard()).containsExactly("connected 2 22");
    }

    @Test
    void aClientsConnectionGoesToTheClientsHandler() {
        Broker one = broker(1, 11);
        List<String> frames = new ArrayList<>();
        network.connect(address(1), MAX_FRAME, loop, new ConnectionHandler() {
            @Override
            public void opened(Connection connection) {
                connection.send(FrameEncoder.request(
                        PooledByteBufAllocator.DEFAULT,
                        HeartbeatRequest.builder().build(),
                        (short) 0,
                        1,
                        null));
            }

            @Override
            public void frame(Connection connection, ByteBuf frame) {
                frames.add("answer");
                frame.release();
            }

            @Override
            public void closed(Connection connection, Closed why) {
                // Not of interest.
            }
        });
        one.answering = false;
        loop.run();
        assertThat(frames).isEmpty();
        assertThat(one.heard()).isEmpty();
    }
}
