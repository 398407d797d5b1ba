package io.flotilla.itests.real;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A distributed Kafka Connect worker copies a growing file with an exactly-once source connector. */
@Tag("full")
@ExtendWith(SharedCluster.class)
final class ConnectTest {
    private static final String TOPIC = "connect-lines";
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private final Path directory = TestDirectory.empty("connect");
    private final Path file = directory.resolve("lines.txt");
    private final List<String> lines = new ArrayList<>();
    private final int port = FreePorts.find(1)[0];

    @Test
    void eachLineArrivesOnceAlthoughTheWorkerIsKilled(Clients clients) throws Exception {
        clients.createTopic(TOPIC, 1);
        append();
        Command command = Program.of("connect", "org.apache.kafka.connect.cli.ConnectDistributed")
                .and(writeProperties(clients).toString());
        try (Background worker = new Background(command, directory.resolve("worker.log"));
                CommittedReader reader = new CommittedReader(clients, TOPIC)) {
            createConnector(worker);
            appendUntilCopied(worker, reader);
            worker.kill();
            worker.start(command);
            appendUntilCopied(worker, reader);
            Await.until("all lines are copied", () -> {
                reader.poll();
                return reader.records(TOPIC).size() >= lines.size();
            });
            reader.readToEnd();
            assertThat(Clients.values(reader.records(TOPIC))).isEqualTo(lines);
        }
        try (Admin admin = clients.admin()) {
            assertThat(Clients.get(admin.listTransactions().all()))
                    .as("the task wrote in transactions")
                    .anyMatch(listing -> listing.transactionalId().equals("connect-file-0"));
        }
    }

    /** Appends until the worker has copied lines that were written after this call began. */
    private void appendUntilCopied(Background worker, CommittedReader reader) {
        int before = lines.size();
        Await.until(PATIENCE, () -> "the worker copies more than " + before + " lines", () -> {
            worker.assertNotFailed();
            reader.poll();
            append();
            return reader.records(TOPIC).size() > before;
        });
    }

    private void append() throws IOException {
        List<String> more = List.of(Clients.numbered(lines.size() + "+", 10));
        Files.write(file, more, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        lines.addAll(more);
    }

    private Path writeProperties(Clients clients) throws IOException {
        return Files.writeString(directory.resolve("worker.properties"), """
                bootstrap.servers=%s
                listeners=http://127.0.0.1:%d
                group.id=connect
                exactly.once.source.support=enabled
                key.converter=org.apache.kafka.connect.storage.StringConverter
                value.converter=org.apache.kafka.connect.storage.StringConverter
                config.storage.topic=connect-configs
                offset.storage.topic=connect-offsets
                offset.storage.partitions=2
                status.storage.topic=connect-status
                status.storage.partitions=1
                plugin.discovery=service_load
                session.timeout.ms=6000
                heartbeat.interval.ms=1000
                scheduled.rebalance.max.delay.ms=0
                """.formatted(clients.bootstrap(), port));
    }

    private void createConnector(Background worker) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/connectors/file/config"))
                .header("Content-Type", "application/json")
                .timeout(Await.SOON)
                .PUT(HttpRequest.BodyPublishers.ofString("""
                        {"connector.class": "org.apache.kafka.connect.file.FileStreamSourceConnector",
                         "exactly.once.support": "required", "file": "%s", "topic": "%s"}""".formatted(file, TOPIC)))
                .build();
        HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        Await.until(PATIENCE, () -> "the worker accepts the connector", () -> {
            worker.assertNotFailed();
            HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
            if (response.statusCode() / 100 != 2) {
                throw new IOException(response.body());
            }
            return true;
        });
    }
}
