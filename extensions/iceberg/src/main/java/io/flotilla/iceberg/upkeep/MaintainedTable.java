package io.flotilla.iceberg.upkeep;

import io.flotilla.iceberg.catalog.CatalogClient;
import io.flotilla.iceberg.catalog.TableVersion;
import io.flotilla.iceberg.commit.CommitLock;
import io.flotilla.iceberg.progress.Target;
import java.util.concurrent.CancellationException;
import java.util.function.Predicate;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.exceptions.NoSuchNamespaceException;
import org.apache.iceberg.exceptions.NoSuchTableException;
import org.apache.iceberg.exceptions.NotFoundException;
import org.apache.iceberg.io.FileIO;
import org.apache.iceberg.util.PropertyUtil;

/** Upkeep's only way to load and change a table. Methods block, and throw {@link CancellationException} if the table gets no upkeep. */
final class MaintainedTable {
    private static final int MAX_CONFLICTS = 3;

    private final Target target;
    private final CatalogClient catalog;
    private final CommitLock lock;
    private volatile boolean stopped;

    MaintainedTable(Target target, CatalogClient catalog, CommitLock lock) {
        this.target = target;
        this.catalog = catalog;
        this.lock = lock;
    }

    String name() {
        return target.table();
    }

    TableVersion load() {
        checkRunning();
        Table table;
        try {
            table = catalog.load(name());
        } catch (NoSuchTableException | NoSuchNamespaceException e) {
            throw new CancellationException("The committer has yet to create the table");
        }
        if (table.currentSnapshot() == null || !isOn(table)) {
            throw new CancellationException();
        }
        TableVersion version = catalog.version(name(), table);
        if (!version.progress().topicId().equals(target.topicId())) {
            throw new CancellationException();
        }
        if (!PropertyUtil.propertyAsBoolean(table.properties(), TableProperties.GC_ENABLED, true)) {
            throw new IllegalStateException("The table has gc.enabled=false, which forbids deleting its files."
                    + " Set iceberg.upkeep=off, or remove that property if no other table shares the files");
        }
        return version;
    }

    private boolean isOn(Table table) {
        return switch (target.settings().upkeep()) {
            case ON -> true;
            case OFF -> false;
            case AUTO -> PropertyUtil.propertyAsBoolean(table.properties(), "flotilla.upkeep", false);
        };
    }

    /**
     * Applies a change to the newest version, and returns that version as it was before.
     *
     * @param change returns false after a conflict
     */
    TableMetadata commit(Predicate<TableVersion> change) {
        return lock.call(() -> {
            for (int conflicts = 0; conflicts < MAX_CONFLICTS; conflicts++) {
                TableVersion version = load();
                TableMetadata before = version.metadata();
                if (change.test(version)) {
                    return before;
                }
            }
            throw new IllegalStateException("The catalog refused " + MAX_CONFLICTS
                    + " commits in a row, because another writer changed the table");
        });
    }

    /** Deletes a file if it passes a test, which may read it. */
    void deleteIf(FileIO io, String location, Predicate<String> test) {
        checkRunning();
        try {
            if (test.test(location)) {
                io.deleteFile(location);
            }
        } catch (NotFoundException e) {
            // The catalog or another committer was faster.
        }
    }

    void delete(FileIO io, String location) {
        deleteIf(io, location, any -> true);
    }

    void stop() {
        stopped = true;
    }

    void checkRunning() {
        if (stopped) {
            throw new CancellationException();
        }
    }
}
