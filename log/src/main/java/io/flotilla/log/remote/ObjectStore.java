package io.flotilla.log.remote;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * The port to an object store such as S3. Keys are relative to the configured bucket and prefix, with {@code /} between their parts.
 *
 * <p>Every method blocks, so never call one on an event loop. Implementations are thread-safe. A call that fails may still have taken
 * effect, or may do so later.
 */
public interface ObjectStore extends AutoCloseable {
    /** The most keys in one page of {@link #list} and in one {@link #delete}. */
    int MAX_KEYS = 1_000;

    /** Stores an object, or replaces it. Readers see all of it or nothing, and it is durable on return. */
    void put(String key, Content content) throws ObjectStoreException;

    /**
     * Reads a range of an object.
     *
     * @return {@code length} bytes, or fewer if the object ends first
     * @throws ObjectStoreException of kind {@code NOT_FOUND} if there is no such object, or {@code ARCHIVED}
     */
    ByteBuffer get(String key, long position, int length) throws ObjectStoreException;

    /**
     * Lists the objects whose keys start with a prefix, in the order of their keys. A bucket with soft delete or versioning also
     * walks over the deleted keys in that range, which takes time, so start as late as possible.
     *
     * @param after only keys that sort after this one; empty for the first page
     */
    Page list(String prefix, String after) throws ObjectStoreException;

    /** Deletes up to {@link #MAX_KEYS} objects. A missing object is no error. A failed call may have deleted some of them. */
    void delete(List<String> keys) throws ObjectStoreException;

    /** When the credential ends, if the store knows that and cannot renew it. Does not block. */
    default Optional<CredentialExpiry> credentialExpiry() {
        return Optional.empty();
    }

    @Override
    default void close() {}

    /** The bytes of an object. A store may read them more than once, to sign a request or to retry it. */
    interface Content {
        /** The number of bytes. */
        long length();

        /** A new stream from the first byte. */
        InputStream open() throws IOException;

        /** Content from an array, which must not change afterwards. */
        static Content of(byte[] bytes) {
            return new Content() {
                @Override
                public long length() {
                    return bytes.length;
                }

                @Override
                public InputStream open() {
                    return new ByteArrayInputStream(bytes);
                }
            };
        }
    }

    /** What reading an object costs. A bucket's lifecycle rules move objects to colder classes. */
    enum StorageClass {
        /** No retrieval fee. Also stands for a class that the store does not name, or that we do not know. */
        STANDARD,
        /** Readable at once, for a retrieval fee. Early deletion costs a fee too. */
        COLD,
        /** Unreadable until an operator restores the object. */
        ARCHIVED
    }

    /** A listed object and its size in bytes. */
    record Listed(String key, long size, StorageClass storageClass) {
        public Listed(String key, long size) {
            this(key, size, StorageClass.STANDARD);
        }
    }

    /** One page of a listing, of any length. If it {@code hasMore}, it is not empty, but the next page may be. */
    record Page(List<Listed> objects, boolean hasMore) {
        /** The key after which the next page starts. */
        public String lastKey() {
            return objects.getLast().key();
        }

        /**
         * Returns this page, which a server sent, if its keys ascend from {@code after}. Otherwise callers would miss objects, or
         * list for ever. SeaweedFS sorts folder by folder, so a slash may also come before all other characters.
         */
        public Page checkedToFollow(String after) throws ObjectStoreException {
            String previous = after;
            for (Listed object : objects) {
                String key = object.key();
                // The first page may begin with a folder's marker, whose key is empty.
                if (!previous.isEmpty()
                        && key.compareTo(previous) <= 0
                        && key.replace('/', '\0').compareTo(previous.replace('/', '\0')) <= 0) {
                    throw new ObjectStoreException(
                            ObjectStoreException.Kind.REFUSED,
                            "The store lists " + key + " after " + previous
                                    + "; it must sort a listing, and start it at the requested key");
                }
                previous = key;
            }
            return this;
        }
    }
}
