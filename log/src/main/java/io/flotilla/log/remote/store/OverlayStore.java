package io.flotilla.log.remote.store;

import io.flotilla.log.remote.CredentialExpiry;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.ObjectStoreException;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * A cluster's own store on top of another one that it only reads, so that it can restore from there. Once it has changed a folder,
 * listings ignore that folder of the source: deleted objects stay away, and saves do not depend on the source. Thread-safe.
 */
public final class OverlayStore implements ObjectStore {
    private final ObjectStore own;
    private final ObjectStore source;
    private final Set<String> changedFolders = ConcurrentHashMap.newKeySet();

    /** Takes ownership of both stores. */
    public OverlayStore(ObjectStore own, ObjectStore source) {
        this.own = own;
        this.source = source;
    }

    @Override
    public void put(String key, Content content) throws ObjectStoreException {
        own.put(key, content);
        changedFolders.add(folderOf(key));
    }

    @Override
    public void delete(List<String> keys) throws ObjectStoreException {
        own.delete(keys);
        keys.forEach(key -> changedFolders.add(folderOf(key)));
    }

    @Override
    public ByteBuffer get(String key, long position, int length) throws ObjectStoreException {
        try {
            return own.get(key, position, length);
        } catch (ObjectStoreException e) {
            if (e.kind() != ObjectStoreException.Kind.NOT_FOUND) {
                throw e;
            }
            return source.get(key, position, length);
        }
    }

    @Override
    public Page list(String prefix, String after) throws ObjectStoreException {
        Page top = own.list(prefix, after);
        if (changedFolders.contains(prefix)) {
            return top;
        }
        List<Page> pages = List.of(listSource(prefix, after), top);
        TreeMap<String, Listed> merged = new TreeMap<>();
        pages.forEach(page -> page.objects().forEach(object -> merged.put(object.key(), object)));
        // Beyond the end of either page, keys may be missing.
        pages.stream()
                .filter(Page::hasMore)
                .forEach(page -> merged.tailMap(page.lastKey(), false).clear());
        return new Page(
                merged.values().stream().limit(MAX_KEYS).toList(),
                merged.size() > MAX_KEYS || pages.stream().anyMatch(Page::hasMore));
    }

    private Page listSource(String prefix, String after) throws ObjectStoreException {
        for (Page page = source.list(prefix, after); ; page = source.list(prefix, page.lastKey())) {
            List<Listed> visible = page.objects().stream()
                    .filter(object -> !changedFolders.contains(folderOf(object.key())))
                    .toList();
            if (!visible.isEmpty() || !page.hasMore()) {
                return new Page(visible, page.hasMore());
            }
        }
    }

    private static String folderOf(String key) {
        return key.substring(0, key.lastIndexOf('/') + 1);
    }

    @Override
    public Optional<CredentialExpiry> credentialExpiry() {
        return Stream.of(own, source)
                .flatMap(store -> store.credentialExpiry().stream())
                .min(Comparator.comparing(CredentialExpiry::renewalTime));
    }

    @Override
    public void close() {
        try (source) {
            own.close();
        }
    }
}
