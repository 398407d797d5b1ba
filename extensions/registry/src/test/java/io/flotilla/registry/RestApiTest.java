package io.flotilla.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.testing.Await;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Three brokers, of which one holds {@code _schemas}. Each request goes to the next broker, so every test also checks that reads are fresh. */
class RestApiTest {
    private static final String A = "{'name':'a','type':'int'}";
    private static final String[] NEW_FIELDS = {"Confluent-Accept-Unknown-Properties", "true"};
    private static final AtomicInteger NEXT = new AtomicInteger();
    private static Cluster cluster;

    @BeforeAll
    static void start() throws Exception {
        cluster = new Cluster(3);
        for (int broker = 0; broker < 3; broker++) {
            cluster.start(
                    broker,
                    true,
                    Map.of("schema.registry.replication.factor", "1", "schema.registry.max.request.bytes", "20000"));
        }
        cluster.awaitReady();
        Await.until(
                "the format level",
                () -> IntStream.range(0, 3)
                        .allMatch(broker ->
                                cluster.send(broker, "GET /subjects", "").status() == 200));
        assertThat(cluster.brokers[0].image().topic("_schemas"))
                .as("before the first write")
                .isNull();
        register("first", Cluster.record("First")).id();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static Cluster.Reply send(String request, String body, String... headers) {
        return cluster.send(NEXT.incrementAndGet() % 3, request, body, headers);
    }

    private static Cluster.Reply register(String subject, String text, String... fields) {
        return send("POST /subjects/" + subject + "/versions", Cluster.schema(text, fields));
    }

    /** Each line is a request, perhaps with a body, then {@code ->} and the error code or the response. */
    private static void expect(String script) {
        script.lines().forEach(line -> {
            String[] sides = line.split(" -> ", 2);
            String[] request = (sides[0] + " ").split(" ", 3);
            Cluster.Reply reply = send(request[0] + " " + request[1], Cluster.json(request[2].strip()));
            assertThat(reply.status() == 200 ? reply.text() : "" + reply.code())
                    .as(line + ": " + reply.text())
                    .isEqualTo(Cluster.json(sides[1]));
        });
    }

    @Test
    void equalSchemasShareAnIdAndAVersion() {
        int id = register("same", "{'type':'string'}").id();
        assertThat(register("same", "'string'").id()).isEqualTo(id);
        assertThat(register("same%2Ftoo+", " 'string' ").id()).isEqualTo(id);
        expect("""
                GET /subjects/same/versions -> [1]
                GET /subjects/same/versions/-1/schema -> 'string'
                GET /schemas/ids/ID/subjects -> ['same','same/too+']
                GET /schemas/ids/ID/versions?limit=1 -> [{'subject':'same','version':1}]
                GET /subjects?subjectPrefix=same&offset=1 -> ['same/too+']""".replace("ID", "" + id));
        String guid = send("POST /subjects/same", Cluster.schema("'string'"), NEW_FIELDS)
                .json()
                .path("guid")
                .asText();
        assertThat(send("GET /schemas/guids/" + guid, "").text()).isEqualTo(Cluster.schema("'string'"));
    }

    @Test
    void aNewSchemaIsCheckedAndAKnownOneIsNot() {
        int first = register("evolve", Cluster.record("E", A)).id();
        String nullable = Cluster.record("E", A, "{'name':'b','type':['null','int']}");
        assertThat(register("evolve", nullable).code()).isEqualTo(409);
        assertThat(send("POST /compatibility/subjects/evolve/versions/latest?verbose=true", Cluster.schema(nullable))
                        .text())
                .contains("\"is_compatible\":false", "READER_FIELD_MISSING_DEFAULT_VALUE");
        register("evolve", Cluster.record("E")).id();
        assertThat(register("evolve", Cluster.record("E", A)).id()).isEqualTo(first);
        expect("""
                GET /config/evolve -> 40408
                GET /config/evolve?defaultToGlobal=true -> {'compatibilityLevel':'BACKWARD'}
                PUT /config/evolve {'compatibility':'sideways'} -> 42203
                PUT /config/evolve {'compatibility':'none'} -> {'compatibility':'NONE'}
                PUT /config/nick {'alias':'evolve'} -> {'alias':'evolve'}""");
        register("nick", nullable).id();
        expect("""
                GET /subjects/evolve/versions -> [1,2,3]
                DELETE /config/evolve -> {'compatibilityLevel':'NONE','compatibility':'NONE'}
                DELETE /config/evolve -> 40401""");
    }

    @Test
    void deletionTakesTwoStepsAndFreesNoId() {
        int id = register("gone", Cluster.record("Gone")).id();
        expect("""
                DELETE /subjects/gone?permanent=true -> 40405
                DELETE /subjects/gone/versions/1?permanent=true -> 40407
                DELETE /subjects/gone/versions/latest -> 1
                DELETE /subjects/gone/versions/1 -> 40406
                DELETE /subjects/gone -> 40404
                GET /subjects/gone/versions -> 40401
                GET /subjects?subjectPrefix=gone&deletedOnly=true -> ['gone']
                GET /schemas/ids/ID/subjects?deleted=true -> ['gone']""".replace("ID", "" + id));
        assertThat(register("gone", Cluster.record("Gone")).id()).isEqualTo(id);
        expect("""
                GET /subjects/gone/versions -> [2]
                DELETE /subjects/gone -> [2]
                DELETE /subjects/gone?permanent=true -> [1,2]
                GET /schemas/ids/ID -> 40403""".replace("ID", "" + id));
        assertThat(register("gone", Cluster.record("Gone")).id()).isGreaterThan(id);
    }

    @Test
    void newIdsStartAboveReservedOnes() {
        expect("""
                PUT /reserved-ids {'maxId':5000} -> {'maxId':5000}
                PUT /reserved-ids {'maxId':7} -> {'maxId':5000}
                PUT /reserved-ids {'maxId':'many'} -> 422
                PUT /contexts/.other/reserved-ids {'maxId':9000} -> {'maxId':9000}""");
        assertThat(register("reserved", Cluster.record("Reserved")).id()).isEqualTo(5001);
    }

    @Test
    void aReferencedVersionStays() {
        String proto = "'schemaType':'PROTOBUF'";
        register("part", "syntax = 'proto3'; message Part { int32 a = 1; }", proto)
                .id();
        String whole =
                "syntax = 'proto3'; import 'p.proto'; import 'google/type/date.proto'; message W { Part p = 1; google.type.Date d = 2; }";
        assertThat(register("whole", whole, proto).code()).isEqualTo(42201);
        String references = "'references':[{'name':'p.proto','subject':'part','version':1}]";
        int id = register("whole", whole, proto, references).id();
        assertThat(send("GET /schemas/ids/" + id, "").text()).contains(Cluster.json(proto), Cluster.json(references));
        String serialized =
                send("GET /schemas/ids/" + id + "/schema?format=serialized", "").text();
        assertThat(serialized).doesNotContain("message");
        assertThat(register("whole", serialized, proto, references).id()).isEqualTo(id);
        expect("""
                GET /subjects/part/versions/1/referencedby -> [ID]
                DELETE /subjects/part -> 42206
                DELETE /subjects/whole -> [1]
                DELETE /subjects/part -> [1]
                DELETE /subjects/part?permanent=true -> 42206""".replace("ID", "" + id));
    }

    @Test
    void anImportKeepsIdsAndTextsInItsContext() {
        String spaced = "{ 'type' : 'long' }";
        assertThat(register(":.in:s", spaced, "'id':70").code()).isEqualTo(42205);
        expect("PUT /contexts/.in/mode {'mode':'IMPORT'} -> {'mode':'IMPORT'}");
        assertThat(register(":.in:s", spaced, "'id':70,'version':4").id()).isEqualTo(70);
        assertThat(register(":.in:t", "'int'", "'id':70").code()).isEqualTo(42205);
        expect("""
                GET /contexts/.in/schemas/ids/70/schema -> { 'type' : 'long' }
                GET /contexts/.in/subjects -> [':.in:s']
                GET /contexts -> ['.','.in']
                PUT /mode/:.in: {'mode':'READONLY'} -> {'mode':'READONLY'}
                DELETE /subjects/:.in:s -> 42205
                PUT /mode/:.in: {'mode':'IMPORT'} -> 42205""");
        assertThat(register(":.in:s", "'long'").id()).isEqualTo(70);
        expect("DELETE /mode/:.in: -> {'mode':'READONLY'}");
        assertThat(register(":.in:t", "{}", "'schemaType':'JSON','metadata':{'properties':{'k':'v'}}")
                        .id())
                .isEqualTo(71);
        assertThat(send("GET /subjects/:.in:t/metadata?key=k&value=v", "").id()).isEqualTo(71);
    }

    @Test
    void badRequestsAndWebPagesAreRefused() throws IOException {
        expect("""
                GET /associations/resources/-/x -> 404
                PUT /subjects -> 405
                GET /subjects/first/versions/0 -> 42202
                GET /subjects/first/versions/2 -> 40402
                POST /subjects/x/versions {'schema' -> 400
                POST /subjects/x/versions {} -> 42201
                POST /subjects/x%00/versions {'schema':'1'} -> 42208
                PUT /mode {'mode':'x'} -> 42204""");
        assertThat(register("x", "x".repeat(30_000)).code()).isEqualTo(413);
        assertThat(send("POST /subjects/x/versions", Cluster.schema("'int'"), "Content-Type", "text/plain")
                        .code())
                .isEqualTo(415);
        assertThat(send("POST /subjects/x/versions", Cluster.schema("'int'"), "Origin", "http://site.example")
                        .code())
                .isEqualTo(40301);
        assertThat(cluster.statusWithHost("site.example")).endsWith("403");
        assertThat(cluster.statusWithHost("localhost")).endsWith("200");
    }

    @Test
    void concurrentRegistrationsGetDistinctIdsAndVersions() {
        List<CompletableFuture<Integer>> ids = IntStream.range(0, 12)
                .mapToObj(i -> CompletableFuture.supplyAsync(
                        () -> register("race", Cluster.record("R", "{'name':'f" + i + "','type':'int','default':0}"))
                                .id(),
                        task -> new Thread(task).start()))
                .toList();
        assertThat(ids.stream().map(CompletableFuture::join)).doesNotHaveDuplicates();
        assertThat(send("GET /subjects/race/versions", "").json()).hasSize(12);
    }

    @Test
    void latestIsTheNewestLiveVersionInAPermanentDeletion() {
        register("late", "'int'").id();
        register("late", "'long'").id();
        expect("""
                DELETE /subjects/late/versions/latest -> 2
                DELETE /subjects/late/versions/latest?permanent=true -> 40407
                DELETE /subjects/late/versions/-1/ -> 1
                DELETE /subjects/late/versions/latest?permanent=true -> 2""");
    }

    @Test
    void theResolvedFormatDefinesReferencedTypes() {
        register("inner", Cluster.record("Inner", A)).id();
        String outer = Cluster.record("Outer", "{'name':'i','type':'Inner'}");
        String references = "'references':[{'name':'Inner','subject':'inner','version':1}]";
        int id = register("outer", outer, references).id();
        String resolved = Cluster.json(outer.replace("'Inner'", Cluster.record("Inner", A)));

        assertThat(send("GET /schemas/ids/" + id + "?format=resolved", "")
                        .json()
                        .path("schema")
                        .asText())
                .isEqualTo(resolved);
        expect("GET /subjects/outer/versions/1/schema?format=resolved -> " + resolved);
        expect("GET /subjects/outer/versions/1/schema?format=serialized -> " + outer);
        assertThat(send("GET /schemas?subjectPrefix=outer&format=resolved", "")
                        .json()
                        .at("/0/schema")
                        .asText())
                .isEqualTo(Cluster.json(outer));
    }

    @Test
    void protobufFieldOrderDoesNotMatterOnceNormalized() {
        String proto = "'schemaType':'PROTOBUF'";
        String text = "syntax = 'proto3'; message M { map<string, M> m = 3; oneof o { bool x = 4; } int32 a = 1; }";
        String reordered =
                "syntax = 'proto3'; message M { int32 a = 1; oneof o { bool x = 4; } map<string, .M> m = 3; }";
        int id = register("order", text, proto).id();

        assertThat(send("POST /subjects/order", Cluster.schema(reordered, proto))
                        .code())
                .isEqualTo(40403);
        assertThat(send("POST /subjects/order/versions?normalize=true", Cluster.schema(reordered, proto))
                        .id())
                .isEqualTo(id);
        expect("GET /subjects/order/versions -> [1]");
    }

    @Test
    void aMessageAfterAMapKeepsItsIndexInTheText() {
        String proto = "'schemaType':'PROTOBUF'";
        String spelledOut = "syntax = 'proto3'; message M { repeated AEntry a = 1;"
                + " message AEntry { option map_entry = true; string key = 1; bool value = 2; } message N {} }";
        int id = register("entries", spelledOut, proto).id();

        assertThat(send("GET /schemas/ids/" + id + "/schema", "").text())
                .containsSubsequence("message AEntry", "message N");
        assertThat(register("entries", "syntax = 'proto3'; message M { map<string, bool> a = 1; message N {} }", proto)
                        .id())
                .isEqualTo(id);
    }

    @Test
    void oddRequestsGetTheAnswersOfOtherRegistries() {
        expect("""
                GET /exporters -> []
                GET /schemas/ids/-1 -> 40403
                GET /subjects/first/versions/4294967297 -> 42202
                GET /subjects/first/versions/-2 -> 42202
                POST /subjects/nobody {} -> 40401
                POST /subjects/first/versions -> 422
                POST /subjects/first/versions [] -> 400""");
        assertThat(send("GET /schemas/ids/4294967297", "")
                        .json()
                        .path("message")
                        .asText())
                .isEqualTo("HTTP 404 Not Found");
        assertThat(send("GET /subjects", "", "Accept", "text/csv")
                        .json()
                        .path("message")
                        .asText())
                .isEqualTo("HTTP 406 Not Acceptable");
        byte[] wide = Cluster.json("{'alias':'é'}").getBytes(StandardCharsets.UTF_16);
        assertThat(cluster.send(0, "PUT /config/wide", wide, "Content-Type", "application/json; charset=UTF-16")
                        .text())
                .isEqualTo(Cluster.json("{'alias':'é'}"));
    }

    @Test
    void theReferenceListsTheRegistrysMetrics() throws IOException {
        String page = Files.readString(Path.of("../../docs/reference/metrics.md"));
        assertThat(namesAndTypes("(?m)^\\| `(flotilla_registry_\\w+)` \\| (\\w+) ", page))
                .isNotEmpty()
                .containsExactlyInAnyOrderElementsOf(
                        namesAndTypes("(?m)^# TYPE (flotilla_registry_\\w+) (\\w+)", cluster.metrics(0)));
    }

    private static List<String> namesAndTypes(String regex, String text) {
        return Pattern.compile(regex)
                .matcher(text)
                .results()
                .map(row -> row.group(1) + " " + row.group(2))
                .toList();
    }
}
