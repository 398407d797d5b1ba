package io.flotilla.broker.objectstore.backup;

import io.flotilla.log.meta.Ids;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.ObjectStoreException;
import io.flotilla.log.remote.Origin;
import io.flotilla.log.remote.format.CorruptObjectException;
import io.flotilla.wire.message.SavedCluster;
import io.flotilla.wire.message.SavedTopic;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.util.Optional;
import java.util.UUID;
import java.util.function.ObjLongConsumer;

/**
 * Saves and reads what a restore needs. Blocks; thread-safe. Reads throw {@link ObjectStoreException}, or {@link
 * CorruptObjectException} for what fails its check.
 */
public final class Backups {
    /** Sorts before the rest of a topic, so that deleting the topic takes it first, and a listing finds it first. */
    static final String TOPIC = "-topic";

    static final String CLUSTER = "-cluster.";

    private final ObjectStore store;
    private final Folders folders;
    private final long supersededMs;

    public Backups(ObjectStore store) {
        this(store, Superseded.NONE);
    }

    /** Prefers the settings and the cluster's state that were {@link Superseded} at a time. */
    public Backups(ObjectStore store, long supersededMs) {
        this.store = store;
        this.folders = new Folders(store);
        this.supersededMs = supersededMs;
    }

    public void saveTopic(FolderWriter writer, String clusterId, UUID topicId, Revision revision, SavedTopic topic)
            throws ObjectStoreException {
        writer.save(store, topicFolder(clusterId, topicId), revision, Folders.encodeMessage(topic));
    }

    /** Makes a topic that is no longer tiered unknown to restores. Returns false if the store refuses that. */
    public boolean forgetTopic(String clusterId, UUID topicId, Revision revision) throws ObjectStoreException {
        try {
            folders.deleteBefore(topicFolder(clusterId, topicId), revision);
            return true;
        } catch (ObjectStoreException e) {
            if (e.isRetriable()) {
                throw e;
            }
            return false;
        }
    }

    public Optional<SavedTopic> topic(String clusterId, UUID topicId) throws IOException {
        return folders.newest(topicFolder(clusterId, topicId), supersededMs, Backups::readTopic);
    }

    static SavedTopic readTopic(ByteBuf in) {
        return SavedTopic.read(in, Folders.VERSION);
    }

    /** Saves a whole manifest once. A leader's {@link ListWriter} replaces it. */
    public void savePartition(Origin origin, Revision revision, SavedPartition partition) throws ObjectStoreException {
        folders.save(manifestFolder(origin), revision, partition::write);
    }

    public boolean hasManifest(Origin origin) throws ObjectStoreException {
        return !store.list(manifestFolder(origin), "").objects().isEmpty();
    }

    /** The newest state of a partition. One that was restored and has not saved since is still at its base. */
    public SavedPartition partition(Origin origin) throws IOException {
        Optional<SavedPartition> saved = folders.newestList(
                manifestFolder(origin),
                (body, older) -> SavedPartition.readWithStableOffset(body).after(older));
        return saved.isPresent() ? saved.get() : base(origin).orElse(SavedPartition.EMPTY);
    }

    /** Saves the state from which all replicas of a restored partition create their logs. It never changes. */
    public void saveBase(Origin origin, SavedPartition base) throws ObjectStoreException {
        folders.save(folder(origin, "base"), Revision.ONLY, base::write);
    }

    public Optional<SavedPartition> base(Origin origin) throws IOException {
        return folders.newest(folder(origin, "base"), SavedPartition::read);
    }

    public void saveCluster(
            FolderWriter writer, String clusterId, UUID backupId, Revision revision, SavedCluster cluster)
            throws ObjectStoreException {
        writer.save(store, clusterFolder(clusterId, backupId), revision, Folders.encodeMessage(cluster));
    }

    /** Reads a cluster's state. Every cluster with a backup id saves that first, so a missing one counts as corrupt. */
    public SavedCluster cluster(String clusterId, UUID backupId) throws IOException {
        String folder = clusterFolder(clusterId, backupId);
        return folders.newest(folder, supersededMs, Backups::readCluster)
                .orElseThrow(() -> new CorruptObjectException(folder, "is missing"));
    }

    /** Passes each intact superseded state with its time, oldest first. */
    public void supersededClusters(String clusterId, UUID backupId, ObjLongConsumer<SavedCluster> reader)
            throws ObjectStoreException {
        for (ObjectStore.Listed object : Listings.current(store, clusterFolder(clusterId, backupId))) {
            try {
                if (object.key().contains(Superseded.PREFIX)) {
                    reader.accept(folders.read(object, Backups::readCluster), Superseded.timeOf(object));
                }
            } catch (CorruptObjectException e) {
                // Only a restore of this state needs the object, and names it.
            }
        }
    }

    static SavedCluster readCluster(ByteBuf in) {
        return SavedCluster.read(in, Folders.VERSION);
    }

    /** The prefix of a topic's saved settings. */
    public static String topicFolder(String clusterId, UUID topicId) {
        return Origin.topicPrefix(clusterId, topicId) + TOPIC + "/";
    }

    /** The prefix of a partition's saved manifest. */
    public static String manifestFolder(Origin origin) {
        return folder(origin, "manifests");
    }

    /** Tells an operator what to do about a folder that is ahead of the cluster. */
    public static String describeNewer(String folder) {
        return "another broker has saved a later revision in " + folder
                + ", which hides this one's. If this lasts, look for a copy of the cluster that uses the same object store";
    }

    private static String folder(Origin origin, String kind) {
        return Origin.topicPrefix(origin.clusterId(), origin.topicId()) + kind + "/" + origin.partition() + "/";
    }

    /** The prefix of a cluster's saved state. */
    public static String clusterFolder(String clusterId, UUID backupId) {
        return Origin.clusterPrefix(clusterId) + CLUSTER + Ids.format(backupId) + "/";
    }
}
