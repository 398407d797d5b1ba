package io.flotilla.sim.world;

import io.flotilla.log.remote.ObjectStore.Listed;
import io.flotilla.log.remote.ObjectStore.Page;
import io.flotilla.log.remote.ObjectStore.StorageClass;
import io.flotilla.log.remote.ObjectStoreException;
import io.flotilla.log.remote.ObjectStoreException.Kind;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * What the owner of a {@link SimObjectStore} may configure: versioning, immutability, storage classes and credentials that expire. All
 * are off at first. It also counts the requests that these settings make expensive.
 */
@NullMarked
public final class SimBucket {
    /** How many hidden versions each key has. Listings walk over them, and show none. */
    private final NavigableMap<String, Integer> hidden = new TreeMap<>();

    private final Map<String, StorageClass> classes = new HashMap<>();
    private Predicate<String> isLocked = key -> false;
    private boolean refusesOverwrites;
    private boolean keepsVersions;
    private int scanRows = Integer.MAX_VALUE;
    private boolean hasExpiredCredentials;
    private long listRequests;
    private long refusedDeletes;
    private long coldReads;

    /**
     * Turns on soft delete or versioning: each deletion or overwrite leaves a hidden version.
     *
     * @param scanRows after how many hidden versions a request ends, with a short or an empty page
     */
    public void keepVersions(int scanRows) {
        this.keepsVersions = true;
        this.scanRows = scanRows;
    }

    /** Adds hidden versions of a key, as a longer run would have left. */
    public void addHiddenVersions(String key, int count) {
        hidden.merge(key, count, Integer::sum);
    }

    /** Refuses to delete these objects, and no others. A request still deletes its other keys. */
    public void lock(Predicate<String> keys) {
        isLocked = keys;
    }

    /** Locked objects cannot be overwritten either, as under Azure's immutability policies. */
    public void refuseOverwrites() {
        refusesOverwrites = true;
    }

    public void unlock() {
        isLocked = key -> false;
    }

    /** Moves objects to a storage class, as a lifecycle rule does. An overwrite returns an object to the standard class. */
    public void transition(Collection<String> keys, StorageClass to) {
        keys.forEach(key -> classes.put(key, to));
    }

    public StorageClass classOf(String key) {
        return classes.getOrDefault(key, StorageClass.STANDARD);
    }

    /** While the credentials are expired, each call fails without effect. */
    public void expireCredentials(boolean expired) {
        hasExpiredCredentials = expired;
    }

    public boolean hasExpiredCredentials() {
        return hasExpiredCredentials;
    }

    /** The requests that listings have taken, with those that returned an empty page. */
    public long listRequests() {
        return listRequests;
    }

    /** The attempts to delete a locked object, counted by key. */
    public long refusedDeletes() {
        return refusedDeletes;
    }

    /** The attempts to read a cold or archived object. */
    public long coldReads() {
        return coldReads;
    }

    void checkCredentials() throws ObjectStoreException {
        if (hasExpiredCredentials) {
            throw new ObjectStoreException(Kind.REFUSED, "the credentials have expired");
        }
    }

    void checkOverwrite(String key) throws ObjectStoreException {
        if (refusesOverwrites && isLocked.test(key)) {
            throw new ObjectStoreException(Kind.REFUSED, "an immutability policy protects " + key);
        }
    }

    void onRead(String key) throws ObjectStoreException {
        StorageClass storageClass = classOf(key);
        if (storageClass != StorageClass.STANDARD) {
            coldReads++;
        }
        if (storageClass == StorageClass.ARCHIVED) {
            throw new ObjectStoreException(Kind.ARCHIVED, key + " is archived");
        }
    }

    void onPut(String key, boolean overwrites) {
        classes.remove(key);
        if (overwrites && keepsVersions) {
            addHiddenVersions(key, 1);
        }
    }

    void onDelete(String key) {
        classes.remove(key);
        if (keepsVersions) {
            addHiddenVersions(key, 1);
        }
    }

    List<String> deletable(List<String> keys) {
        List<String> allowed = keys.stream().filter(isLocked.negate()).toList();
        refusedDeletes += keys.size() - allowed.size();
        return allowed;
    }

    /** Shortens a page to what one request finds among the hidden versions. Like the adapters, it asks again after an empty page. */
    Page scan(String prefix, String start, Page full) {
        listRequests++;
        long rows = 0;
        for (Map.Entry<String, Integer> versions : hidden.tailMap(start, false).entrySet()) {
            String key = versions.getKey();
            if (!key.startsWith(prefix) || (full.hasMore() && key.compareTo(full.lastKey()) > 0)) {
                break;
            }
            rows += versions.getValue();
            if (rows >= scanRows) {
                List<Listed> found = full.objects().stream()
                        .filter(object -> object.key().compareTo(key) < 0)
                        .toList();
                if (!found.isEmpty()) {
                    return new Page(found, true);
                }
                listRequests += rows / scanRows;
                rows %= scanRows;
            }
        }
        return full;
    }
}
