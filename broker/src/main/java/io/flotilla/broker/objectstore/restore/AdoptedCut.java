package io.flotilla.broker.objectstore.restore;

import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.objectstore.backup.CutFolder;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.wire.message.ClusterRestoreRecord;
import io.flotilla.wire.message.SavedCut;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * This cluster's copy of the cut at which it has restored topics of a backup. A source that still runs goes on taking cuts, and topics that
 * return later must end at the same one as the earlier topics. Blocks.
 *
 * @param image of this cluster
 */
record AdoptedCut(ObjectStore store, MetadataImage image, String sourceClusterId, UUID backupId) {
    /** Returns the adopted cut while a topic from it exists here, and otherwise the source's newest. */
    Optional<SavedCut> orNewest() throws IOException {
        Set<UUID> restored = image.topics().stream()
                .flatMap(topic -> Stream.ofNullable(image.restoreOf(topic.id())))
                .map(ClusterRestoreRecord::sourceTopicId)
                .collect(Collectors.toSet());
        Optional<SavedCut> adopted = restored.isEmpty()
                ? Optional.empty()
                : CutFolder.read(store, ownFolder())
                        .filter(cut -> cut.topics().stream().anyMatch(topic -> restored.contains(topic.topicId())));
        return adopted.isPresent() ? adopted : CutFolder.read(store, CutFolder.prefix(sourceClusterId, backupId));
    }

    /** A predecessor with this cluster's id no longer runs, and the folder is its own. */
    void save(SavedCut cut) throws IOException {
        if (!sourceClusterId.equals(image.clusterId())) {
            CutFolder.saveCopy(store, ownFolder(), cut);
        }
    }

    private String ownFolder() {
        return CutFolder.prefix(image.clusterId(), backupId);
    }
}
