package io.flotilla.bench.load.clients;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Records that compress like an application's events: JSON with repeated field names and random values. */
@NullMarked
public final class Payloads {
    public static final int BYTES = 1024;

    /** Far more than one batch holds, so that a codec rarely meets a whole record twice. */
    private static final int COUNT = 20_000;

    private static final List<String> STATES = List.of("created", "paid", "packed", "shipped", "returned");

    private Payloads() {}

    /** Writes the same records on every call, one on each line, and returns the file. */
    static Path write(Path directory) throws IOException {
        Random random = new Random(1);
        List<String> lines = Stream.generate(() -> order(random)).limit(COUNT).toList();
        return Files.write(directory.resolve("payloads.jsonl"), lines);
    }

    private static String order(Random random) {
        StringBuilder json = new StringBuilder("{\"order\":\"")
                .append(new UUID(random.nextLong(), random.nextLong()))
                .append("\",\"customer\":")
                .append(random.nextInt(10_000_000))
                .append(",\"items\":[");
        while (json.length() < BYTES) {
            json.append("{\"sku\":\"SKU-")
                    .append(random.nextInt(1_000_000))
                    .append("\",\"quantity\":")
                    .append(1 + random.nextInt(9))
                    .append(",\"price_cents\":")
                    .append(random.nextInt(50_000))
                    .append(",\"state\":\"")
                    .append(STATES.get(random.nextInt(STATES.size())))
                    .append("\"},");
        }
        return json.substring(0, BYTES);
    }
}
