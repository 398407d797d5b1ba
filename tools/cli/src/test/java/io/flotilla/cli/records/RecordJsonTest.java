package io.flotilla.cli.records;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.client.TopicPartition;
import io.flotilla.client.records.NewRecord;
import io.flotilla.client.records.Outcome;
import io.flotilla.wire.record.Record;
import io.flotilla.wire.record.RecordHeader;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RecordJsonTest {
    @Test
    void anyBytesSurviveWritingAndReading() throws IOException {
        Random random = new Random(1);
        for (int i = 0; i < 500; i++) {
            byte[] key = new byte[random.nextInt(4)];
            random.nextBytes(key);
            byte[] value = ("\"zürich\"\\\n" + (char) i).getBytes(UTF_8);
            List<RecordHeader> headers =
                    List.of(new RecordHeader("h", Unpooled.wrappedBuffer(key)), new RecordHeader("h", null));
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            RecordJson.write(
                    new TopicPartition("t", 3),
                    new Record(7, i, Unpooled.wrappedBuffer(key), Unpooled.wrappedBuffer(value), headers),
                    Outcome.COMMITTED,
                    null,
                    false,
                    out);

            NewRecord read = RecordJson.read(out.toByteArray(), Set.of(), Map.of());

            assertThat(out.toString(UTF_8)).hasLineCount(1);
            assertThat(read.key()).isEqualTo(key);
            assertThat(read.value()).isEqualTo(value);
            assertThat(read.headers()).isEqualTo(headers);
            assertThat(read.partition()).isEqualTo(3);
            assertThat(read.timestamp()).isEqualTo(i);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"value": {"a": [1.50, "ü"]}, "key": "k"} | {"a": [1.50, "ü"]}
            {"value":[]}                              | []
            {"value": 1.50}                           | 1.50
            """)
    void aValueThatIsNotAStringStaysAsWritten(String line, String value) {
        assertThat(RecordJson.read(line.getBytes(UTF_8), Set.of(), Map.of()).value())
                .isEqualTo(value.getBytes(UTF_8));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            [1]                              | expected an object
            {"key": "k"}                     | it has no value
            {"valeu": "v"}                   | unknown field 'valeu'
            {"value": 1, "transaction": "open"} | not known to be committed
            {"value": 1, "value": 2}         | Duplicate field
            {"value": 1} {"value": 2}        | one object on each line
            {"value": 1                      | end-of-input
            {"valueBase64": "!!"}            | base64
            {"value": 1, "partition": "one"} | partition must be a whole number
            {"value": 1, "headers": 12}      | headers must be an array
            {"value": 1, "headers": [{}]}    | headers must be an array
            """)
    void saysWhatIsWrongWithALine(String line, String message) {
        assertThatThrownBy(() -> RecordJson.read(line.getBytes(UTF_8), Set.of(), Map.of()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(message);
    }
}
