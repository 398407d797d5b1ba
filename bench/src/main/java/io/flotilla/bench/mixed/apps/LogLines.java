package io.flotilla.bench.mixed.apps;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Random;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/** Values cut from a web server's log in JSON, which compresses about tenfold. */
final class LogLines {
    static final int LINE_BYTES = 250;

    private static final int TEXT_BYTES = 2 << 20;
    private static final byte[] TEXT = text();

    private LogLines() {}

    private static byte[] text() {
        Random random = new Random(1);
        StringBuilder text = new StringBuilder();
        while (text.length() < TEXT_BYTES) {
            text.append("{\"level\":\"INFO\",\"service\":\"checkout\",\"host\":\"web-")
                    .append(random.nextInt(20))
                    .append(".example.org\",\"request\":\"")
                    .append(Integer.toHexString(random.nextInt()))
                    .append("\",\"path\":\"/api/v2/items/")
                    .append(random.nextInt(10_000))
                    .append("\",\"status\":200,\"agent\":\"Mozilla/5.0 (X11; Linux x86_64)\"")
                    .append(",\"message\":\"request completed\",\"ms\":")
                    .append(random.nextInt(300))
                    .append("}\n");
        }
        return text.toString().getBytes(UTF_8);
    }

    /** Returns a value of 8 bytes to 1 MiB. It starts with a random number, so that it differs from others. */
    static byte[] value(Random random, int bytes) {
        int from = random.nextInt(TEXT_BYTES - bytes);
        return ByteBuffer.wrap(Arrays.copyOfRange(TEXT, from, from + bytes))
                .putInt(random.nextInt())
                .array();
    }

    /** Returns a batch of so many lines, without a producer id. */
    static MemoryRecords batch(Random random, String codec, int lines) {
        long now = System.currentTimeMillis();
        return MemoryRecords.withRecords(
                Compression.of(codec).build(),
                Stream.generate(() -> new SimpleRecord(now, value(random, LINE_BYTES)))
                        .limit(lines)
                        .toArray(SimpleRecord[]::new));
    }
}
