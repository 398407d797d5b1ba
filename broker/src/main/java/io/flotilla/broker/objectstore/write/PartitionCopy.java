package io.flotilla.broker.objectstore.write;

import io.flotilla.broker.objectstore.backup.BackupMode;
import io.flotilla.broker.objectstore.backup.ListWriter;
import io.flotilla.broker.objectstore.backup.Revision;
import io.flotilla.broker.objectstore.generation.Generations;
import io.flotilla.broker.objectstore.generation.RestorePoint;
import io.flotilla.broker.objectstore.generation.RestorePoints;
import io.flotilla.broker.objectstore.generation.SavedGeneration;
import io.flotilla.broker.replica.ReplicaView;
import io.flotilla.log.remote.Generation;
import io.flotilla.log.remote.ObjectName;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.ObjectStoreException;
import io.flotilla.log.remote.RemoteObject;
import io.flotilla.log.remote.format.CorruptObjectException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What one leader knows of its partition's copy in the object store. {@link CopyUploads} and {@link CopySweep} share it, and take
 * turns. Used on the replica's loop.
 */
final class PartitionCopy {
    private static final Logger LOG = LoggerFactory.getLogger(PartitionCopy.class);

    private final Leadership leader;
    private final UndoWindow undo;
    private final TierServices services;
    private final ListWriter writer;
    private final ReplacedObjects replacedObjects;

    private boolean loaded;
    private boolean inStore;
    private SavedGeneration saved = SavedGeneration.NONE;
    private long savedBytes;
    private long savedBatchBytes;
    private long saves;

    /** The generation that is being uploaded: a new one, or the saved one with more objects. Null between rounds. */
    @Nullable
    Generation draft;
    /** The store has objects that neither generation names. */
    boolean hasGarbage;
    /** The key of an object that the saved generation names and the store lacks, or null. */
    @Nullable
    String missingKey;
    /** The store has lost the saved generation's list. */
    boolean isListLost;
    /** The saved generation may belong to another history, and the {@link Takeover} could not tell. */
    boolean isUnverified;

    PartitionCopy(Leadership leader, UndoWindow undo, TierServices services) {
        this.leader = leader;
        this.undo = undo;
        this.services = services;
        this.writer = new ListWriter(services.folders(), Generations.folder(leader.origin()));
        this.replacedObjects = new ReplacedObjects(services);
    }

    ReplacedObjects replaced() {
        return replacedObjects;
    }

    /** Makes the next round save the whole list again. */
    void listLost() {
        isListLost = true;
        writer.forget();
    }

    /** Whether the next round must upload a new generation. */
    boolean mustBeReplaced() {
        return missingKey != null || isUnverified;
    }

    BackupMode mode() {
        ReplicaView replica = leader.replica();
        return BackupMode.of(replica.topic(), replica.config().tiering());
    }

    boolean isLoaded() {
        return loaded;
    }

    /** Whether the saved generation or the draft names an object, or the leader cannot tell yet. */
    boolean mayNeed(ObjectName name) {
        return !loaded || saved.generation().names(name) || (draft != null && draft.names(name));
    }

    /** Whether any leader has begun a copy. */
    boolean isInStore() {
        return inStore;
    }

    /** The last save that is known to have succeeded. */
    SavedGeneration saved() {
        return saved;
    }

    long savedBytes() {
        return savedBytes;
    }

    /** Without the objects' indexes, so that a new generation never has more than the log. */
    long savedBatchBytes() {
        return savedBatchBytes;
    }

    /** Reads what earlier leaders saved. */
    CompletableFuture<Void> load() {
        return call(this::read).thenAccept(found -> {
            loaded = true;
            inStore = found.isPresent();
            set(found.orElse(SavedGeneration.NONE));
        });
    }

    private Optional<SavedGeneration> read(ObjectStore objects) throws IOException {
        try {
            return new Generations(objects, leader.origin()).newest();
        } catch (CorruptObjectException | ObjectStoreException e) {
            if (e instanceof ObjectStoreException failure && failure.kind() != ObjectStoreException.Kind.ARCHIVED) {
                throw e;
            }
            LOG.warn("{}: copying its log again. {}", leader.replica().name(), e.getMessage());
            return Optional.of(SavedGeneration.NONE);
        }
    }

    /** Makes the next job read the copy again, because the {@link Takeover} may have replaced it. */
    void unload() {
        loaded = false;
        set(SavedGeneration.NONE);
    }

    /** Makes a generation the one that a restore takes. */
    CompletableFuture<Void> save(Generation generation, long savedMs) {
        SavedGeneration next = new SavedGeneration(leader.term(), savedMs, generation);
        CompletableFuture<Generation> replaced = !saved.exists() && next.exists()
                ? call(this::readBase)
                : CompletableFuture.completedFuture(saved.generation());
        return replaced.thenCompose(old -> undo.keepReplaced(old, next)).thenCompose(nothing -> replace(next));
    }

    /** A restored partition's backup until its first copy is complete. Empty unless the store still has all of it as copies. Blocks. */
    private Generation readBase(ObjectStore objects) throws IOException {
        RestorePoints points = new RestorePoints(objects);
        RestorePoint base = points.saved(leader.origin());
        boolean isBorrowed = base.objects().stream().map(RemoteObject::origin).noneMatch(leader.origin()::equals);
        return isBorrowed
                        && base.copy().tieredNonces().isEmpty()
                        && points.missing(base).isEmpty()
                // Beyond a cut, the last object has the source's records, which are not this log's.
                ? base.copy().generation().retain(object -> object.endOffset() <= base.endOffset())
                : Generation.EMPTY;
    }

    private CompletableFuture<Void> replace(SavedGeneration next) {
        Generation generation = next.generation();
        Revision revision = services.revision(leader.term(), ++saves);
        return call(objects -> {
                    writer.save(
                            objects,
                            revision,
                            generation.objects(),
                            services.maxInlineObjects(),
                            (out, inline) -> next.withObjects(inline).write(out));
                    return next;
                })
                .thenAccept(stored -> {
                    // Only merges take objects from the middle, and those wait for a later sweep.
                    List<RemoteObject> before = saved.generation().objects();
                    hasGarbage |= !before.isEmpty() && !generation.objects().contains(before.get(0));
                    if (missingKey != null
                            && generation.objects().stream()
                                    .map(RemoteObject::copyKey)
                                    .noneMatch(missingKey::equals)) {
                        missingKey = null;
                    }
                    replacedObjects.saved();
                    inStore = true;
                    isListLost = false;
                    set(stored);
                });
    }

    private void set(SavedGeneration now) {
        saved = now;
        savedBytes = now.generation().sizeInBytes();
        savedBatchBytes = savedBytes
                - now.generation().objects().stream()
                        .mapToLong(RemoteObject::indexBytes)
                        .sum();
    }

    /** Calls the store, unless the term has ended while the call waited for a thread. */
    <T> CompletableFuture<T> call(StoreCalls.Call<T> call) {
        return services.store().run(leader.replica().loop(), objects -> {
            leader.requireCurrent();
            return call.run(objects);
        });
    }
}
