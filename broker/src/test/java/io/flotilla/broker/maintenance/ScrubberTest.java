package io.flotilla.broker.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.env.Processors;
import io.flotilla.broker.metrics.Metrics;
import io.flotilla.broker.replica.Batches;
import io.flotilla.broker.replica.RecoveryFixture;
import io.flotilla.broker.replica.Replica;
import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How soon a scrub comes back to what it has read: a bit that flips behind it is found by the next pass. */
class ScrubberTest extends RecoveryFixture {
    private static final Path OLDEST = LOG.resolve("00000000000000000000.log");
    private static final long INTERVAL_MS = 1_000;

    /** So many seconds does a pass take, at the rate of a segment in each. */
    private static final int SEGMENTS = 8;

    private static final Scrubber.Settings SETTINGS = new Scrubber.Settings(INTERVAL_MS, SEGMENT_BYTES, Long.MAX_VALUE);

    private final Metrics metrics = new Metrics();
    private MemoryFileSystem files;
    private byte[] sound;

    /** Begins a pass, and damages a follower's oldest segment once that is read. */
    private void flipBehindTheScrub(Processors processors) throws IOException {
        fillSegments(SEGMENTS);
        cluster.awaitEqualReplicas();
        int leader = cluster.awaitLeader();
        cluster.broker(leader).scrubber(SETTINGS, processors, metrics).start();
        cluster.loop.advance(INTERVAL_MS + 500);
        files = cluster.broker(leader % 3 + 1).files;
        sound = SmallFiles.read(files, OLDEST);
        files.flip(OLDEST, SEGMENT_BYTES / 4, 1);
    }

    @Test
    void aPassEndsThoughThePartitionGrowsFasterThanItIsRead() throws IOException {
        flipBehindTheScrub(Processors.FREE);
        for (int second = 0; second < SEGMENTS + 3; second++) {
            fillSegments(2);
            cluster.loop.advance(1_000);
        }
        assertThat(SmallFiles.read(files, OLDEST)).isEqualTo(sound);
    }

    @Test
    void aFollowerWhoseLogStartsLaterThanTheLeadersIsScrubbed() throws IOException {
        int leader = cluster.awaitLeader();
        int followerId = leader % 3 + 1;
        Replica follower = cluster.replica(followerId);
        cluster.produce(leader, Batches.of("deleted"));
        cluster.awaitEqualReplicas();
        cluster.loop.execute(() -> follower.log().retention().rollIfOlderThan(1, cluster.loop.millis() + 1_000));
        fillSegments(SEGMENTS);
        cluster.deleteRecords(leader, 1);
        cluster.await(() ->
                follower.log().firstIndex() > cluster.replica(leader).log().firstIndex());
        Path oldest = LOG.resolve("00000000000000000001.log");
        files = cluster.broker(followerId).files;
        sound = SmallFiles.read(files, oldest);
        files.flip(oldest, SEGMENT_BYTES / 4, 1);

        cluster.broker(leader).scrubber(SETTINGS, Processors.FREE, metrics).start();
        cluster.loop.advance(INTERVAL_MS + 3_000);

        assertThat(SmallFiles.read(files, oldest)).isEqualTo(sound);
    }

    @Test
    @Tag("ci")
    void aPassContinuesAfterARestart() {
        for (int i = 0; i < 900; i++) {
            cluster.produce(cluster.awaitLeader(), Batches.of("x".repeat(12_000)));
        }
        Scrubber.Settings settings = new Scrubber.Settings(INTERVAL_MS, 1_000_000, Long.MAX_VALUE);
        scrubFor(settings, 7_000);
        assertThat(passes()).isZero();
        scrubFor(settings, 9_000);
        assertThat(passes()).isOne();
    }

    @Test
    void aPartitionKeepsItsTurnWhenItsLeadershipMovesAway() {
        fillSegments(SEGMENTS);
        int leader = cluster.awaitLeader();
        cluster.createTopic("waits", 1);
        Replica later = cluster.replica("waits", leader);
        assertThat(later.id()).isGreaterThan(cluster.replica(leader).id());
        moveLeadership("waits", leader);
        cluster.produce("waits", leader, Batches.of("record"));

        cluster.broker(leader).scrubber(SETTINGS, Processors.FREE, metrics).start();
        cluster.loop.advance(INTERVAL_MS + 500);
        moveLeadership("waits", leader % 3 + 1);
        cluster.await(() -> passes() == 1);

        assertThat(metrics.scrubbedBytes.value())
                .isEqualTo(cluster.replica(leader).log().sizeInBytes()
                        + later.log().sizeInBytes());
    }

    private void moveLeadership(String topic, int to) {
        for (int broker = 1; broker <= 3; broker++) {
            Replica replica = cluster.replica(topic, broker);
            cluster.loop.execute(() -> replica.group().transferLeadership(to));
        }
        cluster.await(cluster.replica(topic, to)::isLeading);
    }

    @Test
    void theRateRisesToFinishAPassInTime() {
        fillSegments(SEGMENTS);
        scrubFor(new Scrubber.Settings(INTERVAL_MS, 1, 3), 4_000);
        assertThat(passes()).isOne();
    }

    @Test
    void aCorruptPositionStartsANewPass() throws IOException {
        fillSegments(SEGMENTS);
        SmallFiles.replace(cluster.broker(cluster.awaitLeader()).files, LOG.resolveSibling(".scrub"), "1 x y z");
        scrubFor(SETTINGS, (SEGMENTS + 3) * 1_000L);
        assertThat(passes()).isOne();
    }

    private void scrubFor(Scrubber.Settings settings, long millis) {
        Scrubber scrubber = cluster.broker(cluster.awaitLeader()).scrubber(settings, Processors.FREE, metrics);
        scrubber.start();
        cluster.loop.advance(INTERVAL_MS + millis);
        cluster.await(scrubber.stop()::isDone);
    }

    private long passes() {
        return metrics.counter("flotilla_log_scrub_passes", "unused").value();
    }

    @ParameterizedTest
    @CsvSource({"FREE, 1", "SCARCE, 4", "EXHAUSTED, 4"})
    void aPassTakesLongerWhereProcessorsAreBusy(Processors processors, int times) throws IOException {
        flipBehindTheScrub(processors);
        cluster.loop.advance(times * SEGMENTS * 1_000L);
        assertThat(SmallFiles.read(files, OLDEST)).isNotEqualTo(sound);
        cluster.loop.advance(3_000);
        assertThat(SmallFiles.read(files, OLDEST)).isEqualTo(sound);
    }
}
