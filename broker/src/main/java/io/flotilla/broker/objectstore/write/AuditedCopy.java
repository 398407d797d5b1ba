package io.flotilla.broker.objectstore.write;

import io.flotilla.broker.objectstore.backup.BackupMode;
import io.flotilla.broker.objectstore.generation.Generations;
import io.flotilla.log.remote.RemoteObject;
import java.util.List;
import java.util.Optional;

/** What an audit sees of a partition's copy. After a loss, {@link CopyUploads} uploads a new generation or saves the list again. */
record AuditedCopy(Leadership leader, PartitionCopy copy) implements PartitionAudit.Subject {
    @Override
    public boolean isSaved() {
        return copy.mode() == BackupMode.COPIED && copy.saved().exists();
    }

    @Override
    public List<RemoteObject> objectsFrom(long offset) {
        return copy.saved().generation().from(offset).objects();
    }

    @Override
    public String key(RemoteObject object) {
        return object.copyKey();
    }

    @Override
    public Optional<String> listFolder() {
        return copy.isListLost ? Optional.empty() : Optional.of(Generations.folder(leader.origin()));
    }

    @Override
    public void listLost() {
        copy.listLost();
    }

    @Override
    public List<RemoteObject> checked(List<RemoteObject> objects, List<RemoteObject> missing) {
        if (missing.isEmpty()) {
            return missing;
        }
        boolean isKnown = hasLosses();
        copy.missingKey = missing.getLast().copyKey();
        if (isKnown) {
            return List.of();
        }
        // The round in progress may build on lost objects.
        copy.draft = null;
        return missing;
    }

    @Override
    public boolean hasLosses() {
        return copy.missingKey != null;
    }
}
