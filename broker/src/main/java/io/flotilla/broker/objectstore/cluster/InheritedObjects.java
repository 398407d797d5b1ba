package io.flotilla.broker.objectstore.cluster;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.objectstore.write.DeletionGate;
import io.flotilla.log.remote.Origin;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Has the metadata leader delete the objects that an undeleted topic no longer needs. They lie under the deleted topic's prefix, where
 * partitions' leaders delete nothing. Runs on the metadata loop.
 */
record InheritedObjects(BackupContext context) {
    /** Takes one partition at a time, and stops at the first failure. */
    CompletableFuture<Void> sweep() {
        MetadataImage image = context.image();
        CompletableFuture<Void> done = completedFuture(null);
        if (context.revision(image) == null) {
            return done;
        }
        for (UUID deleted : image.remoteDeletions()) {
            TopicInfo heir = livingHeir(image, deleted);
            for (int partition = 0; heir != null && partition < heir.partitions(); partition++) {
                Origin from = new Origin(image.clusterId(), deleted, partition);
                Origin to = new Origin(image.clusterId(), heir.id(), partition);
                done = done.thenCompose(nothing -> sweep(from, to));
            }
        }
        return done;
    }

    private CompletableFuture<Void> sweep(Origin deleted, Origin heir) {
        return DeletionGate.deleteInherited(context.tier(), context.loop(), deleted, heir)
                .thenRun(() -> {});
    }

    private static @Nullable TopicInfo livingHeir(MetadataImage image, UUID deleted) {
        UUID heir = image.heirOf(deleted);
        while (heir != null && image.topic(heir) == null) {
            heir = image.heirOf(heir);
        }
        return heir == null ? null : image.topic(heir);
    }
}
