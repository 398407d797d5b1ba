package io.flotilla.iceberg.catalog;

import io.flotilla.iceberg.rows.OwnFiles;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableOperations;
import org.apache.iceberg.encryption.EncryptionManager;
import org.apache.iceberg.io.FileIO;
import org.apache.iceberg.io.LocationProvider;

/**
 * Collects changes to a table in memory, and marks their manifests as Flotilla's. Iceberg's own transaction would, after a conflict, apply
 * the changes to whatever the table has become. Not thread-safe.
 */
final class DraftOperations implements TableOperations {
    private final TableOperations table;
    private TableMetadata draft;

    DraftOperations(TableOperations table) {
        this.table = table;
        this.draft = table.current();
    }

    @Override
    public TableMetadata current() {
        return draft;
    }

    @Override
    public TableMetadata refresh() {
        return draft;
    }

    @Override
    public void commit(TableMetadata base, TableMetadata updated) {
        draft = updated;
    }

    @Override
    public String metadataFileLocation(String name) {
        return table.metadataFileLocation(OwnFiles.of(draft).markManifest(name));
    }

    @Override
    public FileIO io() {
        return table.io();
    }

    @Override
    public EncryptionManager encryption() {
        return table.encryption();
    }

    @Override
    public LocationProvider locationProvider() {
        return table.locationProvider();
    }
}
