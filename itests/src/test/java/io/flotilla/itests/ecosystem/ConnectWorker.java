package io.flotilla.itests.ecosystem;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.flotilla.itests.harness.Account;
import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Background;
import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.Program;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

/** A distributed Kafka Connect worker in the group {@code connect}, and its REST API. */
public final class ConnectWorker implements AutoCloseable {
    /** Long enough for a worker to start or to take over tasks. */
    public static final Duration PATIENCE = Duration.ofMinutes(2);

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String PROPERTIES = """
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
            session.timeout.ms=10000
            heartbeat.interval.ms=1000
            consumer.session.timeout.ms=10000
            scheduled.rebalance.max.delay.ms=0
            """;

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final String address;
    private final Background process;

    /** Starts the worker, whose own clients and whose connectors' clients all log in as the user. */
    public ConnectWorker(Account user, int port, Path directory) throws IOException {
        address = "127.0.0.1:" + port;
        String logins = user.properties("")
                + user.properties("producer.")
                + user.properties("consumer.")
                + user.properties("admin.");
        Path properties = Files.writeString(
                directory.resolve(port + ".properties"), PROPERTIES + logins + "listeners=http://" + address);
        Command command = Program.of("connect", "org.apache.kafka.connect.cli.ConnectDistributed")
                .and(properties.toString());
        process = new Background(command, directory.resolve(port + ".log"));
    }

    void awaitHealthy() {
        await("is healthy", request("/health"));
    }

    public void createConnector(String name, Map<String, String> config) throws IOException {
        await(
                "accepts the connector " + name,
                request("/connectors/" + name + "/config")
                        .header("Content-Type", "application/json")
                        .PUT(HttpRequest.BodyPublishers.ofString(JSON.writeValueAsString(config))));
    }

    /** Whether the connector's first task runs on this worker. */
    boolean runs(String connector) throws IOException, InterruptedException {
        String status = send(request("/connectors/" + connector + "/tasks/0/status"));
        return JSON.readTree(status).get("worker_id").asText().equals(address);
    }

    private void await(String what, HttpRequest.Builder request) {
        Await.until(PATIENCE, () -> "the worker at " + address + " " + what, () -> {
            process.assertNotFailed();
            send(request);
            return true;
        });
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create("http://" + address + path)).timeout(Await.SOON);
    }

    private String send(HttpRequest.Builder request) throws IOException, InterruptedException {
        HttpResponse<String> response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() / 100 != 2) {
            throw new IOException(response.body());
        }
        return response.body();
    }

    /** Ends the worker with SIGKILL. */
    void kill() {
        process.kill();
    }

    @Override
    public void close() {
        kill();
    }
}
