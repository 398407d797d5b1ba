package io.flotilla.iceberg.catalog;

import io.flotilla.broker.env.Clock;
import io.flotilla.iceberg.commit.Tables;
import io.flotilla.iceberg.progress.Progress;
import io.flotilla.iceberg.progress.Target;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.apache.iceberg.Table;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.iceberg.exceptions.NoSuchNamespaceException;
import org.apache.iceberg.exceptions.NoSuchTableException;
import org.apache.iceberg.exceptions.NotAuthorizedException;
import org.apache.iceberg.exceptions.RESTException;
import org.apache.iceberg.rest.RESTCatalog;
import org.apache.iceberg.rest.auth.OAuth2Properties;
import org.apache.iceberg.util.EnvironmentUtil;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The user's REST catalog. Connects on first use. Thread-safe; calls block, and throw Iceberg's unchecked exceptions. */
public final class CatalogClient implements Tables, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(CatalogClient.class);

    private static final String HTTP_CLIENT = "http-client.type";
    private static final int MAX_CAUSES = 8;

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
    private final CatalogLogin login;
    private final Clock clock;

    /**
     * Creates a client without connecting.
     *
     * @param properties those of Iceberg's client, such as {@code uri}
     * @param maxMetadataBytes how much of the tables' JSON it parses at once
     * @param clock the cluster's time
     */
    public CatalogClient(Map<String, String> properties, long maxMetadataBytes, Clock clock) {
        this.clock = clock;
        this.limiter = new MetadataLimiter(maxMetadataBytes);
        this.properties.putAll(properties);
        if ("urlconnection".equalsIgnoreCase(properties.get(HTTP_CLIENT))) {
            LOG.warn("Ignoring iceberg.catalog.{}: Flotilla has only the Apache client", HTTP_CLIENT);
            this.properties.remove(HTTP_CLIENT);
        }
        this.login = new CatalogLogin(EnvironmentUtil.resolveAll(properties), clock::nanoTime);
        SharedLoginManager.register(this.properties, login);
    }

    /** Returns the current state of the table {@code namespace.name}, in an object that is the caller's own. */
    public Table load(String table) {
        try {
            RESTCatalog catalog = catalog();
            Table loaded = limiter.call(table, () -> catalog.loadTable(TableIdentifier.parse(table)));
            limiter.setSize(table, TableVersion.metadataBytes(loaded));
            TableLocations.check(loaded);
            return loaded;
        } catch (RESTException e) {
            noteFailure(e);
            if (e instanceof NotAuthorizedException && properties.containsKey(OAuth2Properties.TOKEN)) {
                // Iceberg's client may have exchanged the configured token for one that has expired.
                close(connected.getAndSet(null));
            }
            throw e;
        }
    }

    /** Renews the token after any error of the catalog or its signer, because catalogs refuse tokens with many codes. Never blocks. */
    public void noteFailure(Throwable failure) {
        if (Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(MAX_CAUSES)
                .anyMatch(RESTException.class::isInstance)) {
            login.markRefused();
        }
    }

    @Override
    public Version open(Target target, Progress initial) {
        String name = target.table();
        Table table;
        try {
            table = load(name);
        } catch (NoSuchTableException | NoSuchNamespaceException e) {
            new TableCreation(catalog())
                    .create(TableIdentifier.parse(name), target.settings().partitioning(), initial);
            table = load(name);
        }
        if (StoredProgress.isAbsent(table)) {
            TableCreation.requireFit(table);
            new TableCreation(catalog()).addProperties(load(name));
            // A snapshot, unlike a property, lets only one of two topics claim the table.
            new TableVersion(name, table, initial, limiter, clock).append(List.of(), initial);
            table = load(name);
        }
        return version(name, table);
    }

    /** Prepares a table from {@link #load} for one commit. Throws if its progress is unknown. */
    public TableVersion version(String name, Table table) {
        return new TableVersion(name, table, StoredProgress.read(table), limiter, clock);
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
        SharedLoginManager.unregister(login);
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
