package io.flotilla.itests.ecosystem;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Account;
import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.CommittedReader;
import io.flotilla.itests.harness.SecuredCluster;
import io.flotilla.itests.harness.TestDirectory;
import io.flotilla.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Two distributed Kafka Connect workers copy a growing file to a topic, exactly once, and the topic to another file. */
@Tag("full")
@ExtendWith(SecuredCluster.Shared.class)
final class ConnectTest {
    private static final String TOPIC = "connect-lines";

    private final Path directory = TestDirectory.empty("connect");
    private final Path input = directory.resolve("input.txt");
    private final Path output = directory.resolve("output.txt");
    private final List<String> lines = new ArrayList<>();

    @Test
    void eachLineArrivesOnceAlthoughTheSourcesWorkerIsKilled(SecuredCluster cluster) throws Exception {
        Account user = cluster.createUser("connect");
        user.clients().createTopic(TOPIC, 1);
        append();
        int[] ports = FreePorts.find(2);
        try (ConnectWorker first = new ConnectWorker(user, ports[0], directory);
                ConnectWorker second = new ConnectWorker(user, ports[1], directory);
                CommittedReader reader = new CommittedReader(user.clients(), TOPIC)) {
            first.awaitHealthy();
            second.awaitHealthy();
            first.createConnector(
                    "source",
                    Map.of(
                            "connector.class",
                            "FileStreamSource",
                            "exactly.once.support",
                            "required",
                            "file",
                            input.toString(),
                            "topic",
                            TOPIC));
            second.createConnector(
                    "sink",
                    Map.of(
                            "connector.class",
                            "FileStreamSink",
                            "consumer.override.isolation.level",
                            "read_committed",
                            "file",
                            output.toString(),
                            "topics",
                            TOPIC));
            appendUntilCopied(reader);
            (first.runs("source") ? first : second).kill();
            appendUntilCopied(reader);

            Await.untilAsserted(
                    () -> assertThat(Files.readAllLines(output).stream().distinct())
                            .as("the sink, which delivers at least once")
                            .isEqualTo(lines));
            reader.readToEnd();
            assertThat(Clients.values(reader.records(TOPIC))).isEqualTo(lines);
        }
        try (Admin admin = user.clients().admin()) {
            assertThat(Clients.get(admin.listTransactions().all()))
                    .as("the task wrote in transactions")
                    .anyMatch(listing -> listing.transactionalId().equals("connect-source-0"));
        }
    }

    /** Appends until a worker has copied lines that were written after this call began. */
    private void appendUntilCopied(CommittedReader reader) {
        int before = lines.size();
        Await.until(ConnectWorker.PATIENCE, () -> "more than " + before + " lines are copied; see " + directory, () -> {
            reader.poll();
            append();
            return reader.records(TOPIC).size() > before;
        });
    }

    private void append() throws IOException {
        List<String> more = List.of(Clients.numbered(lines.size() + "+", 10));
        Files.write(input, more, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        lines.addAll(more);
    }
}
