package io.flotilla.iceberg.catalog;

import io.flotilla.broker.config.iceberg.IcebergTopic.Partitioning;
import io.flotilla.iceberg.progress.Progress;
import io.flotilla.iceberg.rows.TableLayout;
import java.util.HashMap;
import java.util.Map;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.SnapshotSummary;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.TableUtil;
import org.apache.iceberg.UpdateProperties;
import org.apache.iceberg.catalog.Catalog.TableBuilder;
import org.apache.iceberg.catalog.Namespace;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.iceberg.exceptions.AlreadyExistsException;
import org.apache.iceberg.exceptions.BadRequestException;
import org.apache.iceberg.rest.RESTCatalog;
import org.apache.iceberg.util.LocationUtil;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates a topic's table by its catalog's rules, or prepares one that the user created. Calls block. */
final class TableCreation {
    private static final Logger LOG = LoggerFactory.getLogger(TableCreation.class);

    private final RESTCatalog catalog;
    private final boolean glue;
    private final boolean s3Tables;

    TableCreation(RESTCatalog catalog) {
        this.catalog = catalog;
        String service = catalog.properties().getOrDefault("rest.signing-name", "");
        this.glue = service.equals("glue");
        this.s3Tables = service.equals("s3tables")
                || catalog.properties().getOrDefault("warehouse", "").contains("s3tablescatalog/");
    }

    void create(TableIdentifier name, Partitioning partitioning, Progress initial) {
        createIfMissing(name.namespace());
        // Glue, through which AWS's engines also read S3 Tables, cannot partition by a nested field.
        PartitionSpec spec = TableLayout.spec(
                partitioning == Partitioning.AUTO && (glue || s3Tables) ? Partitioning.DAY : partitioning);
        TableBuilder builder = catalog.buildTable(name, spec.schema())
                .withPartitionSpec(spec)
                .withProperties(properties())
                .withProperties(StoredProgress.properties(initial, 0));
        Table table;
        try {
            table = builder.create();
        } catch (BadRequestException refusal) {
            // Glue needs a location, whereas some catalogs refuse any but their own.
            table = builder.withLocation(locationInNamespace(name, refusal)).create();
        }
        LOG.info("Created table {} at {}", name, table.location());
    }

    private String locationInNamespace(TableIdentifier name, BadRequestException refusal) {
        String parent = catalog.loadNamespaceMetadata(name.namespace()).get("location");
        if (parent == null || parent.isEmpty()) {
            throw new IllegalStateException(
                    "The catalog refuses to create the table. If it needs a location, give the namespace "
                            + name.namespace() + " one, or create the table yourself",
                    refusal);
        }
        return LocationUtil.stripTrailingSlash(parent) + "/" + name.name();
    }

    private void createIfMissing(Namespace namespace) {
        try {
            if (!catalog.namespaceExists(namespace)) {
                catalog.createNamespace(namespace);
            }
        } catch (AlreadyExistsException e) {
            LOG.debug("Another committer created namespace {}", namespace);
        }
    }

    /** Throws {@link IllegalStateException} with advice, unless an export can start in this table without progress. */
    static void requireFit(Table table) {
        Snapshot current = table.currentSnapshot();
        if (current != null
                && (current.summary() == null
                        || !"0".equals(current.summary().get(SnapshotSummary.TOTAL_RECORDS_PROP)))) {
            throw new IllegalStateException(
                    "The table has rows, but no flotilla.* properties that say from which records."
                            + " Set iceberg.table to an empty table or a new name");
        }
        if (TableUtil.formatVersion(table) < 2) {
            throw new IllegalStateException(
                    "The table has Iceberg's format version 1. Set its property format-version to 2");
        }
        TableLayout.checkUserCreated(table);
    }

    /** Gives a user's table those properties of a new table that it lacks. */
    void addProperties(Table table) {
        Map<String, String> missing = properties();
        missing.keySet().removeAll(table.properties().keySet());
        missing.remove(TableProperties.FORMAT_VERSION);
        UpdateProperties update = table.updateProperties();
        missing.forEach(update::set);
        update.commit();
    }

    private Map<String, String> properties() {
        Map<String, String> properties = new HashMap<>(TableLayout.properties());
        // Each commit writes a metadata file that lists all snapshots.
        properties.put(TableProperties.METADATA_DELETE_AFTER_COMMIT_ENABLED, "true");
        if (s3Tables) {
            // It does its own upkeep, and hides a table with an upper-case column from Athena.
            properties.put(TableLayout.LOWER_CASE_COLUMNS, "true");
        } else {
            properties.put("flotilla.upkeep", "true");
        }
        return properties;
    }
}
