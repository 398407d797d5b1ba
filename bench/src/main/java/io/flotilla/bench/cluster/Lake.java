package io.flotilla.bench.cluster;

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
    private static final int TIMEOUT_MS = 60_000;
    private static final int POLL_MS = 200;
    private static final ObjectMapper JSON = new ObjectMapper();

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
        return catalogProperties() + "iceberg.commit.interval.ms=" + COMMIT_INTERVAL_MS
                + "\nschema.registry.listener=127.0.0.{broker}:" + ports.get(PORT_OPTIONS.size()) + "\n";
    }

    /** Starts a Connect worker whose sink copies a topic of JSON to a table. */
    public Process startSink(String heap, String bootstrap, String topic, String table) throws IOException {
        Path worker = Files.writeString(directory.resolve("worker.properties"), """
                bootstrap.servers=%s
                listeners=http://127.0.0.1:%d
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
                        bootstrap, connectPort(), directory.resolve("offsets")));
        Path sink = Files.writeString(directory.resolve("sink.properties"), sinkProperties(bootstrap, topic, table));
        return programs.startConnect(
                "iceberg-sink", "org.apache.kafka.connect.cli.ConnectStandalone", heap, worker, sink);
    }

    /** Has the running worker copy the topic again, to another table. */
    public void replaceSink(String bootstrap, String topic, String oldTable, String table) throws IOException {
        Properties sink = new Properties();
        sink.load(new StringReader(sinkProperties(bootstrap, topic, table)));
        connector("DELETE", oldTable).getInputStream().close();
        HttpURLConnection create = connector("PUT", table + "/config");
        create.setDoOutput(true);
        JSON.writeValue(create.getOutputStream(), sink);
        create.getInputStream().close();
    }

    /** Returns how many rows a table has; -1 while the catalog does not return it. */
    public long rows(String table) {
        try (InputStream in = get("namespaces/flotilla/tables/" + table)) {
            return JSON.readTree(in).findValuesAsText("total-records").stream()
                    .mapToLong(Long::parseLong)
                    .max()
                    .orElse(0);
        } catch (IOException e) {
            return -1;
        }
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
                iceberg.tables.auto-create-enabled=true
                iceberg.kafka.bootstrap.servers=%s
                iceberg.control.commit.interval-ms=%d
                iceberg.control.commit.timeout-ms=%<d
                iceberg.catalog.type=rest
                iceberg.catalog.rest-metrics-reporting-enabled=false
                iceberg.catalog.io-impl=org.apache.iceberg.aws.s3.S3FileIO
                """.formatted(tasks, topic, table, bootstrap, COMMIT_INTERVAL_MS);
    }

    private HttpURLConnection connector(String method, String path) throws IOException {
        HttpURLConnection connection = open(connectPort(), "/connectors/" + path);
        connection.setRequestMethod(method);
        connection.setRequestProperty("Content-Type", "application/json");
        return connection;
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
        return open(port("s3.port.iceberg"), "/v1/" + path).getInputStream();
    }

    private static HttpURLConnection open(int port, String path) throws IOException {
        var connection = (HttpURLConnection)
                URI.create("http://127.0.0.1:" + port + path).toURL().openConnection();
        connection.setReadTimeout(TIMEOUT_MS);
        return connection;
    }

    private int connectPort() {
        return ports.get(PORT_OPTIONS.size() + 1);
    }

    private int port(String option) {
        return ports.get(PORT_OPTIONS.indexOf(option));
    }
}
