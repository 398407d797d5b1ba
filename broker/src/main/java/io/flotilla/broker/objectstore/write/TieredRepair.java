package io.flotilla.broker.objectstore.write;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.flotilla.broker.objectstore.backup.Backups;
import io.flotilla.log.LogTiering;
import io.flotilla.log.PlannedUpload;
import io.flotilla.log.remote.ManifestChange;
import io.flotilla.log.remote.RemoteObject;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rebuilds lost tiered objects from the local log, and remembers those that it cannot rebuild. A rebuilt object has its old key and
 * bytes, so no manifest changes. The exception is the object that straddles the log's start, which gets a successor without the deleted records.
 */
final class TieredRepair implements Job, PartitionAudit.Subject {
    private static final Logger LOG = LoggerFactory.getLogger(TieredRepair.class);

    private final Leadership leader;
    private final Uploads uploads;
    private final ManifestBackup manifest;
    private final TierServices services;

    // Missing objects by end offset. Each is in one of the three: it awaits its rebuild, it awaits the search for a
    // merged object
    // that holds its batches, or it is lost.
    private final NavigableMap<Long, RemoteObject> pending = new TreeMap<>();
    private final NavigableMap<Long, RemoteObject> unsearched = new TreeMap<>();
    private final NavigableMap<Long, RemoteObject> gone = new TreeMap<>();

    TieredRepair(Leadership leader, Uploads uploads, ManifestBackup manifest, TierServices services) {
        this.leader = leader;
        this.uploads = uploads;
        this.manifest = manifest;
        this.services = services;
    }

    @Override
    public boolean isSaved() {
        return manifest.savedEndOffset() >= 0 || !leader.log().manifest().isEmpty();
    }

    @Override
    public List<RemoteObject> objectsFrom(long offset) {
        return leader.log().manifest().from(Math.max(offset, leader.log().logStartOffset()));
    }

    @Override
    public String key(RemoteObject object) {
        return object.key();
    }

    @Override
    public Optional<String> listFolder() {
        return manifest.savedEndOffset() < 0 ? Optional.empty() : Optional.of(Backups.manifestFolder(leader.origin()));
    }

    @Override
    public void listLost() {
        manifest.forget();
    }

    @Override
    public List<RemoteObject> checked(List<RemoteObject> objects, List<RemoteObject> missing) {
        Set<RemoteObject> absent = new HashSet<>(missing);
        List<RemoteObject> fresh = new ArrayList<>();
        for (RemoteObject object : objects) {
            long end = object.endOffset();
            if (!absent.contains(object)) {
                pending.remove(end);
                unsearched.remove(end);
                gone.remove(end);
            } else if (!pending.containsKey(end) && !gone.containsKey(end)) {
                if (leader.log().tiering().holds(object)) {
                    fresh.add(object);
                    pending.put(end, object);
                } else {
                    unsearched.put(end, object);
                }
            }
        }
        refresh();
        return fresh;
    }

    /** The missing objects beyond a rebuild that do not count as lost yet, because another history may have merged them. */
    List<RemoteObject> unsearched() {
        return List.copyOf(unsearched.values());
    }

    boolean hasUnsearched() {
        return !unsearched.isEmpty();
    }

    /** Ends the search for these objects, and returns those that are still missing. They now count as lost. */
    List<RemoteObject> giveUp(List<RemoteObject> searched) {
        List<RemoteObject> lost = new ArrayList<>();
        for (RemoteObject object : searched) {
            if (unsearched.remove(object.endOffset(), object)) {
                gone.put(object.endOffset(), object);
                lost.add(object);
            }
        }
        if (!lost.isEmpty() && hasLostRecords()) {
            services.logThrottle().log(LOG.atError(), "{}: {}", leader.replica().name(), describeLoss());
        }
        return lost;
    }

    /** The missing objects beyond a rebuild that end after one offset, and at most at another, in order. */
    List<RemoteObject> goneBetween(long fromOffset, long toOffset) {
        NavigableMap<Long, RemoteObject> both = new TreeMap<>(gone.subMap(fromOffset, false, toOffset, true));
        both.putAll(unsearched.subMap(fromOffset, false, toOffset, true));
        return List.copyOf(both.values());
    }

    /** Forgets the objects that the log no longer needs. Call it before each poll. */
    void refresh() {
        long start = leader.log().manifest().isEmpty()
                ? Long.MAX_VALUE
                : leader.log().logStartOffset();
        pending.headMap(start, true).clear();
        unsearched.headMap(start, true).clear();
        gone.headMap(start, true).clear();
    }

    /** The first offset that a repair has yet to read from the disk; {@code Long.MAX_VALUE} if there is none. */
    long neededOffset() {
        return pending.isEmpty() ? Long.MAX_VALUE : first(pending).baseOffset();
    }

    @Override
    public boolean hasLosses() {
        return !pending.isEmpty() || !gone.isEmpty();
    }

    /** Whether some records are neither in the store nor on disk. */
    boolean hasLostRecords() {
        return !gone.isEmpty() && firstGoneOffset() < leader.log().localStartOffset();
    }

    private long firstGoneOffset() {
        return Math.max(first(gone).baseOffset(), leader.log().logStartOffset());
    }

    /** Requires {@link #hasLosses}. */
    String describeLoss() {
        if (gone.isEmpty()) {
            return BackupAlert.SAVING_AGAIN;
        }
        return "records between offsets %d and %d %s: the store has lost %d of their objects, such as %s"
                .formatted(
                        firstGoneOffset(),
                        gone.lastKey() - 1,
                        hasLostRecords() ? "are gone for good" : "are only on disk, and cannot be saved again",
                        gone.size(),
                        first(gone).key());
    }

    private static RemoteObject first(NavigableMap<Long, RemoteObject> objects) {
        return objects.values().iterator().next();
    }

    @Override
    public String action() {
        return "upload a lost object again";
    }

    @Override
    public boolean isDue() {
        return !pending.isEmpty();
    }

    @Override
    public CompletableFuture<?> run() {
        RemoteObject object = first(pending);
        return rebuild(object).thenAccept(rebuilt -> {
            pending.remove(object.endOffset());
            if (!rebuilt) {
                unsearched.put(object.endOffset(), object);
            }
        });
    }

    private CompletableFuture<Boolean> rebuild(RemoteObject object) {
        LogTiering log = leader.log().tiering();
        if (!object.origin().equals(leader.origin()) || !log.holds(object)) {
            return completedFuture(false);
        } else if (uploads.erasesFrom(object.baseOffset())) {
            return replace(object);
        }
        return upload(object, object::equals)
                .thenCompose(same -> same.isPresent() || !mayBeRewrite(object)
                        ? completedFuture(same.isPresent())
                        : replace(object));
    }

    private boolean mayBeRewrite(RemoteObject object) {
        return object.name().isMerged() && object.baseOffset() < leader.log().logStartOffset();
    }

    private CompletableFuture<Boolean> replace(RemoteObject lost) {
        if (!leader.log().tiering().holds(lost)) {
            return completedFuture(false);
        }
        long nonce = services.environment().random().newGenerator().nextLong();
        RemoteObject renamed = new RemoteObject(
                lost.origin(), lost.baseOffset(), lost.endOffset(), leader.term(), nonce, 0, 0, -1, lost.uploadedMs());
        return upload(renamed, built -> built.name().equals(renamed.name())).thenCompose(stored -> {
            if (stored.isEmpty()) {
                return completedFuture(false);
            }
            manifest.replaced().add(stored.get().name());
            return leader.commit(new ManifestChange.Merged(stored.get())).thenApply(nothing -> true);
        });
    }

    /** Builds an object's offsets from the log, and stores the result if it is wanted. */
    private CompletableFuture<Optional<RemoteObject>> upload(RemoteObject object, Predicate<RemoteObject> wanted) {
        PlannedUpload upload =
                leader.log().tiering().repeatUpload(object, services.settings().objectBytes());
        return uploads.put(upload, wanted).thenApply(stored -> stored.map(Uploads.Stored::object));
    }
}
