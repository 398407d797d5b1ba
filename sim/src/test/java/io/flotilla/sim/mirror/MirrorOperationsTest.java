package io.flotilla.sim.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metrics.Metrics;
import io.flotilla.broker.replica.Replica;
import io.flotilla.log.PartitionLog;
import io.flotilla.sim.Seeds;
import io.flotilla.sim.workloads.TierWorkload;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.SimWorld;
import io.flotilla.wire.message.AlterMirrorRequest;
import io.flotilla.wire.message.IncrementalAlterConfigsResponse;
import io.flotilla.wire.message.RestoreTopicRequest;
import io.flotilla.wire.message.RestoreTopicResponse;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A mirror together with the rest of its cluster: limits, metrics, disks, recoveries, restores and other clients. */
@Tag("full")
class MirrorOperationsTest extends MirrorScenario {
    private static final int BATCH_BYTES = 10_000;
    private static final long PROMPT_MS = 100;

    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    private ScriptedSource source;

    MirrorOperationsTest() {
        super(properties());
    }

    private static Map<String, String> properties() {
        Map<String, String> properties = new TreeMap<>(TierWorkload.PROPERTIES);
        properties.put("log.retention.check.interval.ms", "1000");
        properties.put("remote.storage.backup.interval.ms", "500");
        properties.put("transaction.abort.timed.out.transaction.cleanup.interval.ms", "300");
        return properties;
    }

    @BeforeEach
    void start() throws IOException {
        cluster.addObjectStore();
        cluster.start(3);
        source = new ScriptedSource(cluster.world, cluster.network);
    }

    private void mirrorAll() {
        alter(1, "kafka", CREATE);
        awaitCopied(source.end);
    }

    /** Returns the bytes of the source's 100 batches. */
    private long mirrorAtRate(long bytesPerSecond) {
        long bytes = IntStream.range(0, 100)
                .mapToLong(i -> source.append(plain("x".repeat(BATCH_BYTES / 2))).length)
                .sum();
        alter(
                1,
                AlterMirrorRequest.builder()
                        .link("kafka")
                        .topics("t")
                        .bytesPerSecond(bytesPerSecond)
                        .build());
        awaitState(COPYING);
        return bytes;
    }

    private void liftRate() {
        alter(
                1,
                AlterMirrorRequest.builder()
                        .link("kafka")
                        .action(UPDATE)
                        .bytesPerSecond(-1)
                        .build());
    }

    @Test
    void theRateLimitHoldsUntilItIsLifted() {
        mirrorAtRate(10 * BATCH_BYTES);
        Replica leader = replica(leader(STANDBY));
        long before = leader.highWatermark();
        cluster.run(5_000);
        assertThat(leader.highWatermark() - before).isBetween(45L, 55L);

        liftRate();
        cluster.run(700);
        assertThat(leader.highWatermark()).isEqualTo(100);
    }

    @Test
    void metricsShowTheLagTheBytesAndTheState() throws IOException {
        long bytes = mirrorAtRate(1_000);
        cluster.run(3_000);
        Map<String, Long> behind = scrape();
        assertThat(behind)
                .containsEntry("partitions{link=\"kafka\",state=\"copying\"}", 1L)
                .containsEntry("copied_bytes_total{link=\"kafka\"}", bytes / 100)
                .containsEntry("lag_records{link=\"kafka\"}", 99L)
                .containsEntry("topic_lag_records{link=\"kafka\",topic=\"t\"}", 99L);
        long ageSeconds = (cluster.broker(1).process().millis() - 1_000) / 1_000;
        assertThat(behind.get("lag_seconds{link=\"kafka\"}")).isBetween(ageSeconds - 1, ageSeconds);

        liftRate();
        awaitCopied(100);
        assertThat(scrape())
                .containsEntry("copied_bytes_total{link=\"kafka\"}", bytes)
                .containsEntry("lag_records{link=\"kafka\"}", 0L)
                .containsEntry("topic_lag_seconds{link=\"kafka\",topic=\"t\"}", 0L);

        source.elect(50);
        awaitState(STOPPED);
        assertThat(scrape())
                .containsEntry("partitions{link=\"kafka\",state=\"copying\"}", 0L)
                .containsEntry("partitions{link=\"kafka\",state=\"stopped\"}", 1L);
    }

    /** Returns the leader's mirror series, without their prefix. */
    private Map<String, Long> scrape() throws IOException {
        String prefix = "flotilla_mirror_";
        Metrics metrics = cluster.broker(leader(STANDBY)).metrics();
        cluster.run(1_000);
        cluster.await(metrics.refresh());
        ByteArrayOutputStream page = new ByteArrayOutputStream();
        metrics.write(page);
        return page.toString(StandardCharsets.UTF_8)
                .lines()
                .filter(line -> line.startsWith(prefix))
                .collect(Collectors.toMap(line -> line.substring(prefix.length(), line.lastIndexOf(' ')), line ->
                        (long) Double.parseDouble(line.substring(line.lastIndexOf(' ')))));
    }

    @Test
    void aCopyWaitsForFreeSpaceAndAFailoverDoesNot() {
        source.append(plain("a"));
        mirrorAll();
        fillDisks();
        source.append(transactional(8, 0, "b"));
        cluster.run(2_000);
        assertThat(awaitCopied(1).problem()).contains("short of space");

        STANDBY.forEach(id -> cluster.broker(id).disk().makeRoom());
        assertThat(awaitCopied(2).problem()).isNull();

        fillDisks();
        alter(1, "kafka", FAIL_OVER);
        assertThat(awaitState(PROMOTED).openTransactions()).isZero();
        assertThat(readCommitted(leader(STANDBY))).containsExactly("0=a");
    }

    private void fillDisks() {
        STANDBY.forEach(id -> cluster.broker(id).disk().fill(100_000));
        cluster.runUntil(
                () -> STANDBY.stream().allMatch(id -> replica(id).directory().isShortOfSpace()));
    }

    @Test
    void aRestoredMirrorIsAnOrdinaryTopicWithTheSourcesOffsets() {
        source.append(idempotent(7, 0, "a"));
        source.end += 1_000;
        source.append(transactional(8, 0, "aborted"));
        source.append(marker(8, false));
        source.append(idempotent(7, 1, "b"));
        mirrorAll();
        cluster.ask(
                TierWorkload.setting("t", Map.of("remote.storage.enable", "true", "local.retention.ms", "1")),
                IncrementalAlterConfigsResponse.class,
                answer -> answer.responses().get(0).errorCode());
        PartitionLog log = replica(leader(STANDBY)).log();
        cluster.runUntil(() -> log.manifest().endOffset() == source.end);
        cluster.runUntil(() -> log.localStartOffset() > 0);
        assertThat(readCommitted(leader(STANDBY))).containsExactly("0=a", "1003=b");
        cluster.run(2_000);

        MetadataImage lost = cluster.image(1);
        STANDBY.forEach(id -> cluster.broker(id).losePower());
        startOld();
        RestoreTopicRequest restore = new RestoreTopicRequest(
                "t", lost.clusterId(), lost.topic("t").id(), (short) 1, false, true, false, false, false, 0, false, 0);
        assertThat(cluster.await(cluster.call(OLD, restore, 0, RestoreTopicResponse.class, answer -> answer))
                        .errorMessage())
                .isNull();
        assertThat(produce(leader(List.of(OLD)), idempotent(7, 0, "local")).baseOffset())
                .isEqualTo(1_004);
        assertThat(readCommitted(OLD)).containsExactly("0=a", "1003=b", "1004=local");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void afterAForcedRecoveryTheLostRecordsAreCopiedAgain(boolean allAreLost) {
        source.append(plain("a"));
        mirrorAll();
        int survivor = leader(STANDBY) % 3 + 1;
        cluster.runUntil(() -> replica(survivor).highWatermark() == 1);
        cluster.broker(survivor).kill();
        source.elect(1);
        source.append(transactional(8, 0, "b"));
        source.append(marker(8, true));
        awaitCopied(3);
        for (int id : STANDBY) {
            cluster.broker(id).kill();
            if (allAreLost || id != survivor) {
                cluster.broker(id).disk().lose("t-0");
            }
        }
        STANDBY.forEach(id -> cluster.broker(id).start());
        cluster.runUntil(
                () -> STANDBY.stream().allMatch(id -> cluster.broker(id).isReady()));
        forceRecovery(survivor);

        assertThat(produce(leader(STANDBY), plain("local")).errorMessage()).contains("read-only mirror");
        source.append(plain("c"));
        awaitCopied(4);
        assertThat(readCommitted(leader(STANDBY))).containsExactly("0=a", "1=b", "3=c");
    }

    @Test
    void aTransactionOfTheSourceIsNeverTakenForAHangingOne() {
        source.append(transactional(8, 0, "slow"));
        mirrorAll();
        cluster.run(5_000);
        assertThat(cluster.image(1).topic("__transaction_state"))
                .as("no coordinator is asked")
                .isNull();
        source.append(marker(8, true));
        awaitCopied(2);
        assertThat(readCommitted(leader(STANDBY))).containsExactly("0=slow");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anAbsentOrSlowSourceDelaysNeitherLocalTopicsNorOtherLinks(boolean absent) {
        source.append(plain("a"));
        mirrorAll();
        startOld();
        if (absent) {
            STANDBY.forEach(id -> cluster.network.block(ScriptedSource.HOST, SimBroker.host(id)));
        } else {
            source.delayMs = 12_000;
        }
        cluster.run(6_000);

        create(OLD, "other");
        assertPrompt(() -> create(1, "local"));
        assertPrompt(() -> alter(
                1, AlterMirrorRequest.builder().link("old").topics("other").build()));
        cluster.run(1_000);
        for (int round = 1; round <= 20; round++) {
            long end = round;
            assertPrompt(() -> assertThat(produce(cluster.leaderOf("local-0"), "local", plain("b"))
                            .errorCode())
                    .isZero());
            produce(OLD, "other", plain("c"));
            assertPrompt(() -> cluster.runUntil(() -> STANDBY.stream()
                    .map(id -> replica(id, "other-0"))
                    .anyMatch(copy -> copy != null && copy.highWatermark() == end)));
            cluster.run(1_000);
        }
        long start = cluster.world.now();
        alter(1, "kafka", FAIL_OVER);
        // A failover gives its source 5 s to answer.
        assertThat((cluster.world.now() - start) / SimWorld.MILLIS).isLessThan(5_000 + PROMPT_MS);
        assertPrompt(
                () -> cluster.runUntil(() -> !replica(leader(STANDBY)).mirror().isClosed()));
    }

    private void assertPrompt(Runnable step) {
        long start = cluster.world.now();
        step.run();
        assertThat((cluster.world.now() - start) / SimWorld.MILLIS).isLessThan(PROMPT_MS);
    }
}
