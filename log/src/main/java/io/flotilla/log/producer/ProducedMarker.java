package io.flotilla.log.producer;

import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.NullMarked;

/** A transaction marker in the log, remembered to fence older epochs of its producer and of the coordinator. */
@NullMarked
record ProducedMarker(long index, long offset, short epoch, int coordinatorEpoch, long timestamp) {
    void writeTo(ByteBuf out) {
        out.writeLong(index).writeLong(offset).writeShort(epoch);
        out.writeInt(coordinatorEpoch).writeLong(timestamp);
    }

    static ProducedMarker readFrom(ByteBuf in) {
        return new ProducedMarker(in.readLong(), in.readLong(), in.readShort(), in.readInt(), in.readLong());
    }
}
