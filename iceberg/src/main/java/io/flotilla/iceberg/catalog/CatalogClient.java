package io.flotilla.iceberg.catalog;

import io.flotilla.iceberg.commit.Tables;
import io.flotilla.iceberg.progress.Progress;
import io.flotilla.iceberg.rows.TableLayout;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.catalog.Namespace;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.iceberg.exceptions.AlreadyExistsException;
import org.apache.iceberg.exceptions.NoSuchNamespaceException;
import org.apache.iceberg.exceptions.NoSuchTableException;
import org.apache.iceberg.exceptions.NotAuthorizedException;
import org.apache.iceberg.rest.RESTCatalog;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The user's REST catalog. Connects on first use. Thread-safe; calls block, and throw Iceberg's unchecked exceptions. */
public final class CatalogClient implements Tables, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(CatalogClient.class);

    private static final Map<String, String> DEFAULTS = Map.of(
            // Iceberg's default needs Hadoop.
            "io-impl", "org.apache.iceberg.aws.s3.S3FileIO",
            "rest.client.connection-timeout-ms", "10000",
            "rest.client.socket-timeout-ms", "30000",
            // The next round retries, and meanwhile the status shows the cause.
            "rest.client.max-retries", "1",
            "rest-metrics-reporting-enabled", "false",
            // A table's metadata grows with its snapshots, and the memory plan does not count it.
            "rest-table-cache.max-entries", "0");

    private final Map<String, String> properties = new HashMap<>(DEFAULTS);
    private final AtomicReference<@Nullable RESTCatalog> connected = new AtomicReference<>();
    private final MetadataLimiter limiter;

    /**
     * Creates a client without connecting.
     *
     * @param properties those of Iceberg's client, such as {@code uri}
     * @param maxMetadataBytes how much of the tables' JSON it parses at once
     */
    public CatalogClient(Map<String, String> properties, long maxMetadataBytes) {
        this.limiter = new MetadataLimiter(maxMetadataBytes);
        this.properties.putAll(properties);
    }

    /** Returns the current state of the table {@code namespace.name}, in an object that is the caller's own. */
    public Table load(String table) {
        try {
            RESTCatalog catalog = catalog();
            Table loaded = limiter.call(table, () -> catalog.loadTable(TableIdentifier.parse(table)));
            limiter.setSize(table, TableVersion.metadataBytes(loaded));
            return loaded;
        } catch (NotAuthorizedException e) {
            // Iceberg's client stops refreshing its token after an outage of the issuer. A new client logs in again.
            close();
            throw e;
        }
    }

    @Override
    public Version open(String name, Progress initial) {
        Table table;
        try {
            table = load(name);
        } catch (NoSuchTableException | NoSuchNamespaceException e) {
            table = create(TableIdentifier.parse(name), initial);
        }
        return version(name, table);
    }

    /** Prepares a table from {@link #load} for one commit. Throws if its progress is unknown. */
    public TableVersion version(String name, Table table) {
        return new TableVersion(name, table, StoredProgress.read(table), limiter);
    }

    private Table create(TableIdentifier name, Progress initial) {
        createIfMissing(name.namespace());
        Table table = catalog()
                .buildTable(name, TableLayout.schema())
                .withPartitionSpec(TableLayout.spec())
                .withProperties(TableLayout.properties())
                // Each commit writes a metadata file that lists all snapshots.
                .withProperty(TableProperties.METADATA_DELETE_AFTER_COMMIT_ENABLED, "true")
                .withProperties(StoredProgress.properties(initial, 0))
                .create();
        LOG.info("Created table {} at {}", name, table.location());
        return table;
    }

    private void createIfMissing(Namespace namespace) {
        try {
            if (!catalog().namespaceExists(namespace)) {
                catalog().createNamespace(namespace);
            }
        } catch (AlreadyExistsException e) {
            LOG.debug("Another committer created namespace {}", namespace);
        }
    }

    private RESTCatalog catalog() {
        RESTCatalog catalog = connected.get();
        if (catalog != null) {
            return catalog;
        }
        RESTCatalog fresh = new RESTCatalog();
        try {
            fresh.initialize("catalog", properties);
        } catch (RuntimeException e) {
            close(fresh);
            throw e;
        }
        RESTCatalog earlier = connected.compareAndExchange(null, fresh);
        if (earlier == null) {
            return fresh;
        }
        close(fresh);
        return earlier;
    }

    /** Closes the connections, which fails the calls in progress. */
    @Override
    public void close() {
        close(connected.getAndSet(null));
    }

    private static void close(@Nullable RESTCatalog catalog) {
        try {
            if (catalog != null) {
                catalog.close();
            }
        } catch (IOException e) {
            LOG.debug("Could not close the catalog's client", e);
        }
    }
}
