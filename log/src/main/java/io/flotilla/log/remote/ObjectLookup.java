package io.flotilla.log.remote;

import io.flotilla.log.remote.ObjectStore.Listed;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Finds objects in listings, which cost no retrieval fee and work for every storage class. It keeps one page of each folder, so
 * ascending keys share a request. Blocks; one thread at a time.
 */
public final class ObjectLookup {
    /** The listing from one key on. */
    private record Range(String firstKey, ObjectStore.Page page, Map<String, Listed> byKey) {
        boolean covers(String key) {
            return key.compareTo(firstKey) >= 0 && (!page.hasMore() || key.compareTo(page.lastKey()) <= 0);
        }
    }

    private final ObjectStore store;
    private final Map<String, Range> byFolder = new HashMap<>();

    public ObjectLookup(ObjectStore store) {
        this.store = store;
    }

    /** Empty if the store lacks the object. */
    public Optional<Listed> find(String key) throws ObjectStoreException {
        String folder = key.substring(0, key.lastIndexOf('/') + 1);
        Range range = byFolder.get(folder);
        if (range == null || !range.covers(key)) {
            // Without its last character, a key sorts just before itself.
            ObjectStore.Page page = store.list(folder, key.substring(0, key.length() - 1));
            Map<String, Listed> byKey = new HashMap<>();
            page.objects().forEach(object -> byKey.put(object.key(), object));
            range = new Range(key, page, byKey);
            byFolder.put(folder, range);
        }
        return Optional.ofNullable(range.byKey().get(key));
    }

    /** Lists the objects with records in a folder whose first offset is below this one. */
    public List<Listed> startingBelow(String folder, long offset) throws ObjectStoreException {
        String limit = folder + new ObjectName(offset, 0, 0, 0);
        ObjectStore.Page page = store.list(folder, "");
        List<Listed> found = new ArrayList<>(page.objects());
        while (page.hasMore() && page.lastKey().compareTo(limit) < 0) {
            page = store.list(folder, page.lastKey());
            found.addAll(page.objects());
        }
        found.removeIf(object -> object.key().compareTo(limit) >= 0
                || ObjectName.ofKey(object.key()).isEmpty());
        return found;
    }

    /** Whether reading an object would fail or cost a fee, because of its storage class. */
    public boolean isCold(String key) throws ObjectStoreException {
        return find(key)
                .filter(object -> object.storageClass() != ObjectStore.StorageClass.STANDARD)
                .isPresent();
    }
}
