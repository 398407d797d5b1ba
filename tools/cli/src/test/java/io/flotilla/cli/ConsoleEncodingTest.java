package io.flotilla.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpServer;
import io.flotilla.cli.ConsoleFixture.Visitor;
import io.flotilla.testing.Await;
import io.flotilla.testing.FreePorts;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLEncoder;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the console's forms write to topics that have subjects. Single quotes in JSON stand for double ones. */
@Tag("ci")
class ConsoleEncodingTest {
    private static final String ORDER =
            "{'type': 'record', 'name': 'Order', 'fields': [{'name': 'item', 'type': 'string'}%s]}";
    private static final String PROTO =
            "syntax = 'proto3'; message Order { string item = 1; } message Refund { int32 cents = 1; }";
    private static final String RAW = "not-encoded";

    private static ConsoleFixture cluster;
    private static Visitor console;

    @BeforeAll
    static void start(@TempDir Path dir) throws Exception {
        cluster = new ConsoleFixture(dir, false, Map.of("schema.registry.listener", "127.0.0.1:" + FreePorts.one()));
        console = cluster.visitor(cluster.startConsole(Map.of()));
        Await.until("the registry answers", () -> console.get("/schemas").statusCode() == 200);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void keysAndValuesAreEncodedAndTombstonesAreNot() throws IOException {
        topic("typed", "AVRO", ORDER.formatted(""));
        register("typed-key", "AVRO", "'long'");
        assertThat(console.get("/topics/typed/records/new").body())
                .contains("Avro, version 1 of typed-key", "Avro, version 1 of typed-value", "data-template=\"0\"");

        written(produce("typed", "key", "7", "value", "{\r\n'item': 'Müller'\r\n}"));
        written(produce("typed", "key", "7", "tombstone", "1"));

        assertThat(record("typed", 0).path("valueDecoded").path("item").asText())
                .isEqualTo("Müller");
        assertThat(record("typed", 1).path("keyDecoded").asInt()).isEqualTo(7);
        assertThat(record("typed", 1).path("value").isNull()).isTrue();
        assertThat(console.get("/topics/typed/records").body()).doesNotContain("Not encoded");
    }

    @Test
    void whatDoesNotFitIsWrittenOnlyByChoiceAndIsMarked() throws IOException {
        topic("strict", "JSON", "{'type': 'object', 'properties': {'count': {'type': 'integer'}}}");
        refused(produce("strict", "value", "{'count': 'many'}"), 400, "version 1 of strict-value", "count");
        refused(produce("strict", "value", "{'count': 1,}"), 400, "line 1");
        refused(produce("strict", "value", ""), 400, "empty");
        written(produce("strict", "key", "plain", "value", "{'count': 1}", "valueEncoding", RAW));

        assertThat(record("strict", 0).path("value").asText()).isEqualTo("{\"count\": 1}");
        for (String page : new String[] {"", "?q=count", "?format=hex", "/0/0"}) {
            assertThat(console.get("/topics/strict/records" + page).body())
                    .as(page)
                    .contains("Not encoded", "strict-value")
                    .doesNotContain("strict-key");
        }

        written(republish("strict", 0, "strict", "valueAs", "text", "value", "{'count': 1}"));
        assertThat(record("strict", 1).path("valueDecoded").path("count").asInt())
                .isOne();
        refused(republish("strict", 0, "strict", "valueAs", "hex", "value", "ff"), 400, "not UTF-8");
    }

    @Test
    void aTopicWithoutASubjectTakesText() throws IOException {
        run("", "topic create plain --partitions 1");
        assertThat(console.get("/topics/plain/records/new").body()).doesNotContain("valueEncoding");
        written(produce("plain", "value", "{ not JSON"));
        assertThat(record("plain", 0).path("value").asText()).isEqualTo("{ not JSON");
        assertThat(console.get("/topics/plain/records").body()).doesNotContain("Not encoded");
    }

    @Test
    void anEditedCopyKeepsItsMessageAndAnUneditedOneItsBytes() throws IOException {
        topic("refunds", "PROTOBUF", PROTO);
        written(produce("refunds", "value", "{'cents': 5}", "valueEncoding", "Refund"));
        written(republish("refunds", 0, "refunds", "valueAs", "decoded", "value", "{'cents': 6}"));
        assertThat(record("refunds", 1).path("valueDecoded").path("cents").asInt())
                .isEqualTo(6);

        // Field 15 is not in the schema, so the JSON has it as bytes.
        String withUnknownField = bytes("refunds", 0) + "x\u0001";
        run(new ObjectMapper().writeValueAsString(Map.of("value", withUnknownField)), "produce refunds --json");
        written(republish("refunds", 2, "refunds", "valueAs", "decoded", "value", offeredValue("refunds", 2)));
        assertThat(bytes("refunds", 3)).isEqualTo(withUnknownField);
        assertThat(console.get("/topics/refunds/records/download?as=csv").body())
                .contains("@unknown");
    }

    @Test
    void aCopyUsesItsOwnVersionButTheSubjectOfAnotherTopic() throws IOException {
        topic("old", "AVRO", ORDER.formatted(""));
        written(produce("old", "value", "{'item': 'rope'}"));
        register("old-value", "AVRO", ORDER.formatted(", {'name': 'count', 'type': 'int', 'default': 1}"));
        topic("other", "PROTOBUF", PROTO);
        run("", "topic create bare --partitions 1");

        for (String topic : new String[] {"old", "other", "bare"}) {
            written(republish("old", 0, topic, "valueAs", "decoded", "value", "{'item': 'sail'}"));
        }

        assertThat(console.get("/topics/old/records/0/1").body()).contains("old-value, version 1", "sail");
        assertThat(console.get("/topics/other/records/0/0").body()).contains("other-value, version 1", "sail");
        assertThat(console.get("/topics/bare/records/0/0").body()).contains("old-value, version 1", "sail");
    }

    @Test
    void aHeaderThatNamesTheOldSchemaGoes() throws IOException {
        topic("headed", "AVRO", ORDER.formatted(""));
        written(produce("headed", "value", "{'item': 'rope'}"));
        String framed = bytes("headed", 0);
        Map<String, Object> inHeader =
                Map.of("value", framed.substring(5), "headers", Map.of("__value_schema_id", framed.substring(0, 5)));
        run(new ObjectMapper().writeValueAsString(inHeader), "produce headed --json");

        written(republish("headed", 1, "headed", "keep", "headers", "valueAs", "decoded", "value", "{'item': 'oar'}"));

        assertThat(record("headed", 2).path("valueDecoded").path("item").asText())
                .isEqualTo("oar");
        assertThat(record("headed", 2).path("headers")).isEmpty();
        refused(republish("headed", 1, "headed", "keep", "headers", "valueAs", "text", "value", "oar"), 400, "not fit");
    }

    @Test
    void bytesThatOnlyStartLikeASchemaIdNeedTheChoiceToWriteThemAsTheyAre() throws IOException {
        topic("framed", "AVRO", ORDER.formatted(""));
        written(produce("framed", "value", "{'item': 'rope'}"));
        String framed = HexFormat.of().formatHex(bytes("framed", 0).getBytes(UTF_8));
        String unknownId = "0008726f7065";
        run("", "topic create schemaless --partitions 1");

        refused(
                produce("framed", "values", "hex", "value", unknownId),
                400,
                "could not decode the value",
                "Not encoded");
        refused(
                republish("framed", 0, "framed", "valueAs", "hex", "value", framed.substring(0, 12)),
                400,
                "could not decode");
        written(republish("framed", 0, "framed", "valueAs", "hex", "value", framed));
        written(republish("framed", 0, "framed", "valueAs", "hex", "value", unknownId, "valueEncoding", RAW));
        written(republish("framed", 0, "schemaless", "valueAs", "hex", "value", unknownId));
    }

    @ParameterizedTest
    @ValueSource(ints = {403, 503})
    void aRegistryThatFailsLetsNothingThroughUnasked(int status) throws IOException {
        String topic = "down" + status;
        String records = "/topics/" + topic + "/records";
        run("", "topic create " + topic + " --partitions 1");
        HttpServer registry = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        registry.createContext("/", exchange -> {
            exchange.sendResponseHeaders(status, -1);
            exchange.close();
        });
        registry.start();
        try {
            String url = "http://127.0.0.1:" + registry.getAddress().getPort();
            Visitor visitor = cluster.visitor(cluster.startConsole(Map.of("console.schema.registry.url", url)));
            assertThat(visitor.get(records + "/new").body()).contains("Cannot find out whether", RAW);
            refused(visitor.submit(records, "value=1"), status, "Nothing was written");
            written(visitor.submit(records, "value=2&valueEncoding=" + RAW));
            assertThat(visitor.get(records).body()).contains("1 record,", "Cannot find out whether");
        } finally {
            registry.stop(0);
        }
    }

    private static void topic(String name, String type, String schema) {
        run("", "topic create " + name + " --partitions 1");
        register(name + "-value", type, schema);
    }

    private static void register(String subject, String type, String schema) {
        written(console.submit("/schemas", form("subject", subject, "type", type, "schema", schema)));
    }

    private static HttpResponse<String> produce(String topic, String... fields) {
        return console.submit("/topics/" + topic + "/records", form(fields));
    }

    private static HttpResponse<String> republish(String topic, int offset, String to, String... fields) {
        return console.submit(
                "/topics/" + topic + "/records/0/" + offset + "/republish", "keyAs=null&to=" + to + "&" + form(fields));
    }

    /** Returns the value as a browser sends it back from the form that republishes. */
    private static String offeredValue(String topic, int offset) {
        Matcher field = Pattern.compile("(?s)<textarea name=\"value\"[^>]*>\n(.*?)</textarea>")
                .matcher(console.get("/topics/" + topic + "/records/0/" + offset + "/republish")
                        .body());
        assertThat(field.find()).isTrue();
        return field.group(1).replace("&#34;", "\"").replace("\n", "\r\n");
    }

    private static String form(String... namesAndValues) {
        StringBuilder form = new StringBuilder();
        for (int i = 0; i < namesAndValues.length; i += 2) {
            form.append(i == 0 ? "" : "&").append(namesAndValues[i]).append('=');
            form.append(URLEncoder.encode(namesAndValues[i + 1].replace('\'', '"'), UTF_8));
        }
        return form.toString();
    }

    private static void written(HttpResponse<String> response) {
        assertThat(response.statusCode()).as(response.body()).isEqualTo(303);
    }

    private static void refused(HttpResponse<String> response, int status, String... reasons) {
        assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
        assertThat(response.body()).contains(reasons);
    }

    private static JsonNode record(String topic, int offset) throws IOException {
        return new ObjectMapper()
                .readTree(console.get("/topics/" + topic + "/records/0/" + offset + "/copy?part=record")
                        .body());
    }

    /** Returns an encoded value whose bytes are all ASCII. */
    private static String bytes(String topic, int offset) throws IOException {
        return new String(record(topic, offset).path("valueBase64").binaryValue(), UTF_8);
    }

    private static void run(String input, String line) {
        ByteArrayOutputStream said = new ByteArrayOutputStream();
        String[] arguments = (line + " -b " + cluster.bootstrap()).split(" ");
        int code = Flotilla.run(new ByteArrayInputStream(input.getBytes(UTF_8)), said, said, arguments);
        assertThat(code).as(said.toString(UTF_8)).isZero();
    }
}
