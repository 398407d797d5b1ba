package io.flotilla.itests.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.FeatureBroker;
import io.flotilla.itests.harness.SharedCluster;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Retention waits for a Java consumer, and the commands say what is held and what was lost. */
@ExtendWith(SharedCluster.class)
final class HoldSmokeTest {
    private static final TopicPartition HELD = new TopicPartition("held", 0);

    @Test
    void aHolderReadsExpiredRecordsThatAnotherGroupMisses(FeatureBroker broker) throws Exception {
        Cli cli = broker.cli();
        assertThat(cli.run("topic create held -p 1 -c retention.ms=1 -c retention.hold.groups=holder")
                        .errors())
                .contains("group holder has no offset in topic held");
        broker.clients().produce(HELD, "a", "b", "c", "d", "e");
        try (var holder = broker.clients().consumer(Map.of("group.id", "holder", "enable.auto.commit", false));
                var late = broker.clients().consumer(Map.of("group.id", "not-holder", "enable.auto.commit", false))) {
            late.commitSync(Map.of(HELD, new OffsetAndMetadata(1)));
            holder.commitSync(Map.of(HELD, new OffsetAndMetadata(3)));
            Await.until(
                    "retention reaches the holder",
                    () -> holder.beginningOffsets(List.of(HELD)).get(HELD) == 3);
            holder.assign(List.of(HELD));
            assertThat(Clients.values(Clients.poll(holder, 2))).containsExactly("d", "e");
            late.commitSync(Map.of(HELD, new OffsetAndMetadata(5)));
        }
        assertThat(cli.out("group describe not-holder")).contains("2 records of held expired unread");
        assertThat(cli.run("topic trim held --all --dry-run").errors())
                .contains("overrides", "2 records that group holder");
        cli.out("topic trim held --all");
        assertThat(broker.clients().consumeAll("held")).isEmpty();
    }
}
