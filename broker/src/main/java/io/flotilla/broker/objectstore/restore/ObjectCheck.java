package io.flotilla.broker.objectstore.restore;

import io.flotilla.log.remote.Manifest;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.ObjectStoreException;
import io.flotilla.log.remote.RemoteObject;
import io.flotilla.log.remote.format.Block;
import io.flotilla.log.remote.format.CorruptObjectException;
import io.flotilla.log.remote.format.ObjectIndex;
import io.flotilla.log.remote.format.ObjectReader;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of reading and checking the next piece of a partition's objects.
 *
 * @param nextOffset where the next piece starts
 * @param bytes of the batches that passed
 * @param problem why the offsets of this piece cannot be read, or null
 */
public record ObjectCheck(
        long nextOffset, long bytes, @Nullable String problem) {
    private static final int PIECE_BYTES = 8 << 20;

    /** Checks from an offset at or above the log start. Blocks, and bypasses all caches. */
    public static ObjectCheck run(ObjectStore store, Manifest manifest, long offset) throws ObjectStoreException {
        List<RemoteObject> rest = manifest.from(offset);
        if (rest.isEmpty()) {
            return new ObjectCheck(Math.max(offset, manifest.endOffset()), 0, null);
        }
        RemoteObject object = rest.get(0);
        if (object.baseOffset() > offset) {
            return failed(offset, object.baseOffset(), "the manifest names no object");
        }
        try {
            return read(new ObjectReader(store), object, offset);
        } catch (CorruptObjectException e) {
            return failed(offset, object.endOffset(), String.valueOf(e.getMessage()));
        } catch (ObjectStoreException e) {
            if (e.kind() != ObjectStoreException.Kind.NOT_FOUND) {
                throw e;
            }
            return failed(offset, object.endOffset(), object.key() + " is missing");
        }
    }

    private static ObjectCheck read(ObjectReader reader, RemoteObject object, long offset)
            throws ObjectStoreException, CorruptObjectException {
        ObjectIndex index = reader.index(object);
        List<Block> rest =
                index.blocks().subList(index.blockAt(offset), index.blocks().size());
        long limit = rest.get(0).position() + PIECE_BYTES;
        List<Block> piece =
                rest.stream().takeWhile(block -> block.position() < limit).toList();
        int bytes = reader.blocks(object, piece).remaining();
        return new ObjectCheck(piece.getLast().endOffset(), bytes, null);
    }

    private static ObjectCheck failed(long from, long to, String why) {
        return new ObjectCheck(to, 0, "offsets %d to %d: %s".formatted(from, to - 1, why));
    }
}
