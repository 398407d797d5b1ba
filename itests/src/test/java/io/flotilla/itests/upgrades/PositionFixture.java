package io.flotilla.itests.upgrades;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.group.classic.GroupRecords;
import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.ShareConsumers;
import io.flotilla.wire.message.OffsetCommitValue;
import io.flotilla.wire.message.ShareSnapshotValue;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.TopicPartition;

/** What data directories hold from format version 9 on: a job in a built-in dead-letter topic, a closed topic, and positions with their terms. */
record PositionFixture(Clients clients) {
    static final int SINCE_FORMAT = 9;

    private static final String JOBS = FeatureFixture.TOPIC_PREFIX + "kept";
    private static final String CLOSED = FeatureFixture.TOPIC_PREFIX + "closed";
    private static final String WORKERS = "releasing-workers";

    void write() throws Exception {
        Cli cli = new Cli(clients);
        cli.out("topic create " + JOBS + " -p 1 -c retention.ms=-1");
        cli.out("topic create " + CLOSED + " -p 1 -c failover.closed=true");
        clients.produce(new TopicPartition(JOBS, 0), "job");
        try (KafkaShareConsumer<String, String> worker =
                new ShareConsumers(clients, WORKERS, JOBS).configure(Map.of()).join()) {
            Await.until("the job is a dead letter", () -> {
                worker.poll(Duration.ofMillis(500)).forEach(job -> worker.acknowledge(job, AcknowledgeType.RELEASE));
                worker.commitSync();
                return cli.out("group describe " + WORKERS).matches("(?s).*" + JOBS + "-0 +0 +0 +0 +1 .*");
            });
        }
    }

    /** Changes the data: it redrives the letter. */
    void assertWhole() {
        Cli cli = new Cli(clients);
        cli.out("group redrive " + WORKERS + " --yes");
        assertThat(Clients.values(clients.consumeAll(JOBS))).containsExactly("job", "job");
        assertThat(cli.reading("late\n").failure("produce " + CLOSED)).contains("is closed");
    }

    static void assertStored(Path data) throws IOException {
        assertThat(StoredLog.values(
                        data,
                        "__consumer_offsets",
                        key -> key.readShort() == GroupRecords.OFFSET_TYPE,
                        OffsetCommitValue::read))
                .anyMatch(offset -> offset.partitionTerm() > 0 && offset.topicPartitions() > 0);
        assertThat(StoredLog.values(data, "__share_group_state", key -> true, ShareSnapshotValue::read))
                .anyMatch(state -> state.partitionTerm() > 0);
    }
}
