package io.flotilla.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.client.FakeKafka;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.message.ProduceRequest;
import io.flotilla.wire.message.ProduceResponse;
import io.flotilla.wire.record.RecordBatch;
import io.flotilla.wire.record.Records;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code flotilla produce} with files as people save them. */
class ProduceInputTest extends CommandFixture {
    private final List<String> received = new ArrayList<>();

    private int produce(byte[] input, String... options) throws IOException {
        try (FakeKafka kafka = new FakeKafka().topic("t", 1)) {
            kafka.on(ApiKey.PRODUCE, ProduceRequest.class, this::receive);
            List<String> arguments =
                    new ArrayList<>(List.of("produce", "t", "--acks", "1", "-b", "PLAINTEXT://" + kafka.bootstrap()));
            arguments.addAll(List.of(options));
            return Flotilla.run(new ByteArrayInputStream(input), out, err, arguments.toArray(String[]::new));
        }
    }

    private ProduceResponse receive(ProduceRequest request) {
        RecordBatch batch = new RecordBatch()
                .wrap(request.topicData().get(0).partitionData().get(0).records(), 0);
        Records.forEach(
                batch,
                1 << 20,
                record -> received.add(record.keyText() + "=" + record.value().toString(ISO_8859_1)));
        ProduceResponse.Topic topic = ProduceResponse.Topic.builder()
                .partitionResponses(List.of(ProduceResponse.Partition.builder().build()))
                .build();
        return ProduceResponse.builder().responses(List.of(topic)).build();
    }

    @ParameterizedTest
    @ValueSource(strings = {"\uFEFFa:1\nb:2\n", "\uFEFF\r\na:1\r\nb:2", "a:1\nb:2\n\n", "\na:1\n \t\nb:2\r\n\r\n"})
    void aByteOrderMarkAndBlankLinesChangeNothing(String text) throws IOException {
        assertThat(produce(text.getBytes(UTF_8), "-k", ":")).isZero();
        assertThat(received).containsExactly("a=1", "b=2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"{\n  \"id\": 7\n}\n", "\uFEFF[\r\n1\r\n]", "{}\n { \"a\": 1\n}", "[{\"a\":1},\n2,\n3]"})
    void indentedJsonStaysLinesWithOneWarning(String text) throws IOException {
        assertThat(produce(text.getBytes(UTF_8))).isZero();
        assertThat(received).hasSize(3);
        assertThat(err()).containsOnlyOnce("warning: line").contains("--whole");
    }

    @Test
    void linesThatOnlyResembleIndentedJsonGetNoWarning() throws IOException {
        assertThat(produce("{\"a\":\"{\"}\n[INFO] up,\n[cut off\nif (a) {\n \n".getBytes(UTF_8)))
                .isZero();
        assertThat(produce("{\n}\n".getBytes(UTF_8), "--raw")).isZero();
        assertThat(produce("{\n\"value\": \"{\"\n}\n".getBytes(UTF_8), "--json"))
                .isZero();
        assertThat(err()).doesNotContain("warning");
    }

    @Test
    void theWholeInputIsOneRecord() throws IOException {
        assertThat(produce("{\r\n  \"id\": 7\r\n}\n".getBytes(UTF_8), "--whole", "--key", "7"))
                .isZero();
        assertThat(received).containsExactly("7={\r\n  \"id\": 7\r\n}\n");
        assertThat(err()).contains("Wrote 1 record").doesNotContain("warning");
    }

    @Test
    void eachFileIsOneRecordIfAllAreThere(@TempDir Path dir) throws IOException {
        String text = Files.writeString(dir.resolve("a.json"), "{\n}").toString();
        String binary =
                Files.write(dir.resolve("b.bin"), new byte[] {-1, -2, '\r', 0}).toString();

        assertThat(produce(new byte[0], text)).isEqualTo(2);
        assertThat(produce(new byte[0], "--whole", text, text + ".missing")).isEqualTo(1);
        assertThat(err()).contains("a FILE needs --whole", "a.json.missing is not a readable file");
        assertThat(received).isEmpty();

        assertThat(produce(new byte[0], "--whole", text, binary)).isZero();
        assertThat(received).containsExactly("null={\n}", "null=\u00ff\u00fe\r\0");
    }

    @Test
    void aBadFileEndsTheCommandAndIsNamed(@TempDir Path dir) throws IOException {
        String good = Files.writeString(dir.resolve("good"), "7\n").toString();
        String bad = Files.writeString(dir.resolve("bad"), "seven").toString();
        assertThat(produce(new byte[0], "--whole", "--value-type", "int16", good, bad, good))
                .isEqualTo(1);
        assertThat(err())
                .contains("'seven' is not of type int16", "stopped at " + bad + ", after writing 1 of 3 files");
        assertThat(received).containsExactly("null=\0\7");
    }

    @Test
    void withoutKeysABlankLineIsARecord() throws IOException {
        assertThat(produce("a\n\nb\n".getBytes(UTF_8))).isZero();
        assertThat(received).containsExactly("null=a", "null=", "null=b");
    }

    @ParameterizedTest
    @ValueSource(strings = {"\\t", "\t"})
    void aTabSeparatesKeys(String separator) throws IOException {
        assertThat(produce("a\t1\n".getBytes(UTF_8), "-k", separator)).isZero();
        assertThat(received).containsExactly("a=1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"x-UTF-16LE-BOM", "UTF-16", "UTF-16LE", "UTF-16BE", "X-UTF-32LE-BOM", "X-UTF-32BE-BOM"})
    void utf16IsRefusedBeforeAnythingIsWritten(String charset) throws IOException {
        assertThat(produce("a:1\nb:2\n".getBytes(Charset.forName(charset)), "-k", ":"))
                .isEqualTo(1);
        assertThat(err()).contains("UTF-16", "nothing was written", "--raw");
        assertThat(received).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"a:1\rb:2\r", "a:1\rb:2", "a:1\rb:2\r\n", "\uFEFFa:1\r"})
    void linesThatEndWithCrAloneAreRefusedBeforeAnythingIsWritten(String text) throws IOException {
        assertThat(produce(text.getBytes(UTF_8), "-k", ":")).isEqualTo(1);
        assertThat(err()).contains("CR alone", "nothing was written", "--raw");
        assertThat(received).isEmpty();
    }

    @Test
    void aCrOrZerosWithinALineAreData() throws IOException {
        assertThat(produce("\0\0\0\1a\rb\nc\n".getBytes(UTF_8))).isZero();
        assertThat(received).containsExactly("null=\0\0\0\1a\rb", "null=c");
    }

    @ParameterizedTest
    @ValueSource(strings = {"\u00ef\u00bb\u00bfa\r", "\u00ff\u00fea\0", "a\rb"})
    void rawSendsLinesAsTheyAre(String line) throws IOException {
        assertThat(produce((line + "\n").getBytes(ISO_8859_1), "--raw")).isZero();
        assertThat(received).containsExactly("null=" + line);
    }
}
