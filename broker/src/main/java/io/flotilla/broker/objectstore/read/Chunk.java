package io.flotilla.broker.objectstore.read;

import io.flotilla.log.remote.RemoteObject;
import io.flotilla.log.remote.format.Block;
import io.flotilla.log.remote.format.ObjectIndex;
import java.util.List;

/** The blocks of an object that are downloaded and kept together: those that start in the same stretch of the object. */
record Chunk(RemoteObject object, List<Block> blocks) {
    /** The chunk that holds an offset of the object. */
    static Chunk at(RemoteObject object, ObjectIndex index, long offset, int chunkBytes) {
        List<Block> all = index.blocks();
        int first = index.blockAt(offset);
        int end = first + 1;
        long stretch = all.get(first).position() / chunkBytes;
        while (first > 0 && all.get(first - 1).position() / chunkBytes == stretch) {
            first--;
        }
        while (end < all.size() && all.get(end).position() / chunkBytes == stretch) {
            end++;
        }
        return new Chunk(object, all.subList(first, end));
    }

    long endOffset() {
        return last().endOffset();
    }

    int bytes() {
        return Math.toIntExact(last().endPosition() - blocks.get(0).position());
    }

    /** Where in the chunk's bytes the block with an offset starts. */
    int positionBefore(long offset) {
        int number = 0;
        while (blocks.get(number).endOffset() <= offset) {
            number++;
        }
        return (int) (blocks.get(number).position() - blocks.get(0).position());
    }

    private Block last() {
        return blocks.getLast();
    }
}
