package io.flotilla.broker.objectstore.read;

import io.flotilla.broker.metrics.Counter;
import io.flotilla.log.model.RecordPosition;
import io.flotilla.log.read.TimeSearch;
import io.flotilla.log.remote.RemoteObject;
import io.flotilla.log.remote.format.Block;
import io.flotilla.log.remote.format.ObjectReader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;

/** Finds tiered records by time: the object in the manifest, the block in its index, and the record in the block. Blocks. */
final class RemoteTimeSearch {
    private final ObjectReader reader;
    private final ObjectIndexes indexes;
    private final Counter downloadedBytes;

    RemoteTimeSearch(ObjectReader reader, ObjectIndexes indexes, Counter downloadedBytes) {
        this.reader = reader;
        this.indexes = indexes;
        this.downloadedBytes = downloadedBytes;
    }

    /** The first record with this timestamp or a later one. */
    RecordPosition first(RemoteRange range, long timestamp) throws IOException {
        for (RemoteObject object : range.objects()) {
            for (Block block : blocks(object, range, timestamp)) {
                RecordPosition found =
                        TimeSearch.firstAmong(read(object, block), range.fromOffset(), range.toOffset(), timestamp);
                if (found.offset() >= 0) {
                    return found;
                }
            }
        }
        return RecordPosition.NONE;
    }

    /** The first record with the largest timestamp, among the range and one that was found elsewhere. */
    RecordPosition max(RemoteRange range, RecordPosition elsewhere) throws IOException {
        // Latest first, so that the first block usually rules out all others. It may not, if its latest record is
        // deleted.
        List<RemoteObject> objects = range.objects().stream()
                .sorted(Comparator.comparingLong(RemoteObject::maxTimestamp).reversed())
                .toList();
        RecordPosition best = elsewhere;
        for (RemoteObject object : objects) {
            if (!TimeSearch.isBetter(object.baseOffset(), object.maxTimestamp(), best)) {
                break;
            }
            List<Block> blocks = blocks(object, range, best.timestamp()).stream()
                    .sorted(Comparator.comparingLong(Block::maxTimestamp).reversed())
                    .toList();
            for (Block block : blocks) {
                if (TimeSearch.isBetter(block.baseOffset(), block.maxTimestamp(), best)) {
                    best = TimeSearch.maxAmong(read(object, block), range.fromOffset(), range.toOffset(), best);
                }
            }
        }
        return best;
    }

    /** The blocks in the range that reach a timestamp. */
    private List<Block> blocks(RemoteObject object, RemoteRange range, long timestamp) throws IOException {
        if (object.maxTimestamp() < timestamp) {
            return List.of();
        }
        return indexes.get(object).blocks().stream()
                .filter(block -> block.endOffset() > range.fromOffset() && block.baseOffset() < range.toOffset())
                .filter(block -> block.maxTimestamp() >= timestamp)
                .toList();
    }

    private ByteBuf read(RemoteObject object, Block block) throws IOException {
        ByteBuf batches = Unpooled.wrappedBuffer(reader.blocks(object, List.of(block)));
        downloadedBytes.add(block.length());
        return batches;
    }
}
