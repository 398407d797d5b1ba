package io.flotilla.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.flotilla.broker.http.server.RelayedAddress;
import io.flotilla.broker.net.tls.ClientKeys;
import io.flotilla.cli.ConsoleFixture.Visitor;
import io.flotilla.cli.local.Credentials;
import io.flotilla.cli.local.PropertyFiles;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.schemas.client.RegistryClient;
import io.flotilla.schemas.client.RegistryHttp;
import io.flotilla.schemas.client.RegistryUrls;
import io.flotilla.schemas.client.SchemaImport;
import io.flotilla.schemas.client.Transport;
import io.flotilla.schemas.model.SchemaId;
import io.flotilla.testing.Await;
import io.flotilla.testing.FreePorts;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands and the console's pages on one secured broker with the schema registry. */
@Tag("ci")
class SchemaCommandsTest {
    private static final String ITEM = "{\"name\": \"item\", \"type\": \"string\"}";
    private static final String COUNT = "{\"name\": \"count\", \"type\": \"int\"}";
    private static final String NOTE =
            "{\"name\": \"note\", \"type\": \"string\", \"default\": \"</pre><img id=injected>\"}";

    @TempDir
    static Path dir;

    private static ConsoleFixture cluster;
    private static int registryPort;
    private static int consolePort;
    private static Path admin;

    private record Run(int code, String out, String err) {
        String ok() {
            assertThat(code).as(err).isZero();
            return out;
        }

        String failed() {
            assertThat(code).as(out).isOne();
            return out + err;
        }
    }

    @BeforeAll
    static void start() throws Exception {
        registryPort = FreePorts.one();
        cluster = new ConsoleFixture(dir, true, Map.of("schema.registry.listener", "127.0.0.1:" + registryPort));
        consolePort = cluster.startConsole(Map.of());
        Map<String, String> properties = new HashMap<>(Credentials.login("admin", "secret"));
        properties.put("bootstrap.servers", cluster.bootstrap().replace("SASL_SSL://", ""));
        properties.put("security.protocol", "SASL_SSL");
        properties.put("ssl.truststore.location", dir.resolve("ca.pem").toString());
        admin = Files.writeString(dir.resolve("admin.properties"), PropertyFiles.ofClient(properties));
        // A new cluster creates its first users moments after it is ready.
        for (int attempt = 0; attempt < 100 && run("schema list").code() != 0; attempt++) {
            KafkaClient.pause(100);
        }
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static Run as(Path user, String input, String line) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        int code = Flotilla.run(
                new ByteArrayInputStream(input.getBytes(UTF_8)),
                out,
                err,
                (line + " --command-config " + user).split(" "));
        return new Run(code, out.toString(UTF_8), err.toString(UTF_8));
    }

    private static Run run(String line) {
        return as(admin, "", line);
    }

    private static Run pipe(String input, String line) {
        return as(admin, input, line);
    }

    private static String record(String name, String... fields) {
        return "{\"type\": \"record\", \"name\": \"" + name + "\", \"fields\": [\n" + String.join(",\n", fields)
                + "]}\n";
    }

    private static String base64(byte[] bytes) {
        return Base64.getEncoder().encodeToString(bytes);
    }

    private static Visitor logIn(int port, String user, String password) throws IOException {
        Visitor visitor = cluster.visitor(port);
        assertThat(visitor.submit("/login", "user=" + user + "&password=" + password)
                        .statusCode())
                .isEqualTo(303);
        return visitor;
    }

    private static String form(String subject, String schema) {
        return "type=AVRO&subject=" + subject + "&schema=" + URLEncoder.encode(schema, UTF_8);
    }

    @Test
    @Tag("full")
    void registersChecksListsAndDeletes() throws IOException {
        Path file = Files.writeString(dir.resolve("a.avsc"), record("A", ITEM).replace("\n", "\r\n"));
        assertThat(run("schema check a/b " + file).ok()).startsWith("Compatible");
        assertThat(run("schema register a/b " + file).ok()).startsWith("Registered as version 1 of a/b");
        assertThat(pipe(run("schema get a/b").ok(), "schema register a/b - --json")
                        .ok())
                .contains("\"version\": 1");

        assertThat(pipe(record("A", ITEM, COUNT), "schema check a/b -").failed())
                .contains("Not compatible", "count");
        assertThat(pipe(record("A", ITEM, COUNT), "schema register a/b -").failed())
                .contains("count");
        assertThat(run("schema compatibility a/b --set forward").ok()).isEqualTo("FORWARD\n");
        pipe(record("A", ITEM, COUNT), "schema register a/b -").ok();
        assertThat(run("schema list -l").ok()).containsPattern("a/b +AVRO +2 +\\d+ +FORWARD");
        assertThat(run("schema mode a/b --set readonly").ok()).isEqualTo("READONLY\n");
        assertThat(run("schema delete a/b").failed()).contains("read-only");
        assertThat(run("schema mode a/b --unset").ok()).isEqualTo("READWRITE\n");

        run("schema delete a/b --version 1").ok();
        assertThat(run("schema delete a/b --permanent").ok()).contains("Add --yes");
        assertThat(run("schema list a/b --deleted").ok()).containsPattern("1 .*true\n2 .*false");
        run("schema delete a/b --permanent --yes").ok();
        assertThat(run("schema list --deleted").ok()).doesNotContain("a/b");
    }

    @Test
    void aUserWhoMayOnlyWriteIsRefusedOnlyWhatCannotBeChecked() throws IOException {
        run("topic create dropbox --partitions 6").ok();
        pipe("a:1\nb:1\nc:1\n", "produce dropbox -k : --partitioner librdkafka").ok();
        run("acl create --user alice --topic dropbox --operation write").ok();
        Path alice = Files.writeString(
                dir.resolve("writer.properties"),
                Files.readString(admin).replace("admin", "alice").replace("secret", "wonder"));
        Await.until("alice may write", () -> as(alice, "", "produce dropbox").code() == 0);

        assertThat(as(alice, "a:2\n", "produce dropbox -k :").err()).isEqualTo("Wrote 1 record to dropbox\n");
        assertThat(as(alice, "a:\n", "produce dropbox -k : -Z").failed()).contains("name the partition", "READ");
        as(alice, "a:\n", "produce dropbox -k : -Z --partition 0").ok();
        as(alice, "a:\n", "produce dropbox -k : -Z --partitioner librdkafka").ok();
        assertThat(as(alice, "{\"value\": 1, \"timestamp\": 5}", "produce dropbox --json")
                        .failed())
                .contains("default retention", "DESCRIBE_CONFIGS");
    }

    @Test
    void producesAndConsumesWithReferencesKeysAndContexts() {
        pipe(record("Part", COUNT), "schema register :.shop:part -").ok();
        pipe(
                        record("Box", "{\"name\": \"part\", \"type\": \"Part\"}"),
                        "schema register :.shop:box-value - --reference Part=part:1")
                .ok();
        pipe("\"string\"", "schema register :.shop:box-key -").ok();
        String produce = "produce box --subject :.shop:box-value --key-subject :.shop:box-key ";
        String consume = "consume box --from-beginning -e --decode --context shop";

        assertThat(pipe("\"k\"|{\"part\": {\"count\": 1}}\n\n\"k\"|{\"part\": {\"count\": \"x\"}}\n", produce + "-k |")
                        .failed())
                .contains("line 3", "part.count", "1 of the 3 lines");
        String json = run(consume + " --json").ok();
        assertThat(json).contains("\"key\": \"k\"", "\"subject\": \":.shop:box-value\"");
        assertThat(pipe(json, "produce box --json").failed()).contains("was decoded");
        pipe(json, produce + "--json").ok();
        pipe("plain", "produce box").ok();
        pipe("{\"valueBase64\": \"AAAAf/8C\"}", "produce box --json").ok();

        Run read = run(consume + " -f %k%s\\n");
        assertThat(read.ok().lines())
                .containsExactly(
                        "\"k\"{\"part\":{\"count\":1}}", "\"k\"{\"part\":{\"count\":1}}", "plain", "0x0000007fff02");
        assertThat(read.err()).contains("offset 3 of box-0 with schema 32767");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 6})
    void aTombstoneDeletesItsKeyInEachVersionThatTheTopicHolds(int partitions) {
        String topic = "people" + partitions;
        String register = "schema register " + topic + "-key -";
        String produce = "produce " + topic + " -k | -Z --key-subject " + topic + "-key";
        String region = "{\"name\": \"region\", \"type\": \"string\", \"default\": \"eu\"}";
        run("topic create " + topic + " -c cleanup.policy=compact --partitions " + partitions)
                .ok();
        pipe(record("Key", ITEM), register).ok();
        pipe("{\"item\":\"ann\"}|1\n{\"item\":\"bob\"}|1\n{\"item\":\"cy\"}|1\n", produce)
                .ok();
        pipe(record("Key", ITEM, region), register).ok();
        pipe("{\"item\":\"ann\"}|2\n{\"item\":\"di\"}|2\n", produce).ok();
        run("schema delete " + topic + "-key --version 1").ok();

        assertThat(pipe("{\"item\":\"ann\"}|\n", produce).err()).startsWith("Wrote 2 records");
        pipe("{\"item\":\"bob\",\"region\":\"eu\"}|\n", produce).ok();
        assertThat(pipe("{\"item\":\"cy\",\"region\":\"us\"}|\n", produce).err())
                .as("another key than the old one")
                .startsWith("Wrote 1 record ");
        assertThat(pipe("{\"item\":\"di\"}|\n", produce).err())
                .as("readers get no old version of a key that never had it")
                .startsWith("Wrote 1 record ");

        Map<String, String> newest = new HashMap<>();
        run("consume " + topic + " --from-beginning -e --decode -f %p%k|%s\\n")
                .ok()
                .lines()
                .forEach(line -> newest.put(line.split("\\|", -1)[0], line.split("\\|", -1)[1]));
        newest.values().removeIf(value -> !value.matches("\\d"));
        assertThat(newest.keySet()).singleElement().asString().endsWith("{\"item\":\"cy\"}");
    }

    @Test
    void aUserWhoCannotSearchForOlderKeysIsRefusedOnlyIfTheSubjectHasSome() throws IOException {
        run("topic create blind -p 1 -c cleanup.policy=compact").ok();
        pipe(record("Key", ITEM), "schema register blind-key -").ok();
        Path erin = dir.resolve("erin.properties");
        run("user create erin --out " + erin).ok();
        run("acl create --user erin --cluster --operation describe_configs").ok();
        run("acl create --user erin --topic blind --operation write").ok();
        String produce = "produce blind -k | -Z --key-subject blind-key";
        String tombstone = "{\"item\":\"a\"}|\n";
        Await.until("erin may delete", () -> as(erin, tombstone, produce).code() == 0);

        pipe(record("Key", ITEM, NOTE), "schema register blind-key -").ok();

        assertThat(as(erin, tombstone, produce).failed()).contains("older versions", "READ");
        as(erin, "{\"item\":\"a\"}|value\n", produce).ok();
    }

    @Test
    void aNestedMessageThatFitsTwoTypesIsReported() throws IOException {
        String schema = """
                syntax = "proto3";
                message M { map<string, string> tags = 1; message A { int32 a = 1; } message B { int32 b = 1; } }
                """;
        pipe(schema, "schema register nested-value - --type protobuf").ok();
        pipe("{\"b\": 1}", "produce nested --encode --message M.B").ok();
        pipe("{\"a\": 2}\n{\"a\": 3}", "produce nested --encode --message M.A").ok();

        Run read = run("consume nested --from-beginning -e --decode");
        assertThat(read.ok().lines()).containsExactly("{\"b\":1}", "{\"a\":2}", "{\"a\":3}");
        assertThat(read.err()).contains("offset 1 of nested-0").containsOnlyOnce("a M.A, but may also be a M.B");
        assertThat(logIn(consolePort, "admin", "secret")
                        .get("/topics/nested/records")
                        .body())
                .contains("Ambiguous", "may also be a M.B");
    }

    @Test
    void theConsoleDecodesSearchesComparesAndRegisters() throws IOException {
        Visitor console = logIn(consolePort, "admin", "secret");
        console.submit("/schemas", form("orders-value", record("Order", ITEM, COUNT)));
        pipe("{\"item\": \"anchor\", \"count\": 4711}\n{\"item\": \"rope\", \"count\": 2}", "produce orders --encode")
                .ok();
        String guid = registry(Map.of(), "admin:secret")
                .send("GET", "/subjects/orders-value/versions/1", null)
                .body()
                .replaceFirst("(?s).*\"guid\": ?\"([^\"]+).*", "$1");
        pipe(
                        "{\"valueBase64\": \"%s\", \"headers\": [{\"key\": \"__value_schema_id\", \"valueBase64\": \"%s\"}]}\n{\"valueBase64\": \"AAAAf/8C\"}"
                                .formatted(
                                        base64(new byte[] {2, 'x', 84}),
                                        base64(new SchemaId.Guid(UUID.fromString(guid)).frame(new byte[0]))),
                        "produce orders --json")
                .ok();

        assertThat(console.get("/topics/orders/records").body())
                .contains(
                        ":4711}",
                        ":42}",
                        "orders-value, version 1",
                        "Schema 32767",
                        "Not decoded",
                        "00 00 00 7f ff 02");
        assertThat(console.get("/topics/orders/records?q=4711").body())
                .contains("1 match in", "anchor", "searched as bytes")
                .doesNotContain("rope");
        assertThat(console.get("/topics/orders/records?field=item%3Danchor").body())
                .contains("1 match in", "4711");
        assertThat(console.get("/topics/orders/records?field=itme%3Danchor").body())
                .contains("No searched record has the field <code>itme</code>", "Did you mean <code>item</code>");
        Run searched = run("consume orders --from-beginning -e --field item=anchor -f found");
        assertThat(searched.ok()).isEqualTo("found");
        assertThat(searched.err()).contains("searched as bytes");
        assertThat(console.get("/topics/orders/records/download?as=jsonl").body())
                .contains("\"valueDecoded\":{", "\"valueBase64\":");
        assertThat(console.get("/topics/orders/records?format=hex").body()).doesNotContain(":4711}");

        String changed = form("orders-value", record("Order", ITEM, COUNT, NOTE));
        assertThat(console.submit("/schemas/check", form("orders-value", record("Other", ITEM)))
                        .body())
                .contains("Not compatible")
                .doesNotContain("Register as checked");
        assertThat(console.submit("/schemas/check", form("orders-value", "{")).statusCode())
                .isEqualTo(400);
        assertThat(console.submit("/schemas/check", changed).body())
                .contains("Register as checked")
                .doesNotContain("</pre><img");
        assertThat(console.get("/schema?subject=orders-value&version=2").statusCode())
                .isEqualTo(404);
        console.submit("/schemas", changed);
        assertThat(console.get("/schema?subject=orders-value&compare=1").body())
                .containsPattern("<ins>.*note")
                .doesNotContain("<del>", "<img id");
        assertThat(console.get("/schemas?q=ORD").body()).contains("orders-value", "Avro");
    }

    private static Transport registry(Map<String, String> more, String userInfo) throws IOException {
        Map<String, String> headers = new HashMap<>(more);
        headers.put("Authorization", RegistryUrls.basic(userInfo));
        SSLContext tls = ClientKeys.load(
                        Map.of("ssl.truststore.location", dir.resolve("ca.pem").toString()), warning -> {})
                .context();
        return new RegistryHttp(List.of("https://127.0.0.1:" + registryPort), tls, Duration.ofSeconds(60))
                .with(headers);
    }

    @Test
    void usersHaveOnlyTheirOwnRights() throws IOException {
        pipe(record("Open", ITEM), "schema register open-value -").ok();
        pipe(record("Private", ITEM), "schema register private-value -").ok();
        Path bob = dir.resolve("bob.properties");
        run("user create bob --out " + bob).ok();
        run("acl create --user bob --topic open --operation read").ok();
        run("acl create --user alice --topic private --operation read --host 127.0.0.9")
                .ok();

        assertThat(as(bob, "", "schema list").ok()).isEqualTo("open-value\n");
        assertThat(as(bob, "", "schema get private-value").failed())
                .contains("`flotilla acl create --user bob --operation DESCRIBE --topic private`");
        Visitor alice = logIn(consolePort, "alice", "wonder");
        assertThat(alice.get("/schemas").body()).contains("No subjects yet");
        assertThat(alice.get("/schema?subject=private-value").statusCode()).isEqualTo(403);
        run("topic create bare --partitions 1").ok();
        run("acl create --user alice --topic bare --operation read").ok();
        Await.until(
                "alice may read", () -> alice.get("/topics/bare/records").body().contains("No records yet"));
        assertThat(alice.get("/topics/bare/records").body()).doesNotContain("private-value");
        assertThat(alice.get("/topics/bare/records/download?as=csv&valueSubject=private-value")
                        .statusCode())
                .isEqualTo(403);
        assertThat(alice.submit("/schemas", form("new-value", "\"int\"")).statusCode())
                .isEqualTo(403);

        // Only the console's own process can pass on a browser's address.
        Transport relayed =
                registry(Map.of(RelayedAddress.HEADER, RelayedAddress.vouchFor("127.0.0.9")), "alice:wonder");
        Transport claimed = registry(Map.of(RelayedAddress.HEADER, "wrong 127.0.0.9"), "alice:wonder");
        assertThat(new RegistryClient(relayed).subjects(false)).containsExactly("private-value");
        assertThat(new RegistryClient(claimed).subjects(false)).isEmpty();
    }

    @Test
    void anOutsideRegistryGetsOnlyItsOwnCredentials() throws IOException {
        List<String> seen = new CopyOnWriteArrayList<>();
        HttpServer outside = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        outside.createContext("/", exchange -> {
            seen.add(exchange.getRequestHeaders().getFirst("Authorization") + " "
                    + exchange.getRequestHeaders().getFirst(RelayedAddress.HEADER));
            exchange.sendResponseHeaders(200, 2);
            exchange.getResponseBody().write("[]".getBytes(UTF_8));
            exchange.close();
        });
        outside.start();
        try {
            String url = "http://127.0.0.1:" + outside.getAddress().getPort();
            Path carol = dir.resolve("carol.properties");
            run("user create carol --out " + carol).ok();
            run("schema list --registry " + url).ok();
            as(carol, "", "schema list --registry " + url).ok();
            run("schema import --dry-run --from " + url).ok();
            assertThat(seen).containsOnly("null null");

            seen.clear();
            int port = cluster.startConsole(
                    Map.of("console.schema.registry.url", url, "console.schema.registry.bearer.auth.token", "t"));
            assertThat(logIn(port, "alice", "wonder").get("/schemas").statusCode())
                    .isEqualTo(403);
            assertThat(logIn(port, "admin", "secret").get("/schemas").statusCode())
                    .isEqualTo(200);
            assertThat(seen).containsExactly("Bearer t null");
        } finally {
            outside.stop(0);
        }
    }

    @Test
    @Tag("full")
    void importsWithTheSameIdsAfterAnInterruption(@TempDir Path other) throws Exception {
        pipe(record("Money", COUNT), "schema register z-money -").ok();
        pipe(
                        record("Bill", "{\"name\": \"sum\", \"type\": \"Money\"}"),
                        "schema register bill - --reference Money=z-money:1")
                .ok();
        pipe(record("Old", ITEM), "schema register :.past:old -").ok();
        pipe(record("Old", ITEM, NOTE), "schema register :.past:old -").ok();
        run("schema delete :.past:old --version 1").ok();
        run("schema delete bill").ok();
        run("schema delete z-money").ok();
        run("schema compatibility :.past:old --set full").ok();
        String url = "http://127.0.0.1:" + FreePorts.one();
        Path user = Files.writeString(other.resolve("target.properties"), "schema.registry.url=" + url);
        Path login = Files.writeString(
                other.resolve("source.properties"),
                "basic.auth.user.info=admin:secret\nschema.registry.ssl.truststore.location=" + dir.resolve("ca.pem"));
        String command = "schema import --from https://127.0.0.1:" + registryPort + " --from-config " + login;
        RegistryClient source = new RegistryClient(registry(Map.of(), "admin:secret"));
        RegistryClient target =
                new RegistryClient(new RegistryHttp(List.of(url), null, Duration.ofSeconds(60)).with(Map.of()));
        ConsoleFixture second =
                new ConsoleFixture(other, false, Map.of("schema.registry.listener", url.substring("http://".length())));
        try (second) {
            target.setMode("", "READONLY", false);
            SchemaImport interrupted = new SchemaImport(source, target, (doing, done, total) -> {
                if (doing.startsWith("Copying") && done == 1) {
                    throw new IllegalStateException("interrupted");
                }
            });
            interrupted.plan();
            assertThatThrownBy(() -> interrupted.run(false)).hasMessage("interrupted");
            assertThat(target.mode("")).isEqualTo("READONLY");

            // As a killed import leaves it.
            target.setMode("", "IMPORT", true);
            assertThat(as(user, "", command).ok()).contains("already present: 1", "mode is READWRITE");
            assertThat(as(user, "", command).ok()).contains("Imported 0 versions");
            for (String look : List.of(
                    "list --deleted --json",
                    "list :.past:old --deleted",
                    "get bill --version 1 --json",
                    "mode :.past:old")) {
                assertThat(as(user, "", "schema " + look).ok())
                        .isEqualTo(run("schema " + look).ok());
            }

            // Both registries now give the same id and version to different schemas.
            pipe("\"int\"", "schema register :.past:split -").ok();
            as(user, "\"long\"", "schema register :.past:split -").ok();
            assertThat(as(user, "", command).failed()).contains("version 1 of :.past:split", "nothing was changed");
        }
    }
}
