package io.flotilla.broker.objectstore.backup;

import io.flotilla.log.fs.Checksum;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.ObjectStore.Listed;
import io.flotilla.log.remote.ObjectStoreException;
import io.flotilla.log.remote.RemoteObject;
import io.flotilla.log.remote.format.CorruptObjectException;
import io.flotilla.wire.message.Message;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the revisions of a value under one prefix, its folder, each with a checksum and a format version. Blocks; thread-safe. */
public final class Folders {
    /** The format version that this release writes and reads. */
    static final short VERSION = 0;

    /** The version of a revision that begins with its {@link ListPart}s. */
    private static final short VERSION_WITH_PARTS = 1;

    /** The version of a {@link PackedCut}. An older release must refuse it, because it would miss the offsets. */
    static final short VERSION_WITH_PACKED_OFFSETS = 2;

    /** How often a reader starts over because a save has deleted what it was reading. */
    private static final int MAX_RETRIES = 2;

    private static final Logger LOG = LoggerFactory.getLogger(Folders.class);
    private static final int MAGIC = 0x464c424b; // "FLBK"
    private static final int CHECKED_FROM = 8;
    static final int HEADER_BYTES = CHECKED_FROM + Short.BYTES;

    /** Fits the manifest of four million objects. */
    private static final int MAX_BYTES = 256 << 20;

    private final ObjectStore store;

    public Folders(ObjectStore store) {
        this.store = store;
    }

    /** Stores a revision, and deletes nothing. What a leader saves again and again goes through its {@link FolderWriter}. */
    public void save(String folder, Revision revision, Consumer<ByteBuf> writer) throws ObjectStoreException {
        put(folder + revision, encode(writer));
    }

    /** An immutable bucket refuses to overwrite an object, as in a retry. That does no harm if it has these bytes. */
    void put(String key, byte[] bytes) throws ObjectStoreException {
        try {
            store.put(key, ObjectStore.Content.of(bytes));
        } catch (ObjectStoreException e) {
            if (e.isRetriable() || !has(key, bytes)) {
                throw e;
            }
        }
    }

    private boolean has(String key, byte[] bytes) {
        try {
            return store.get(key, 0, bytes.length + 1).equals(ByteBuffer.wrap(bytes));
        } catch (ObjectStoreException e) {
            return false;
        }
    }

    /** The bytes of a revision. */
    public static byte[] encode(Consumer<ByteBuf> writer) {
        return encode(VERSION, writer);
    }

    /** Like the form with a writer, but takes the heap of one copy instead of up to three. */
    static byte[] encodeMessage(Message message) {
        return encode(VERSION, message.size(VERSION), out -> message.write(out, VERSION));
    }

    /** For a body whose size in bytes is known. */
    static byte[] encode(short version, int size, Consumer<ByteBuf> writer) {
        return encode(Unpooled.buffer(HEADER_BYTES + size), version, writer);
    }

    static byte[] encodeList(List<ListPart> parts, Consumer<ByteBuf> writer) {
        return parts.isEmpty()
                ? encode(writer)
                : encode(VERSION_WITH_PARTS, out -> {
                    out.writeInt(parts.size());
                    parts.forEach(part -> part.write(out));
                    writer.accept(out);
                });
    }

    static byte[] encode(short version, Consumer<ByteBuf> writer) {
        return encode(Unpooled.buffer(), version, writer);
    }

    private static byte[] encode(ByteBuf out, short version, Consumer<ByteBuf> writer) {
        out.writeInt(MAGIC).writeInt(0).writeShort(version);
        writer.accept(out);
        out.setInt(Integer.BYTES, crcOf(out));
        return ByteBufUtil.getBytes(out, 0, out.writerIndex(), /* copy= */ false);
    }

    /** Copies a revision of another history to where no save deletes it. */
    public void keep(Listed object, Revision revision, long nowMs) throws ObjectStoreException {
        String key = folderOf(object.key()) + Superseded.name(nowMs, revision);
        copy(object, key);
        LOG.warn("The object store has a newer state than the log, as after a restore. Keeping it as {}", key);
    }

    /** Lists the revisions of a term and of later ones. */
    public List<Listed> fromTerm(String folder, int term) throws ObjectStoreException {
        return listAll(folder, folder + Revision.termPrefix(term)).stream()
                .filter(object -> Revision.ofKey(object.key()).isPresent())
                .toList();
    }

    /**
     * Moves the newest of these revisions in each folder to {@code first}, and deletes the others. A leader's saves then outrank them,
     * and no folder is ever empty. The leader must have confirmed its leadership since it listed them.
     */
    public void demote(List<Listed> revisions, Revision first) throws ObjectStoreException {
        Map<String, Listed> newest = new TreeMap<>();
        revisions.forEach(object -> newest.put(folderOf(object.key()) + first, object));
        for (Map.Entry<String, Listed> move : newest.entrySet()) {
            copy(move.getValue(), move.getKey());
        }
        for (Listed object : revisions) {
            if (!newest.containsKey(object.key())) {
                store.delete(List.of(object.key()));
            }
        }
    }

    private void copy(Listed from, String to) throws ObjectStoreException {
        if (from.size() >= HEADER_BYTES && from.size() <= MAX_BYTES) {
            ByteBuf bytes = Unpooled.wrappedBuffer(store.get(from.key(), 0, (int) from.size()));
            put(to, ByteBufUtil.getBytes(bytes));
        }
    }

    static String folderOf(String key) {
        return key.substring(0, key.lastIndexOf('/') + 1);
    }

    /** Deletes the revisions before one. */
    void deleteBefore(String folder, Revision revision) throws ObjectStoreException {
        for (ObjectStore.Page page = store.list(folder, ""); ; page = store.list(folder, page.lastKey())) {
            List<String> earlier = page.objects().stream()
                    .map(Listed::key)
                    .filter(key -> key.compareTo(folder + revision) < 0 && !key.contains(Superseded.PREFIX))
                    .toList();
            if (!earlier.isEmpty()) {
                store.delete(earlier);
            }
            if (!page.hasMore()) {
                return;
            }
        }
    }

    /**
     * The name of the newest revision; empty if that is missing, archived or corrupt, so that a restore could not read it.
     *
     * @param after ignores the keys up to this one; see {@link FolderWriter#lastSaveStart}
     */
    public Optional<String> intactRevision(String folder, String after) throws ObjectStoreException {
        List<Listed> revisions = Listings.current(store, folder, store.list(folder, after));
        revisions.removeIf(listed -> listed.key().contains(Superseded.PREFIX));
        if (revisions.isEmpty()) {
            return Optional.empty();
        }
        Listed newest = revisions.getLast();
        try {
            return Optional.of(read(newest, body -> newest.key().substring(folder.length())));
        } catch (CorruptObjectException e) {
            return Optional.empty();
        } catch (ObjectStoreException e) {
            if (e.kind() == ObjectStoreException.Kind.NOT_FOUND || e.kind() == ObjectStoreException.Kind.ARCHIVED) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /** Reads the newest revision, if there is any. */
    public <T> Optional<T> newest(String folder, Function<ByteBuf, T> reader) throws IOException {
        return newest(folder, Superseded.NONE, reader);
    }

    /** Prefers the revision that was {@link Superseded} at a time. */
    <T> Optional<T> newest(String folder, long supersededMs, Function<ByteBuf, T> reader) throws IOException {
        List<Listed> revisions = Listings.current(store, folder);
        return revisions.isEmpty()
                ? Optional.empty()
                : Optional.of(read(Superseded.choose(revisions, supersededMs), reader));
    }

    /**
     * Reads the newest revision of what a {@link ListWriter} saved, if there is any.
     *
     * @param reader gets the revision's body, and the objects that precede those of the body
     */
    public <T> Optional<T> newestList(String folder, BiFunction<ByteBuf, List<RemoteObject>, T> reader)
            throws IOException {
        List<Listed> revisions = Listings.current(store, folder);
        for (int retries = 0; !revisions.isEmpty(); retries++) {
            try {
                return Optional.of(readList(Superseded.choose(revisions, Superseded.NONE), reader));
            } catch (ObjectStoreException e) {
                if (e.kind() != ObjectStoreException.Kind.NOT_FOUND || retries == MAX_RETRIES) {
                    throw e;
                }
                revisions = Listings.current(store, folder);
            } catch (CorruptObjectException e) {
                // A save may have deleted the parts of a revision that the store refuses to delete.
                List<Listed> now = Listings.current(store, folder);
                if (now.equals(revisions) || retries == MAX_RETRIES) {
                    throw e;
                }
                revisions = now;
            }
        }
        return Optional.empty();
    }

    public <T> T read(Listed object, Function<ByteBuf, T> reader) throws ObjectStoreException, CorruptObjectException {
        return readList(object, (body, older) -> reader.apply(body));
    }

    private <T> T readList(Listed object, BiFunction<ByteBuf, List<RemoteObject>, T> reader)
            throws ObjectStoreException, CorruptObjectException {
        String key = object.key();
        if (object.size() < HEADER_BYTES || object.size() > MAX_BYTES) {
            throw new CorruptObjectException(key, "has " + object.size() + " bytes");
        }
        ByteBuf in = Unpooled.wrappedBuffer(get(object));
        if (in.readableBytes() < HEADER_BYTES || in.readInt() != MAGIC || in.readInt() != crcOf(in)) {
            throw new CorruptObjectException(key, "fails its CRC");
        }
        short version = in.readShort();
        if (version < VERSION || version > VERSION_WITH_PACKED_OFFSETS) {
            throw new CorruptObjectException(
                    key,
                    "has format version " + version + ", and this release reads up to version "
                            + VERSION_WITH_PACKED_OFFSETS);
        }
        try {
            List<RemoteObject> older = new ArrayList<>();
            for (int left = version == VERSION_WITH_PARTS ? in.readInt() : 0; left > 0; left--) {
                older.addAll(readPart(key, ListPart.read(in)));
            }
            return reader.apply(in, older);
        } catch (RuntimeException e) {
            throw new CorruptObjectException(key, "is malformed: " + e.getMessage());
        }
    }

    /**
     * Nothing saves an emptied undo list again, so a lifecycle rule will archive it. Its size tells that it has no range. Its forgotten
     * time matters only for older cuts, which the rule has archived too.
     */
    private ByteBuffer get(Listed object) throws ObjectStoreException {
        try {
            return store.get(object.key(), 0, (int) object.size());
        } catch (ObjectStoreException e) {
            if (e.kind() == ObjectStoreException.Kind.ARCHIVED
                    && (object.size() == HEADER_BYTES || object.size() == HEADER_BYTES + Long.BYTES)) {
                return ByteBuffer.wrap(encode(empty -> {}));
            }
            throw e;
        }
    }

    private List<RemoteObject> readPart(String revisionKey, ListPart part)
            throws ObjectStoreException, CorruptObjectException {
        String key = ListPart.folder(folderOf(revisionKey)) + part.name();
        try {
            return read(new Listed(key, part.size()), part::objects);
        } catch (ObjectStoreException e) {
            if (e.kind() != ObjectStoreException.Kind.NOT_FOUND) {
                throw e;
            }
            // A save deletes a revision before its parts, so this fails unless the store has lost the part or kept the
            // revision.
            store.get(revisionKey, 0, 1);
            throw new CorruptObjectException(key, "is missing");
        }
    }

    public List<Listed> listAll(String prefix) throws ObjectStoreException {
        return listAll(prefix, "");
    }

    /** Lists the objects whose keys sort after one. */
    public List<Listed> listAll(String prefix, String after) throws ObjectStoreException {
        ObjectStore.Page page = store.list(prefix, after);
        List<Listed> all = new ArrayList<>(page.objects());
        while (page.hasMore()) {
            page = store.list(prefix, page.lastKey());
            all.addAll(page.objects());
        }
        return all;
    }

    private static int crcOf(ByteBuf whole) {
        return Checksum.of(whole.nioBuffer(CHECKED_FROM, whole.writerIndex() - CHECKED_FROM));
    }
}
