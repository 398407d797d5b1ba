package io.flotilla.broker.objectstore.cluster;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.objectstore.backup.Folders;
import io.flotilla.broker.objectstore.generation.RestorePoint;
import io.flotilla.broker.objectstore.generation.RestorePoints;
import io.flotilla.broker.objectstore.undo.UndoList;
import io.flotilla.log.remote.ObjectName;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.Origin;
import java.io.IOException;
import java.util.List;
import java.util.Set;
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
        return context.call(store -> unneeded(store, deleted, heir))
                .thenCompose(keys -> context.tier().store().delete(context.loop(), keys))
                .thenAccept(count -> {});
    }

    private static @Nullable TopicInfo livingHeir(MetadataImage image, UUID deleted) {
        UUID heir = image.heirOf(deleted);
        while (heir != null && image.topic(heir) == null) {
            heir = image.heirOf(heir);
        }
        return heir == null ? null : image.topic(heir);
    }

    /** Goes by what the heir has saved, so the heir's own backup stays whole. */
    private List<String> unneeded(ObjectStore store, Origin deleted, Origin heir) throws IOException {
        RestorePoint saved = new RestorePoints(store).saved(heir);
        if (!saved.problems().isEmpty()) {
            return List.of();
        }
        boolean hasOwnCopy = saved.isCopy()
                && saved.objects().stream().allMatch(object -> object.origin().equals(heir));
        String prefix = hasOwnCopy ? deleted.copyPrefix() : deleted.prefix();
        Set<String> needed = context.tier().loans(store).lentKeys(deleted);
        // An heir from before format version 6 has no loan.
        UndoList.read(store, heir).keys().forEach(needed::add);
        return new Folders(store)
                .listAll(prefix).stream()
                        .map(ObjectStore.Listed::key)
                        .filter(key -> !needed.contains(key))
                        .filter(key -> ObjectName.parse(key.substring(prefix.length()))
                                .filter(name -> hasOwnCopy || name.endOffset() <= saved.startOffset())
                                .isPresent())
                        .toList();
    }
}
