package io.flotilla.itests.harness;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.flotilla.testing.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

/** A real S3 server, with one bucket and one user. It runs {@code weed} from {@code FLOTILLA_WEED} or the PATH. */
public final class SeaweedFs implements AutoCloseable {
    public static final String BUCKET = "flotilla";
    public static final String ACCESS_KEY = "test-access-key";
    public static final String SECRET_KEY = "test-secret-key";

    private static final String WEED = System.getenv().getOrDefault("FLOTILLA_WEED", "weed");
    private static final List<String> SERVERS = List.of("s3", "master", "volume", "filer");
    private static final String USERS = """
            {"identities": [{"name": "test", "actions": ["Admin", "Read", "Write", "List"],
                             "credentials": [{"accessKey": "%s", "secretKey": "%s"}]}]}
            """;

    private final URI endpoint;
    private final URI catalog;
    private final String master;
    private final Command command;
    private final Background process;

    private SeaweedFs(Path directory, String host) throws IOException {
        int[] ports = FreePorts.find(2 * SERVERS.size() + 1);
        this.catalog = URI.create("http://" + host + ":" + ports[ports.length - 1]);
        this.master = host + ":" + ports[2] + "." + ports[3];
        Path users = Files.writeString(directory.resolve("users.json"), USERS.formatted(ACCESS_KEY, SECRET_KEY));
        Command server = Command.of(WEED, "server", "-s3", "-ip=" + host, "-ip.bind=" + host, "-dir=" + directory)
                .and("-s3.config=" + users, "-s3.port.iceberg=" + catalog.getPort(), "-master.telemetry=false")
                .and("-master.electionTimeout=1s", "-master.volumeSizeLimitMB=256", "-volume.max=100")
                .and("-s3.localSocket=s3.sock", "-filer.localSocket=filer.sock")
                .in(directory);
        for (int i = 0; i < SERVERS.size(); i++) {
            String port = "-" + SERVERS.get(i) + ".port";
            server = server.and(port + "=" + ports[2 * i], port + ".grpc=" + ports[2 * i + 1]);
        }
        this.endpoint = URI.create("http://" + host + ":" + ports[0]);
        this.command = server;
        this.process = new Background(command, directory.resolve("weed.log"));
    }

    /** Starts a server in an empty directory and waits until it stores objects. Skips the test if SeaweedFS is missing. */
    public static SeaweedFs start(Path directory) throws IOException {
        assumeInstalled();
        return start(directory, "127.0.0.1");
    }

    public static void assumeInstalled() {
        assumeTrue(
                Command.of(WEED, "version").works(),
                "SeaweedFS is not installed; put weed on the PATH, or set FLOTILLA_WEED to it");
    }

    /** Starts a server at an address of a test's own network. */
    public static SeaweedFs start(Path directory, String host) throws IOException {
        SeaweedFs server = new SeaweedFs(directory, host);
        try {
            server.awaitReady();
            return server;
        } catch (RuntimeException | Error e) {
            server.close();
            throw e;
        }
    }

    private void awaitReady() {
        try (S3Client client = client()) {
            Await.until(Duration.ofMinutes(2), () -> "SeaweedFS stores objects", () -> {
                process.assertNotFailed();
                if (client.listBuckets().buckets().isEmpty()) {
                    client.createBucket(request -> request.bucket(BUCKET));
                }
                client.putObject(request -> request.bucket(BUCKET).key("ready"), RequestBody.fromString("yes"));
                client.deleteObject(request -> request.bucket(BUCKET).key("ready"));
                return true;
            });
        }
    }

    public URI endpoint() {
        return endpoint;
    }

    /** The Iceberg REST catalog, which needs {@link #createWarehouse}. */
    public URI catalog() {
        return catalog;
    }

    public void createWarehouse() {
        Command.of(WEED, "shell", "-master=" + master)
                .reading(List.of("s3tables.bucket -create -name warehouse -account admin"))
                .run()
                .orFail();
    }

    /** AWS's own client for this server; the caller closes it. */
    S3Client client() {
        return S3Client.builder()
                .endpointOverride(endpoint)
                .region(Region.US_EAST_1)
                .serviceConfiguration(s3 -> s3.pathStyleAccessEnabled(true).chunkedEncodingEnabled(false))
                .credentialsProvider(
                        StaticCredentialsProvider.create(AwsBasicCredentials.create(ACCESS_KEY, SECRET_KEY)))
                .build();
    }

    /** The properties of a broker that tiers to a prefix of the bucket. It must run at one of the {@link #sites}. */
    public Map<String, String> brokerProperties(String prefix) {
        return Map.of(
                "remote.log.storage.system.enable",
                "true",
                "remote.storage.url",
                "s3://" + BUCKET + "/" + prefix,
                "remote.storage.s3.endpoint",
                endpoint.toString());
    }

    /** The properties of a broker that writes tables through the {@link #catalog}. */
    public Map<String, String> catalogProperties() {
        return Map.ofEntries(
                Map.entry("iceberg.catalog.uri", catalog.toString()),
                Map.entry("iceberg.catalog.s3.endpoint", endpoint.toString()),
                Map.entry("iceberg.catalog.s3.path-style-access", "true"),
                Map.entry("iceberg.catalog.s3.access-key-id", ACCESS_KEY),
                Map.entry("iceberg.catalog.s3.secret-access-key", SECRET_KEY),
                Map.entry("iceberg.catalog.client.region", "us-east-1"));
    }

    public static List<Site> sites(int count) {
        return withCredentials(Site.onLoopback(count));
    }

    /** Sites whose environment has the credentials, and keeps the SDK from asking a metadata service for others. */
    public static List<Site> withCredentials(List<Site> sites) {
        return sites.stream()
                .map(site -> site.withVariables(
                        "AWS_EC2_METADATA_DISABLED=true",
                        "AWS_ACCESS_KEY_ID=" + ACCESS_KEY,
                        "AWS_SECRET_ACCESS_KEY=" + SECRET_KEY))
                .toList();
    }

    /** Sends the server a signal, such as {@code STOP}. */
    public void signal(String signal) {
        Command.of("kill", "-" + signal, Long.toString(process.pid())).run().orFail();
    }

    /** Ends the server with SIGKILL. */
    public void kill() {
        process.kill();
    }

    /** Starts it again, with its data and ports, and waits until it stores objects. */
    public void restart() throws IOException {
        process.start(command);
        awaitReady();
    }

    @Override
    public void close() {
        kill();
    }
}
