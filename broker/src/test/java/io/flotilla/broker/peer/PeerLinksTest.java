package io.flotilla.broker.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.testing.NoLeaks;
import io.flotilla.wire.message.ForwardResponse;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Links that come up, break and come back, and what is sent on them. */
class PeerLinksTest extends PeerLinksFixture {
    @Test
    void twoBrokersLinkBothWaysAndExchangeFramesInOrder() {
        Broker one = broker(1, 11, 1, 2);
        Broker two = broker(2, 22, 1, 2);
        loop.advance(100);
        assertThat(one.heard()).containsExactly("connected 2 22");
        assertThat(two.heard()).containsExactly("connected 1 11");
        assertThat(one.links.isConnected(2)).isTrue();
        assertThat(one.send(2, "a") && one.send(2, "b") && two.send(1, "c")).isTrue();
        String large = "x".repeat(20_000);
        assertThat(one.send(2, large)).isTrue();
        loop.run();
        assertThat(two.heard()).containsExactly("frame 1 11 a", "frame 1 11 b", "frame 1 11 " + large);
        assertThat(one.heard()).containsExactly("frame 2 22 c");
    }

    @Test
    void aFrameToABrokerThatIsNotThereIsDropped() {
        Broker one = broker(1, 11, 2);
        loop.advance(1_000);
        assertThat(one.send(2, "a")).isFalse();
        assertThat(one.send(3, "a")).isFalse();
        assertThat(one.heard()).isEmpty();
    }

    @Test
    void framesAreDroppedWhenTooManyBytesWait() {
        Broker one = broker(1, 11, 2);
        Broker two = broker(2, 22);
        loop.advance(100);
        String megabyte = "x".repeat(1 << 20);
        int taken = 0;
        while (one.send(2, megabyte)) {
            taken++;
        }
        assertThat(taken).isEqualTo((int) (PeerLink.MAX_PENDING_BYTES >> 20));
        loop.run();
        assertThat(two.heard()).hasSize(taken);
        assertThat(one.send(2, "small")).isTrue();
        loop.run();
    }

    @Test
    void framesThatWaitOnABackedUpLinkDoNotKeepTheirRequestsAlive() {
        Broker one = broker(1, 11, 2);
        Broker two = broker(2, 22);
        loop.advance(100);
        two.heard();
        long before = NoLeaks.inUse();
        int megabyte = 1 << 20;
        one.links.send(2, PooledByteBufAllocator.DEFAULT.directBuffer(megabyte).writeZero(megabyte));
        for (int i = 0; i < 20; i++) {
            ByteBuf request = PooledByteBufAllocator.DEFAULT.directBuffer(megabyte);
            one.links.send(2, request.writeZero(megabyte).slice(0, 40_000));
        }

        assertThat(NoLeaks.inUse() - before).isLessThan(3L * megabyte);
        loop.run();
        assertThat(two.heard()).hasSize(21);
    }

    @Test
    void heartbeatsGoOnBehindAFrameLargerThanAllThatMayWait() {
        Broker one = broker(1, 11, 2);
        Broker two = broker(2, 22);
        loop.advance(100);
        String record = "x".repeat((int) PeerLink.MAX_PENDING_BYTES + 1);
        assertThat(one.send(2, record) && one.send(2, "heartbeat")).isTrue();
        loop.run();
        assertThat(two.heard()).hasSize(2).last().isEqualTo("frame 1 11 heartbeat");
    }

    @Test
    void whatThereIsNoMemoryForIsNotSentAndDoesNoHarm() {
        Broker one = broker(1, 11, 2);
        Broker two = broker(2, 22);
        loop.advance(100);
        network.memory.useUp(true);
        assertThat(one.send(2, "a")).isFalse();
        assertThat(one.forward(2, "a"))
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withCauseInstanceOf(PeerException.class);
        network.memory.useUp(false);
        assertThat(one.send(2, "b")).isTrue();
        loop.run();
        assertThat(two.heard()).containsExactly("frame 1 11 b");
    }

    @Test
    void aLinkComesUpOnceThereIsMemoryForAGreeting() {
        network.memory.useUp(true);
        Broker one = broker(1, 11, 2);
        broker(2, 22);
        loop.advance(1_000);
        assertThat(one.heard()).isEmpty();
        network.memory.useUp(false);
        loop.advance(1_000);
        assertThat(one.heard()).containsExactly("connected 2 22");
    }

    @Test
    void aDeadProcessIsToldApartFromABrokenLink() {
        Broker one = broker(1, 11, 2);
        broker(2, 22);
        loop.advance(100);
        one.heard();
        network.reset(address(2));
        loop.advance(100);
        assertThat(one.heard()).containsExactly("disconnected 2", "connected 2 22");
        network.kill(address(2));
        loop.run();
        assertThat(one.heard())
                .as("at once, without a pause")
                .containsExactly("disconnected 2", "disconnected 2 refused");
        loop.advance(10_000);
        assertThat(one.heard()).as("and only once").isEmpty();
        broker(2, 23);
        loop.advance(500);
        assertThat(one.heard()).containsExactly("connected 2 23");
    }

    @Test
    void redialingBacksOffAndNeverGivesUp() {
        Broker one = broker(1, 11, 2);
        loop.advance(60_000);
        assertThat(network.dials()).isBetween(60_000 / 500, 2 * 60_000 / 500 + 10);
        broker(2, 22);
        loop.advance(500);
        assertThat(one.heard()).containsExactly("connected 2 22");
    }

    @Test
    void aBrokerThatGreetsIsDialedWithoutWaiting() {
        Broker one = broker(1, 11, 2);
        loop.advance(60_000);
        broker(2, 22, 1);
        loop.run();
        assertThat(one.heard()).containsExactly("connected 2 22");
    }

    @Test
    void aHostThatVanishedWithoutAWordIsNoticed() {
        Broker one = broker(1, 11, 2);
        broker(2, 22);
        loop.advance(100);
        one.heard();
        network.silence(address(2));
        loop.advance(900);
        assertThat(one.links.isConnected(2)).isTrue();
        loop.advance(4_000);
        assertThat(one.heard()).containsExactly("disconnected 2", "connected 2 22");
    }

    @Test
    void anIdleLinkStaysUp() {
        Broker one = broker(1, 11, 2);
        broker(2, 22);
        loop.advance(600_000);
        assertThat(one.heard()).containsExactly("connected 2 22");
        assertThat(network.dials()).isEqualTo(1);
    }

    @Test
    void callsAreAnsweredAndBuffersInTheAnswerLastAsLongAsTheCallback() {
        Broker one = broker(1, 11, 2);
        broker(2, 22);
        loop.advance(100);
        List<String> bodies = new ArrayList<>();
        for (String body : List.of("first", "second", "x".repeat(10_000))) {
            one.forward(2, body)
                    .thenAccept(response -> bodies.add(response.body().toString(StandardCharsets.UTF_8)));
        }
        loop.run();
        assertThat(bodies).containsExactly("first", "second", "x".repeat(10_000));
    }

    @Test
    void aCallThatFailsSaysWhetherItTimedOut() {
        Broker one = broker(1, 11, 2);
        Broker two = broker(2, 22);
        two.answering = false;
        assertThat(failure(one.forward(2, "before the link is up")).timedOut()).isFalse();
        assertThat(failure(one.forward(7, "to nobody")).timedOut()).isFalse();
        loop.advance(100);
        CompletableFuture<ForwardResponse> late = one.forward(2, "not answered in time");
        loop.advance(1_000);
        assertThat(failure(late).timedOut()).isTrue();
        CompletableFuture<ForwardResponse> cut = one.forward(2, "not answered before the end");
        loop.run();
        network.reset(address(2));
        assertThat(failure(cut).timedOut()).isFalse();
    }

    private PeerException failure(CompletableFuture<?> call) {
        loop.run();
        assertThat(call).isCompletedExceptionally();
        return (PeerException) call.handle((response, thrown) -> thrown).join();
    }

    @Test
    void peersThatAreNotWantedAnyMoreAreDropped() {
        Broker one = broker(1, 11, 2, 3);
        broker(2, 22);
        broker(3, 33);
        loop.advance(100);
        one.heard();
        one.knowing(3);
        loop.advance(10_000);
        assertThat(one.heard()).containsExactly("disconnected 2");
        assertThat(one.links.isConnected(2)).isFalse();
        assertThat(one.links.isConnected(3)).isTrue();
    }

    @Test
    void aPeerThatIsDroppedWhileItIsDialedIsNotLinkedTo() {
        broker(2, 22);
        Broker one = broker(1, 11, 2).knowing();
        loop.advance(10_000);
        assertThat(network.dials()).isEqualTo(1);
        assertThat(one.heard()).isEmpty();
    }

    @Test
    void aBrokerThatStopsSendsTheOthersAway() {
        Broker one = broker(1, 11, 2);
        Broker two = broker(2, 22);
        loop.advance(100);
        one.heard();
        two.links.close();
        loop.advance(10_000);
        assertThat(one.heard()).containsExactly("disconnected 2");
    }

    @Test
    void aNewAddressIsDialed() {
        Broker one = broker(1, 11, 2);
        loop.advance(1_000);
        broker(2, 22);
        network.listen(
                address(20), MAX_FRAME, () -> brokers.get(1).links.accept(null, () -> brokers.get(1).new Echo()));
        loop.advance(1_000);
        one.heard();
        TreeMap<Integer, InetSocketAddress> moved = new TreeMap<>();
        moved.put(2, address(20));
        one.links.setPeers(moved);
        loop.advance(100);
        assertThat(one.heard()).containsExactly("disconnected 2", "connected 2 22");
    }
}
