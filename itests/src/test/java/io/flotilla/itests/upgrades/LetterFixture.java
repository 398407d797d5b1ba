package io.flotilla.itests.upgrades;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.ShareConsumers;
import io.flotilla.wire.message.ClusterConfigRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.TopicPartition;

/**
 * What data directories hold from format version 10 on: both built-in dead-letter topics without stored settings, a compressed letter, a
 * pointer to a rejected job, a choice of the jobs to keep, and the author of a group's copies.
 */
record LetterFixture(Clients clients) {
    static final int SINCE_FORMAT = 10;

    private static final String JOBS = FeatureFixture.TOPIC_PREFIX + "failing";
    private static final String WORKERS = "exhausting-workers";
    private static final String COPYING = "copying-workers";

    void write() throws Exception {
        Cli cli = new Cli(clients);
        cli.out("topic create " + JOBS + " -p 1 -c retention.ms=-1");
        cli.out("group alter " + COPYING
                + " -c share.dead.letters.keep=exhausted -c errors.deadletterqueue.topic.name=dlq.copies");
        clients.produce(new TopicPartition(JOBS, 0), "rejected", "released");
        try (KafkaShareConsumer<String, String> worker =
                new ShareConsumers(clients, WORKERS, JOBS).configure(Map.of()).join()) {
            Await.until("both jobs are dead letters", () -> {
                worker.poll(Duration.ofMillis(500))
                        .forEach(job -> worker.acknowledge(
                                job, job.offset() == 0 ? AcknowledgeType.REJECT : AcknowledgeType.RELEASE));
                worker.commitSync();
                return cli.json("group describe " + WORKERS).findValue("dead").asInt() == 2;
            });
        }
    }

    /** Changes the data: it redrives the letters. */
    void assertWhole() {
        Cli cli = new Cli(clients);
        assertThat(cli.failure("topic alter __dlq." + JOBS + ".." + WORKERS + " -c retention.ms=1 --yes"))
                .contains("no settings of its own");
        cli.out("group redrive " + WORKERS + " --yes");
        assertThat(Clients.values(clients.consumeAll(JOBS)))
                .containsExactlyInAnyOrder("rejected", "released", "rejected", "released");
    }

    static void assertStored(Path data) throws IOException {
        assertThat(StoredLog.metadata(data, ClusterConfigRecord.builder().build(), ClusterConfigRecord::read))
                .noneMatch(setting -> setting.resourceName().endsWith(".." + WORKERS))
                .filteredOn(setting -> setting.resourceName().equals(COPYING))
                .extracting(setting -> setting.name() + "=" + setting.value())
                .contains(
                        "share.dead.letters.keep=exhausted",
                        "errors.deadletterqueue.copy.author=Broker%3Acluster,,groups");
    }
}
