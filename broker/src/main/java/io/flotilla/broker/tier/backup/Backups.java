package io.flotilla.broker.tier.backup;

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

/**
 * Saves and reads what a restore needs. Blocks; thread-safe. Reads throw {@link ObjectStoreException}, or {@link
 * CorruptObjectException} for what fails its check.
 */
public final class Backups {
    /** Sorts before the rest of a topic, so that deleting the topic takes it first, and a listing finds it first. */
    static final String TOPIC = "-topic";

    static final String CLUSTER = "-cluster.";

    private final Folders folders;

    public Backups(ObjectStore store) {
        this.folders = new Folders(store);
    }

    public void saveTopic(String clusterId, UUID topicId, Revision revision, SavedTopic topic)
            throws ObjectStoreException {
        folders.save(topicFolder(clusterId, topicId), revision, out -> topic.write(out, Folders.VERSION));
    }

    /** Makes a topic that is no longer tiered unknown to restores. */
    public void forgetTopic(String clusterId, UUID topicId, Revision revision) throws ObjectStoreException {
        folders.deleteBefore(topicFolder(clusterId, topicId), revision);
    }

    public Optional<SavedTopic> topic(String clusterId, UUID topicId) throws IOException {
        return folders.newest(topicFolder(clusterId, topicId), Backups::readTopic);
    }

    static SavedTopic readTopic(ByteBuf in) {
        return SavedTopic.read(in, Folders.VERSION);
    }

    /** Returns false if the store has a later revision, which restores take instead. */
    public boolean savePartition(Origin origin, Revision revision, SavedPartition partition)
            throws ObjectStoreException {
        return folders.save(manifestFolder(origin), revision, partition::write);
    }

    public boolean hasManifest(Origin origin) throws ObjectStoreException {
        return !folders.listAll(manifestFolder(origin)).isEmpty();
    }

    /** The newest state of a partition. One that was restored and has not saved since is still at its base. */
    public SavedPartition partition(Origin origin) throws IOException {
        Optional<SavedPartition> saved = folders.newest(manifestFolder(origin), SavedPartition::read);
        return saved.isPresent() ? saved.get() : base(origin).orElse(SavedPartition.EMPTY);
    }

    /** Saves the state from which all replicas of a restored partition create their logs. It never changes. */
    public void saveBase(Origin origin, SavedPartition base) throws ObjectStoreException {
        folders.save(folder(origin, "base"), Revision.ONLY, base::write);
    }

    public Optional<SavedPartition> base(Origin origin) throws IOException {
        return folders.newest(folder(origin, "base"), SavedPartition::read);
    }

    public void saveCluster(String clusterId, UUID backupId, Revision revision, SavedCluster cluster)
            throws ObjectStoreException {
        folders.save(clusterFolder(clusterId, backupId), revision, out -> cluster.write(out, Folders.VERSION));
    }

    /** Reads a cluster's state. Every cluster with a backup id saves that first, so a missing one counts as corrupt. */
    public SavedCluster cluster(String clusterId, UUID backupId) throws IOException {
        String folder = clusterFolder(clusterId, backupId);
        return folders.newest(folder, Backups::readCluster)
                .orElseThrow(() -> new CorruptObjectException(folder, "is missing"));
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
        return "the backup is newer than the log, as after restoring a file copy, so it stays as it is. Restore what you need into"
                + " another cluster. Then delete " + folder + " in the object store to start a new backup";
    }

    private static String folder(Origin origin, String kind) {
        return Origin.topicPrefix(origin.clusterId(), origin.topicId()) + kind + "/" + origin.partition() + "/";
    }

    /** The prefix of a cluster's saved state. */
    public static String clusterFolder(String clusterId, UUID backupId) {
        return Origin.clusterPrefix(clusterId) + CLUSTER + Ids.format(backupId) + "/";
    }
}
