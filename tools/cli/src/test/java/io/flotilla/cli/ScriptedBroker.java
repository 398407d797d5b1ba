package io.flotilla.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.jspecify.annotations.NullMarked;

/** A broker without security, and a script that runs commands against it in this process. */
@NullMarked
final class ScriptedBroker implements AutoCloseable {
    private final ConsoleFixture fixture;

    /** @param text standard output and standard error */
    record Run(int code, String text) {}

    ScriptedBroker(Path dir, Map<String, String> overrides) throws Exception {
        Map<String, String> properties = new HashMap<>(Map.of(
                "offsets.topic.num.partitions", "1",
                "share.coordinator.state.topic.num.partitions", "1",
                "group.initial.rebalance.delay.ms", "0",
                "group.share.min.heartbeat.interval.ms", "100",
                "group.share.heartbeat.interval.ms", "100"));
        properties.putAll(overrides);
        fixture = new ConsoleFixture(dir, false, properties);
    }

    String address() {
        return fixture.bootstrap().replace("PLAINTEXT://", "");
    }

    ConsoleFixture.Visitor browser() throws IOException {
        return fixture.visitor(fixture.startConsole(Map.of()));
    }

    /** Writes the values 0 to 9, each with a key if the options name the separator {@code :}. */
    void produce(String topicAndOptions) {
        String prefix = topicAndOptions.contains("-k :") ? "key:" : "";
        String lines = IntStream.range(0, 10).mapToObj(i -> prefix + i + "\n").collect(Collectors.joining());
        Run run = run("produce " + topicAndOptions, lines);
        assertThat(run.code()).as(run.text()).isZero();
    }

    /** Returns a consumer that commits only when told, and that jumps to the end if its offset is gone. */
    KafkaConsumer<String, String> consumer(String group, Class<? extends ConsumerPartitionAssignor> assignor) {
        return new KafkaConsumer<>(
                Map.of(
                        "bootstrap.servers",
                        address(),
                        "group.id",
                        group,
                        "partition.assignment.strategy",
                        assignor.getName(),
                        "enable.auto.commit",
                        false,
                        "heartbeat.interval.ms",
                        100),
                new StringDeserializer(),
                new StringDeserializer());
    }

    String succeeds(String line) {
        return exitsWith(0, line);
    }

    String fails(String line) {
        return exitsWith(1, line);
    }

    String exitsWith(int code, String line) {
        Run run = run(line, "");
        assertThat(run.code()).as("%s: %s", line, run.text()).isEqualTo(code);
        return run.text();
    }

    Run run(String line, String input) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        String[] words = (line + " -b " + address()).split(" ", -1);
        int code = new Flotilla(Map.of(), null)
                .execute(new ByteArrayInputStream(input.getBytes(UTF_8)), out, out, false, false, words);
        return new Run(code, out.toString(UTF_8));
    }

    @Override
    public void close() {
        fixture.close();
    }
}
