package io.flotilla.broker.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Who is taken for which broker, and who is refused. */
class PeerIdentityTest extends PeerLinksFixture {
    @Test
    void anotherClusterIsRefused() {
        Broker one = broker(1, 11, 2);
        Broker two = broker(2, 22);
        one.clusterId = "another";
        loop.advance(100);
        assertThat(one.heard())
                .isNotEmpty()
                .allSatisfy(event -> assertThat(event)
                        .startsWith("rejected 2 ")
                        .contains("this is cluster cluster, the caller belongs to cluster another"));
        assertThat(one.send(2, "a")).isFalse();
        assertThat(two.heard()).isEmpty();
    }

    @Test
    void aBrokerThatIsTooOldIsSentNothingButGetsAnswers() {
        Broker one = broker(1, 11, 2);
        Broker old = new Broker(2, 22, 1).listening().knowing(1);
        loop.advance(100);
        assertThat(one.send(2, "before")).isTrue();
        one.clusterFormat = 2;
        assertThat(one.send(2, "after")).isFalse();
        loop.advance(5_000);
        assertThat(one.heard()).containsExactly("connected 2 22", "disconnected 2");
        assertThat(old.heard()).containsExactly("connected 1 11", "frame 1 11 before");

        var answer = old.forward(1, "registration");
        loop.advance(100);
        assertThat(answer).isCompleted();
    }

    @Test
    void aClusterIdThatIsNotKnownYetFitsAny() {
        Broker one = broker(1, 11, 2);
        broker(2, 22);
        one.clusterId = null;
        loop.advance(100);
        assertThat(one.heard()).containsExactly("connected 2 22");
        one.clusterId = "another";
        loop.advance(2_000);
        assertThat(one.heard())
                .as("asked at every greeting")
                .contains("disconnected 2")
                .anyMatch(event -> event.startsWith("rejected 2"));
    }

    @Test
    void aNodeIdInUseByALivingBrokerIsRefused() {
        Broker one = broker(1, 11, 2);
        broker(2, 22);
        loop.advance(100);
        assertThat(one.heard()).containsExactly("connected 2 22");
        Broker impostor = new Broker(1, 12).knowing(2);
        loop.advance(10_000);
        assertThat(impostor.heard())
                .isNotEmpty()
                .allSatisfy(event -> assertThat(event).startsWith("rejected 2 another broker with node.id 1 is alive"));
        assertThat(one.heard()).isEmpty();
        assertThat(one.links.isConnected(2)).isTrue();
    }

    @Test
    void theProcessAtABrokersAddressTakesItsNodeIdFromACopy() {
        broker(2, 22, 1);
        Broker copy = new Broker(1, 12).knowing(2);
        loop.advance(100);
        assertThat(copy.links.isConnected(2)).isTrue();

        Broker original = broker(1, 11, 2);
        loop.advance(3_000);
        assertThat(original.links.isConnected(2)).isTrue();
        assertThat(copy.links.isConnected(2)).isFalse();
    }

    @Test
    void aNodeIdPassesToANewProcessWhenTheOldOneIsGone() {
        Broker one = broker(1, 11, 2);
        Broker two = broker(2, 22, 1);
        loop.advance(100);
        // The old process vanishes without its connections being reset.
        one.links.setPeers(new TreeMap<>());
        loop.run();
        Broker next = new Broker(1, 12).knowing(2);
        loop.advance(100);
        assertThat(next.heard()).containsExactly("connected 2 22");
        assertThat(next.send(2, "a")).isTrue();
        loop.run();
        assertThat(two.heard()).contains("frame 1 12 a");
    }

    @Test
    void aNodeIdPassesToANewProcessWhenTheOldOneIsSilent() {
        Broker one = broker(1, 11, 2);
        broker(2, 22);
        loop.advance(100);
        network.silence(address(2));
        Broker next = new Broker(1, 12).knowing(2);
        loop.advance(1_000);
        assertThat(next.heard()).isNotEmpty().allMatch(event -> event.startsWith("rejected 2"));
        one.links.close();
        loop.advance(3_000);
        assertThat(next.heard()).endsWith("connected 2 22");
    }

    @Test
    void aBrokerConfiguredWithTheSameNodeIdIsRefusedByItself() {
        Broker one = broker(1, 11);
        Broker other = new Broker(2, 22);
        // Broker 2 is told that broker 3 is where broker 1 is.
        TreeMap<Integer, InetSocketAddress> wrong = new TreeMap<>();
        wrong.put(3, address(1));
        other.links.setPeers(wrong);
        loop.advance(100);
        assertThat(other.heard())
                .allMatch(event -> event.equals("rejected 3 the broker at this address has node.id 1, not 3"))
                .isNotEmpty();
        Broker same = new Broker(1, 12);
        same.links.setPeers(wrong);
        loop.advance(100);
        assertThat(same.heard()).isNotEmpty().allMatch(event -> event.contains("this broker has node.id 1 too"));
        TreeMap<Integer, InetSocketAddress> self = new TreeMap<>();
        self.put(3, address(1));
        one.links.setPeers(self);
        loop.advance(100);
        assertThat(one.heard()).isNotEmpty().allMatch(event -> event.contains("called itself"));
    }

    @Test
    void aRestartThatNobodyNoticedIsNoticedByItsGreeting() {
        Broker one = broker(1, 11, 2);
        Broker two = broker(2, 22, 1);
        loop.advance(100);
        one.heard();
        // Broker 2 is replaced while the connections to it stay open, as after a power failure.
        network.silence(address(2));
        two.links.setPeers(new TreeMap<>());
        loop.run();
        broker(2, 23, 1);
        loop.run();
        assertThat(one.heard()).containsExactly("disconnected 2", "connected 2 23");
        two.links.close();
    }
}
