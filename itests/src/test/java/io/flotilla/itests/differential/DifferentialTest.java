package io.flotilla.itests.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.differential.Search.Finding;
import io.flotilla.itests.differential.client.Endpoint;
import io.flotilla.itests.differential.client.Family;
import io.flotilla.itests.differential.client.StepKind;
import io.flotilla.itests.differential.groups.GroupFamily;
import io.flotilla.itests.differential.groups.TransactionSteps;
import io.flotilla.itests.differential.steps.AclSteps;
import io.flotilla.itests.differential.steps.ClusterSteps;
import io.flotilla.itests.differential.steps.ConfigSteps;
import io.flotilla.itests.differential.steps.FetchSteps;
import io.flotilla.itests.differential.steps.LoginSteps;
import io.flotilla.itests.differential.steps.ProduceSteps;
import io.flotilla.itests.differential.steps.QuotaSteps;
import io.flotilla.itests.differential.steps.TelemetrySteps;
import io.flotilla.itests.differential.steps.TopicSteps;
import io.flotilla.itests.harness.TestDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Flotilla answers random requests as Kafka does. docs/internals/testing.md lists the properties. */
@Tag("full")
@Timeout(value = 35, unit = TimeUnit.MINUTES)
class DifferentialTest {
    private static final List<Family> FAMILIES = List.of(
            new TopicSteps(),
            new ProduceSteps(),
            new FetchSteps(),
            new ConfigSteps(),
            new AclSteps(),
            new QuotaSteps(),
            new LoginSteps(),
            new ClusterSteps(),
            new TelemetrySteps(),
            GroupFamily.classic(),
            GroupFamily.consumer(),
            GroupFamily.share(),
            GroupFamily.streams(),
            new TransactionSteps());

    private static final long FIRST_SEED = Long.getLong("flotilla.seed", 1);
    private static final String STEPS = System.getProperty("flotilla.differential.steps", "");
    private static final int SEEDS = STEPS.isEmpty() ? Integer.getInteger("flotilla.seeds", 100) : 1;
    private static final int REQUESTS = Integer.getInteger("flotilla.differential.requests", 500);
    private static final int REPLAYS = Integer.getInteger("flotilla.differential.replays", 60);
    private static final String CHOSEN_FAMILIES = System.getProperty("flotilla.differential.families", "");
    /** So many requests reach every version of every API with near certainty. */
    private static final int REQUESTS_THAT_COVER_ALL = 15_000;

    private static Brokers brokers;

    @BeforeAll
    static void start() throws Exception {
        brokers = Brokers.start();
    }

    @AfterAll
    static void stop() {
        if (brokers != null) {
            brokers.close();
        }
    }

    @Test
    void answersDifferOnlyAsTheManualSays() throws Exception {
        List<Family> families = FAMILIES.stream()
                .filter(family -> CHOSEN_FAMILIES.isEmpty()
                        || List.of(CHOSEN_FAMILIES.split(",")).contains(family.name()))
                .toList();
        assertThat(families)
                .as("families among %s", FAMILIES.stream().map(Family::name).toList())
                .isNotEmpty();
        AllowedDifferences allowed = AllowedDifferences.read();
        Search search = new Search(brokers.kafka(), brokers.flotilla(), families, allowed);
        playAll(
                search,
                FIRST_SEED,
                SEEDS,
                STEPS.isEmpty() ? REQUESTS : Integer.MAX_VALUE,
                seed -> steps(seed, families));

        String options = CHOSEN_FAMILIES.isEmpty() ? "" : " -Dflotilla.differential.families=" + CHOSEN_FAMILIES;
        assertNone(search.confirm(REPLAYS), finding -> finding.describe() + finding.command(options));

        if (CHOSEN_FAMILIES.isEmpty() && SEEDS * REQUESTS >= REQUESTS_THAT_COVER_ALL) {
            allowed.unused().forEach(row -> System.out.println("No difference needed " + row));
            assertThat(announcedVersions().stream()
                            .filter(version -> !search.covered().contains(version)))
                    .as("what Flotilla announces, but no step sent to both brokers")
                    .isEmpty();
        }
    }

    @Test
    void settingsTakeTheSameValues() throws Exception {
        Family family = new ConfigSteps();
        List<StepKind> sweep = ConfigSteps.sweep();
        Search search = new Search(brokers.kafka(), brokers.flotilla(), List.of(family), AllowedDifferences.read());

        playAll(
                search,
                0,
                Endpoint.GUESTS,
                Integer.MAX_VALUE,
                share -> IntStream.range(0, sweep.size())
                        .filter(index -> index % Endpoint.GUESTS == share)
                        .mapToObj(index -> new Step(index, family, sweep.get(index), index))
                        .toList());

        assertNone(search.confirm(0), Finding::describe);
    }

    @Test
    void aPlantedErrorCodeIsCaughtAndShrunk() {
        Endpoint wrong = brokers.flotilla().tampered(response -> {
            if (response instanceof CreateTopicsResponseData created) {
                created.topics().stream()
                        .filter(topic -> topic.errorCode() == Errors.TOPIC_ALREADY_EXISTS.code())
                        .forEach(topic -> topic.setErrorCode(Errors.INVALID_REQUEST.code()));
            }
            return response;
        });
        List<Family> families = List.of(new TopicSteps());
        Search search = new Search(brokers.kafka(), wrong, families, AllowedDifferences.read());

        search.play(1, Step.draw(1, families, 100), 100, Endpoint.guest(0));

        // Requests with different marks give a finding each.
        assertThat(search.confirm(60)).isNotEmpty().allSatisfy(finding -> {
            assertThat(finding.difference().signature())
                    .startsWith("CreateTopics")
                    .endsWith("topics.errorCode: TOPIC_ALREADY_EXISTS, not INVALID_REQUEST");
            assertThat(finding.steps()).hasSizeLessThanOrEqualTo(2);
        });
    }

    private static void assertNone(List<Finding> findings, Function<Finding, String> description) throws IOException {
        Path report = TestDirectory.empty("differential").resolve("differences.txt");
        Files.writeString(report, findings.stream().map(description).collect(Collectors.joining("\n\n")));
        System.out.println(Files.readString(report));
        assertThat(findings.stream().map(finding -> finding.difference().signature()))
                .as("differences that %s does not list; %s has their requests", AllowedDifferences.PAGE, report)
                .isEmpty();
    }

    private static void playAll(Search search, long firstSeed, int seeds, int requests, LongFunction<List<Step>> steps)
            throws Exception {
        AtomicInteger started = new AtomicInteger();
        long startNanos = System.nanoTime();
        List<Callable<Void>> players = new ArrayList<>();
        for (int number = 0; number < Endpoint.GUESTS; number++) {
            String guest = Endpoint.guest(number);
            players.add(() -> {
                for (int next = started.getAndIncrement(); next < seeds; next = started.getAndIncrement()) {
                    long seed = firstSeed + next;
                    search.play(seed, steps.apply(seed), requests, guest);
                    System.out.printf(
                            "Seed %d (%d of %d) ended after %d s; so far %d distinct unlisted differences and %d fresh starts%n",
                            seed,
                            next + 1,
                            seeds,
                            TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos),
                            search.distinct(),
                            search.splits());
                }
                return null;
            });
        }
        ExecutorService threads = Executors.newFixedThreadPool(players.size());
        try {
            for (Future<Void> player : threads.invokeAll(players)) {
                player.get();
            }
        } finally {
            threads.shutdownNow();
        }
    }

    private static List<Step> steps(long seed, List<Family> families) {
        if (STEPS.isEmpty()) {
            // A few steps send nothing that is compared.
            return Step.draw(seed, families, 2 * REQUESTS);
        }
        List<Integer> indexes =
                Arrays.stream(STEPS.split(",")).map(Integer::valueOf).toList();
        List<Step> all = Step.draw(seed, families, indexes.get(indexes.size() - 1) + 1);
        return indexes.stream().map(all::get).toList();
    }

    private static List<String> announcedVersions() {
        return brokers.announced().entrySet().stream()
                .flatMap(api -> IntStream.rangeClosed(
                                api.getValue().oldest(), api.getValue().newest())
                        .mapToObj(version -> api.getKey().name + " v" + version))
                .toList();
    }
}
