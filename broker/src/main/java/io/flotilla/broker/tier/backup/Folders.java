package io.flotilla.broker.tier.backup;

import io.flotilla.log.fs.Checksum;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.ObjectStore.Listed;
import io.flotilla.log.remote.ObjectStoreException;
import io.flotilla.log.remote.format.CorruptObjectException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the revisions of a value under one prefix, its folder, each with a checksum and a format version. Blocks; thread-safe. */
public final class Folders {
    /** The format version that this release writes and reads. */
    static final short VERSION = 0;

    /** Starts the name of a revision from another history. It sorts first, so a restore reads it only if the folder has no other. */
    static final String SUPERSEDED = "-superseded.";

    private static final Logger LOG = LoggerFactory.getLogger(Folders.class);
    private static final int MAGIC = 0x464c424b; // "FLBK"
    private static final int CHECKED_FROM = 8;
    private static final int HEADER_BYTES = CHECKED_FROM + Short.BYTES;

    /** Fits the manifest of four million objects. */
    private static final int MAX_BYTES = 256 << 20;

    private final ObjectStore store;

    public Folders(ObjectStore store) {
        this.store = store;
    }

    /** Stores a revision, and then deletes the earlier ones. Returns whether it is the newest. */
    public boolean save(String folder, Revision revision, Consumer<ByteBuf> writer) throws ObjectStoreException {
        ByteBuf out = Unpooled.buffer().writeInt(MAGIC).writeInt(0).writeShort(VERSION);
        writer.accept(out);
        out.setInt(Integer.BYTES, crcOf(out));
        String key = folder + revision;
        store.put(key, ObjectStore.Content.of(ByteBufUtil.getBytes(out)));
        return deleteBefore(folder, revision);
    }

    /** Copies the revisions that are ahead of a leader's log to where no save deletes them. Call it before the leader's first save. */
    public void keepAheadOf(String folder, Revision own) throws ObjectStoreException {
        for (Listed object : listAll(folder)) {
            String name = object.key().substring(folder.length());
            if (own.isBehind(name) && object.size() >= HEADER_BYTES && object.size() <= MAX_BYTES) {
                ByteBuf bytes = Unpooled.wrappedBuffer(store.get(object.key(), 0, (int) object.size()));
                store.put(folder + SUPERSEDED + name, ObjectStore.Content.of(ByteBufUtil.getBytes(bytes)));
                LOG.warn(
                        "The object store has a newer state than the log, as after restoring a file copy. Keeping it as {}",
                        folder + SUPERSEDED + name);
            }
        }
    }

    /** Returns false if the folder has a later revision. */
    boolean deleteBefore(String folder, Revision revision) throws ObjectStoreException {
        String limit = folder + revision;
        List<Listed> revisions = store.list(folder, "").objects();
        List<String> earlier = revisions.stream()
                .map(Listed::key)
                .filter(key -> key.compareTo(limit) < 0 && !key.contains(SUPERSEDED))
                .toList();
        if (!earlier.isEmpty()) {
            store.delete(earlier);
        }
        return revisions.stream().allMatch(listed -> listed.key().compareTo(limit) <= 0);
    }

    /** The name of the newest revision; empty if that is missing or corrupt. */
    public Optional<String> intactRevision(String folder) throws ObjectStoreException {
        List<Listed> revisions = listAll(folder);
        revisions.removeIf(listed -> listed.key().contains(SUPERSEDED));
        if (revisions.isEmpty()) {
            return Optional.empty();
        }
        Listed newest = revisions.get(revisions.size() - 1);
        try {
            return Optional.of(read(newest, body -> newest.key().substring(folder.length())));
        } catch (CorruptObjectException e) {
            return Optional.empty();
        } catch (ObjectStoreException e) {
            if (e.kind() == ObjectStoreException.Kind.NOT_FOUND) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /** Reads the newest revision, if there is any. */
    public <T> Optional<T> newest(String folder, Function<ByteBuf, T> reader) throws IOException {
        List<Listed> revisions = listAll(folder);
        return revisions.isEmpty() ? Optional.empty() : Optional.of(read(revisions.get(revisions.size() - 1), reader));
    }

    <T> T read(Listed object, Function<ByteBuf, T> reader) throws ObjectStoreException, CorruptObjectException {
        String key = object.key();
        if (object.size() < HEADER_BYTES || object.size() > MAX_BYTES) {
            throw new CorruptObjectException(key, "has " + object.size() + " bytes");
        }
        ByteBuf in = Unpooled.wrappedBuffer(store.get(key, 0, (int) object.size()));
        if (in.readableBytes() < HEADER_BYTES || in.readInt() != MAGIC || in.readInt() != crcOf(in)) {
            throw new CorruptObjectException(key, "fails its CRC");
        }
        short version = in.readShort();
        if (version != VERSION) {
            throw new CorruptObjectException(
                    key, "has format version " + version + ", and this release reads only version " + VERSION);
        }
        try {
            return reader.apply(in);
        } catch (RuntimeException e) {
            throw new CorruptObjectException(key, "is malformed: " + e.getMessage());
        }
    }

    public List<Listed> listAll(String prefix) throws ObjectStoreException {
        ObjectStore.Page page = store.list(prefix, "");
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
