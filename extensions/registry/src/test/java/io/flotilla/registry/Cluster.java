package io.flotilla.registry;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.flotilla.broker.Broker;
import io.flotilla.broker.StartException;
import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.registry.state.Json;
import io.flotilla.testing.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Brokers in this JVM, on disks in memory, and a client of their registries. */
final class Cluster implements AutoCloseable {
    record Reply(int status, String text) {
        JsonNode json() {
            return Json.parse(text);
        }

        int id() {
            assertThat(status).as(text).isEqualTo(200);
            return json().path("id").asInt();
        }

        /** The error code, or 200. */
        int code() {
            return status == 200 ? status : json().path("error_code").asInt();
        }
    }

    final MemoryFileSystem[] disks;
    final Broker[] brokers;
    HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    String scheme = "http";
    private final int[] ports;

    Cluster(int size) throws IOException {
        disks = Stream.generate(MemoryFileSystem::new).limit(size).toArray(MemoryFileSystem[]::new);
        brokers = new Broker[size];
        ports = FreePorts.find(3 * size);
    }

    String address(int broker) {
        return "127.0.0.1:" + ports[broker];
    }

    /** Starts or restarts a broker. */
    void start(int broker, boolean withRegistry, Map<String, String> more) throws StartException {
        stop(broker);
        Map<String, String> properties = new HashMap<>(Map.of(
                "node.id",
                "" + broker,
                "listeners",
                "PLAINTEXT://" + address(broker),
                "controller.quorum.voters",
                IntStream.range(0, brokers.length)
                        .mapToObj(id -> id + "@" + address(id))
                        .collect(Collectors.joining(",")),
                "metrics.listener",
                "127.0.0.1:" + ports[2 * brokers.length + broker],
                "log.dirs",
                "/data",
                "schema.registry.listener",
                withRegistry ? "127.0.0.1:" + ports[brokers.length + broker] : ""));
        properties.putAll(more);
        brokers[broker] = Broker.start(BrokerConfig.of(properties), disks[broker]);
    }

    void awaitReady() {
        Stream.of(brokers).forEach(broker -> assertThat(broker.ready()).succeedsWithin(Duration.ofSeconds(60)));
    }

    void stop(int broker) {
        if (brokers[broker] != null) {
            brokers[broker].shutdown();
        }
    }

    /** Sends a request such as {@code GET /subjects}. */
    Reply send(int broker, String request, String body, String... headers) {
        return send(broker, request, body.getBytes(UTF_8), headers);
    }

    Reply send(int broker, String request, byte[] body, String... headers) {
        String[] parts = request.split(" ", 2);
        HttpRequest.Builder builder = HttpRequest.newBuilder(
                        URI.create(scheme + "://127.0.0.1:" + ports[brokers.length + broker] + parts[1]))
                .timeout(Duration.ofSeconds(60))
                .method(parts[0], HttpRequest.BodyPublishers.ofByteArray(body))
                .header("Content-Type", "application/json");
        for (int i = 0; i < headers.length; i += 2) {
            builder.setHeader(headers[i], headers[i + 1]);
        }
        HttpResponse<String> response = http.sendAsync(builder.build(), HttpResponse.BodyHandlers.ofString())
                .join();
        return new Reply(response.statusCode(), response.body());
    }

    String metrics(int broker) {
        URI page = URI.create("http://127.0.0.1:" + ports[2 * brokers.length + broker] + "/metrics");
        return http.sendAsync(HttpRequest.newBuilder(page).build(), HttpResponse.BodyHandlers.ofString())
                .join()
                .body();
    }

    /** Returns the status line for a GET with a Host header, which the JDK's client does not let us set. */
    String statusWithHost(String host) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), ports[brokers.length])) {
            socket.getOutputStream().write(("GET /subjects HTTP/1.1\r\nHost: " + host + "\r\n\r\n").getBytes(UTF_8));
            return new String(socket.getInputStream().readNBytes(12), UTF_8);
        }
    }

    static String json(String withApostrophes) {
        return withApostrophes.replace('\'', '"');
    }

    /** The body that registers a schema; all texts use apostrophes for quotes. */
    static String schema(String text, String... fields) {
        return ((ObjectNode) Json.parse(json("{" + String.join(",", fields) + "}")))
                .put("schema", json(text))
                .toString();
    }

    static String record(String name, String... fields) {
        return "{'type':'record','name':'" + name + "','fields':[" + String.join(",", fields) + "]}";
    }

    @Override
    public void close() {
        IntStream.range(0, brokers.length).parallel().forEach(this::stop);
    }
}
