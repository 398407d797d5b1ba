package io.flotilla.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.LongSerializer;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code produce} and {@code consume} with the types of Kafka's serializers. */
@Tag("ci")
class RecordTypesTest {
    private static ConsoleFixture fixture;

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    @BeforeAll
    static void start(@TempDir Path dir) throws Exception {
        fixture = new ConsoleFixture(dir, false);
    }

    @AfterAll
    static void stop() {
        fixture.close();
    }

    private int run(String input, String command) {
        out.reset();
        err.reset();
        String[] arguments = (command + " -b " + fixture.bootstrap()).split(" ", -1);
        return Flotilla.run(new ByteArrayInputStream(input.getBytes(UTF_8)), out, err, arguments);
    }

    private void produce(String input, String arguments) {
        assertThat(run(input, "produce " + arguments)).as(this::err).isZero();
    }

    private String consume(String arguments) {
        assertThat(run("", "consume --from-beginning -e " + arguments))
                .as(this::err)
                .isZero();
        return out.toString(UTF_8);
    }

    private String err() {
        return err.toString(UTF_8);
    }

    static Stream<Object> values() {
        return Stream.of("Zoë", (short) -2, 42, Long.MIN_VALUE, 0.1f, Double.NaN, true, new UUID(10, 11));
    }

    @ParameterizedTest
    @MethodSource("values")
    @SuppressWarnings("unchecked")
    <T> void writesTheSerializersBytesAndReadsAndCopiesThem(T value) {
        String type = value.getClass().getSimpleName();
        String types = " --key-type " + type + " --value-type " + type;
        String hex = HexFormat.of()
                .formatHex(Serdes.serdeFrom((Class<T>) value.getClass())
                        .serializer()
                        .serialize("t", value));
        run("", "topic create " + type + " -p 1");

        produce(value + "=" + value + "\n", type + " -k =" + types);
        assertThat(consume(type + " -f %k=%s" + types)).isEqualTo(value + "=" + value);
        produce(consume(type + " --json" + types), type + " --json");

        assertThat(err()).doesNotContain("warning");
        assertThat(consume(type + " -f %k=%s; --key-type hex --value-type hex"))
                .isEqualTo((hex + "=" + hex + ";").repeat(2));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aTombstoneReachesANumericKeyAndATextKeyGetsAWarning(int partitions) throws Exception {
        String topic = "customers-" + partitions;
        run("", "topic create " + topic + " -p " + partitions);
        try (KafkaProducer<Long, String> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", fixture.bootstrap()), new LongSerializer(), new StringSerializer())) {
            for (long key = 30; key < 50; key++) {
                producer.send(new ProducerRecord<>(topic, key, "customer")).get();
            }
        }

        produce("42:\n", topic + " -k : -Z --key-type long");
        assertThat(err()).doesNotContain("warning");
        assertThat(consume(topic + " --key-type int64 --search 42 -f %p:%k=%s;"))
                .matches("(\\d):42=customer;\\1:42=;");

        assertThat(run("42:\n", "produce " + topic + " -k : -Z")).isOne();
        assertThat(err()).contains("line 1: key '42' is text", "use --key-type int64");
        produce("42:\n43:\n", topic + " -k : -Z --key-type string");
        assertThat(err()).containsOnlyOnce("warning").contains("key '42' is text", "use --key-type int64");

        assertThat(consume(topic + " --key-type int64 -f %k;")).contains("0x3432;");
        assertThat(err()).contains("cannot decode the key", "int64 takes 8 bytes, not 2");
    }

    @Test
    void theOptionsGiveJsonItsTypesButLeaveBase64() {
        run("", "topic create json -p 1");
        produce(
                "{\"key\": 1, \"value\": \"2\"}\n{\"keyBase64\": \"AAM=\", \"value\": null}\n",
                "json --json --key-type int16 --value-type int16");
        assertThat(consume("json -f %k=%s; --key-type hex --value-type hex")).isEqualTo("0001=0002;0003=;");
    }

    @Test
    void textOfAnotherTypeIsRefusedBeforeATopicIsCreated() {
        assertThat(run("1.5\n", "produce absent --value-type int32")).isEqualTo(1);
        assertThat(err())
                .contains("line 1: the value '1.5' is not of type int32")
                .doesNotContain("Created");
        assertThat(run("", "produce absent --value-type int8")).isEqualTo(2);
        assertThat(err()).contains("int16, int32, int64");
        assertThat(run("", "produce absent --key-type int64")).isEqualTo(2);
    }
}
