package io.flotilla.itests.mirror;

import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.flotilla.itests.harness.ApacheKafka;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.ProcessCluster;
import io.flotilla.itests.harness.TestDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/**
 * Plays a {@link Trial} for each seed, several at a time, between one real Kafka and one Flotilla. {@code -Dflotilla.seed=FIRST} and
 * {@code -Dflotilla.seeds=COUNT} choose the seeds, which fix the steps but not their timing.
 */
@Tag("full")
final class SeededTrialsTest {
    private static final long FIRST = Long.getLong("flotilla.seed", 1);
    private static final List<Long> SEEDS = LongStream.range(FIRST, FIRST + Integer.getInteger("flotilla.seeds", 4))
            .boxed()
            .toList();

    @AutoClose("shutdownNow")
    private final ExecutorService players = Executors.newFixedThreadPool(5);

    @AutoClose
    private ApacheKafka kafka;

    @AutoClose
    private ProcessCluster flotilla;

    @BeforeEach
    void start() throws IOException {
        Path directory = TestDirectory.empty("seeded-trials");
        kafka = new ApacheKafka(Files.createDirectory(directory.resolve("kafka")));
        Map<String, String> properties = new HashMap<>(Map.of(
                "mirror.sync.interval.ms", "500",
                "mirror.promotion.quiet.ms", "100",
                "group.initial.rebalance.delay.ms", "0",
                "auto.create.topics.enable", "false"));
        SEEDS.forEach(seed -> properties.put(
                "mirror.link." + Trial.link(seed) + ".bootstrap.servers",
                kafka.clients().bootstrap()));
        flotilla = ProcessCluster.start(1, Files.createDirectory(directory.resolve("flotilla")), properties);
    }

    @TestFactory
    List<DynamicTest> aTrialEndsWithExactTotalsAndRefusesOnlyForATrueCause() {
        return SEEDS.stream().map(this::play).toList();
    }

    private DynamicTest play(long seed) {
        Future<String> outcome = players.submit(() -> {
            try (Trial trial = new Trial(seed, kafka.clients(), new Clients(flotilla.bootstrap()))) {
                return trial.play();
            }
        });
        return dynamicTest("seed " + seed, () -> System.out.println(outcome.get()));
    }
}
