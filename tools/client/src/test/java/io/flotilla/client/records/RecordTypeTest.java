package io.flotilla.client.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RecordTypeTest {
    @Test
    void readsAndWritesTheBytesOfKafkasSerializers() {
        assertSame("string", Serdes.String(), List.of("", " Zoë 🚢 "));
        assertSame("short", Serdes.Short(), List.of(Short.MIN_VALUE, (short) 42, Short.MAX_VALUE));
        assertSame("Integer", Serdes.Integer(), List.of(Integer.MIN_VALUE, 0, Integer.MAX_VALUE));
        assertSame("long", Serdes.Long(), List.of(Long.MIN_VALUE, 42L, Long.MAX_VALUE));
        assertSame("float", Serdes.Float(), List.of(-0f, 0.1f, Float.MAX_VALUE, Float.NaN, Float.NEGATIVE_INFINITY));
        assertSame("double", Serdes.Double(), List.of(0.1, Double.MIN_VALUE, Double.NaN, Double.POSITIVE_INFINITY));
        assertSame("boolean", Serdes.Boolean(), List.of(true, false));
        assertSame("uuid", Serdes.UUID(), List.of(new UUID(0, 0), new UUID(-2, 0xabcdef)));
    }

    private static <T> void assertSame(String name, Serde<T> serde, List<T> values) {
        RecordType type = RecordType.named(name).orElseThrow();
        for (T value : values) {
            byte[] bytes = serde.serializer().serialize("t", value);
            assertThat(type.encode(value.toString())).as("%s %s", name, value).isEqualTo(bytes);
            assertThat(type.decode(bytes)).contains(value.toString());
        }
    }

    @ParameterizedTest
    @CsvSource({
        "INT64, ' +42 ', 42",
        "DOUBLE, .5E1, 5.0",
        "FLOAT, -0.e-99, -0.0",
        "BOOLEAN, TRUE, true",
        "HEX, 0x00 FF, 00ff",
        "UUID, 123E4567-E89B-12D3-A456-426614174000, 123e4567-e89b-12d3-a456-426614174000"
    })
    void takesOtherSpellings(RecordType type, String typed, String usual) {
        assertThat(type.decode(type.encode(typed))).contains(usual);
    }

    @ParameterizedTest
    @CsvSource({
        "INT16, 32768",
        "INT32, 1.5",
        "INT64, ''",
        "FLOAT, 1e39",
        "DOUBLE, 1e309",
        "DOUBLE, 5d",
        "DOUBLE, 0x1p3",
        "DOUBLE, 1e-400",
        "FLOAT, 5F",
        "FLOAT, 1e-46",
        "INT64, 5L",
        "HEX, 1 2",
        "BOOLEAN, yes",
        "UUID, 1-1-1-1-1",
        "HEX, abc"
    })
    void refusesTextOfAnotherType(RecordType type, String text) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> type.encode(text))
                .withMessageStartingWith("'" + text + "' is not of type " + type + ", which takes ");
    }

    @ParameterizedTest
    @CsvSource({"INT64, 3432", "INT16, ''", "BOOLEAN, 02", "STRING, ff", "UUID, 00"})
    void doesNotDecodeBytesOfAnotherType(RecordType type, String hex) {
        assertThat(type.decode(HexFormat.of().parseHex(hex))).isEmpty();
    }
}
