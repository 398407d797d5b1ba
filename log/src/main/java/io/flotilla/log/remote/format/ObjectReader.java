package io.flotilla.log.remote.format;

import io.flotilla.log.fs.Checksum;
import io.flotilla.log.remote.ObjectName;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.ObjectStoreException;
import io.flotilla.log.remote.Origin;
import io.flotilla.log.remote.RemoteObject;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reads parts of objects with ranged requests, and returns only what passes its checksum. Blocks; thread-safe. */
public final class ObjectReader {
    private final ObjectStore store;

    private final BiFunction<Origin, ObjectName, String> keys;

    /** Reads the objects of tiered storage. */
    public ObjectReader(ObjectStore store) {
        this(store, Origin::prefix);
    }

    /** @param prefix where the objects of an origin are */
    public ObjectReader(ObjectStore store, Function<Origin, String> prefix) {
        this(store, (origin, name) -> prefix.apply(origin) + name);
    }

    /** @param keys where each object is */
    public ObjectReader(ObjectStore store, BiFunction<Origin, ObjectName, String> keys) {
        this.store = store;
        this.keys = keys;
    }

    String key(RemoteObject object) {
        return keys.apply(object.origin(), object.name());
    }

    /** Reads an object's index, and checks that it is the object that the manifest describes. */
    public ObjectIndex index(RemoteObject object) throws ObjectStoreException, CorruptObjectException {
        return index(object.origin(), object.name(), object.size(), object.indexBytes());
    }

    /** Reads the index of an object that no manifest describes. */
    public ObjectIndex index(Origin origin, ObjectName name, long size)
            throws ObjectStoreException, CorruptObjectException {
        String key = keys.apply(origin, name);
        int trailer = ObjectIndex.TRAILER_BYTES;
        int indexBytes = ObjectIndex.lengthFrom(key, get(key, Math.max(0, size - trailer), trailer));
        if (indexBytes < trailer || indexBytes > size) {
            throw new CorruptObjectException(key, "has an index of " + indexBytes + " bytes");
        }
        return index(origin, name, size, indexBytes);
    }

    private ObjectIndex index(Origin origin, ObjectName name, long size, int indexBytes)
            throws ObjectStoreException, CorruptObjectException {
        String key = keys.apply(origin, name);
        return decodeIndex(origin, name, size, get(key, size - indexBytes, indexBytes));
    }

    private ObjectIndex decodeIndex(Origin origin, ObjectName name, long size, ByteBuffer bytes)
            throws CorruptObjectException {
        String key = keys.apply(origin, name);
        int indexBytes = bytes.remaining();
        ObjectIndex index = ObjectIndex.decode(key, bytes);
        if (!index.topicId().equals(origin.topicId())
                || index.partition() != origin.partition()
                || index.baseOffset() != name.baseOffset()
                || index.endOffset() != name.endOffset()
                || index.dataBytes() != size - indexBytes) {
            throw new CorruptObjectException(key, "has the index of another object");
        }
        return index;
    }

    /** Reads consecutive blocks, at least one, in one request, and returns their batches end to end. */
    public ByteBuffer blocks(RemoteObject object, List<Block> blocks)
            throws ObjectStoreException, CorruptObjectException {
        String key = key(object);
        long start = blocks.get(0).position();
        ByteBuffer bytes = get(key, start, Math.toIntExact(blocks.getLast().endPosition() - start));
        return checked(key, blocks, bytes);
    }

    /** All of an object, checked. */
    public record Whole(ObjectIndex index, ByteBuffer batches) {}

    /** Reads a small object in one request. Returns null if it is missing, archived or corrupt. */
    public @Nullable Whole whole(Origin origin, ObjectName name, long size) throws ObjectStoreException {
        String key = keys.apply(origin, name);
        try {
            ByteBuffer bytes = get(key, 0, Math.toIntExact(size));
            int indexBytes = ObjectIndex.lengthFrom(key, bytes);
            if (indexBytes < 0 || indexBytes > size) {
                return null;
            }
            int dataBytes = bytes.remaining() - indexBytes;
            ObjectIndex index = decodeIndex(origin, name, size, bytes.slice(dataBytes, indexBytes));
            return new Whole(index, checked(key, index.blocks(), bytes.slice(0, dataBytes)));
        } catch (CorruptObjectException e) {
            return null;
        } catch (ObjectStoreException e) {
            if (!e.concernsOneObject()) {
                throw e;
            }
            return null;
        }
    }

    private static ByteBuffer checked(String key, List<Block> blocks, ByteBuffer bytes) throws CorruptObjectException {
        long start = blocks.get(0).position();
        for (Block block : blocks) {
            if (Checksum.of(bytes.slice((int) (block.position() - start), block.length())) != block.crc()) {
                throw new CorruptObjectException(
                        key, "fails its CRC at offsets " + block.baseOffset() + " to " + (block.endOffset() - 1));
            }
        }
        return bytes;
    }

    private ByteBuffer get(String key, long position, int length) throws ObjectStoreException, CorruptObjectException {
        ByteBuffer bytes = store.get(key, position, length).slice();
        if (bytes.remaining() != length) {
            throw new CorruptObjectException(key, "ends before byte " + (position + length));
        }
        return bytes;
    }
}
