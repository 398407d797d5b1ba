package io.flotilla.broker.objectstore.backup;

import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.ObjectStore.Listed;
import io.flotilla.log.remote.ObjectStore.Page;
import io.flotilla.log.remote.ObjectStoreException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Saves one broker's revisions, and deletes the earlier ones. The put is the save: a deletion that fails only leaves <em>leftovers</em>.
 *
 * <p>A save lists and deletes only from the previous save on, so hidden versions and leftovers do not slow it. A {@link #sweep} deletes
 * the rest: what earlier leaders saved, what a late put added, and the leftovers. Methods that take the store block. Thread-safe.
 */
public final class FolderWriter {
    private static final Logger LOG = LoggerFactory.getLogger(FolderWriter.class);

    /**
     * A folder's last save.
     *
     * @param revision as the caller gave it, which is how the names of its new parts begin
     * @param parts the keys of the parts that it needs; null in a folder without lists
     */
    record Save(Revision revision, String key, @Nullable Set<String> parts) {
        /** Sorts just before the key. */
        String start() {
            return key.substring(0, key.length() - 1);
        }

        /** Later saves need only this one's parts, and those that they write themselves. */
        boolean frees(String part) {
            return parts != null && !parts.contains(part) && part.compareTo(Folders.folderOf(part) + revision) < 0;
        }
    }

    private final long sweepIntervalMs;

    // All guarded by this, and sorted so that simulations repeat. A folder leaves once a sweep finds it idle and
    // without leftovers.
    private final Map<String, Save> saves = new TreeMap<>();
    private final Map<String, Sweep> sweeps = new TreeMap<>();

    /** By folder, why the store has refused a deletion. */
    private final Map<String, String> refusals = new TreeMap<>();

    private long saveCount;

    /** A folder's last sweep, and the save that was its last then. */
    private record Sweep(long startedMs, Save save) {}

    public FolderWriter(long sweepIntervalMs) {
        this.sweepIntervalMs = sweepIntervalMs;
    }

    /** Stores an encoded revision. Returns whether it is the newest. */
    public boolean save(ObjectStore store, String folder, Revision revision, byte[] bytes) throws ObjectStoreException {
        return save(store, folder, revision, bytes, null);
    }

    boolean save(ObjectStore store, String folder, Revision revision, byte[] bytes, @Nullable Set<String> parts)
            throws ObjectStoreException {
        Save save = new Save(revision, folder + nextName(revision), parts);
        new Folders(store).put(save.key(), bytes);
        Save previous = replace(folder, save);

        Page page = store.list(folder, previous == null ? save.key() : previous.start());
        List<String> earlier = keys(page, key -> key.compareTo(save.key()) < 0);
        while (page.hasMore() && page.lastKey().compareTo(save.key()) <= 0) {
            page = store.list(folder, page.lastKey());
        }
        boolean isNewest = page.objects().isEmpty() || page.lastKey().compareTo(save.key()) <= 0;

        delete(store, folder, earlier);
        if (isNewest && previous != null && previous.parts() != null) {
            delete(
                    store,
                    folder,
                    previous.parts().stream().filter(save::frees).sorted().toList());
        }
        return isNewest;
    }

    /** An immutable bucket refuses overwrites, so each save gets its own key, even at the same position. */
    private synchronized Revision nextName(Revision revision) {
        saveCount++;
        return latest(revision);
    }

    /** No save of this revision so far has a later name. */
    public synchronized Revision latest(Revision revision) {
        return revision.startedMs() == 0
                ? revision
                : new Revision(revision.term(), revision.position(), revision.startedMs() + saveCount);
    }

    /** Returns the previous save of this term. Without one, others may have saved in the folder, so its sweep becomes due. */
    private synchronized @Nullable Save replace(String folder, Save save) {
        Save previous = saves.put(folder, save);
        if (previous != null
                && previous.revision().term() == save.revision().term()
                && previous.key().compareTo(save.key()) <= 0) {
            return previous;
        }
        sweeps.remove(folder);
        return null;
    }

    /** The key after which a listing finds this broker's last save and all later ones; empty if it remembers none. */
    public synchronized String lastSaveStart(String folder) {
        Save save = saves.get(folder);
        return save == null ? "" : save.start();
    }

    /** The folders whose sweep is due at a monotonic time. */
    public synchronized List<String> dueFolders(long nowMs) {
        return saves.keySet().stream()
                .filter(folder -> {
                    Sweep last = sweeps.get(folder);
                    return last == null || nowMs - last.startedMs() >= sweepIntervalMs;
                })
                .toList();
    }

    /** Deletes what the folder's last save does not need. It stops at the first failure, and resumes after the sweep interval. */
    public void sweep(ObjectStore store, String folder, long nowMs) throws ObjectStoreException {
        Save save;
        boolean isIdle;
        synchronized (this) {
            save = saves.get(folder);
            if (save == null) {
                return;
            }
            Sweep last = sweeps.put(folder, new Sweep(nowMs, save));
            isIdle = last != null && last.save().equals(save);
        }
        List<Listed> current = Listings.current(store, folder, store.list(folder, save.start()));
        if (current.isEmpty()) {
            // The topic was deleted, or the store has lost the save. Then an audit must not settle for a leftover.
            if (store.list(folder, "").objects().isEmpty()) {
                forget(folder, save);
            }
        } else if (!isOwn(folder, current.get(current.size() - 1).key())) {
            forget(folder, save);
        } else if (deleteAll(store, folder, folder, key -> key.compareTo(save.key()) < 0)
                && (save.parts() == null || deleteAll(store, folder, ListPart.folder(folder), save::frees))) {
            synchronized (this) {
                refusals.remove(folder);
            }
            if (isIdle) {
                forget(folder, save);
            }
        }
    }

    /** Otherwise the newest revision is a successor's, which sweeps the folder itself. */
    private synchronized boolean isOwn(String folder, String newestKey) {
        Save save = saves.get(folder);
        return save != null && newestKey.compareTo(save.key()) <= 0;
    }

    private synchronized void forget(String folder, Save save) {
        if (saves.remove(folder, save)) {
            sweeps.remove(folder);
            refusals.remove(folder);
        }
    }

    private boolean deleteAll(ObjectStore store, String folder, String prefix, Predicate<String> isUnneeded)
            throws ObjectStoreException {
        for (Page page = store.list(prefix, ""); ; page = store.list(prefix, page.lastKey())) {
            if (!delete(store, folder, keys(page, isUnneeded))) {
                return false;
            } else if (!page.hasMore()) {
                return true;
            }
        }
    }

    private static List<String> keys(Page page, Predicate<String> isUnneeded) {
        return page.objects().stream()
                .map(Listed::key)
                .filter(key -> isUnneeded.test(key) && !key.contains(Superseded.PREFIX))
                .toList();
    }

    /** Returns whether all are gone. */
    private boolean delete(ObjectStore store, String folder, List<String> keys) {
        try {
            for (int from = 0; from < keys.size(); from += ObjectStore.MAX_KEYS) {
                store.delete(keys.subList(from, Math.min(keys.size(), from + ObjectStore.MAX_KEYS)));
            }
            return true;
        } catch (ObjectStoreException e) {
            if (!e.isRetriable()) {
                noteRefusal(folder, String.valueOf(e.getMessage()));
            }
            return false;
        }
    }

    private synchronized void noteRefusal(String folder, String reason) {
        if (refusals.isEmpty()) {
            LOG.warn("The object store refuses to delete old revisions. Backups continue. {}", reason);
        }
        if (saves.containsKey(folder)) {
            refusals.put(folder, reason);
        }
    }

    /** Describes the leftovers for an operator, if the store has refused to delete any. */
    public synchronized Optional<String> leftovers() {
        return refusals.values().stream()
                .findFirst()
                .map(reason -> "backups continue, but the store refuses to delete old revisions in %d %s. %s"
                        .formatted(refusals.size(), refusals.size() == 1 ? "folder" : "folders", reason));
    }
}
