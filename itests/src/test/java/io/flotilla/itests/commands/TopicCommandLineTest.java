package io.flotilla.itests.commands;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.SharedCluster;
import java.util.List;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** {@code flotilla topic}, {@code partition move}, {@code produce} and {@code consume} on a real cluster. */
@ExtendWith(SharedCluster.class)
final class TopicCommandLineTest {
    private static final long NOON = 4_000_000_000_000L;

    private final Clients clients;
    private final Cli cli;

    TopicCommandLineTest(Clients clients) {
        this.clients = clients;
        this.cli = new Cli(clients);
    }

    @Test
    void alterChangesEverythingOrNothing() {
        cli.out("topic create cli-alter -p 2 -r 1 -c segment.ms=600000");

        assertThat(cli.failure("topic alter cli-alter -c retention.ms=soon -p 3 -r 3"))
                .contains("retention.ms");
        assertThat(cli.failure("topic alter cli-alter -c retention.ms=5000 -p 1"))
                .contains("INVALID_PARTITIONS");
        assertThat(cli.failure("topic alter cli-alter -c retention.ms=5000 -p 3 -r 4"))
                .contains("must be 1 to 3");
        assertThat(cli.out("topic describe cli-alter"))
                .contains("partitions 2  replication factor 1")
                .doesNotContain("retention.ms");

        cli.out("topic alter cli-alter -c retention.ms=5000 --delete-config segment.ms -p 3 -r 3 --wait");
        Await.untilAsserted(() -> {
            JsonNode topic = cli.json("topic describe cli-alter");
            assertThat(topic.get("configs")).hasToString("{\"retention.ms\":\"5000\"}");
            assertThat(topic.findValues("inSync")).hasSize(3).allMatch(replicas -> replicas.size() == 3);
        });
        assertThat(cli.out("topic describe cli-alter --settings"))
                .containsPattern("retention.ms +own +5000")
                .containsPattern("segment.ms +default");
    }

    @Test
    void aPartitionMovesWithItsRecords() {
        cli.out("topic create cli-move -p 1 -r 1");
        cli.reading("kept\n").out("produce cli-move");
        int other =
                cli.json("topic describe cli-move").at("/partitions/0/leader").asInt() % 3 + 1;

        assertThat(cli.failure("partition move cli-move-0 --to 9")).contains("9", "INVALID_REPLICA_ASSIGNMENT");
        assertThat(cli.failure("partition move cli-move-0 --to 1,2,3")).contains("replication factor", "--resize");
        assertThat(cli.failure("partition move cli-move-1 --to 1")).contains("has no partition 1");
        assertThat(cli.failure("partition move cli-move-0 --cancel")).contains("NO_REASSIGNMENT_IN_PROGRESS");
        assertThat(cli.out("partition move cli-move-0 --wait --to " + other)).endsWith("Finished\n");

        Await.untilAsserted(() -> assertThat(cli.json("topic describe cli-move").at("/partitions/0/replicas"))
                .hasToString("[" + other + "]"));
        assertThat(cli.out("consume cli-move --from-beginning --until-end")).isEqualTo("kept\n");
    }

    @Test
    void trimDeletesOnlyWhatItIsAskedTo() {
        createTimed("cli-trim");

        assertThat(cli.json("topic trim cli-trim --all --dry-run")
                        .at("/0/newStart")
                        .asInt())
                .isEqualTo(5);
        assertThat(cli.failure("topic trim cli-trim --before-offset 6")).contains("it starts at 0 and ends at 5");
        assertThat(cli.out("consume cli-trim --from-beginning -e")).isEqualTo("0\n1\n2\n3\n4\n");

        cli.out("topic trim cli-trim --before-offset 1");
        assertThat(cli.out("topic trim cli-trim --before-time " + (NOON + 3))).containsPattern("cli-trim +0 +1 +3\n");
        assertThat(cli.out("topic trim cli-trim --before-offset 2")).containsPattern("cli-trim +0 +3 +3\n");
        assertThat(cli.out("consume cli-trim --from-beginning -e")).isEqualTo("3\n4\n");
        assertThat(cli.out("topic list --details")).containsPattern("cli-trim +1 +3 +[1-9]\\d+\n");
    }

    @Test
    void consumeStartsAtATimeOrBeforeTheEndOfSeveralTopics() {
        createTimed("cli-first");
        createTimed("cli-second");

        assertThat(cli.out("consume cli-first -e --from-time " + (NOON + 2))).isEqualTo("2\n3\n4\n");
        assertThat(cli.out("consume cli-first -e --from-time " + (NOON + 9))).isEmpty();
        assertThat(cli.out("consume cli-first -e --last 99 -n 2")).isEqualTo("0\n1\n");
        assertThat(cli.out("consume cli-first cli-second -e --last 1 -f %t:%s\\n")
                        .lines())
                .containsExactlyInAnyOrder("cli-first:4", "cli-second:4");
    }

    @Test
    void whatConsumePrintsAsJsonProduceWritesAgain() {
        cli.out("topic create cli-source -p 2");
        cli.out("topic create cli-copy -p 2");
        cli.reading("a:1\na:\n").out("produce cli-source -k : --tombstones -H h=x=y -H h= --partition 1 -z zstd");
        cli.reading("{\"valueBase64\": \"/w==\"}\n").out("produce cli-source --json --partition 1");
        assertThat(cli.reading("x\n").failure("produce cli-source --partition 2"))
                .contains("has no partition 2");
        assertThat(cli.reading("x\n").failure("produce cli-never --json")).contains("line 1 is not a JSON record");
        assertThat(cli.out("topic list")).doesNotContain("cli-never");

        String source = cli.out("consume cli-source --from-beginning -e --json");
        cli.reading(source).out("produce cli-copy --json --keep-partitions");

        assertThat(source).contains("\"valueBase64\": \"/w==\"");
        assertThat(cli.out("consume cli-copy --from-beginning -e --json"))
                .isEqualTo(source.replace("cli-source", "cli-copy"));
        List<ConsumerRecord<String, String>> copied = clients.consume("cli-copy", 3);
        assertThat(copied).allMatch(record -> record.partition() == 1);
        assertThat(copied.get(1).value()).isNull();
        assertThat(copied.get(0).headers())
                .extracting(header -> header.key() + ":" + new String(header.value(), UTF_8))
                .containsExactly("h:x=y", "h:");
    }

    /** Creates one partition with the values 0 to 4, each that many milliseconds after {@link #NOON}. */
    private void createTimed(String topic) {
        cli.out("topic create " + topic + " -p 1 -c message.timestamp.after.max.ms=" + Long.MAX_VALUE);
        StringBuilder lines = new StringBuilder();
        for (int i = 0; i < 5; i++) {
            lines.append("{\"value\": %d, \"timestamp\": %d}\n".formatted(i, NOON + i));
        }
        cli.reading(lines.toString()).out("produce " + topic + " --json");
    }
}
