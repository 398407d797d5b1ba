package io.flotilla.sim.objectstore;

import io.flotilla.broker.objectstore.backup.Backups;
import io.flotilla.broker.objectstore.backup.FolderWriter;
import io.flotilla.broker.objectstore.backup.Revision;
import io.flotilla.broker.objectstore.backup.SavedPartition;
import io.flotilla.log.remote.EpochStart;
import io.flotilla.log.remote.Manifest;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.Origin;
import io.flotilla.log.remote.RemoteObject;
import io.flotilla.log.remote.format.EmptyObject;
import io.flotilla.wire.message.SavedTopic;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Forges what a tiered topic with one partition leaves in the store after a long life. */
final class AgedBackup {
    private AgedBackup() {}

    /** Saves the topic with a valid object for each offset, and returns the objects. */
    static List<RemoteObject> save(ObjectStore store, Origin origin, String name, int offsets) throws IOException {
        List<RemoteObject> objects = new ArrayList<>();
        for (int offset = 0; offset < offsets; offset++) {
            objects.add(EmptyObject.put(store, origin, offset, offset + 1, 1, 0));
        }
        SavedTopic topic = SavedTopic.builder()
                .name(name)
                .partitions(1)
                .replicationFactor((short) 3)
                .configs(List.of(new SavedTopic.Config("remote.storage.enable", "true")))
                .retentionMs(-1)
                .retentionBytes(-1)
                .build();
        Manifest manifest = new Manifest(offsets, 1, objects, List.of(new EpochStart(1, 0)), offsets, offsets);
        Backups backups = new Backups(store);
        backups.saveTopic(new FolderWriter(0), origin.clusterId(), origin.topicId(), Revision.ONLY, topic);
        backups.savePartition(origin, Revision.ONLY, new SavedPartition(0, manifest));
        return objects;
    }
}
