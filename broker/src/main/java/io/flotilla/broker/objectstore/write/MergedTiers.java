package io.flotilla.broker.objectstore.write;

import io.flotilla.log.remote.ManifestChange;
import io.flotilla.log.remote.Origin;
import io.flotilla.log.remote.RemoteObject;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** What a merge sees of a partition's tiered objects. */
record MergedTiers(Leadership leader, TieredRepair repair, ManifestBackup backup) implements Merges.Subject {
    /** A topic whose uploads are off promises to write no records to the store. */
    @Override
    public boolean acceptsUploads() {
        return leader.replica().config().tiering().uploads();
    }

    @Override
    public boolean mayMerge() {
        return acceptsUploads() && !repair.isDue();
    }

    @Override
    public List<RemoteObject> objectsFrom(long offset) {
        return repair.objectsFrom(offset);
    }

    @Override
    public long savedStartOffset() {
        return backup.savedStartOffset();
    }

    @Override
    public String prefix(Origin origin) {
        return origin.prefix();
    }

    @Override
    public CompletableFuture<Void> replace(RemoteObject merged) {
        backup.replaced().add(merged.name());
        return leader.commit(new ManifestChange.Merged(merged));
    }
}
