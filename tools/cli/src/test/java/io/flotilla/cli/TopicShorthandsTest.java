package io.flotilla.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.cli.mirror.OneBroker;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Several topics, patterns, units and headers in commands, against one broker. */
class TopicShorthandsTest {
    private static OneBroker broker;

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    @BeforeAll
    static void start(@TempDir Path dir) throws Exception {
        broker = OneBroker.start(dir, "PLAINTEXT", Map.of());
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    private int run(String input, String command) {
        out.reset();
        err.reset();
        String[] words = (command + " -b " + broker.address()).split(" ");
        return Flotilla.run(new ByteArrayInputStream(input.getBytes(UTF_8)), out, err, words);
    }

    private String out() {
        return out.toString(UTF_8);
    }

    private String err() {
        return err.toString(UTF_8);
    }

    private String output(String command) {
        assertThat(run("", command)).as(this::err).isZero();
        return out();
    }

    @Test
    void aPatternChangesNothingWithoutYes() {
        output("topic create a-1 a-2 xa-3 -c retention.ms=7d -c segment.bytes=1GiB");
        assertThat(output("topic alter --regex a-.* -c retention.ms=1h")).isEqualTo("a-1\na-2\n");
        assertThat(output("topic delete --regex a-.*")).isEqualTo("a-1\na-2\n");
        assertThat(err()).contains("Add --yes to delete 2 topics");
        assertThat(output("topic describe a-1 --json")).startsWith("{").contains("604800000", "1073741824");

        output("topic alter --regex a-.* -c retention.ms=1h --yes");
        assertThat(output("topic describe --regex a-1 --json")).startsWith("[").contains("3600000");
        assertThat(output("topic describe a-1 a-2 --settings")).contains("Topic a-1", "Topic a-2");
        output("topic delete --regex a-.* --yes");
        assertThat(output("topic list").lines()).contains("xa-3").doesNotContain("a-1", "a-2");
        assertThat(run("", "topic delete --regex a-.* --yes")).isEqualTo(1);
    }

    @Test
    void aScriptLearnsWhatAShorterRetentionDeletesAndIsNotAsked() {
        output("cluster config set log.cleanup.paused=true");
        output("topic create aged -c retention.ms=-1");
        String records = Stream.of(9, 8, 2, 0)
                .map(days -> "{\"value\":\"v\",\"timestamp\":%d}\n"
                        .formatted(System.currentTimeMillis() - days * 86_400_000L))
                .collect(Collectors.joining());
        assertThat(run(records, "produce aged --json")).as(this::err).isZero();

        output("topic alter aged -c retention.ms=30d -c retention.bytes=1GiB");
        assertThat(err()).isEmpty();
        assertThat(output("topic alter aged --delete-config retention.mss")).doesNotContain("Reset");
        assertThat(err()).contains("there is no setting retention.mss; did you mean retention.ms?");
        assertThat(output("topic alter aged --delete-config retention.ms")).contains("Reset retention.ms");
        assertThat(err()).contains("expires about 2 of 4 records");
        output("topic alter aged -c retention.ms=1d -c cleanup.policy=compact");
        assertThat(err()).contains("Compaction deletes").doesNotContain("expire");
        output("topic alter aged --delete-config cleanup.policy");
        assertThat(err()).contains("expires about 3 of 4 records");
        output("topic alter aged -c retention.bytes=0");
        assertThat(err()).contains("expires about 4 of 4 records");
    }

    @Test
    void theDefaultProtectionIsShownAndCanBeReset() {
        output("cluster config set default.deletion.protection=true");
        output("topic create guarded");
        output("cluster config unset default.deletion.protection");
        assertThat(output("topic describe guarded --json")).contains("deletion.protection");
        assertThat(output("export --scope guarded")).contains("deletion.protection: true");
        output("topic alter guarded --delete-config deletion.protection");
        output("topic delete guarded");
    }

    @Test
    void oneRefusedTopicDoesNotStopTheOthers() {
        output("topic create b-1");
        assertThat(run("", "topic create b-1 b-2")).isEqualTo(1);
        assertThat(out()).contains("Created topic b-2: 1 partition,");
        assertThat(err()).contains("1 of 2 topics failed: b-1");
        assertThat(run("", "topic create b-3 -c retention.ms=1d segment.ms=1d")).isEqualTo(2);
    }

    @Test
    void brokerSettingsAndQuotasTakeUnits() {
        output("cluster config set log.retention.ms=30d");
        assertThat(output("cluster config get log.retention.ms")).contains("2592000000");
        output("quota create --user u producer_byte_rate=1MiB");
        assertThat(output("quota list")).contains("1048576");
        assertThat(run("", "group alter g -c consumer.session.timeout.ms=1GiB")).isEqualTo(2);
        assertThat(err()).contains("the unit must be ms");
    }

    @Test
    void produceReportsANewTopicAndTakesHeadersAsAnObject() {
        String record = "{\"value\": \"v\", \"headers\": {\"a\": \"1\", \"b\": null}}";
        assertThat(run(record, "produce c-1 --json -H {\"c\":2}")).as(this::err).isZero();
        assertThat(err()).startsWith("Created topic c-1 with 1 partition,");

        String consume = "consume --regex c-.* --from-beginning -e --json";
        assertThat(output(consume)).doesNotContain("headerMap");
        String line = output(consume + " --header-map");
        assertThat(line).contains("\"headers\": [", "\"headerMap\": {\"a\": \"1\", \"b\": null, \"c\": \"2\"}");
        assertThat(run(line, "produce c-1 --json")).isZero();
        assertThat(err()).isEqualTo("Wrote 1 record to c-1\n");
    }

    @Test
    void produceWritesTheLinesBeforeOneThatIsTooLarge() {
        output("topic create d -c max.message.bytes=2kB");
        String small = "x".repeat(100) + "\n";
        assertThat(run(small.repeat(50) + "y".repeat(3_000) + "\n" + small.repeat(9), "produce d"))
                .isEqualTo(1);
        assertThat(err()).contains("50 of the 60 lines", "not written: lines 51 to the end");
        assertThat(output("consume d --from-beginning -e")).isEqualTo(small.repeat(50));
    }
}
