package io.flotilla.log.remote.format;

import io.flotilla.log.index.AbortedTransaction;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.Origin;
import io.flotilla.log.remote.RemoteObject;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** A tiered object with the batches of another, and more aborted transactions in its index. It streams the batches from the store. */
public final class AbortingCopy implements ObjectStore.Content {
    private final ObjectStore store;
    private final String sourceKey;
    private final long dataBytes;
    private final byte[] index;

    private AbortingCopy(ObjectStore store, String sourceKey, long dataBytes, byte[] index) {
        this.store = store;
        this.sourceKey = sourceKey;
        this.dataBytes = dataBytes;
        this.index = index;
    }

    /** Stores the copy under another partition's prefix, with those of the aborts that overlap it. Blocks. */
    public static RemoteObject put(
            ObjectStore store, RemoteObject source, Origin target, List<AbortedTransaction> aborts) throws IOException {
        ObjectIndex old = new ObjectReader(store).index(source);
        List<AbortedTransaction> aborted = Stream.concat(
                        old.aborted().stream(),
                        ObjectIndex.overlapping(aborts, source.baseOffset(), source.endOffset()).stream())
                .sorted(Comparator.comparingLong(AbortedTransaction::firstOffset))
                .toList();
        byte[] index =
                new ObjectIndex(target.topicId(), target.partition(), old.blocks(), old.epochs(), aborted).encode();
        AbortingCopy content = new AbortingCopy(store, source.key(), old.dataBytes(), index);
        RemoteObject copy = new RemoteObject(
                target,
                source.baseOffset(),
                source.endOffset(),
                source.term(),
                source.nonce(),
                content.length(),
                index.length,
                source.maxTimestamp(),
                source.uploadedMs());
        store.put(copy.key(), content);
        return copy;
    }

    @Override
    public long length() {
        return dataBytes + index.length;
    }

    @Override
    public InputStream open() {
        return new Bytes();
    }

    private final class Bytes extends ChunkStream {
        private long position;

        @Override
        ByteBuffer nextChunk() throws IOException {
            ByteBuffer chunk = position < dataBytes
                    ? store.get(sourceKey, position, (int) Math.min(ObjectScan.REQUEST_BYTES, dataBytes - position))
                    : ByteBuffer.wrap(index).position((int) (position - dataBytes));
            position += chunk.remaining();
            return chunk;
        }
    }
}
