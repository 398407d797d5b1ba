package io.flotilla.log.remote.store;

import io.flotilla.log.remote.CredentialExpiry;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.ObjectStoreException;
import io.flotilla.log.remote.ObjectStoreException.Kind;
import io.flotilla.log.remote.Origin;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A store that counts as away while it has nothing of a cluster that has used it, as with an unmounted share or a wrong bucket. It then
 * takes no change, and reports no object as missing. A small object, the mark, makes that check one read. Thread-safe.
 */
public final class ClusterStore implements ObjectStore {
    private static final String MARK = "-mark";
    private static final Content MARK_TEXT =
            Content.of("A Flotilla cluster keeps its objects here.\n".getBytes(StandardCharsets.UTF_8));

    private final ObjectStore store;
    private final StoreUrl url;
    private volatile Supplier<Optional<String>> owner = Optional::empty;

    /** Takes ownership of the store. */
    public ClusterStore(ObjectStore store, StoreUrl url) {
        this.store = store;
        this.url = url;
    }

    /** Starts the checks. The supplier gives the cluster's id once that cluster has had objects in a store; any thread calls it. */
    public void expect(Supplier<Optional<String>> clusterId) {
        owner = clusterId;
    }

    /** Makes this the cluster's store, even if it is empty. */
    public void claim(String clusterId) throws ObjectStoreException {
        if (!isMarked(clusterId)) {
            store.put(markOf(clusterId), MARK_TEXT);
        }
    }

    /** Whether the store has any object of a cluster. Marks one that lacks only the mark, as older releases and lifecycle rules leave it. */
    public boolean hasObjectsOf(String clusterId) throws ObjectStoreException {
        if (isMarked(clusterId)) {
            return true;
        } else if (store.list(Origin.clusterPrefix(clusterId), "").objects().isEmpty()) {
            return false;
        }
        store.put(markOf(clusterId), MARK_TEXT);
        return true;
    }

    private boolean isMarked(String clusterId) throws ObjectStoreException {
        try {
            store.get(markOf(clusterId), 0, 1);
            return true;
        } catch (ObjectStoreException e) {
            if (!e.concernsOneObject()) {
                throw e;
            }
            return e.kind() == Kind.ARCHIVED;
        }
    }

    private static String markOf(String clusterId) {
        return Origin.clusterPrefix(clusterId) + MARK;
    }

    /** Remembers no answer: a single upload into an empty mount point would make it look like the store. */
    private void requirePresent() throws ObjectStoreException {
        Optional<String> clusterId = owner.get();
        if (clusterId.isPresent() && !hasObjectsOf(clusterId.get())) {
            throw new ObjectStoreException(
                    Kind.UNAVAILABLE,
                    url + " has none of this cluster's objects. Mount it, or correct remote.storage.url."
                            + " If they are gone for good, run `flotilla backup declare-lost`");
        }
    }

    @Override
    public void put(String key, Content content) throws ObjectStoreException {
        requirePresent();
        store.put(key, content);
    }

    @Override
    public void delete(List<String> keys) throws ObjectStoreException {
        requirePresent();
        store.delete(keys);
    }

    @Override
    public ByteBuffer get(String key, long position, int length) throws ObjectStoreException {
        try {
            return store.get(key, position, length);
        } catch (ObjectStoreException e) {
            if (e.kind() == Kind.NOT_FOUND) {
                requirePresent();
            }
            throw e;
        }
    }

    @Override
    public Page list(String prefix, String after) throws ObjectStoreException {
        Page page = store.list(prefix, after);
        if (page.objects().isEmpty()) {
            requirePresent();
        }
        return page;
    }

    @Override
    public Optional<CredentialExpiry> credentialExpiry() {
        return store.credentialExpiry();
    }

    @Override
    public void close() {
        store.close();
    }
}
