package io.flotilla.broker.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.wire.message.RelayRequest;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A broker without a cluster links with anyone. Those links must not carry frames between two clusters later. */
@NullMarked
class EnteringAClusterTest extends PeerLinksFixture {
    private final Broker member = broker(1, 11, 2);
    private final Broker newcomer = withoutCluster(broker(2, 22, 1));

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void onlyItsOwnClusterReceivesItsFrames(boolean sameCluster) {
        enter(sameCluster);
        var redialed = newcomer.links.redial();
        loop.advance(100);
        assertThat(redialed).isCompleted();

        newcomer.send(1, "entries");
        loop.advance(100);

        assertThat(member.heard().contains("frame 2 22 entries")).isEqualTo(sameCluster);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void itTakesOnlyItsOwnClustersFrames(boolean sameCluster) {
        enter(sameCluster);

        assertThat(member.send(2, "entries")).isTrue();
        loop.advance(100);

        assertThat(newcomer.heard().contains("frame 1 11 entries")).isEqualTo(sameCluster);
    }

    @Test
    void itRelaysNoCallBeforeItHasACluster() {
        loop.advance(100);

        assertThat(newcomer.links
                        .relays()
                        .forward(RelayRequest.builder().origin(3).target(1).build()))
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withMessageContaining("no cluster yet");
    }

    private void enter(boolean sameCluster) {
        loop.advance(100);
        newcomer.clusterId = sameCluster ? member.clusterId : "another";
    }

    private static Broker withoutCluster(Broker broker) {
        broker.clusterId = null;
        return broker;
    }
}
