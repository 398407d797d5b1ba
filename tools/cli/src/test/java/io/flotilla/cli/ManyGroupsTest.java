package io.flotilla.cli;

import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.topics.Topics;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Lists of groups fit into a heap that is too small for all their partitions. The console runs the same code in a broker's heap. */
@Tag("ci")
class ManyGroupsTest {
    private static final int GROUPS = 2_000;
    private static final int PARTITIONS = 100;

    @TempDir
    static Path dir;

    private static ConsoleFixture fixture;

    @BeforeAll
    static void start() throws Exception {
        fixture = new ConsoleFixture(dir, false, Map.of("offsets.topic.num.partitions", "1"));
        try (KafkaClient client = KafkaClient.connect(fixture.bootstrap(), 60_000)) {
            new Topics(client).create("wide", PARTITIONS, 1, Map.of());
        }
        Map<TopicPartition, OffsetAndMetadata> offsets = IntStream.range(0, PARTITIONS)
                .boxed()
                .collect(toMap(number -> new TopicPartition("wide", number), number -> new OffsetAndMetadata(0)));
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", fixture.bootstrap()))) {
            for (String group : groups()) {
                admin.alterConsumerGroupOffsets(group, offsets).all().get();
            }
        }
    }

    @AfterAll
    static void stop() {
        fixture.close();
    }

    @Test
    void theListWithLagNamesEveryGroupInOrder() throws Exception {
        assertThat(runInSmallHeap("group", "list", "--lag").lines().skip(1))
                .allMatch(row -> row.strip().endsWith(" 0"))
                .map(row -> row.substring(0, row.indexOf(' ')))
                .isEqualTo(groups());
    }

    @Test
    void aTopicNamesEveryGroupThatReadsIt() throws Exception {
        assertThat(runInSmallHeap("topic", "explain", "wide", "--json")).contains(groups());
    }

    private static List<String> groups() {
        return IntStream.range(0, GROUPS).mapToObj("g%04d"::formatted).toList();
    }

    private static String runInSmallHeap(String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx40m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-XX:+ExitOnOutOfMemoryError",
                "-Dflotilla.log.level=WARN",
                "-cp",
                System.getProperty("java.class.path"),
                Flotilla.class.getName()));
        command.addAll(List.of(arguments));
        command.addAll(List.of("--bootstrap-server", fixture.bootstrap()));
        Path output = dir.resolve("output");
        Process process = new ProcessBuilder(command)
                .redirectOutput(output.toFile())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try {
            assertThat(process.waitFor(2, TimeUnit.MINUTES)).as("ended").isTrue();
            assertThat(process.exitValue()).as(Files.readString(output)).isZero();
            return Files.readString(output);
        } finally {
            process.destroyForcibly();
        }
    }
}
