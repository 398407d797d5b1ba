package io.flotilla.broker.objectstore.write;

import io.flotilla.broker.coordinator.NotLeaderException;
import io.flotilla.broker.replica.ReplicaView;
import io.flotilla.log.StoredRecords;
import io.flotilla.log.remote.ManifestChange;
import io.flotilla.log.remote.Origin;
import java.util.concurrent.CompletableFuture;

/**
 * One replica as the leader of one term. Work that outlives the term must not touch the manifest, because the next leader may have swept
 * its objects.
 *
 * @param origin where the partition's own objects are
 */
record Leadership(ReplicaView replica, int term, Origin origin) {
    /** Whether the replica leads in this term and has committed in it, so that it knows the whole manifest. Any thread. */
    boolean isCurrent() {
        return replica.isLeading() && replica.term() == term;
    }

    StoredRecords log() {
        return replica.stored();
    }

    /** Throws {@link NotLeaderException} unless {@link #isCurrent}. */
    void requireCurrent() {
        if (!isCurrent()) {
            throw new NotLeaderException(replica.name() + " is no longer led here in term " + term);
        }
    }

    /** Fails unless a majority still follows this leader. Call it on the replica's loop, where it also completes. */
    CompletableFuture<Void> confirm() {
        return replica.confirm().thenAccept(confirmed -> {
            if (!confirmed || !isCurrent()) {
                throw new NotLeaderException(replica.name() + " cannot confirm its leadership");
            }
        });
    }

    /** Commits a change of the manifest. Call it on the replica's loop, where it also completes. */
    CompletableFuture<Void> commit(ManifestChange change) {
        requireCurrent();
        return replica.writes().changeManifest(change);
    }
}
