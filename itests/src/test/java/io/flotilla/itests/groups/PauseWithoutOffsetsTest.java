package io.flotilla.itests.groups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.SharedCluster;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A pause makes consumers that start at the end skip nothing, also where they have committed nothing. */
@NullMarked
@Tag("ci")
@ExtendWith(SharedCluster.class)
final class PauseWithoutOffsetsTest {
    private final Clients clients;
    private final Cli cli;

    PauseWithoutOffsetsTest(Clients clients) {
        this.clients = clients;
        this.cli = new Cli(clients);
    }

    @Test
    void aConsumerThatNeverCommitsGetsTheRecordsOfAPauseOnce() throws Exception {
        String name = "pause-uncommitted";
        TopicPartition partition = new TopicPartition(name, 0);
        clients.createTopic(name, 1);
        try (DefaultReader reader = DefaultReader.consumer(clients, name, name, "consumer", false)) {
            reader.awaitMembership();
            reader.catchUp(partition);
            assertThat(cli.out("group pause " + name)).contains("committed nothing in " + partition, "may repeat");
            clients.produce(partition, "during");
            assertThat(cli.out("group describe " + name)).contains("The group is paused.", "no offset in " + partition);
            assertThat(cli.run("group explain " + name).output()).contains("is paused");
            cli.out("group resume " + name);
            reader.catchUp(partition);
            assertThat(reader.values()).containsExactly("during");
        }
        try (DefaultReader restarted = DefaultReader.consumer(clients, name, name, "consumer", false)) {
            restarted.catchUp(partition);
            assertThat(restarted.values()).isEmpty();
        }
        try (Admin admin = clients.admin()) {
            assertThat(Clients.get(admin.listConsumerGroupOffsets(name).partitionsToOffsetAndMetadata()))
                    .isEmpty();
        }
    }

    @Test
    void theAdminApiCannotPauseWhereOnlyTheCommandSkipsNothing() throws Exception {
        String name = "pause-refused";
        TopicPartition partition = new TopicPartition(name, 0);
        clients.createTopic(name, 1);
        clients.produce(partition, "older");
        try (DefaultReader reader = DefaultReader.consumer(clients, name, name, "classic", false)) {
            reader.catchUp(partition);
            assertThatThrownBy(() -> pauseThroughAdminApi(name))
                    .isInstanceOf(PolicyViolationException.class)
                    .hasMessageContainingAll(partition.toString(), "flotilla group pause");
            assertThat(cli.out("group describe " + name)).doesNotContain("is paused", "is pausing");

            assertThat(cli.out("group pause --yes " + name)).contains("Paused");
            clients.produce(partition, "during");
            cli.out("group resume " + name);
            reader.catchUp(partition);
            assertThat(reader.values()).containsExactly("older", "during");
        }
    }

    private void pauseThroughAdminApi(String group) throws Exception {
        AlterConfigOp pause = new AlterConfigOp(new ConfigEntry("paused", "true"), AlterConfigOp.OpType.SET);
        try (Admin admin = clients.admin()) {
            Clients.get(admin.incrementalAlterConfigs(
                            Map.of(new ConfigResource(ConfigResource.Type.GROUP, group), List.of(pause)))
                    .all());
        }
    }
}
