package io.flotilla.iceberg.catalog;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import io.flotilla.fuzz.Fuzz;
import io.flotilla.iceberg.progress.Progress;
import io.flotilla.iceberg.rows.TableLayout;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.iceberg.BaseTable;
import org.apache.iceberg.StaticTableOperations;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.inmemory.InMemoryFileIO;

/** A table's stored progress is refused with advice, or survives a round trip. */
public final class StoredProgressFuzzer {
    private static final TableMetadata EMPTY =
            TableMetadata.newTableMetadata(TableLayout.schema(), TableLayout.spec(), "memory://fuzz", Map.of());

    private StoredProgressFuzzer() {}

    /** An input has a line {@code NAME=VALUE} for each of the table's properties. */
    public static List<byte[]> seeds() {
        Progress progress = new Progress(
                new UUID(1, 2), List.of(Progress.LOG_START, 0L, Long.MAX_VALUE), List.of(-1, 0, 7), 3, 4, 5, 6);
        Map<String, String> stored = new HashMap<>(StoredProgress.properties(progress, 0));
        stored.putAll(StoredProgress.summary(progress));
        return List.of(stored.entrySet().stream()
                .map(Object::toString)
                .collect(joining("\n"))
                .getBytes(UTF_8));
    }

    public static void fuzzerTestOneInput(byte[] input) {
        Map<String, String> properties = new HashMap<>();
        new String(input, UTF_8)
                .lines()
                .map(line -> line.split("=", 2))
                .filter(parts -> parts.length == 2 && parts[0].startsWith("flotilla."))
                .forEach(parts -> properties.put(parts[0], parts[1]));
        Progress progress;
        try {
            progress = read(properties);
        } catch (IllegalStateException refused) {
            Fuzz.check(String.valueOf(refused.getMessage()).contains("Set iceberg.table"), "the refusal has no advice");
            return;
        }
        properties.putAll(StoredProgress.summary(progress));
        Fuzz.check(read(properties).equals(progress), "a round trip changes the progress");
    }

    private static Progress read(Map<String, String> properties) {
        TableMetadata metadata =
                TableMetadata.buildFrom(EMPTY).setProperties(properties).build();
        return StoredProgress.read(
                new BaseTable(new StaticTableOperations(metadata, new InMemoryFileIO(), null), "fuzz"));
    }
}
