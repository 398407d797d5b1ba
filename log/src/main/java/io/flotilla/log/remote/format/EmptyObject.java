package io.flotilla.log.remote.format;

import io.flotilla.log.fs.Checksum;
import io.flotilla.log.remote.EpochStart;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.ObjectStoreException;
import io.flotilla.log.remote.Origin;
import io.flotilla.log.remote.RemoteObject;
import io.flotilla.wire.record.EmptyBatch;
import io.flotilla.wire.record.RecordBatch;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.List;

/** A tiered object without records. It stands for offsets that the store never had, and consumers skip it. */
public final class EmptyObject {
    private EmptyObject() {}

    /** Stores one for a range of offsets in a leader epoch. Blocks. */
    public static RemoteObject put(
            ObjectStore store, Origin origin, long baseOffset, long endOffset, int epoch, long uploadedMs)
            throws ObjectStoreException {
        ByteBuf out = Unpooled.buffer();
        for (long offset = baseOffset; offset < endOffset; offset += Integer.MAX_VALUE) {
            EmptyBatch.write(out, offset, Math.min(endOffset, offset + Integer.MAX_VALUE), epoch);
        }
        Block block = new Block(
                baseOffset, endOffset, 0, out.readableBytes(), RecordBatch.NO_TIMESTAMP, Checksum.of(out.nioBuffer()));
        byte[] index = new ObjectIndex(
                        origin.topicId(),
                        origin.partition(),
                        List.of(block),
                        List.of(new EpochStart(epoch, baseOffset)),
                        List.of())
                .encode();
        byte[] bytes = ByteBufUtil.getBytes(out.writeBytes(index));
        RemoteObject object = new RemoteObject(
                origin, baseOffset, endOffset, 0, 0, bytes.length, index.length, RecordBatch.NO_TIMESTAMP, uploadedMs);
        store.put(object.key(), ObjectStore.Content.of(bytes));
        return object;
    }
}
