package io.flotilla.itests.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.KafkaTools;
import io.flotilla.itests.harness.PollingMember;
import io.flotilla.itests.harness.SharedCluster;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Kafka's tools for consumer and share groups: {@code kafka-groups}, {@code kafka-consumer-groups} and {@code kafka-share-groups}. */
@Tag("full")
@ExtendWith(SharedCluster.class)
final class GroupToolsTest {
    private final Clients clients;

    GroupToolsTest(Clients clients) {
        this.clients = clients;
    }

    @Test
    void aGroupOfTheConsumerProtocol() throws Exception {
        String name = "tool-consumer";
        createWithRecords(name);
        String groups = "consumer.group.ConsumerGroupCommand --group " + name;
        try (PollingMember member = PollingMember.of(clients, name, name, Map.of("group.protocol", "consumer"))) {
            Await.until("it has read the records", () -> member.values().size() == 3);
            assertThat(run("GroupsCommand --list")).containsPattern(name + " +Consumer +consumer");
            assertThat(run(groups + " --describe --members --verbose"))
                    .containsPattern(name + ":0 +\\d+ +" + name + ":0");
        }
        run(groups + " --reset-offsets --all-topics --to-offset 1 --execute");
        assertThat(run(groups + " --describe")).containsPattern(name + " +0 +1 +3 +2 ");
        assertThat(run(groups + " --delete")).contains("was successful");
    }

    @Test
    void aShareGroup() throws Exception {
        String name = "tool-share";
        createWithRecords(name);
        new Cli(clients).out("group alter " + name + " -c share.auto.offset.reset=earliest");
        String groups = "consumer.group.ShareGroupCommand --group " + name;

        assertThat(run("consumer.ConsoleShareConsumer --max-messages 3 --topic " + name + " --group " + name)
                        .lines())
                .containsExactly("a", "b", "c");
        assertThat(run("GroupsCommand --list --share")).containsPattern(name + " +Share +share");
        assertThat(run(groups + " --describe")).containsPattern(name + " +0 +3 +0\\s");
        assertThat(run(groups + " --describe --state")).containsPattern("Empty +0");
        run(groups + " --reset-offsets --topic " + name + " --to-earliest --execute");
        assertThat(run(groups + " --describe")).containsPattern(name + " +0 +0 +3\\s");
        assertThat(run(groups + " --delete-offsets --topic " + name)).contains("Successful");
        assertThat(run(groups + " --delete")).contains("was successful");
    }

    private void createWithRecords(String topic) throws Exception {
        clients.createTopic(topic, 1);
        clients.produce(new TopicPartition(topic, 0), "a", "b", "c");
    }

    /** Runs a tool's class with the arguments after it, and returns its output. */
    private String run(String line) {
        String[] mainAndArguments = line.split(" ", 2);
        return KafkaTools.tool("org.apache.kafka.tools." + mainAndArguments[0])
                .and("--bootstrap-server", clients.bootstrap())
                .and(mainAndArguments[1].split(" ", -1))
                .run()
                .orFail()
                .output();
    }
}
