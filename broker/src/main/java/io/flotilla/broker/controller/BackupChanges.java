package io.flotilla.broker.controller;

import static io.flotilla.wire.message.Message.ZERO_UUID;

import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.RecordType;
import io.flotilla.broker.model.Identifiers;
import io.flotilla.wire.message.ClusterIdRecord;
import io.flotilla.wire.message.ClusterRemoteDeletionRecord;
import io.flotilla.wire.message.Message;
import java.util.List;
import java.util.UUID;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.NullMarked;

/** Changes what the metadata says about the object store. Made for one command. */
@NullMarked
public final class BackupChanges {
    private final MetadataImage image;
    private final RandomGenerator random;

    BackupChanges(MetadataImage image, RandomGenerator random) {
        this.image = image;
        this.random = random;
    }

    /** Gives the cluster its backup id, unless it has one.  */
    public Outcome<Void> assignBackupId() {
        return image.backupId().equals(ZERO_UUID)
                ? write(identity().backupId(Identifiers.random(random)).build())
                : Outcome.read(null);
    }

    /** Replaces {@link MetadataImage#storeToken}, unless another claim has replaced {@code previous} first. Needs format version 9. */
    public Outcome<Void> claimStore(UUID previous, UUID token) {
        return image.storeToken().equals(previous)
                ? write(identity().storeToken(token).build())
                : Outcome.read(null);
    }

    /** Adds to {@link MetadataImage#finishedRestores}. */
    public Outcome<Void> finishRestore(String name) {
        return write(identity().finishedRestores(List.of(name)).build());
    }

    private ClusterIdRecord.Builder identity() {
        return ClusterIdRecord.builder()
                .clusterId(image.clusterId())
                .balances(image.balancesByDefault())
                .backupId(image.backupId());
    }

    /** Ends a deleted topic's waiting time, unless a restore came first. */
    public Outcome<Void> release(UUID topicId) {
        return image.isKept(topicId) && image.heirOf(topicId) == null
                ? write(ClusterRemoteDeletionRecord.builder().topicId(topicId).build())
                : Outcome.read(null);
    }

    /** Records that the object store no longer has anything of a deleted topic. */
    public Outcome<Void> finishDeletion(UUID topicId) {
        return write(ClusterRemoteDeletionRecord.builder()
                .topicId(topicId)
                .done(true)
                .build());
    }

    private static Outcome<Void> write(Message record) {
        return new Outcome<>(List.of(RecordType.encode(record)), null);
    }
}
