package io.flotilla.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.cli.ConsoleFixture.Visitor;
import io.flotilla.client.records.Partitioner;
import io.flotilla.client.records.Partitioning;
import io.flotilla.testing.Await;
import io.flotilla.testing.FreePorts;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.net.URLEncoder;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The list's columns, its lookup of a key, and decoding by a picked subject. Single quotes in JSON stand for double ones. */
@Tag("ci")
class ConsoleListTest {
    private static final String ORDER =
            "{'type': 'record', 'name': 'Order', 'fields': [{'name': 'note', 'type': ['null', 'string']}, {'name': 'item', 'type': 'string'}%s]}";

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
    void columnsComeFromTheWholeRecordAndTheCsvFollowsThem() {
        run("", "topic create wide --partitions 1");
        String value = "{\\'pad\\':\\'" + "x".repeat(5_000) + "\\',\\'total\\':-2.50,\\'=sum\\':\\'=1+1\\'}";
        run(
                "{'key':'a','value':'" + value
                        + "','headers':[{'key':'trace','value':'t-1'},{'key':'kafka_dlt-original-partition','valueBase64':'AAAABw=='}]}\n{'key':'a','value':null}",
                "produce wide --json");
        String columns = "column=total&column=header:trace&column=%3Dsum&column=";

        assertThat(page("wide", "")).contains("name=\"column\" value=\"total\"", "value=\"header:trace\"");
        assertThat(page("wide", columns)).contains("<bdi>-2.50</bdi>", "Tombstone", "download?column=total");
        List<String> lines = csv("wide", columns);
        assertThat(lines.get(0)).endsWith("key,key_encoding,value_encoding,\"total\",\"header:trace\",\"'=sum\"");
        assertThat(lines.get(1)).endsWith("\"text\",\"-2.50\",\"t-1\",\"'=1+1\"");
        assertThat(lines.get(2)).endsWith("\"null\",\"\",\"\",\"\"");
        assertThat(csv("wide", "column=header:kafka_dlt-original-partition").get(1))
                .endsWith(",\"7\"");
        assertThat(csv("wide", "").get(0)).endsWith("key,key_encoding,value,value_encoding,headers");
        assertThat(page(
                        "wide",
                        IntStream.range(0, 13).mapToObj(i -> "column=c" + i).collect(Collectors.joining("&"))))
                .contains("at most 12 columns", "value=\"c12\" checked");
    }

    @Test
    void aKeyIsLookedUpInEveryPartition() {
        run("", "topic create keyed --partitions 12");
        for (int partition = 0; partition < 12; partition++) {
            run(
                    "{'key':'order-7','value':'v'}\n{'key':'order-70','value':'order-7'}\n{'value':'v'}",
                    "produce keyed --json --partition " + partition);
        }
        assertThat(rows("keyed", "key=order-7")).hasSize(12);
        assertThat(csv("keyed", "key=order-7")).hasSize(1 + 12);
        assertThat(rows("keyed", "key=order-7&partition=1-3")).containsExactly("3-0", "2-0", "1-0");
    }

    @Test
    void aSearchOfManyPartitionsStartsWithTheLikelyOnesAndGoesOnWithAll() {
        run("", "topic create many --partitions 205");
        Partitioner java = new Partitioner(Partitioning.JAVA, 205, 0);
        Partitioner librdkafka = new Partitioner(Partitioning.LIBRDKAFKA, 205, 0);
        String key = IntStream.range(0, 10_000)
                .mapToObj(i -> "k" + i)
                .filter(name ->
                        java.partition(name.getBytes(UTF_8)) == 204 && librdkafka.partition(name.getBytes(UTF_8)) < 200)
                .findFirst()
                .orElseThrow();
        for (int partition : List.of(203, 204)) {
            run("{'key':'" + key + "','value':'v'}", "produce many --json --partition " + partition);
        }

        Await.until("all leaders answer", () -> page("many", "key=" + key).contains("5 partitions left"));
        assertThat(rows("many", "key=" + key)).containsExactly("204-0");
        assertThat(page("many", "key=" + key)).contains("skip=200\">Continue the search");
        assertThat(rows("many", "key=" + key + "&skip=200")).containsExactly("203-0");
    }

    @Test
    void aCsvFileNamesItsEncodingOnceAndKeepsNegativeNumbers() {
        run("", "topic create signed --partitions 2");
        run("{'key':'-7','value':'-2.5'}\n{'key':'-7+1','value':'-'}", "produce signed --json --partition 1");

        List<String> lines = csv("signed", "");
        assertThat(lines.get(0)).startsWith("\uFEFFtopic,");
        assertThat(lines.get(1)).contains("\"-7\",\"text\",\"-2.5\"");
        assertThat(lines.get(2)).contains("\"'-7+1\",\"text\",\"'-\"");
        assertThat(csv("signed", "in=1")).isEqualTo(lines.subList(1, 3));
    }

    @Test
    void aKeyHasAType() {
        run("", "topic create numbers --partitions 12");
        run(
                "{'keyBase64':'" + base64("000000000000002a") + "','value':'number'}\n{'key':'42','value':'text'}",
                "produce numbers --json");

        assertThat(csv("numbers", "key=42&keys=int64"))
                .hasSize(2)
                .last()
                .asString()
                .contains("\"number\"");
        assertThat(csv("numbers", "key=0x000000000000002a"))
                .hasSize(2)
                .last()
                .asString()
                .contains("\"number\"");
        assertThat(csv("numbers", "key=42")).hasSize(2).last().asString().doesNotContain("\"number\"");
        assertThat(page("numbers", "key=x&keys=int64")).contains("is not of type int64");
    }

    @Test
    void aKeyWithASchemaIsLookedUpEverywhere() {
        run("", "topic create framed --partitions 12");
        register("framed-key", "AVRO", "'string'");
        for (String key : List.of("%22ann%22", "%22bob%22")) {
            assertThat(console.submit("/topics/framed/records", "value=1&key=" + key)
                            .statusCode())
                    .isEqualTo(303);
        }
        assertThat(rows("framed", "key=ann")).hasSize(1);
    }

    @Test
    void avroWithoutAnIdIsReadByTheVersionThatFits() {
        run("", "topic create avro --partitions 1");
        register("avro-value", "AVRO", ORDER.formatted(""));
        register("avro-value", "AVRO", ORDER.formatted(", {'name': 'count', 'type': 'int', 'default': 1}"));
        // The first starts with a zero byte, as a schema id does.
        produceBytes("avro", "0008726f7065", "02026e0672756d0e", "ff");
        run("{'note': null, 'item': 'framed', 'count': 2}", "produce avro --encode");
        String query = "valueSubject=avro-value&column=item&column=count&column=note";

        assertThat(csv("avro", query).stream().skip(1).map(line -> line.split(",", 8)[7].replace("\"", "")))
                .containsExactly("decoded,rope,,null", "decoded,rum,7,n", "base64,,,", "decoded,framed,2,null");
        assertThat(page("avro", query))
                .contains(
                        "avro-value, version 1",
                        "avro-value, version 2",
                        "Some records were not decoded",
                        "/0/0?valueSubject=avro-value")
                .doesNotContain("Not encoded");
        assertThat(rows("avro", query + "&field=count%3D7")).containsExactly("0-1");
        assertThat(console.get("/topics/avro/records/0/0/copy?part=value&valueSubject=avro-value")
                        .body())
                .contains("\"item\":\"rope\"");
        assertThat(page("avro", "valueSubject=nothing")).contains("has no subject", "<option value=\"avro-value\">");
    }

    @Test
    void protobufWithoutAnIdIsReadAsThePickedMessage() {
        run("", "topic create proto --partitions 1");
        register(
                "shop",
                "PROTOBUF",
                "syntax = 'proto3'; message Order { string item = 1; } message Refund { int32 in_cents = 2; }");
        produceBytes("proto", "1005", "");

        assertThat(page("proto", "valueSubject=shop")).contains("may be another message", ">Refund</option>");
        String query = "valueSubject=shop&valueMessage=Refund&column=in_cents&column=inCents";
        assertThat(page("proto", query)).doesNotContain("may be another message");
        assertThat(csv("proto", query).get(1)).endsWith("\"5\",\"5\"");
        assertThat(csv("proto", query).get(2)).endsWith("\"0\",\"0\"");
        assertThat(page("proto", "valueSubject=shop&valueMessage=Other")).contains("it has Order, Refund");
    }

    private static String page(String topic, String query) {
        return console.get("/topics/" + topic + "/records?" + query).body();
    }

    /** Returns PARTITION-OFFSET for each row. */
    private static List<String> rows(String topic, String query) {
        return Pattern.compile("<li id=\"r(\\d+-\\d+)\"")
                .matcher(page(topic, query))
                .results()
                .map(row -> row.group(1))
                .toList();
    }

    private static List<String> csv(String topic, String query) {
        return console.get("/topics/" + topic + "/records/download?as=csv&" + query)
                .body()
                .lines()
                .toList();
    }

    private static void register(String subject, String type, String schema) {
        String form = "subject=" + subject + "&type=" + type + "&schema="
                + URLEncoder.encode(schema.replace('\'', '"'), UTF_8);
        assertThat(console.submit("/schemas", form).statusCode()).isEqualTo(303);
    }

    private static void produceBytes(String topic, String... hexValues) {
        for (String hex : hexValues) {
            run("{'valueBase64':'" + base64(hex) + "'}", "produce " + topic + " --json");
        }
    }

    private static String base64(String hex) {
        return Base64.getEncoder().encodeToString(HexFormat.of().parseHex(hex));
    }

    private static void run(String input, String line) {
        ByteArrayOutputStream said = new ByteArrayOutputStream();
        String[] arguments = (line + " -b " + cluster.bootstrap()).split(" ");
        int code =
                Flotilla.run(new ByteArrayInputStream(input.replace('\'', '"').getBytes(UTF_8)), said, said, arguments);
        assertThat(code).as(said.toString(UTF_8)).isZero();
    }
}
