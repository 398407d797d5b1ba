package io.flotilla.broker.objectstore.backup;

import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.ObjectStore.Listed;
import io.flotilla.log.remote.ObjectStore.Page;
import io.flotilla.log.remote.ObjectStoreException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Stream;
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

        boolean follows(Save earlier) {
            return earlier.revision.term() == revision.term() && earlier.key.compareTo(key) <= 0;
        }

        /** Later saves need only this one's parts, and those that they write themselves. */
        boolean frees(String part) {
            return parts != null && !parts.contains(part) && part.compareTo(Folders.folderOf(part) + revision) < 0;
        }
    }

    /** When a sweep began, in monotonic time, and the folder's last save then. */
    private record Sweep(long startedMs, Save save) {}

    /**
     * What this broker knows of a folder.
     *
     * @param sweep the last one; null while the first of the term is due
     * @param refusal why the store has refused a deletion; null once a sweep has deleted everything
     */
    private record State(
            Save save, @Nullable Sweep sweep, @Nullable String refusal) {}

    private final long sweepIntervalMs;
    private final AtomicLong saveCount = new AtomicLong();

    /** By folder. A folder leaves once a sweep finds it idle and without leftovers. */
    private final Map<String, State> states = new ConcurrentHashMap<>();

    public FolderWriter(long sweepIntervalMs) {
        this.sweepIntervalMs = sweepIntervalMs;
    }

    /** Stores an encoded revision. Returns whether it is the newest. */
    public boolean save(ObjectStore store, String folder, Revision revision, byte[] bytes) throws ObjectStoreException {
        return save(store, folder, revision, bytes, null);
    }

    boolean save(ObjectStore store, String folder, Revision revision, byte[] bytes, @Nullable Set<String> parts)
            throws ObjectStoreException {
        // An immutable bucket refuses overwrites, so each save gets its own key, even at the same position.
        saveCount.incrementAndGet();
        Save save = new Save(revision, folder + latest(revision), parts);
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

    /** No save of this revision so far has a later name. */
    public Revision latest(Revision revision) {
        return revision.startedMs() == 0
                ? revision
                : new Revision(revision.term(), revision.position(), revision.startedMs() + saveCount.get());
    }

    /** Returns the previous save of this term. Without one, others may have saved in the folder, so its sweep becomes due. */
    private @Nullable Save replace(String folder, Save save) {
        State before = states.get(folder);
        Save previous = before != null && save.follows(before.save()) ? before.save() : null;
        states.merge(
                folder,
                new State(save, null, null),
                (old, fresh) -> new State(save, previous == null ? null : old.sweep(), old.refusal()));
        return previous;
    }

    /** The key after which a listing finds this broker's last save and all later ones; empty if it remembers none. */
    public String lastSaveStart(String folder) {
        State state = states.get(folder);
        return state == null ? "" : state.save().start();
    }

    /** The folders whose sweep is due at a monotonic time, in order. */
    public List<String> dueFolders(long nowMs) {
        return states.entrySet().stream()
                .filter(entry -> {
                    Sweep last = entry.getValue().sweep();
                    return last == null || nowMs - last.startedMs() >= sweepIntervalMs;
                })
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }

    /** Deletes what the folder's last save does not need. It stops at the first failure, and resumes after the sweep interval. */
    public void sweep(ObjectStore store, String folder, long nowMs) throws ObjectStoreException {
        State before = states.get(folder);
        if (before == null) {
            return;
        }
        Save save = before.save();
        // If a save has come between, the sweep stays due.
        states.replace(folder, before, new State(save, new Sweep(nowMs, save), before.refusal()));
        List<Listed> current = Listings.current(store, folder, store.list(folder, save.start()));
        if (current.isEmpty()) {
            // The topic was deleted, or the store has lost the save. Then an audit must not settle for a leftover.
            if (store.list(folder, "").objects().isEmpty()) {
                forget(folder, save);
            }
        } else if (!isOwn(folder, current.getLast().key())) {
            forget(folder, save);
        } else if (deleteAll(store, folder, folder, key -> key.compareTo(save.key()) < 0)
                && (save.parts() == null || deleteAll(store, folder, ListPart.folder(folder), save::frees))) {
            setRefusal(folder, null);
            if (before.sweep() != null && before.sweep().save().equals(save)) {
                forget(folder, save);
            }
        }
    }

    /** Otherwise the newest revision is a successor's, which sweeps the folder itself. */
    private boolean isOwn(String folder, String newestKey) {
        State state = states.get(folder);
        return state != null && newestKey.compareTo(state.save().key()) <= 0;
    }

    /** Keeps a folder that has had another save since. */
    private void forget(String folder, Save save) {
        states.computeIfPresent(folder, (same, state) -> state.save().equals(save) ? null : state);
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
                if (refusals().findAny().isEmpty()) {
                    LOG.warn("The object store refuses to delete old revisions. Backups continue. {}", e.getMessage());
                }
                setRefusal(folder, String.valueOf(e.getMessage()));
            }
            return false;
        }
    }

    private void setRefusal(String folder, @Nullable String refusal) {
        states.computeIfPresent(folder, (same, state) -> new State(state.save(), state.sweep(), refusal));
    }

    private Stream<String> refusals() {
        return states.values().stream().flatMap(state -> Stream.ofNullable(state.refusal()));
    }

    /** Describes the leftovers for an operator, if the store has refused to delete any. */
    public Optional<String> leftovers() {
        List<String> reasons = refusals().sorted().toList();
        return reasons.stream()
                .findFirst()
                .map(reason -> "backups continue, but the store refuses to delete old revisions in %d %s. %s"
                        .formatted(reasons.size(), reasons.size() == 1 ? "folder" : "folders", reason));
    }
}
