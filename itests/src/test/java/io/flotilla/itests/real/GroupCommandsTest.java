package io.flotilla.itests.real;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** {@code flotilla group}, and {@code consume} as a member, on a real cluster. */
@ExtendWith(SharedCluster.class)
final class GroupCommandsTest {
    private final Clients clients;
    private final Cli cli;

    GroupCommandsTest(Clients clients) {
        this.clients = clients;
        this.cli = new Cli(clients);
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

    @Test
    void aGroupWithMembersIsDescribedButNotChanged() throws Exception {
        String name = "cli-busy";
        createWithRecords(name);
        try (PollingMember member = PollingMember.of(clients, name, name, Map.of("client.id", "reader"))) {
            Await.until("it has the partition", () -> member.assignment().size() == 1);

            JsonNode group = cli.json("group describe " + name);
            assertThat(group.at("/members/0/assignment/0/topic").asText()).isEqualTo(name);
            assertThat(group.at("/partitions/0/members/0")).isEqualTo(group.at("/members/0/member"));
            assertThat(cli.out("group describe --members " + name))
                    .containsPattern("reader +/127.0.0.1 +" + name + "-0");
            assertThat(cli.failure("group seek --to-start " + name)).contains("has members; stop them first");
            assertThat(cli.failure("group delete " + name)).contains("has members; stop them first");
        }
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
