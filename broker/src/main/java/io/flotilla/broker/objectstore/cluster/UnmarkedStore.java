package io.flotilla.broker.objectstore.cluster;

import io.flotilla.broker.config.properties.TopicProperties;
import io.flotilla.broker.config.read.ConfigLayers;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.objectstore.backup.Backups;
import io.flotilla.broker.objectstore.backup.SavedPartition;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.ObjectStoreException;
import io.flotilla.log.remote.Origin;
import io.flotilla.log.remote.RemoteObject;
import io.flotilla.log.remote.store.ClusterStore;
import java.io.IOException;
import java.util.Optional;

/**
 * Recognizes the store of a cluster that comes from a release without marks. Such a release also saved its state and manifests into the
 * mount point of an unmounted share, but the records that those manifests name are on the share.
 */
public final class UnmarkedStore {
    /** Bounds the work of a check that every upload repeats while the store is away. */
    private static final int MAX_MISSES = 20;

    private UnmarkedStore() {}

    /** Whether a store has objects of the cluster, and some of the tiered records that its manifests name, if they name any. Blocks. */
    public static boolean belongsTo(ObjectStore store, MetadataImage image, ConfigLayers layers)
            throws ObjectStoreException {
        if (store.list(Origin.clusterPrefix(image.clusterId()), "").objects().isEmpty()) {
            return false;
        }
        int misses = 0;
        for (TopicInfo topic : image.topics()) {
            int tiered = TopicProperties.REMOTE_STORAGE.value(topic.configs(), layers) ? topic.partitions() : 0;
            for (int partition = 0; partition < tiered && misses < MAX_MISSES; partition++) {
                Optional<RemoteObject> named =
                        newestObject(store, new Origin(image.clusterId(), topic.id(), partition));
                if (named.isPresent()) {
                    if (ClusterStore.exists(store, named.get().key())) {
                        return true;
                    }
                    misses++;
                }
            }
        }
        return misses == 0;
    }

    private static Optional<RemoteObject> newestObject(ObjectStore store, Origin origin) throws ObjectStoreException {
        try {
            SavedPartition saved = new Backups(store).partition(origin);
            return saved.manifest().from(saved.logStartOffset()).stream()
                    .filter(object -> !object.isPlaceholder())
                    .reduce((older, newer) -> newer);
        } catch (IOException e) {
            if (e instanceof ObjectStoreException failure && !failure.concernsOneObject()) {
                throw failure;
            }
            // A corrupt or archived manifest proves nothing.
            return Optional.empty();
        }
    }
}
