package io.flotilla.iceberg.rows;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.flotilla.iceberg.parquet.ParquetRows;
import java.util.HexFormat;
import java.util.UUID;
import java.util.regex.Pattern;
import org.apache.iceberg.HasTableOperations;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.io.FileIO;

/**
 * Tells the files that Flotilla wrote for a table from all others, by a mark in their names. Stored tables depend on the
 * mark's form.
 *
 * @param tableMark distinguishes tables that share a location
 * @param topicMark distinguishes copies of one table that different clusters continue
 */
public record OwnFiles(String tableMark, String topicMark) {
    /** The table's property that holds its topic's id. */
    public static final String TOPIC_ID = "flotilla.topic-id";

    /** The names that release 0.4.0 gave its files. Other users of Iceberg's library choose such names too. */
    private static final Pattern UNMARKED = Pattern.compile("00000-0-[0-9a-f-]{36}-\\d{5}\\.parquet$");

    private static final Pattern UUID_END = Pattern.compile("[0-9a-f]{12}(?=(-m\\d+)?\\.avro$)");

    public static OwnFiles of(Table table) {
        return of(((HasTableOperations) table).operations().current());
    }

    public static OwnFiles of(TableMetadata table) {
        return of(table.uuid(), table.property(TOPIC_ID, ""));
    }

    public static OwnFiles of(String tableId, String topicId) {
        return new OwnFiles("flotilla-" + digest(tableId), digest(topicId));
    }

    private static String digest(String id) {
        return HexFormat.of()
                .toHexDigits(UUID.nameUUIDFromBytes(id.getBytes(UTF_8)).getLeastSignificantBits());
    }

    /** Goes before the extension of each new data file. */
    public String mark() {
        return tableMark + "-" + topicMark;
    }

    /** Marks the name of a manifest or manifest list inside its UUID, because table buckets refuse names of another form. */
    public String markManifest(String name) {
        return UUID_END.matcher(name).replaceFirst(digest(mark()).substring(4));
    }

    /** Whether the table's present topic wrote the file. Nothing less proves that a file outside the snapshots is ours. */
    public boolean hasMark(String location) {
        return location.contains(mark() + ".")
                || (UUID_END.matcher(location).find() && markManifest(location).equals(location));
    }

    /** Whether {@link #contains} can be true, judging by the name alone. */
    public boolean mayContain(String location) {
        return location.contains(tableMark) || UNMARKED.matcher(location).find();
    }

    /** Whether Flotilla wrote a file that one of the table's snapshots names. May block to read its footer. */
    public boolean contains(FileIO io, String location) {
        // Iceberg's own writers put the schema among the footer's properties.
        return location.contains(tableMark)
                || (mayContain(location)
                        && ParquetRows.properties(io.newInputFile(location)).isEmpty());
    }
}
