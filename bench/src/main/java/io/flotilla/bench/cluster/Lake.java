package io.flotilla.bench.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.flotilla.cli.options.CommandException;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.NullMarked;

/** SeaweedFS as store and Iceberg catalog, and the settings of those who write to it. Its processes end with the benchmark. */
@NullMarked
public final class Lake {
    public static final int COMMIT_INTERVAL_MS = 5_000;

    private static final String WEED = System.getenv().getOrDefault("FLOTILLA_WEED", "weed");
    private static final List<String> PORT_OPTIONS = List.of(
            "s3.port",
            "s3.port.iceberg",
            "s3.port.grpc",
            "master.port",
            "master.port.grpc",
            "volume.port",
            "volume.port.grpc",
            "filer.port",
            "filer.port.grpc");
    private static final String CREDENTIAL = "benchmark";
    private static final String TABLES = "namespaces/flotilla/tables";
    private static final int TIMEOUT_MS = 60_000;
    private static final int POLL_MS = 200;
    private static final ObjectMapper JSON = new ObjectMapper();

    /** The registries and Connect bind their ports late. At 127.0.0.1, a broker might have taken them by then. */
    private static final String LATE_NETWORK = "127.0.1.";

    private static final String CONNECT_HOST = LATE_NETWORK + 1;

    /** A table's rows, and those among them whose record the brokers could not decode. */
    public record Counts(long rows, long errorRows) {}

    private final Programs programs;
    private final Path directory;
    /** One for each option, then one for the brokers' registries, and one for Connect. */
    private final List<Integer> ports = FreePorts.find(PORT_OPTIONS.size() + 2);

    private Lake(Programs programs) throws IOException {
        this.programs = programs;
        this.directory = Files.createTempDirectory(programs.directory(), "lake-");
    }

    public static Lake start(Programs programs) throws IOException {
        Lake lake = new Lake(programs);
        lake.startServer();
        return lake;
    }

    public String brokerProperties() {
        return catalogProperties() + "iceberg.commit.interval.ms=" + COMMIT_INTERVAL_MS + "\nschema.registry.listener="
                + LATE_NETWORK + "{broker}:" + registryPort() + "\n";
    }

    /** The schema registry of broker 1. */
    public String registryUrl() {
        return "http://" + LATE_NETWORK + "1:" + registryPort();
    }

    /**
     * Creates a table for the sink. Its tasks would each create one: SeaweedFS accepts them all, and the sink then drops the rows of all
     * but the last.
     *
     * @param schema as the REST catalog takes it
     */
    public void createTable(String table, String schema) throws IOException {
        HttpURLConnection create = open("127.0.0.1", port("s3.port.iceberg"), "/v1/" + TABLES);
        send(create, "POST", Map.of("name", table, "schema", JSON.readTree(schema)));
    }

    /** Starts a Connect worker whose sink copies a topic of JSON to a table. */
    public Process startSink(String heap, String bootstrap, String topic, String table) throws IOException {
        Path worker = Files.writeString(directory.resolve("worker.properties"), """
                bootstrap.servers=%s
                listeners=http://%s:%d
                offset.storage.file.filename=%s
                plugin.discovery=service_load
                key.converter=org.apache.kafka.connect.converters.ByteArrayConverter
                header.converter=org.apache.kafka.connect.converters.ByteArrayConverter
                value.converter=org.apache.kafka.connect.json.JsonConverter
                value.converter.schemas.enable=false
                # A task without new records notices a commit only this often.
                offset.flush.interval.ms=500
                consumer.max.poll.records=5000
                """.formatted(
                        bootstrap, CONNECT_HOST, connectPort(), directory.resolve("offsets")));
        Path sink = Files.writeString(directory.resolve("sink.properties"), sinkProperties(bootstrap, topic, table));
        return programs.startConnect(
                "iceberg-sink", "org.apache.kafka.connect.cli.ConnectStandalone", heap, worker, sink);
    }

    /** Has the running worker copy the topic again, to another table. */
    public void replaceSink(String bootstrap, String topic, String oldTable, String table) throws IOException {
        Properties sink = new Properties();
        sink.load(new StringReader(sinkProperties(bootstrap, topic, table)));
        HttpURLConnection delete = connector(oldTable);
        delete.setRequestMethod("DELETE");
        delete.getInputStream().close();
        send(connector(table + "/config"), "PUT", sink);
    }

    /**
     * Whether the worker runs a task of the sink for this table.
     *
     * @throws CommandException if a task has failed
     */
    public boolean sinkRuns(String table) {
        try (InputStream in = connector(table + "/status").getInputStream()) {
            JsonNode tasks = JSON.readTree(in).path("tasks");
            if (tasks.findValue("trace") != null) {
                throw new CommandException(
                        "the Connect sink failed: " + tasks.findValue("trace").asText());
            }
            return tasks.findValuesAsText("state").contains("RUNNING");
        } catch (IOException e) {
            return false;
        }
    }

    /** The rows are -1 while the catalog does not return the table. */
    public Counts counts(String table) {
        try (InputStream in = get(TABLES + "/" + table)) {
            JsonNode metadata = JSON.readTree(in);
            return new Counts(highest(metadata, "total-records"), highest(metadata, "flotilla.error-rows"));
        } catch (IOException e) {
            return new Counts(-1, 0);
        }
    }

    /** Each snapshot has the totals up to its commit. */
    private static long highest(JsonNode metadata, String total) {
        return metadata.findValuesAsText(total).stream()
                .mapToLong(Long::parseLong)
                .max()
                .orElse(0);
    }

    /** Waits between two requests to the catalog. */
    public static void pause() {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_MS));
    }

    private String sinkProperties(String bootstrap, String topic, String table) {
        int tasks = Runtime.getRuntime().availableProcessors();
        return catalogProperties() + """
                connector.class=org.apache.iceberg.connect.IcebergSinkConnector
                tasks.max=%d
                topics=%s
                name=%s
                iceberg.tables=flotilla.%<s
                iceberg.kafka.bootstrap.servers=%s
                # A coordinator that joins late must not miss the files that tasks have reported.
                iceberg.kafka.auto.offset.reset=earliest
                iceberg.control.commit.interval-ms=%d
                iceberg.control.commit.timeout-ms=%<d
                iceberg.catalog.type=rest
                iceberg.catalog.rest-metrics-reporting-enabled=false
                iceberg.catalog.io-impl=org.apache.iceberg.aws.s3.S3FileIO
                """.formatted(tasks, topic, table, bootstrap, COMMIT_INTERVAL_MS);
    }

    private HttpURLConnection connector(String path) throws IOException {
        return open(CONNECT_HOST, connectPort(), "/connectors/" + path);
    }

    private static void send(HttpURLConnection connection, String method, Object body) throws IOException {
        connection.setRequestMethod(method);
        connection.setRequestProperty("Content-Type", "application/json");
        connection.setDoOutput(true);
        JSON.writeValue(connection.getOutputStream(), body);
        connection.getInputStream().close();
    }

    private String catalogProperties() {
        return """
                iceberg.catalog.uri=http://127.0.0.1:%d
                iceberg.catalog.s3.endpoint=http://127.0.0.1:%d
                iceberg.catalog.s3.path-style-access=true
                iceberg.catalog.s3.access-key-id=%s
                iceberg.catalog.s3.secret-access-key=%<s
                iceberg.catalog.client.region=us-east-1
                """.formatted(port("s3.port.iceberg"), port("s3.port"), CREDENTIAL);
    }

    private void startServer() throws IOException {
        List<String> command = new ArrayList<>(List.of(WEED, "server", "-s3", "-ip=127.0.0.1", "-ip.bind=127.0.0.1"));
        command.addAll(List.of("-dir=.", "-volume.max=100", "-master.telemetry=false", "-master.electionTimeout=1s"));
        command.addAll(List.of("-s3.localSocket=s3.sock", "-filer.localSocket=filer.sock"));
        PORT_OPTIONS.forEach(option -> command.add("-" + option + "=" + port(option)));
        Path log = directory.resolve("weed.log");
        ProcessBuilder builder = new ProcessBuilder(programs.pinning().load(command))
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        builder.environment().putAll(Map.of("AWS_ACCESS_KEY_ID", CREDENTIAL, "AWS_SECRET_ACCESS_KEY", CREDENTIAL));
        Process server;
        try {
            server = programs.processes().start(builder);
        } catch (IOException e) {
            throw new CommandException("cannot run " + WEED + "; install SeaweedFS, or set FLOTILLA_WEED to its weed");
        }
        for (int waitedMs = 0; !answers(); waitedMs += POLL_MS) {
            if (!server.isAlive() || waitedMs > TIMEOUT_MS) {
                throw new CommandException("SeaweedFS did not start:\n" + Files.readString(log));
            }
            pause();
        }
        String script = "echo s3tables.bucket -create -name warehouse -account admin | \"$0\" shell -master=$1";
        programs.run(
                "weed shell",
                new ArrayList<>(List.of("sh", "-c", script)),
                TIMEOUT_MS / 1_000,
                WEED,
                "127.0.0.1:" + port("master.port") + "." + port("master.port.grpc"));
    }

    private boolean answers() {
        try (InputStream in = get("config")) {
            return in.read() >= 0;
        } catch (IOException e) {
            return false;
        }
    }

    private InputStream get(String path) throws IOException {
        return open("127.0.0.1", port("s3.port.iceberg"), "/v1/" + path).getInputStream();
    }

    private static HttpURLConnection open(String host, int port, String path) throws IOException {
        var connection = (HttpURLConnection)
                URI.create("http://" + host + ":" + port + path).toURL().openConnection();
        connection.setReadTimeout(TIMEOUT_MS);
        return connection;
    }

    private int registryPort() {
        return ports.get(PORT_OPTIONS.size());
    }

    private int connectPort() {
        return ports.get(PORT_OPTIONS.size() + 1);
    }

    private int port(String option) {
        return ports.get(PORT_OPTIONS.indexOf(option));
    }
}
