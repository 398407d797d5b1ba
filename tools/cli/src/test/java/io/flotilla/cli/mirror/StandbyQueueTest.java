package io.flotilla.cli.mirror;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.cli.Flotilla;
import io.flotilla.testing.Await;
import io.flotilla.testing.FreePorts;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A queue with dead letters moves to a standby and back, by the runbook. */
@Tag("ci")
class StandbyQueueTest {
    private static final String LINK = " --topics .* --groups workers";

    @TempDir
    Path dir;

    private OneBroker primary;
    private OneBroker standby;

    @BeforeEach
    void start() throws Exception {
        String one = FreePorts.address();
        String other = FreePorts.address();
        primary = start("primary", one, "standby", other);
        standby = start("standby", other, "primary", one);
        must(primary, "topic create jobs -p 1");
        must(primary, "topic create dlq.workers -p 1 -c errors.deadletterqueue.group.enable=true");
        must(
                primary,
                "group alter workers -c share.auto.offset.reset=earliest -c share.redelivery.backoff.ms=600000"
                        + " -c errors.deadletterqueue.topic.name=dlq.workers");
        must(standby, "mirror create primary" + LINK);
    }

    private OneBroker start(String name, String address, String source, String sourceAddress) throws Exception {
        return OneBroker.start(
                dir.resolve(name),
                "PLAINTEXT",
                address,
                Map.of(
                        "mirror.link." + source + ".bootstrap.servers",
                        sourceAddress,
                        "mirror.sync.interval.ms",
                        "100",
                        "mirror.promotion.quiet.ms",
                        "100",
                        "offsets.topic.num.partitions",
                        "1",
                        "transaction.state.log.num.partitions",
                        "1",
                        "share.coordinator.state.topic.num.partitions",
                        "1",
                        "group.share.min.heartbeat.interval.ms",
                        "100",
                        "group.share.heartbeat.interval.ms",
                        "100"));
    }

    @AfterEach
    void stop() {
        standby.close();
        primary.close();
    }

    @Test
    void aSwitchAndItsWayBackRepeatNeitherAFinishedJobNorADeadLetter() throws Exception {
        assertThat(work(primary, AcknowledgeType.RELEASE, "waits")).containsExactly("waits");
        redrive(primary, "early", 1);
        assertThat(must(standby, "mirror promote primary --yes")).doesNotContain("warning");
        must(standby, "mirror delete primary");
        redrive(standby, "late", 2);

        must(primary, "mirror create standby" + LINK);
        assertThat(must(primary, "group delete --regex .* --yes")).contains("workers.flotilla-redrive");
        must(primary, "mirror promote standby --yes");

        assertThat(must(primary, "group redrive workers --yes")).contains("no dead letters");
        assertThat(work(primary, AcknowledgeType.ACCEPT, "new")).containsExactly("new");
        assertThat(must(primary, "group delete --regex .* --yes")).doesNotContain("workers.flotilla-redrive");
    }

    @Test
    void aQueueWithoutSettingsFindsItsUnsentJobsOnTheStandby() throws Exception {
        must(standby, "mirror update primary --topics jobs");
        must(
                primary,
                "group alter workers --delete-config share.redelivery.backoff.ms --delete-config errors.deadletterqueue.topic.name");
        exhaust(primary, "sent");
        awaitKeptJob(standby);
        assertThat(must(primary, "group redrive workers --yes")).contains("Sent 1 job.");
        assertThat(work(primary, AcknowledgeType.ACCEPT, "end")).containsExactly("sent", "end");
        exhaust(primary, "unsent");

        must(standby, "mirror promote primary --topics jobs --yes");
        awaitKeptJob(standby);
        assertThat(must(standby, "group redrive workers --yes")).contains("Sent 1 job.");
        assertThat(work(standby, AcknowledgeType.ACCEPT, "last")).containsExactly("unsent", "last");
        exhaust(standby, "late");
    }

    @Test
    void cleanUpsAndSeeksByPatternLeaveTheCopiedGroupsAlone() throws Exception {
        redrive(primary, "early", 1);
        Await.until(
                "the link has copied the redrive",
                () -> must(standby, "group list").contains("workers.flotilla-redrive"));
        must(standby, "topic create own -p 1");
        must(standby, "group seek local --create consumer --topic own --to-start");

        assertThat(must(standby, "group seek --regex .* --backward-only --to-start"))
                .contains("group local")
                .doesNotContain("offsets of group workers");
        assertThat(must(standby, "group delete --idle 0s")).contains("local").doesNotContain("redrive");
        must(standby, "mirror pause primary");
        assertThat(must(standby, "group delete --regex .*")).contains("local").doesNotContain("redrive");
    }

    @Test
    void thePreviewOfAPromotionNamesAQueueWhoseWorkersStillRun() throws Exception {
        work(primary, AcknowledgeType.ACCEPT, "first");
        Await.until("the link has the topic", () -> must(standby, "topic list").contains("jobs"));
        assertThat(must(standby, "mirror promote primary")).doesNotContain("still active");
        try (var worker = worker(primary)) {
            Await.until("the preview warns", () -> {
                worker.poll(Duration.ofMillis(100));
                return must(standby, "mirror promote primary").contains("workers is still active at the source");
            });
        }
    }

    /** Adds a job, and releases it until the group keeps it. */
    private static void exhaust(OneBroker cluster, String job) throws Exception {
        must(cluster, "produce jobs", job + "\n");
        try (var worker = worker(cluster)) {
            Await.until("the group keeps " + job, () -> {
                worker.poll(Duration.ofMillis(100)).forEach(each -> worker.acknowledge(each, AcknowledgeType.RELEASE));
                worker.commitSync();
                return must(cluster, "group redrive workers").contains("to send 1 job");
            });
        }
    }

    private static void awaitKeptJob(OneBroker cluster) throws Exception {
        Await.until("health reports one job", () -> {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            Flotilla.run(InputStream.nullInputStream(), out, out, "cluster", "health", "-b", cluster.address());
            return out.toString(UTF_8).contains("Share group workers keeps 1 failed job");
        });
    }

    /** Lets a new job fail, sends its letter back, and finishes it. */
    private static void redrive(OneBroker cluster, String job, int letters) throws Exception {
        assertThat(work(cluster, AcknowledgeType.REJECT, job)).containsExactly(job);
        must(cluster, "consume dlq.workers --from-beginning -n " + letters);
        assertThat(must(cluster, "group redrive workers --yes")).contains("Sent 1 job.");
        assertThat(work(cluster, AcknowledgeType.ACCEPT, job + "-end")).containsExactly(job, job + "-end");
    }

    /** Adds a job, and returns the jobs that a worker gets up to that one. */
    private static List<String> work(OneBroker cluster, AcknowledgeType outcome, String last) throws Exception {
        must(cluster, "produce jobs", last + "\n");
        List<String> jobs = new ArrayList<>();
        try (var worker = worker(cluster)) {
            Await.until("the worker gets " + last, () -> {
                worker.poll(Duration.ofMillis(100)).forEach(job -> {
                    jobs.add(job.value());
                    worker.acknowledge(job, outcome);
                });
                worker.commitSync();
                return jobs.contains(last);
            });
        }
        return jobs;
    }

    private static KafkaShareConsumer<String, String> worker(OneBroker cluster) {
        var worker = new KafkaShareConsumer<>(
                Map.of(
                        "bootstrap.servers",
                        cluster.address(),
                        "group.id",
                        "workers",
                        "share.acknowledgement.mode",
                        "explicit",
                        "fetch.max.wait.ms",
                        50),
                new StringDeserializer(),
                new StringDeserializer());
        worker.subscribe(List.of("jobs"));
        return worker;
    }

    private static String must(OneBroker cluster, String command) {
        return must(cluster, command, "");
    }

    private static String must(OneBroker cluster, String command, String input) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        String[] words = (command + " -b " + cluster.address()).split(" ");
        int exit = Flotilla.run(new ByteArrayInputStream(input.getBytes(UTF_8)), out, out, words);
        assertThat(exit).as("%s: %s", command, out.toString(UTF_8)).isZero();
        return out.toString(UTF_8);
    }
}
