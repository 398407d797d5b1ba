package io.flotilla.itests.upgrades;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.group.classic.GroupRecords;
import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.PollingMember;
import io.flotilla.itests.harness.ShareConsumers;
import io.flotilla.wire.message.ClusterConfigRecord;
import io.flotilla.wire.message.ConsumerGroupMetadataValue;
import io.flotilla.wire.message.GroupMetadataValue;
import io.flotilla.wire.record.DeadLetterHeaders;
import io.flotilla.wire.record.RecordHeader;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/** What data directories hold from format version 6 on: a paused group of each protocol, and a dead letter with a checksum and headers. */
record GroupFixture(Clients clients) {
    private static final String JOBS = FeatureFixture.TOPIC_PREFIX + "jobs";
    private static final String LETTERS = "dlq." + JOBS;
    private static final String WORKERS = "failing-workers";
    private static final List<String> PROTOCOLS = List.of("classic", "consumer");
    private static final String PAUSED = "paused-";
    private static final short CONSUMER_GROUP_TYPE = 3;

    void write() throws Exception {
        Cli cli = new Cli(clients);
        cli.out("topic create " + JOBS + " -p 1 -c retention.ms=-1");
        cli.out("topic create " + LETTERS + " -p 1 -c retention.ms=-1 -c errors.deadletterqueue.group.enable=true");
        rejectJob();
        for (String protocol : PROTOCOLS) {
            try (PollingMember member =
                    PollingMember.of(clients, PAUSED + protocol, JOBS, Map.of("group.protocol", protocol))) {
                Await.until("the member reads", () -> !member.values().isEmpty());
                cli.out("group pause " + PAUSED + protocol);
                member.vanish();
            }
        }
        cli.out("group alter " + PAUSED + "classic -c paused.until.ms=1");
    }

    private void rejectJob() throws Exception {
        try (KafkaProducer<String, String> producer = clients.producer(Map.of())) {
            ProducerRecord<String, String> job = new ProducerRecord<>(JOBS, "job");
            job.headers().add("trace", new byte[] {7});
            producer.send(job).get();
        }
        Map<String, String> settings = Map.of(
                "errors.deadletterqueue.topic.name", LETTERS, "errors.deadletterqueue.copy.record.enable", "true");
        try (KafkaShareConsumer<String, String> worker =
                new ShareConsumers(clients, WORKERS, JOBS).configure(settings).join()) {
            Await.until("the job is a dead letter", () -> {
                worker.poll(Duration.ofMillis(500)).forEach(job -> worker.acknowledge(job, AcknowledgeType.REJECT));
                worker.commitSync();
                return !clients.consumeAll(LETTERS).isEmpty();
            });
        }
    }

    /** Changes the data: it redrives the letter from its copy. Before format version 10, brokers did not mark their letters. */
    void assertWhole() {
        Cli cli = new Cli(clients);
        for (String protocol : PROTOCOLS) {
            assertThat(cli.out("group describe " + PAUSED + protocol)).containsPattern("The group is paus(ed|ing)");
        }
        cli.out("topic trim " + JOBS + " --all --ignore-groups");
        cli.out("group redrive " + WORKERS + " --yes --allow-duplicates --unverified send");
        assertThat(clients.consumeAll(JOBS)).singleElement().satisfies(job -> {
            assertThat(job.value()).isEqualTo("job");
            assertThat(job.headers().lastHeader("trace").value()).containsExactly(7);
        });
    }

    static void assertStored(Path data) throws IOException {
        String offsets = "__consumer_offsets";
        assertThat(StoredLog.values(
                        data, offsets, key -> key.readShort() == GroupRecords.GROUP_TYPE, GroupMetadataValue::read))
                .anyMatch(GroupMetadataValue::paused);
        assertThat(StoredLog.values(
                        data, offsets, key -> key.readShort() == CONSUMER_GROUP_TYPE, ConsumerGroupMetadataValue::read))
                .anyMatch(group -> group.metadataHash() == Long.MIN_VALUE);
        assertThat(StoredLog.metadata(data, ClusterConfigRecord.builder().build(), ClusterConfigRecord::read))
                .extracting(ClusterConfigRecord::name)
                .contains("paused", "paused.until.ms");
        String checksum =
                DeadLetterHeaders.checksum(StoredLog.records(data, JOBS).get(0));
        assertThat(StoredLog.records(data, LETTERS).get(0).headers())
                .contains(RecordHeader.of(DeadLetterHeaders.CHECKSUM, checksum))
                .extracting(RecordHeader::key)
                .contains(DeadLetterHeaders.TOPIC_ID);
    }
}
