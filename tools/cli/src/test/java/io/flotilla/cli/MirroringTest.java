package io.flotilla.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.testing.FreePorts;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Mirrors between two clusters in this process, through the commands and the console. */
@Tag("full")
class MirroringTest {
    private static ConsoleFixture primary;
    private static ConsoleFixture standby;
    private static String metrics;

    @BeforeAll
    static void start(@TempDir Path dir) throws Exception {
        String first = FreePorts.address();
        String second = FreePorts.address();
        metrics = FreePorts.address();
        primary = cluster(dir.resolve("primary"), first, "standby", second, "127.0.0.1:0");
        standby = cluster(dir.resolve("standby"), second, "primary", first, metrics);
    }

    private static ConsoleFixture cluster(Path dir, String address, String link, String source, String metricsAddress)
            throws Exception {
        return new ConsoleFixture(
                dir,
                false,
                Map.of(
                        "listeners",
                        "PLAINTEXT://" + address,
                        "metrics.listener",
                        metricsAddress,
                        "mirror.link." + link + ".bootstrap.servers",
                        source,
                        "mirror.sync.interval.ms",
                        "100",
                        "mirror.promotion.quiet.ms",
                        "100"));
    }

    @AfterAll
    static void stop() {
        standby.close();
        primary.close();
    }

    @Test
    void promotesOneTopicAndFailsOverAnotherAndMirrorsItBack() throws Exception {
        for (String topic : new String[] {"orders", "payments"}) {
            run(primary, "topic create " + topic + " --partitions 1");
            produce(primary, topic, "a\nb\n");
        }
        run(primary, "topic trim orders --before-offset 1");

        assertThat(run(standby, "mirror create primary --topics orders|payments"))
                .contains("It matches 2 topics: orders, payments");
        await(standby, "mirror status", "orders +mirroring +caught up +1 +100% +0 .*\npayments +mirroring +caught up");
        assertThat(records(standby, "orders")).isEqualTo("1:b,");
        mirrorsAreMarkedAndRefuseWrites();
        alertsAndPanelsFindTheirSeries();

        run(standby, "mirror pause primary");
        await(standby, "mirror status primary", "orders +mirroring +paused");
        produce(primary, "orders", "c\n");
        assertThat(run(standby, "cluster health")).contains("Mirror link primary is paused");
        assertThat(records(standby, "orders")).isEqualTo("1:b,");
        run(standby, "mirror resume primary");

        assertThat(run(standby, "mirror promote primary --topics orders --yes")).contains("Promoted 1 topic");
        produce(standby, "orders", "d\n");
        assertThat(records(standby, "orders")).isEqualTo("1:b,2:c,3:d,");
        assertThat(run(standby, "mirror promote primary --topics orders --yes")).contains("promoted already");

        failsOverAndMirrorsBack();
    }

    private static void mirrorsAreMarkedAndRefuseWrites() throws Exception {
        assertThat(run(standby, "topic describe orders")).contains("through link primary, mirroring");
        assertThat(command(standby, "x\n", "produce orders").errors()).contains("mirror");
        ConsoleFixture.Visitor browser = standby.visitor(standby.startConsole(Map.of()));
        assertThat(browser.get("/mirrors").body())
                .contains("href=\"/topics/orders\"", "caught up", "100%", "A failover now loses");
        assertThat(browser.get("/topics/orders").body()).contains("This topic is a mirror");
    }

    private static void alertsAndPanelsFindTheirSeries() throws IOException {
        String queries = Files.readString(Path.of("../../deploy/prometheus/alerts.yml"))
                + Files.readString(Path.of("../../deploy/grafana/flotilla.json"));
        List<String> names = Pattern.compile("flotilla_mirror_\\w+|state=\"\\w+\"")
                .matcher(queries)
                .results()
                .map(MatchResult::group)
                .toList();
        try (InputStream scrape =
                URI.create("http://" + metrics + "/metrics").toURL().openStream()) {
            assertThat(new String(scrape.readAllBytes(), UTF_8)).contains(names);
        }
    }

    private static void failsOverAndMirrorsBack() throws InterruptedException {
        assertThat(run(standby, "mirror failover primary --yes"))
                .containsPattern("payments +caught up +0 ")
                .contains("Failed over 1 topic");
        produce(standby, "payments", "c\n");
        run(standby, "mirror delete primary");

        run(primary, "mirror create standby --topics payments");
        await(primary, "mirror status standby --partitions", "payments-0 +caught up +\\d+ +3 +3 +0");
        run(primary, "mirror promote standby --yes");
        produce(primary, "payments", "d\n");
        assertThat(records(primary, "payments")).isEqualTo("0:a,1:b,2:c,3:d,");
    }

    private static String records(ConsoleFixture cluster, String topic) {
        return run(cluster, "consume " + topic + " --from-beginning --until-end --format %o:%s,");
    }

    private static void produce(ConsoleFixture cluster, String topic, String lines) {
        command(cluster, lines, "produce " + topic).orFail();
    }

    private static void await(ConsoleFixture cluster, String arguments, String regex) throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
        String output = run(cluster, arguments);
        while (!Pattern.compile(regex).matcher(output).find() && System.nanoTime() < deadline) {
            Thread.sleep(100);
            output = run(cluster, arguments);
        }
        assertThat(output).containsPattern(regex);
    }

    private static String run(ConsoleFixture cluster, String arguments) {
        return command(cluster, "", arguments).orFail();
    }

    private static Result command(ConsoleFixture cluster, String input, String arguments) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        String[] words = (arguments + " -b " + cluster.bootstrap()).split(" ");
        int exit = Flotilla.run(new ByteArrayInputStream(input.getBytes(UTF_8)), out, err, words);
        return new Result(exit, out.toString(UTF_8), err.toString(UTF_8));
    }

    private record Result(int exit, String output, String errors) {
        String orFail() {
            assertThat(exit).as("exit code after %s%s", output, errors).isZero();
            return output;
        }
    }
}
