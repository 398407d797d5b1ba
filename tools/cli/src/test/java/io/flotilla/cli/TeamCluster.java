package io.flotilla.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.flotilla.cli.options.CommandConfig;
import io.flotilla.client.backup.ClusterBackup;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.testing.Await;
import io.flotilla.testing.FreePorts;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** A secured broker with a store and a registry, which the teams sales and billing share. Commands run in this process. */
final class TeamCluster implements AutoCloseable {
    private static final String SETUP = """
            acls:
              - {principal: "User:*", topic-prefix: sales., allow: [all]}
              - {principal: "User:*", group-prefix: sales., allow: [all]}
              - {principal: "User:*", transactional-id-prefix: sales., allow: [all]}
              - {principal: "User:*", topic: shared.news, allow: [read]}
              - {principal: "User:billing", topic-prefix: billing., allow: [all]}
            """;

    private final ConsoleFixture fixture;
    private final Path dir;
    private final String registry;
    private int members;
    private int markers;

    record Run(int code, String text) {}

    TeamCluster(Path dir) throws Exception {
        this.dir = dir;
        int port = FreePorts.one();
        this.registry = "https://127.0.0.1:" + port;
        this.fixture = new ConsoleFixture(
                dir,
                true,
                Map.ofEntries(
                        Map.entry("schema.registry.listener", "127.0.0.1:" + port),
                        Map.entry("remote.log.storage.system.enable", "true"),
                        Map.entry(
                                "remote.storage.url",
                                Files.createDirectory(dir.resolve("store"))
                                        .toUri()
                                        .toString()),
                        Map.entry("log.backup.enable", "true"),
                        Map.entry("remote.storage.upload.interval.ms", "1000"),
                        Map.entry("remote.storage.backup.interval.ms", "1000"),
                        Map.entry("log.retention.check.interval.ms", "500"),
                        Map.entry("offsets.topic.num.partitions", "1"),
                        Map.entry("transaction.state.log.num.partitions", "1"),
                        Map.entry("share.coordinator.state.topic.num.partitions", "1"),
                        Map.entry("group.initial.rebalance.delay.ms", "0")));
        writeLogin("admin", "secret");
        writeLogin("alice", "wonder");

        Files.writeString(dir.resolve("setup.yaml"), SETUP);
        admin("apply DIR/setup.yaml --yes");
    }

    /** Creates a user of the sales team. The audit log only counts a user's repeated denials, so each command gets its own. */
    String newMember() {
        String name = "member" + ++members;
        admin("user create " + name + " --out DIR/" + name + ".properties");
        return name;
    }

    private void writeLogin(String user, String password) throws IOException {
        Files.writeString(config(user), """
                bootstrap.servers=%s
                security.protocol=SASL_SSL
                ssl.truststore.location=%s
                sasl.mechanism=SCRAM-SHA-512
                sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username="%s" password="%s";
                schema.registry.url=%s
                basic.auth.credentials.source=SASL_INHERIT
                """.formatted(
                        address(), dir.resolve("ca.pem").toString().replace('\\', '/'), user, password, registry));
    }

    private Path config(String user) {
        return dir.resolve(user + ".properties");
    }

    private String address() {
        return fixture.bootstrap().replace("SASL_SSL://", "");
    }

    KafkaClient connect(String user) {
        return KafkaClient.connect(
                address(), new CommandConfig(config(user)).security(warning -> {}), 30_000, failure -> false);
    }

    /** Returns a user's properties for Kafka's clients, in a map that the caller may change. */
    Map<String, Object> clientProperties(String user) {
        Map<String, Object> properties = new HashMap<>(new CommandConfig(config(user)).properties());
        properties.put("ssl.truststore.type", "PEM");
        return properties;
    }

    /** Starts a console, and logs a user in. */
    ConsoleFixture.Visitor logIn(String user) throws IOException {
        String login = new CommandConfig(config(user)).properties().getOrDefault("sasl.jaas.config", "");
        String password = login.replaceFirst(".*password=\"([^\"]+)\".*", "$1");
        ConsoleFixture.Visitor browser = fixture.visitor(fixture.startConsole(Map.of()));
        browser.submit("/login", "user=" + user + "&password=" + URLEncoder.encode(password, UTF_8));
        return browser;
    }

    /** Runs a command as the super user, and requires that it succeeds. */
    String admin(String line) {
        Run run = run("admin", line);
        assertThat(run.code()).as("%s: %s", line, run.text()).isZero();
        return run.text();
    }

    /** Runs a command with three lines as its input. */
    Run run(String user, String line) {
        String[] words = line.replace("DIR", dir.toString())
                .replace("REGISTRY", registry)
                .replace("ADDRESS", address())
                .replace("CONFIG", config(user).toString())
                .split(" ", -1);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        int code = new Flotilla(Map.of("FLOTILLA_COMMAND_CONFIG", config(user).toString()), null)
                .execute(new ByteArrayInputStream("a\nb\nc\n".getBytes(UTF_8)), out, out, false, false, words);
        return new Run(code, out.toString(UTF_8));
    }

    /** Adds a topic rule: the sales team's topics keep records for at most 30 days, except those of {@code cluster test}. */
    void limitRetention() throws IOException {
        Files.writeString(
                dir.resolve("rules.yaml"),
                "topic-rules: [{match: 'sales.test-.*'}, {match: 'sales.*', settings: {retention.ms: 1h..30d}}]");
        admin("apply DIR/rules.yaml --yes");
    }

    void awaitBackup() {
        try (KafkaClient client = connect("admin")) {
            Await.until(
                    "the backup has caught up", () -> ClusterBackup.read(client).isCaughtUp());
        }
    }

    /** What the audit log says about a user's requests so far, without repeats. */
    Set<String> audited(String user) throws Exception {
        // The log keeps the order of events, so a later change shows that it has them all.
        String marker = "after-" + user + "-" + ++markers + ".";
        admin("quota create --client-id " + marker + " request_percentage=1000");
        Await.until(
                "the audit log has the marker", () -> auditLines().stream().anyMatch(line -> line.contains(marker)));
        Set<String> lines = new TreeSet<>();
        for (String line : auditLines()) {
            if (line.contains("\"principal\":\"User:" + user + "\"")) {
                JsonNode event = new ObjectMapper().readTree(line);
                String resource = event.path("resourceType").asText().equals("CLUSTER")
                        ? "cluster"
                        : withoutRandomPart(event.path("resource").asText());
                String error = event.path("error").asText("NONE");
                lines.add(
                        event.get("event").asText().equals("denied")
                                ? "denied " + event.get("operation").asText() + " " + resource
                                : event.get("api").asText() + " " + resource
                                        + (error.equals("NONE") ? "" : " " + error));
            }
        }
        return lines;
    }

    /** {@code cluster test} makes up its names. */
    private static String withoutRandomPart(String resource) {
        return resource.replaceFirst("\\.test-.*", ".test-*");
    }

    /** Leaves out a line that the broker is still writing. */
    private List<String> auditLines() {
        try {
            String text = Files.readString(dir.resolve("data/audit.jsonl"));
            return text.substring(0, text.lastIndexOf('\n') + 1).lines().toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        fixture.close();
    }
}
