package io.flotilla.iceberg.upkeep;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.JsonNode;
import io.flotilla.iceberg.catalog.TableVersion;
import io.flotilla.iceberg.rows.OwnFiles;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Set;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import java.util.zip.GZIPInputStream;
import org.apache.iceberg.ReachableFileUtil;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.io.FileIO;
import org.apache.iceberg.io.FileInfo;
import org.apache.iceberg.io.SupportsPrefixOperations;
import org.apache.iceberg.util.JsonUtil;

/** Deletes the metadata files that have left a table's log, for catalogs that ignore {@code write.metadata.delete-after-commit.enabled}. */
final class MetadataFileSweep {
    private final MaintainedTable table;

    /** By the store's clock. The older files that remain belong to other tables. */
    private long sweptUntilMs;

    MetadataFileSweep(MaintainedTable table) {
        this.table = table;
    }

    void run(TableVersion version) {
        TableMetadata metadata = version.metadata();
        String current = metadata.metadataFileLocation();
        if (current == null
                || !metadata.propertyAsBoolean(TableProperties.METADATA_DELETE_AFTER_COMMIT_ENABLED, false)
                || !(version.table().io() instanceof SupportsPrefixOperations store)) {
            return;
        }
        Set<String> logged = ReachableFileUtil.metadataFileLocations(version.table(), false);
        String directory = current.substring(0, current.lastIndexOf('/') + 1);
        long cutoffMs = list(store, directory)
                .filter(file -> logged.contains(file.location()))
                .mapToLong(FileInfo::createdAtMillis)
                .min()
                .orElse(sweptUntilMs);
        OwnFiles own = OwnFiles.of(metadata);
        list(store, directory)
                .filter(file -> file.createdAtMillis() >= sweptUntilMs && file.createdAtMillis() < cutoffMs)
                .forEach(
                        file -> table.deleteIf(store, file.location(), location -> own.equals(owner(store, location))));
        sweptUntilMs = cutoffMs;
    }

    private static Stream<FileInfo> list(SupportsPrefixOperations store, String directory) {
        return StreamSupport.stream(store.listPrefix(directory).spliterator(), false)
                .filter(file -> file.location().endsWith(".metadata.json"));
    }

    /** Reads no further than it must, because the file also lists all snapshots. */
    private static OwnFiles owner(FileIO io, String location) {
        String tableId = "";
        String topicId = "";
        try (InputStream in = io.newInputFile(location).newStream();
                JsonParser json = JsonUtil.mapper()
                        .createParser(location.endsWith(".gz.metadata.json") ? new GZIPInputStream(in) : in)) {
            json.nextToken();
            String field;
            while ((tableId.isEmpty() || topicId.isEmpty()) && (field = json.nextFieldName()) != null) {
                json.nextToken();
                switch (field) {
                    case "table-uuid" -> tableId = json.getText();
                    case "properties" ->
                        topicId = json.<JsonNode>readValueAsTree()
                                .path(OwnFiles.TOPIC_ID)
                                .asText();
                    default -> json.skipChildren();
                }
            }
            return OwnFiles.of(tableId, topicId);
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot read " + location, e);
        }
    }
}
