package io.flotilla.broker.objectstore.backup;

import io.flotilla.log.meta.Ids;
import io.flotilla.log.remote.ObjectLookup;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.ObjectStoreException;
import io.flotilla.log.remote.Origin;
import io.flotilla.wire.message.SavedCut;
import java.io.IOException;
import java.util.Optional;
import java.util.UUID;

/** Saves and reads a cluster's newest cut. Blocks; thread-safe. */
public final class CutFolder {
    private CutFolder() {}

    /** The backup id keeps two clusters of the same id apart. */
    public static String prefix(String clusterId, UUID backupId) {
        return Origin.clusterPrefix(clusterId) + "-cut." + Ids.format(backupId) + "/";
    }

    public static void save(ObjectStore store, FolderWriter writer, String prefix, Revision revision, SavedCut cut)
            throws ObjectStoreException {
        writer.save(store, prefix, revision, Folders.encodeMessage(cut));
    }

    /** Needs format version 10. */
    public static void save(ObjectStore store, FolderWriter writer, String prefix, Revision revision, PackedCut cut)
            throws ObjectStoreException {
        writer.save(store, prefix, revision, cut.encode());
    }

    /** Saves another cluster's cut, unless the folder has it. The cuts of one cluster sort by their time. */
    public static void saveCopy(ObjectStore store, String prefix, SavedCut cut) throws ObjectStoreException {
        String key = prefix + new Revision(0, cut.takenMs());
        if (new ObjectLookup(store).find(key).isEmpty()) {
            new Folders(store).put(key, Folders.encodeMessage(cut));
        }
    }

    /**
     * Returns nothing if the cluster has saved no cut.
     *
     * @throws io.flotilla.log.remote.format.CorruptObjectException if the cut fails its check
     */
    public static Optional<SavedCut> read(ObjectStore store, String prefix) throws IOException {
        return new Folders(store).newest(prefix, in -> PackedCut.read(in).unpack());
    }
}
