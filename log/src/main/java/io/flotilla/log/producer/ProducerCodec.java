package io.flotilla.log.producer;

import io.netty.buffer.ByteBuf;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The producers in a snapshot. {@link ProducerState#writeTo} and {@link ProducerState#writeWithTransactions} describe the layout. */
@NullMarked
final class ProducerCodec {
    private ProducerCodec() {}

    static void write(ByteBuf out, @Nullable Producer oldest, long upToIndex, boolean withMarkers) {
        out.writeByte(0);
        int countAt = out.writerIndex();
        int count = 0;
        out.writeInt(0);
        for (Producer producer = oldest; producer != null; producer = producer.newer) {
            List<ProducedBatch> batches = producer.remembered(upToIndex);
            ProducedMarker marker = withMarkers ? producer.markerUpTo(upToIndex) : null;
            if (!batches.isEmpty() || marker != null) {
                count++;
                out.writeLong(producer.id).writeLong(producer.lastSeenMs).writeByte(batches.size());
                batches.forEach(batch -> write(out, batch));
                if (withMarkers) {
                    out.writeBoolean(marker != null);
                }
                if (marker != null) {
                    marker.writeTo(out);
                }
            }
        }
        out.setInt(countAt, count);
    }

    static ProducerState read(ByteBuf in, boolean before, boolean withMarkers) {
        ProducerState state = new ProducerState();
        in.skipBytes(1);
        int count = in.readInt();
        for (int i = 0; i < count; i++) {
            long id = in.readLong();
            long lastSeenMs = in.readLong();
            Producer producer = state.seen(id, lastSeenMs);
            int batches = in.readByte();
            for (int j = 0; j < batches; j++) {
                producer.add(readBatch(in, before), Long.MAX_VALUE);
            }
            if (withMarkers && in.readBoolean()) {
                producer.add(ProducedMarker.readFrom(in), Long.MAX_VALUE);
            }
        }
        state.recount();
        return state;
    }

    private static void write(ByteBuf out, ProducedBatch batch) {
        out.writeLong(batch.index()).writeShort(batch.epoch());
        out.writeInt(batch.firstSequence()).writeInt(batch.lastSequence());
        out.writeLong(batch.baseOffset()).writeLong(batch.timestamp()).writeInt(batch.before());
    }

    private static ProducedBatch readBatch(ByteBuf in, boolean before) {
        return new ProducedBatch(
                in.readLong(),
                in.readShort(),
                in.readInt(),
                in.readInt(),
                in.readLong(),
                in.readLong(),
                before ? in.readInt() : 0);
    }
}
