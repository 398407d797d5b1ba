package io.flotilla.broker.objectstore.write;

import io.flotilla.broker.objectstore.backup.BackupMode;
import io.flotilla.log.remote.Generation;
import io.flotilla.log.remote.Origin;
import io.flotilla.log.remote.RemoteObject;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** What a merge sees of a partition's copy. */
record MergedCopy(Leadership leader, PartitionCopy copy) implements Merges.Subject {
    @Override
    public boolean acceptsUploads() {
        return copy.mode() == BackupMode.COPIED;
    }

    /** A round's draft would bring the replaced objects back. */
    @Override
    public boolean mayMerge() {
        return acceptsUploads() && copy.saved().exists() && copy.draft == null && !copy.mustBeReplaced();
    }

    @Override
    public List<RemoteObject> objectsFrom(long offset) {
        return RemoteObject.endingAfter(
                copy.saved().generation().objects(),
                Math.max(offset, leader.log().logStartOffset()));
    }

    @Override
    public long savedStartOffset() {
        return copy.saved().generation().startOffset();
    }

    @Override
    public String prefix(Origin origin) {
        return origin.copyPrefix();
    }

    @Override
    public CompletableFuture<Void> replace(RemoteObject merged) {
        Generation saved = copy.saved().generation();
        copy.replaced().add(merged.name());
        return copy.save(
                saved.withObjects(merged.replaceRunIn(saved.objects())),
                copy.saved().savedMs());
    }
}
