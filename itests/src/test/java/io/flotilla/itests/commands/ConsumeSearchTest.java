package io.flotilla.itests.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.SharedCluster;
import java.time.Instant;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Which records {@code flotilla consume} prints with {@code --last}, a search and an end time. */
@Tag("ci")
@ExtendWith(SharedCluster.class)
final class ConsumeSearchTest {
    private static final long NOON = 1_700_000_000_000L;

    private final Clients clients;
    private final Cli cli;

    ConsumeSearchTest(Clients clients) {
        this.clients = clients;
        this.cli = new Cli(clients);
    }

    @Test
    void lastCountsTheRecordsThatTheConsumerSees() {
        cli.out("topic create last-txn -p 1");
        try (KafkaProducer<String, String> producer = clients.producer(Map.of("transactional.id", "last-txn"))) {
            producer.initTransactions();
            for (String value : new String[] {"a", "b", "aborted", "c", "aborted", "open"}) {
                producer.beginTransaction();
                var _ = producer.send(new ProducerRecord<>("last-txn", value));
                producer.flush();
                if (value.equals("aborted")) {
                    producer.abortTransaction();
                } else if (!value.equals("open")) {
                    producer.commitTransaction();
                }
            }
            String committed = "consume last-txn --last ";
            Await.untilAsserted(() -> assertThat(cli.out(committed + "1 -e")).isEqualTo("c\n"));
            assertThat(cli.out(committed + "2 -e")).isEqualTo("b\nc\n");
            assertThat(cli.out(committed + "4 -e")).isEqualTo("a\nb\nc\n");
            assertThat(cli.out("consume last-txn --isolation read_uncommitted --last 3 -e"))
                    .isEqualTo("c\naborted\nopen\n");
            assertThat(cli.out("consume last-txn --isolation read_uncommitted --last 2 -e --json --search abort")
                            .lines())
                    .singleElement()
                    .asString()
                    .contains("\"transaction\": \"aborted\"");
            assertThat(cli.out(committed + "2 -n 1 --group last-txn")).isEqualTo("b\n");
            assertThat(cli.out(committed + "3 -n 1 --group last-txn")).isEqualTo("c\n");
            producer.abortTransaction();
        }
    }

    @Test
    void aSearchPrintsAndCountsOnlyMatches() {
        cli.out("topic create search-people -p 1");
        String escaped = "{\"name\": \"M\\u00fcller\", \"state\": \"open\"}\n";
        cli.reading("{\"state\": \"shut\"}\n" + escaped + escaped).out("produce search-people");
        String consume = "consume search-people --from-beginning ";

        assertThat(cli.out(consume + "-n 1 --search MÜLLER --match nocase")).isEqualTo(escaped);
        assertThat(cli.out(consume + "-e --field state='open' -f %o")).isEqualTo("12");
        var typo = cli.run(consume + "-e --field stat=open");
        assertThat(typo.output()).isEmpty();
        assertThat(typo.errors()).contains("No searched record has the field `stat`. Did you mean `state`?");
    }

    @Test
    void anEndTimeEndsQuietPartitionsAndToleratesDisorder() {
        cli.out("topic create until-quiet -p 3 -c retention.ms=-1");
        produce("until-quiet", IntStream.of(0, 2, 900, 3, 1, 5, 4));

        assertThat(cli.out("consume until-quiet --from-time %d --until-time %d".formatted(NOON + 2, NOON + 5)))
                .isEqualTo("2\n3\n4\n");
        assertThat(cli.out("consume until-quiet --last 1 --until-time "
                        + Instant.now().plusMillis(300)))
                .isEqualTo("4\n");
    }

    @Test
    void aLongRunOfLaterRecordsEndsAPartitionWithAWarning() {
        cli.out("topic create until-long -p 1 -c retention.ms=-1");
        // Several fetches' worth of later records lie between the two early ones.
        produce("until-long", IntStream.range(0, 120_000).map(i -> i % 119_999 == 0 ? 1 : 1_000_000_000));
        String consume = "consume until-long --from-beginning --until-time " + (NOON + 5);

        var bounded = cli.run(consume);
        assertThat(bounded.output()).isEqualTo("1\n");
        assertThat(bounded.errors()).contains("add --until-end");
        assertThat(cli.out(consume + " --until-end")).isEqualTo("1\n1\n");
    }

    /** Writes each number to partition 0, with a timestamp so many milliseconds after {@link #NOON}. */
    private void produce(String topic, IntStream millis) {
        cli.reading(millis.mapToObj(i -> "{\"value\": " + i + ", \"timestamp\": " + (NOON + i) + "}\n")
                        .collect(Collectors.joining()))
                .out("produce " + topic + " --json --partition 0");
    }
}
