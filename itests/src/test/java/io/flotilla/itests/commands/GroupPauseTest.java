package io.flotilla.itests.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.PollingMember;
import io.flotilla.itests.harness.ProcessCluster;
import io.flotilla.itests.harness.ShareConsumers;
import io.flotilla.itests.harness.SharedCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code group pause}, {@code group resume} and {@code group seek --live} on a real cluster. */
@ExtendWith(SharedCluster.class)
final class GroupPauseTest {
    private final Clients clients;
    private final Cli cli;

    GroupPauseTest(Clients clients) {
        this.clients = clients;
        this.cli = new Cli(clients);
    }

    @Test
    void aRunningMemberSkipsARecordAndReplaysOthers(ProcessCluster cluster) throws IOException {
        createWithRecords("pausing");
        try (PollingMember member = PollingMember.of(
                clients, "pausing", "pausing", Map.of("heartbeat.interval.ms", 100, "enable.auto.commit", true))) {
            Await.until("it has read", () -> member.values().size() == 2);
            assertThat(cli.out("group pause pausing")).isEqualTo("Paused group pausing\n");
            cli.reading("bad\nc\n").out("produce pausing");
            assertThat(cli.run("group seek pausing --to-offset 3").orFail().errors())
                    .contains("its own store");
            assertThat(cli.out("group describe pausing")).contains("The group is paused.");
            assertThat(cli.run("cluster health").output()).contains("Group pausing is paused");
            assertThat(cli.out("group describe --settings pausing"))
                    .as("what apply and mirrors see")
                    .doesNotContain("paused");
            assertThat(cli.out("group resume pausing")).contains("Resumed");
            Await.untilAsserted(() -> assertThat(member.values()).containsExactly("a", "b", "c"));

            assertThat(cli.out("group seek pausing --live --shift-by -2")).containsPattern("pausing +0 +4 +2\n");
            Await.untilAsserted(() -> assertThat(member.values()).containsExactly("a", "b", "c", "bad", "c"));
        }
        assertThat(cluster.log(1) + cluster.log(2) + cluster.log(3)).contains("seeks pausing-0 from 4 to 2");
    }

    @Tag("ci")
    @ParameterizedTest
    @CsvSource({
        "EAGER, ASYNC", "EAGER, SYNC", "EAGER, TRANSACTION",
        "COOPERATIVE, ASYNC", "COOPERATIVE, SYNC", "COOPERATIVE, TRANSACTION",
        "CONSUMER, ASYNC", "CONSUMER, SYNC", "CONSUMER, TRANSACTION"
    })
    void aMemberThatKeepsCommittingItsOldPositionsFollowsSeeks(
            RememberingMember.Protocol protocol, RememberingMember.Commit commit) {
        String name = "remembers-" + protocol + "-" + commit;
        createWithRecords(name);
        try (var member = new RememberingMember(clients, name, protocol, commit)) {
            Await.untilAsserted(() -> assertThat(member.values()).containsExactly("a", "b"));
            member.awaitCommits();
            cli.out("group seek " + name + " --live --to-offset 1");
            Await.untilAsserted(() -> assertThat(member.values()).containsExactly("a", "b", "b"));

            cli.out("group pause " + name);
            int epoch = member.epoch();
            member.awaitCommits();
            assertThat(member.epoch()).as("rebalances during the pause").isLessThanOrEqualTo(epoch + 1);
            cli.reading("bad\n").out("produce " + name);
            cli.out("group seek " + name + " --to-offset 3 --yes");
            cli.out("group resume " + name);
            Await.until("it has its partition again", member::isAssigned);
            member.awaitCommits();
            assertThat(cli.out("group seek " + name + " --live --dry-run --to-end"))
                    .containsPattern(name + " +0 +3 +3\n");
            cli.reading("c\n").out("produce " + name);
            Await.untilAsserted(() -> assertThat(member.values()).containsExactly("a", "b", "b", "c"));
        }
        assertThat(cli.out("group pause " + name)).contains("no members", "not Kafka Streams");
        assertThat(cli.out("group describe " + name)).contains("not Kafka Streams");
        cli.out("group resume " + name);
    }

    @Test
    @Tag("ci")
    void aSeekWaitsForPendingOffsetsAndResumesTheGroupIfItGivesUp() {
        String name = "pause-pending";
        createWithRecords(name);
        try (var producer = clients.producer(Map.of("transactional.id", name))) {
            producer.initTransactions();
            try (var consumer = clients.consumer(Map.of("group.id", name, "enable.auto.commit", false))) {
                consumer.subscribe(List.of(name));
                Clients.poll(consumer, 2);
                producer.beginTransaction();
                producer.sendOffsetsToTransaction(
                        Map.of(new TopicPartition(name, 0), new OffsetAndMetadata(2)), consumer.groupMetadata());
            }
            String seek = "group seek " + name + " --live --to-start -t " + name;
            assertThat(cli.failure(seek + " --wait 1")).contains("open transaction", "unchanged");
            assertThat(cli.out("group resume " + name)).contains("was not paused");
            producer.commitTransaction();
            assertThat(cli.out(seek)).containsPattern(name + " +0 +2 +0\n");
        }
    }

    @Test
    @Tag("ci")
    void aPausedShareGroupAcknowledgesButAcquiresNothing() throws Exception {
        String name = "pause-queue";
        createWithRecords(name);
        try (var worker =
                new ShareConsumers(clients, name, name).configure(Map.of()).join()) {
            List<String> done = new ArrayList<>();
            Runnable work = () -> worker.poll(Duration.ofMillis(500)).forEach(job -> {
                done.add(job.value());
                worker.acknowledge(job);
            });
            Await.untilAsserted(() -> {
                work.run();
                assertThat(done).hasSize(2);
            });
            assertThat(cli.failure("group pause --wait 1 " + name)).contains("records in flight");
            assertThat(worker.commitSync().values()).isNotEmpty().allMatch(error -> error.isEmpty());
            cli.out("group pause " + name);
            cli.reading("c\n").out("produce " + name);
            work.run();
            cli.out("group seek --to-offset 1 " + name);
            cli.out("group resume " + name);
            Await.untilAsserted(() -> {
                work.run();
                assertThat(done).containsExactly("a", "b", "b", "c");
            });
            worker.commitSync();
            cli.out("group seek --live --to-offset 2 " + name);
            Await.untilAsserted(() -> {
                work.run();
                assertThat(done).containsExactly("a", "b", "b", "c", "c");
            });
        }
    }

    @Test
    @Tag("ci")
    void aGroupThatOnlyStoresOffsetsIsRefused() {
        createWithRecords("pause-flink");
        cli.out("group seek pause-flink --create consumer -t pause-flink --to-end");
        assertThat(cli.failure("group pause pause-flink")).contains("assign their own partitions");
        assertThat(cli.failure("group seek pause-flink --live --to-start")).contains("cannot pause");
        assertThat(cli.failure("group resume pause-mistyped")).contains("no group");
    }

    @Tag("ci")
    @ParameterizedTest
    @ValueSource(strings = {"classic", "consumer"})
    void aGroupSkipsNothingInPartitionsWithoutAnOffset(String protocol) {
        String name = "pause-idle-" + protocol;
        cli.out("topic create " + name + " -p 2");
        try (PollingMember member = startAtEnd(name, protocol)) {
            cli.out("group pause " + name);
            cli.reading("a\n").out("produce --partition 0 " + name);
            cli.reading("b\n").out("produce --partition 1 " + name);
            cli.out("group resume " + name);
            Await.untilAsserted(() -> assertThat(member.values()).containsExactlyInAnyOrder("a", "b"));
        }
    }

    @Tag("ci")
    @ParameterizedTest
    @ValueSource(strings = {"classic", "consumer"})
    void aLiveSeekNeedsYesToRestartAnotherPartitionAtOlderRecords(String protocol) {
        String name = "pause-older-" + protocol;
        cli.out("topic create " + name + " -p 2");
        cli.reading("{\"value\":\"old\",\"timestamp\":%d}\n".formatted(System.currentTimeMillis() - 3_600_000))
                .out("produce --json --partition 1 " + name);
        try (PollingMember member = startAtEnd(name, protocol)) {
            String seek = "group seek " + name + " --live --to-end --partition 0 -t " + name;
            assertThat(cli.failure(seek)).contains("no offset in " + name + "-1", "--yes");
            cli.out(seek + " --yes");
            Await.untilAsserted(() -> assertThat(member.values()).containsExactly("old"));
        }
    }

    /** Returns a member that never commits, once it has both partitions. */
    private PollingMember startAtEnd(String name, String protocol) {
        PollingMember member = PollingMember.of(
                clients,
                name,
                name,
                Map.of("group.protocol", protocol, "auto.offset.reset", "latest", "enable.auto.commit", false));
        Await.until("it has its partitions", () -> member.assignment().size() == 2);
        return member;
    }

    private void createWithRecords(String topic) {
        cli.out("topic create " + topic + " -p 1");
        cli.reading("a\nb\n").out("produce " + topic);
    }
}
