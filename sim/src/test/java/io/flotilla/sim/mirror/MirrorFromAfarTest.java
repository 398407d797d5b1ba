package io.flotilla.sim.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.sim.world.SimWorld;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Mirrors of a source that is slow, or behind a slow line. */
class MirrorFromAfarTest extends MirrorScenario {
    private ScriptedSource source;

    MirrorFromAfarTest() {
        super(Map.of(
                "mirror.link.kafka.request.timeout.ms", "1000",
                "mirror.link.kafka.client.id", "mover",
                "mirror.link.kafka.fetch.max.bytes", "3000000",
                "mirror.link.kafka.fetch.min.bytes", "77",
                "mirror.link.kafka.fetch.max.wait.ms", "200"));
    }

    @BeforeEach
    void start() throws IOException {
        cluster.start(3);
        source = new ScriptedSource(cluster.world, cluster.network);
        alter(1, "kafka", CREATE);
        awaitCopied(0);
    }

    private void limitLine(long bytesPerSecond) {
        STANDBY.forEach(id ->
                cluster.network.setLink(ScriptedSource.HOST, "10.0.0." + id, SimWorld.SECOND / 12, bytesPerSecond));
    }

    @Test
    void aResponseMayTakeAnyTimeWhileItsBytesArrive() {
        limitLine(50_000);
        source.append(plain("x".repeat(400_000)));
        awaitCopied(1);

        source.append(plain("x".repeat(400_000)));
        cluster.run(2_000);
        STANDBY.forEach(id -> cluster.network.block(ScriptedSource.HOST, "10.0.0." + id));
        assertThat(awaitState(UNAVAILABLE).problem())
                .contains("no progress for 1200 ms", "mirror.link.kafka.request.timeout.ms");
    }

    @Test
    void fetchesFollowTheLinksSettingsAndTheLinesSpeed() {
        source.append(plain("x".repeat(600_000)));
        awaitCopied(1);
        cluster.run(500);
        assertThat(source.lastClientId).isEqualTo("mover");
        assertThat(source.lastFetch.minBytes()).isEqualTo(77);
        assertThat(source.lastFetch.maxWaitMs()).isEqualTo(200);
        assertThat(source.lastFetch.maxBytes()).isEqualTo(3_000_000);

        limitLine(300_000);
        source.append(plain("x".repeat(600_000)));
        awaitCopied(2);
        cluster.run(500);
        assertThat(source.lastFetch.maxBytes()).isEqualTo(1 << 20);
    }

    @Test
    void aSlowReadGetsTimeAndOneThatNeverEndsIsReported() {
        source.readMs = 3_000;
        source.append(plain("a"));
        awaitCopied(1);

        source.readMs = Long.MAX_VALUE;
        source.append(plain("b"));
        cluster.run(25_000);
        assertThat(awaitState(UNAVAILABLE).problem()).contains("offset 1", "remote.fetch.max.wait.ms");
        source.readMs = 0;
        awaitCopied(2);
    }
}
