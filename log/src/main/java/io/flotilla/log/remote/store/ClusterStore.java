package io.flotilla.log.remote.store;

import io.flotilla.log.meta.Ids;
import io.flotilla.log.remote.CredentialExpiry;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.ObjectStoreException;
import io.flotilla.log.remote.ObjectStoreException.Kind;
import io.flotilla.log.remote.Origin;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * A store that counts as away unless it has the cluster's current {@link Mark}, as with an unmounted share or a wrong bucket. It then
 * takes no change, and reports no object as missing. Thread-safe.
 */
public final class ClusterStore implements ObjectStore {
    private static final Content MARK_TEXT = Content.of(
            "A Flotilla cluster keeps its objects here. Do not delete this one.\n".getBytes(StandardCharsets.UTF_8));

    /**
     * The small object by which a cluster knows its store.
     *
     * @param token random for each claim, so that the marks of other claims do not count; zero before format version 9
     */
    public record Mark(String clusterId, UUID token) {
        private static final UUID NO_TOKEN = new UUID(0, 0);

        public String key() {
            return Origin.clusterPrefix(clusterId) + "-mark" + (hasToken() ? "." + Ids.format(token) : "");
        }

        private boolean hasToken() {
            return !token.equals(NO_TOKEN);
        }
    }

    /** Recognizes the store of a cluster without a token, which a release that wrote no mark may have filled. May block. */
    public interface Evidence {
        boolean isIn(ObjectStore store) throws ObjectStoreException;
    }

    private record Expectation(Supplier<Optional<Mark>> mark, Evidence evidence) {}

    private final ObjectStore store;
    private final StoreUrl url;
    private volatile Expectation expected = new Expectation(Optional::empty, any -> false);

    /** Takes ownership of the store. */
    public ClusterStore(ObjectStore store, StoreUrl url) {
        this.store = store;
        this.url = url;
    }

    /** Starts the checks. The supplier gives nothing until the cluster has claimed a store. Any thread calls both arguments. */
    public void expect(Supplier<Optional<Mark>> mark, Evidence evidence) {
        expected = new Expectation(mark, evidence);
    }

    /** Writes a mark, even if the store is away. */
    public void mark(Mark mark) throws ObjectStoreException {
        if (!exists(store, mark.key())) {
            store.put(mark.key(), MARK_TEXT);
        }
    }

    /** Writes the mark again, so that a rule that expires old objects spares it. Fails if the store is away. */
    public void renewMark() throws ObjectStoreException {
        Optional<Mark> mark = expected.mark().get();
        if (mark.isPresent()) {
            requirePresent();
            try {
                store.put(mark.get().key(), MARK_TEXT);
            } catch (ObjectStoreException e) {
                // A write-once store refuses to replace an object.
                if (e.kind() != Kind.REFUSED) {
                    throw e;
                }
            }
        }
    }

    /** Whether this is not the store that the cluster has claimed. Remembers no answer, because a share can go at any time. */
    public boolean isAway() throws ObjectStoreException {
        Mark mark = expected.mark().get().orElse(null);
        if (mark == null || exists(store, mark.key())) {
            return false;
        } else if (mark.hasToken() || !expected.evidence().isIn(store)) {
            return true;
        }
        mark(mark);
        return false;
    }

    /** Whether a store has an object, even an archived one. */
    public static boolean exists(ObjectStore store, String key) throws ObjectStoreException {
        try {
            store.get(key, 0, 1);
            return true;
        } catch (ObjectStoreException e) {
            if (!e.concernsOneObject()) {
                throw e;
            }
            return e.kind() == Kind.ARCHIVED;
        }
    }

    private void requirePresent() throws ObjectStoreException {
        if (isAway()) {
            throw new ObjectStoreException(
                    Kind.UNAVAILABLE,
                    url + " is not the store that this cluster last used: it lacks "
                            + expected.mark().get().map(Mark::key).orElse("the mark")
                            + ". Mount it, or correct remote.storage.url."
                            + " If the cluster's objects are gone for good, run `flotilla backup declare-lost`");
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
