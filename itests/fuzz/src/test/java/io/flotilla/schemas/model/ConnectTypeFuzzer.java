package io.flotilla.schemas.model;

import io.flotilla.fuzz.Fuzz;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A value of one of Connect's logical types converts, or throws only what a reader handles. Timestamps survive printing. */
public final class ConnectTypeFuzzer {
    private ConnectTypeFuzzer() {}

    /** An input has four lines: the type's name, its scale, its precision and a value. */
    public static List<byte[]> seeds() {
        return Stream.of(
                        "io.debezium.time.ZonedTimestamp\n\n\n2020-02-29 10:11:12,5 +01:00[Europe/Paris]",
                        "io.debezium.time.IsoDate\n\n\n2020-02-29Z",
                        "io.debezium.time.MicroTime\n\n\n1",
                        "io.debezium.time.NanoTimestamp\n\n\n1",
                        "io.debezium.time.Date\n\n\n",
                        ConnectType.DECIMAL + "\n2\n10\nAQI=")
                .map(seed -> seed.getBytes(StandardCharsets.ISO_8859_1))
                .toList();
    }

    public static void fuzzerTestOneInput(byte[] input) {
        String[] lines = new String(input, StandardCharsets.ISO_8859_1).split("\n", 4);
        if (lines.length == 4) {
            ConnectType type =
                    new ConnectType(lines[0], Map.of("scale", lines[1], "connect.decimal.precision", lines[2]));
            byte[] value = lines[3].getBytes(StandardCharsets.ISO_8859_1);
            convert(type, DataType.Scalar.STRING, lines[3]);
            convert(type, DataType.Scalar.BYTES, ByteBuffer.wrap(value));
            convert(
                    type,
                    DataType.Scalar.LONG,
                    ByteBuffer.wrap(Arrays.copyOf(value, Long.BYTES)).getLong());
        }
    }

    private static void convert(ConnectType type, DataType plain, Object value) {
        ConnectType.Meaning meaning = type.meaning(plain);
        long micros;
        try {
            if (meaning == null || !(meaning.conversion().apply(value) instanceof Timestamp time)) {
                return;
            }
            micros = time.micros();
        } catch (DateTimeException | ArithmeticException | IllegalArgumentException refused) {
            return;
        }
        String printed = Instant.EPOCH.plus(micros, ChronoUnit.MICROS).toString();
        Fuzz.check(Timestamp.parse(printed).micros() == micros, "the timestamp changed in a round trip");
    }
}
