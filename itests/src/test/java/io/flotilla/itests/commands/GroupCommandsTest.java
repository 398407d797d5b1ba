package io.flotilla.itests.commands;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.PollingMember;
import io.flotilla.itests.harness.SharedCluster;
import io.flotilla.itests.harness.TestDirectory;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.CloseOptions;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Consumed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code flotilla group}, and {@code consume} as a member, on a real cluster. */
@Tag("ci")
@ExtendWith(SharedCluster.class)
final class GroupCommandsTest {
    private final Clients clients;
    private final Cli cli;

    GroupCommandsTest(Clients clients) {
        this.clients = clients;
        this.cli = new Cli(clients);
    }

    @Test
    void patternsAndIdleTimesChooseGroupsAndOnlyYesDeletesThem() {
        createWithRecords("cli-bulk");
        for (String group : List.of("cli-bulk-1", "cli-bulk-2", "cli-bulk-kept")) {
            cli.out("group seek " + group + " --create consumer --topic cli-bulk --to-end");
        }
        try (PollingMember member = PollingMember.of(clients, "cli-bulk-3", "cli-bulk", Map.of())) {
            Await.until("the member has joined", () -> !member.assignment().isEmpty());
            String delete = "group delete --regex cli-bulk-[0-9]+";
            assertThat(cli.out(delete))
                    .containsPattern("cli-bulk-2 +classic +[0-9]+ s")
                    .doesNotContain("kept", "cli-bulk-3");
            assertThat(cli.run(delete).errors()).contains("2 groups had a commit or a member in the last hour");
            assertThat(cli.out(delete + " --idle 1h --yes")).isEmpty();
            assertThat(cli.run(delete + " --idle 7 --yes").errors()).contains("with its unit");
            assertThat(cli.run("group delete --yes").exit()).isEqualTo(2);
            assertThat(cli.out(delete + " --idle 1ms --yes").lines())
                    .containsExactlyInAnyOrder("Deleted group cli-bulk-1", "Deleted group cli-bulk-2");
            assertThat(cli.out("group list"))
                    .contains("cli-bulk-kept", "cli-bulk-3")
                    .doesNotContain("cli-bulk-1");
        }
    }

    @Test
    void aGroupReadsOnWhereItWasMovedTo() {
        createWithRecords("cli-seek-a");
        createWithRecords("cli-seek-b");
        assertThat(cli.failure("group seek cli-seek --to-end")).contains("no group cli-seek", "--create");
        cli.out("group seek cli-seek --create consumer --topic cli-seek-a,cli-seek-b --to-end");

        assertThat(cli.out("group seek cli-seek --to-time 1h --dry-run")).containsPattern("cli-seek-b +0 +3 +0\n");
        assertThat(cli.failure("group seek cli-seek --to-offset 4")).contains("it starts at 0 and ends at 3");
        assertThat(cli.json("group describe cli-seek").get("lag")).hasToString("0");

        cli.out("group seek cli-seek --to-start");
        cli.out("group seek cli-seek --topic cli-seek-a --partition 0 --to-offset 2");
        assertThat(cli.out("group list --lag")).containsPattern("cli-seek +Empty +- +classic +0 +4\n");
        assertThat(cli.out("consume cli-seek-a cli-seek-b -g cli-seek -n 4").lines())
                .containsExactlyInAnyOrder("c", "a", "b", "c");
        assertThat(cli.json("group describe cli-seek").get("lag")).hasToString("0");

        cli.out("group delete cli-seek");
        assertThat(cli.failure("group describe cli-seek")).contains("no group cli-seek");
        assertThat(cli.failure("group delete cli-seek")).contains("does not exist");
    }

    @ParameterizedTest
    @ValueSource(strings = {"consumer", "share"})
    void aShiftStaysWithinTheLogAndNeedsAnOffset(String type) {
        String name = "cli-shift-" + type;
        createWithRecords(name);
        cli.out("topic create --if-not-exists " + name + " cli-shift-unread");
        cli.out("group seek %s --create %s --topic %1$s --to-start".formatted(name, type));

        String shift = "group seek " + name + " --shift-by ";
        assertThat(cli.out(shift + "2")).containsPattern(name + " +0 +0 +2\n");
        assertThat(cli.out(shift + "-1")).containsPattern(name + " +0 +2 +1\n");
        assertThat(cli.out(shift + Long.MAX_VALUE)).containsPattern(name + " +0 +1 +3\n");
        assertThat(cli.failure(shift + "-1 --topic cli-shift-unread," + name))
                .contains("no offset to shift in [cli-shift-unread-0");
        assertThat(cli.out(shift + Long.MIN_VALUE)).containsPattern(name + " +0 +3 +0\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"classic", "consumer"})
    @Tag("full")
    void aGroupIsChangedOnlyOnceItsMembersHaveLeft(String type) {
        String name = "cli-busy-" + type;
        createWithRecords(name);
        try (PollingMember member =
                PollingMember.of(clients, name, name, Map.of("client.id", "reader", "group.protocol", type))) {
            Await.until("it has the partition", () -> member.assignment().size() == 1);

            JsonNode group = cli.json("group describe " + name);
            assertThat(group.get("type").asText()).isEqualTo(type);
            assertThat(group.at("/members/0/assignment/0/topic").asText()).isEqualTo(name);
            assertThat(group.at("/partitions/0/members/0")).isEqualTo(group.at("/members/0/member"));
            assertThat(cli.out("group describe --members " + name))
                    .containsPattern("reader +/127.0.0.1 +" + name + "-0");
            assertThat(cli.failure("group seek --to-start " + name)).contains("has members; stop them first");
            assertThat(cli.failure("group delete " + name)).contains("has members; stop them first");
        }
        cli.out("group seek --to-offset 1 --topic " + name + " " + name);
        assertThat(cli.out("group list --lag --type " + type))
                .containsPattern(name + " +Empty +consumer +" + type + " +0 +2\n");
        cli.out("group delete " + name);
    }

    @ParameterizedTest
    @ValueSource(strings = {"classic", "consumer"})
    void aPartitionWithoutACommitLagsAlsoAfterItsMemberHasLeft(String type) throws Exception {
        String name = "cli-uncommitted-" + type;
        String describe = "group describe " + name;
        clients.createTopic(name, 2);
        clients.produce(new TopicPartition(name, 1), "old");
        cli.out("group seek %s --create consumer --topic %1$s --partition 0 --to-end".formatted(name));
        assertThat(cli.json(describe).get("lag")).as("without a subscription").hasToString("0");

        Map<String, Object> settings = Map.of("enable.auto.commit", false, "group.protocol", type);
        try (PollingMember member = PollingMember.of(clients, name, name, settings)) {
            Await.until("it has the partitions", () -> member.assignment().size() == 2);
            assertThat(cli.json(describe).get("lag")).hasToString("0");
            assertThat(cli.json(describe).get("lagComplete")).hasToString("false");
            assertThat(cli.out(describe)).contains("The lag of " + name + "-1 is unknown");

            clients.produce(new TopicPartition(name, 1), "a", "b");
            assertThat(cli.json(describe).get("lag")).hasToString("2");
        }
        JsonNode left = cli.json(describe);
        assertThat(left.get("lag")).hasToString("2");
        assertThat(cli.out(describe)).contains("The oldest unread record is");
        assertThat(left.get("ageMs").isNumber()).isTrue();
        assertThat(cli.out("group seek " + name + " --shift-by 1")).doesNotContainPattern(name + " +1 ");
    }

    @Test
    void aShareGroupGetsEachRecordOnceUntilItIsMovedBack() {
        createWithRecords("cli-queue");
        cli.out("group seek cli-queue --create share --topic cli-queue --to-start");

        Command.Result plain =
                cli.run("consume cli-queue --share cli-queue -n 1").orFail();
        assertThat(plain.output()).isEqualTo("a\n");
        assertThat(plain.errors()).doesNotContain("aborted records");
        assertThat(cli.out("group describe cli-queue"))
                .contains("members 0  type share")
                .containsPattern("cli-queue +0 +1 +3 +2 +0\n");
        assertThat(cli.out("consume cli-queue --share cli-queue -n 2")).isEqualTo("b\nc\n");
        assertThat(cli.out("group list --lag --type share")).containsPattern("cli-queue +Empty +share +share +0 +0\n");

        cli.out("group seek cli-queue --to-offset 2");
        Command.Result json =
                cli.run("consume cli-queue --share cli-queue -n 1 --json").orFail();
        assertThat(json.lines()).singleElement().asString().contains("\"value\": \"c\"");
        assertThat(json.errors()).contains("aborted records are not marked", "share.isolation.level=read_committed");
        assertThat(cli.failure("group seek cli-queue --create consumer -t cli-queue --to-end"))
                .contains("exists as a share group");
        cli.out("group delete cli-queue");
        assertThat(cli.out("group list")).doesNotContain("cli-queue");
    }

    @Test
    @Tag("full")
    void aStreamsGroupShowsTheInputsOfItsTasks() {
        String name = "cli-streams";
        createWithRecords(name);
        Properties settings = new Properties();
        settings.put("bootstrap.servers", clients.bootstrap());
        settings.put("application.id", name);
        settings.put("group.protocol", "streams");
        settings.put("commit.interval.ms", "100");
        settings.put("state.dir", TestDirectory.empty(name).toString());
        StreamsBuilder topology = new StreamsBuilder();
        topology.stream(name, Consumed.with(Serdes.String(), Serdes.String())).foreach((key, value) -> {});
        try (KafkaStreams streams = new KafkaStreams(topology.build(), settings)) {
            streams.start();
            Await.untilAsserted(() -> assertThat(cli.out("group list --lag --type streams"))
                    .containsPattern(name + " +Stable +streams +streams +1 +0\n"));
            assertThat(cli.out("group describe --members " + name)).contains("type streams", name + "-0\n");
            streams.close(CloseOptions.groupMembershipOperation(CloseOptions.GroupMembershipOperation.LEAVE_GROUP));
        }
        Await.untilAsserted(() -> assertThat(cli.out("group describe " + name)).contains("members 0"));
        cli.out("group seek --to-start " + name);
        assertThat(cli.json("group describe " + name).get("lag")).hasToString("3");
        cli.out("group delete " + name);
    }

    @Test
    void aGroupIsConfiguredBeforeItExists() {
        assertThat(cli.failure("group alter cli-set -c share.delivery.count.limit=many"))
                .contains("share.delivery.count.limit");
        cli.out("group alter cli-set -c share.delivery.count.limit=3");
        Await.untilAsserted(() -> assertThat(cli.out("group describe cli-set --settings"))
                .containsPattern("share.delivery.count.limit +own +3\n"));
    }

    private void createWithRecords(String topic) {
        cli.out("topic create " + topic + " -p 1");
        cli.reading("a\nb\nc\n").out("produce " + topic);
    }
}
