package io.flotilla.itests.commands;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.cli.Flotilla;
import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.ProcessCluster;
import io.flotilla.itests.harness.Release;
import io.flotilla.itests.harness.TestDirectory;
import io.flotilla.testing.FreePorts;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** With a broker paused (SIGSTOP), each command and page that reads from all brokers ends, and names that broker. */
@Tag("full")
final class PausedBrokerTest {
    private static final int PAUSED = 3;
    private static final String WARNING = "roker 3 (did not answer|is down), so .* may be incomplete";

    /** The commands that succeed, and warn on standard error. */
    private static final List<String> WARNING_COMMANDS = List.of(
            "topic list --details",
            "topic describe orders --json",
            "topic explain orders",
            "group list",
            "group list --lag",
            "group describe billing",
            "group describe workers --json",
            "group explain workers",
            "group delete --regex bill.*",
            "transaction list",
            "client list",
            "mirror list",
            "mirror status --json",
            "backup status",
            "partition recover --all",
            "cluster config set log.retention.ms=7d");

    /** The commands that report on brokers, with what they print. */
    private static final Map<String, String> REPORTING_COMMANDS = Map.of(
            "cluster health", "Broker 3 \\S+ is down|broker 3, which is running",
            "cluster status", "(?m)^3 .* (down|not ready)",
            "partition explain orders-0", "Broker 3 does not answer",
            "partition verify --all", "broker 3: unreachable");

    private static final List<String> PAGES = List.of(
            "/",
            "/topics",
            "/topics/orders",
            "/topic-rules",
            "/groups",
            "/group?id=billing",
            "/group?id=workers",
            "/transactions",
            "/clients",
            "/mirrors",
            "/backups");

    private final ProcessCluster cluster = ProcessCluster.stopped(3, TestDirectory.empty("paused-broker"));
    private final String bootstrap = "127.0.0.1:" + cluster.port(1);
    private final Cli cli = new Cli(bootstrap, "");
    private final String console = FreePorts.address();
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final ExecutorService threads = Executors.newCachedThreadPool();

    /** What a user sees, and what that must match while the broker is paused. */
    private record Reading(Callable<String> text, String pattern) {}

    @AfterEach
    void end() {
        threads.shutdownNow();
        cluster.close();
    }

    @Test
    void everyAnswerNamesThePausedBroker() throws Exception {
        for (int id = 1; id <= cluster.brokers(); id++) {
            cluster.startBroker(id, Release.PRESENT, id == 1 ? Map.of("console.listener", console) : Map.of());
        }
        cluster.awaitReady();
        cli.out("topic create orders -p 6");
        cli.out("cluster config set topic.rules=[{\"match\":\"orders\",\"total-size\":1000000000}]");
        cli.out("group seek billing --create consumer --topic orders --to-start");
        cli.out("group seek workers --create share --topic orders --to-start");
        assertThat(warnings("group describe workers")).isEmpty();

        // At first the others still list the broker, and a question to it gets no answer.
        cluster.pause(PAUSED);
        assertAllNameIt();

        Await.until("the others count it as down", () -> warnings("client list").contains("broker 3 is down"));
        assertAllNameIt();

        cluster.resume(PAUSED);
        Await.until("the warning ends", () -> warnings("group describe workers").isEmpty());
        Await.until("the notice ends", () -> !page("/groups").contains("may be incomplete"));
    }

    private void assertAllNameIt() throws Exception {
        Map<String, Reading> readings = readings();
        Map<String, Future<String>> running = new LinkedHashMap<>();
        readings.forEach((name, reading) -> running.put(name, threads.submit(reading.text())));
        SoftAssertions softly = new SoftAssertions();
        for (String name : readings.keySet()) {
            softly.assertThat(running.get(name).get(Await.SOON.toSeconds(), TimeUnit.SECONDS))
                    .as(name)
                    .containsPattern(readings.get(name).pattern());
        }
        softly.assertAll();
    }

    private Map<String, Reading> readings() {
        Map<String, Reading> readings = new LinkedHashMap<>();
        WARNING_COMMANDS.forEach(command -> readings.put(command, new Reading(() -> warnings(command), WARNING)));
        REPORTING_COMMANDS.forEach((command, pattern) ->
                readings.put(command, new Reading(() -> cli.run(command).output(), pattern)));
        // These fail, because the cluster has no object store and no registry.
        List.of("backup verify", "schema list")
                .forEach(command -> readings.put(command, new Reading(() -> cli.failure(command), WARNING)));
        readings.put("mirror check", new Reading(this::checkAsSource, WARNING));
        readings.put("debug bundle", new Reading(this::writeBundle, "left out .*broker 3"));
        PAGES.forEach(path -> readings.put(path, new Reading(() -> page(path), WARNING)));
        return readings;
    }

    private String warnings(String command) {
        return cli.run(command).orFail().errors();
    }

    private String writeBundle() {
        return warnings("debug bundle --out "
                + TestDirectory.empty("paused-broker-bundle").resolve("debug.zip"));
    }

    /** This command takes no {@code --bootstrap}. */
    private String checkAsSource() {
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        Flotilla.run(
                InputStream.nullInputStream(),
                OutputStream.nullOutputStream(),
                err,
                Command.split("mirror check --source " + bootstrap));
        return err.toString(UTF_8);
    }

    /** Reloads a page that is not available, as it may be until a paused coordinator or metadata leader has a successor. */
    private String page(String path) {
        HttpRequest request =
                HttpRequest.newBuilder(URI.create("http://" + console + path)).build();
        AtomicReference<HttpResponse<String>> last = new AtomicReference<>();
        Await.until(path + " is available", () -> {
            last.set(http.send(request, HttpResponse.BodyHandlers.ofString()));
            return last.get().statusCode() != HttpURLConnection.HTTP_UNAVAILABLE;
        });
        return last.get().body();
    }
}
