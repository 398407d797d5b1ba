package io.flotilla.itests.schemas;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.ProcessCluster;
import io.flotilla.itests.harness.Release;
import io.flotilla.itests.harness.TestDirectory;
import io.flotilla.testing.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Clients register and delete schemas at all three brokers while the brokers are killed. */
@Tag("full")
final class SchemaFailuresTest {
    private static final int BROKERS = 3;
    private static final int CLIENTS = 6;
    private static final int KILLS = 4;
    private static final int ROUND = 90;
    private static final String DOOMED = "doomed";

    private record Registered(String subject, String name, int id) {}

    private final ProcessCluster cluster = ProcessCluster.stopped(BROKERS, TestDirectory.empty("schema-failures"));
    private final Clients clients = new Clients(cluster.bootstrap());
    private final List<RegistryAt> registries =
            Arrays.stream(FreePorts.find(BROKERS)).mapToObj(RegistryAt::new).toList();

    /** One for each registration that the clients may still get acknowledged. */
    private final Semaphore permits = new Semaphore(0);

    private final AtomicInteger numbers = new AtomicInteger();
    private final Queue<Registered> acknowledged = new ConcurrentLinkedQueue<>();
    private final Set<String> deleted = ConcurrentHashMap.newKeySet();
    private volatile boolean over;

    @Test
    void noIdNamesTwoSchemasAndNoneIsLost() throws Exception {
        try (cluster) {
            for (int id = 1; id <= BROKERS; id++) {
                cluster.startBroker(
                        id,
                        Release.PRESENT,
                        Map.of(
                                "schema.registry.listener",
                                registries.get(id - 1).address(),
                                "log.cleaner.backoff.ms",
                                "100"));
            }
            cluster.awaitReady();
            Await.untilAsserted(() -> registries
                    .get(0)
                    .send("PUT", "/config", Map.of("compatibility", "NONE"))
                    .orFail());

            registerUnderKills();
            verify();

            int highest = register(registries.get(0), DOOMED + "-highest", "Highest")
                    .orFail()
                    .path("id")
                    .asInt();
            registries.get(1).delete(DOOMED + "-highest").orFail();
            deleted.add(DOOMED + "-highest");
            compact();
            restartAll();
            verify();
            assertThat(registries
                            .get(2)
                            .register("last", "Last")
                            .orFail()
                            .path("id")
                            .asInt())
                    .isGreaterThan(highest);
            cluster.assertLogsClean();
        }
    }

    private void registerUnderKills() throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(CLIENTS);
        List<Future<?>> running = new ArrayList<>();
        try {
            for (int client = 0; client < CLIENTS; client++) {
                RegistryAt registry = registries.get(client % BROKERS);
                running.add(threads.submit(() -> work(registry)));
            }
            for (int kill = 0; kill < KILLS; kill++) {
                int leader = leader();
                int victim = kill == 1 ? leader % BROKERS + 1 : leader;
                int before = acknowledged.size();
                permits.release(ROUND);
                Await.until("registrations before the kill", () -> acknowledged.size() >= before + ROUND / 9);
                cluster.kill(victim);
                Await.until("registrations without broker " + victim, () -> acknowledged.size() == before + ROUND);
                cluster.startBroker(victim);
                cluster.awaitReady();
            }
        } finally {
            over = true;
            threads.shutdown();
        }
        for (Future<?> client : running) {
            client.get(60, TimeUnit.SECONDS);
        }
    }

    /** A third of the schemas is deleted again, and a third is registered by several clients at once. */
    private Void work(RegistryAt registry) throws InterruptedException {
        while (!over) {
            if (!permits.tryAcquire(100, TimeUnit.MILLISECONDS)) {
                continue;
            }
            int number = numbers.incrementAndGet();
            String subject = number % 3 == 0 ? DOOMED + number : "kept" + number % 2;
            boolean registered = false;
            try {
                RegistryAt.Reply reply =
                        register(registry, subject, number % 3 == 1 ? "Shared" + number / 12 : "Own" + number);
                registered = reply.status() == 200;
                assertThat(registered || reply.status() >= 500).as("%s", reply).isTrue();
                if (registered
                        && subject.startsWith(DOOMED)
                        && registry.delete(subject).status() == 200) {
                    deleted.add(subject);
                }
            } catch (IOException e) {
                // The broker is down, and the outcome unknown.
            }
            if (!registered) {
                permits.release();
                Thread.sleep(100);
            }
        }
        return null;
    }

    private RegistryAt.Reply register(RegistryAt registry, String subject, String name)
            throws IOException, InterruptedException {
        RegistryAt.Reply reply = registry.register(subject, name);
        if (reply.status() == 200) {
            acknowledged.add(
                    new Registered(subject, name, reply.body().path("id").asInt()));
        }
        return reply;
    }

    private int leader() throws Exception {
        AtomicInteger leader = new AtomicInteger();
        try (Admin admin = clients.admin()) {
            Await.untilAsserted(() -> {
                var partition = Clients.get(
                                admin.describeTopics(List.of("_schemas")).allTopicNames())
                        .get("_schemas")
                        .partitions()
                        .get(0);
                assertThat(partition.isr()).hasSize(BROKERS);
                assertThat(partition.leader()).isNotNull();
                leader.set(partition.leader().id());
            });
        }
        return leader.get();
    }

    /** Waits until no replica's files hold a permanently deleted subject, not even its tombstones. */
    private void compact() throws Exception {
        assertThat(storedText(1)).contains(DOOMED + "-highest");
        new Cli(clients)
                .out("topic alter _schemas --config max.compaction.lag.ms=200 --config delete.retention.ms=0"
                        + " --config min.cleanable.dirty.ratio=0 --config file.delete.delay.ms=0");
        Await.untilAsserted(() -> {
            // The newest batch always stays, so it must be another.
            registries
                    .get(0)
                    .send(
                            "PUT",
                            "/config/filler",
                            Map.of("compatibility", numbers.incrementAndGet() % 2 == 0 ? "NONE" : "FULL"))
                    .orFail();
            for (int id = 1; id <= BROKERS; id++) {
                String stored = storedText(id);
                assertThat(deleted)
                        .as("deleted subjects on broker " + id)
                        .noneMatch(subject -> stored.contains('"' + subject + '"'));
            }
        });
    }

    private String storedText(int broker) throws IOException {
        StringBuilder text = new StringBuilder();
        try (var files = Files.walk(cluster.data(broker))) {
            for (var file : files.filter(path -> path.toString().matches(".*/_schemas-0[^/]*/\\d+\\.log"))
                    .toList()) {
                text.append(Files.readString(file, StandardCharsets.ISO_8859_1));
            }
        } catch (UncheckedIOException | NoSuchFileException e) {
            throw new AssertionError("compaction replaced a file", e);
        }
        assertThat(text).isNotEmpty();
        return text.toString();
    }

    private void restartAll() throws Exception {
        for (int id = 1; id <= BROKERS; id++) {
            cluster.kill(id);
        }
        for (int id = 1; id <= BROKERS; id++) {
            cluster.startBroker(id);
        }
        cluster.awaitReady();
    }

    private void verify() throws Exception {
        Map<Integer, String> names = new HashMap<>();
        for (Registered one : acknowledged) {
            assertThat(names.computeIfAbsent(one.id(), id -> one.name()))
                    .as("id " + one.id())
                    .isEqualTo(one.name());
        }
        assertThat(names.values()).as("equal schemas have one id").doesNotHaveDuplicates();
        assertThat(deleted).hasSizeGreaterThan(ROUND / 3);
        for (RegistryAt registry : registries) {
            List<String> versions = new ArrayList<>();
            List<String> subjects = new ArrayList<>();
            Map<Integer, String> texts = new HashMap<>();
            names.forEach((id, name) -> texts.put(id, RegistryAt.schema(name)));
            for (JsonNode version : registry.get("/schemas?deleted=true").orFail()) {
                int id = version.path("id").asInt();
                String text = version.path("schema").asText();
                assertThat(texts.computeIfAbsent(id, unacknowledged -> text))
                        .as("id " + id)
                        .isEqualTo(text);
                versions.add(version.path("subject").asText() + " " + id);
                subjects.add(version.path("subject").asText());
            }
            assertThat(subjects).doesNotContainAnyElementsOf(deleted);
            assertThat(versions)
                    .doesNotHaveDuplicates()
                    .containsAll(acknowledged.stream()
                            .filter(one -> !one.subject().startsWith(DOOMED))
                            .map(one -> one.subject() + " " + one.id())
                            .toList());
        }
    }
}
