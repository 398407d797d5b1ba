package io.flotilla.broker.net;

import io.flotilla.log.buffer.Slices;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.CompositeByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOutboundBuffer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Writes frames to a channel, each after its length, and counts the bytes that have not left. Lives on the connection's loop. */
@NullMarked
@SuppressWarnings("FutureReturnValueIgnored") // a write fails only with its channel
final class FrameWriter {
    private final Channel channel;

    /** Null without TLS, where the parts of a frame that are in files leave by sendfile. */
    private final @Nullable FileCopier copier;

    FrameWriter(Channel channel, @Nullable FileCopier copier) {
        this.channel = channel;
        this.copier = copier;
    }

    /** Joins the channel's pipeline. */
    void install() {
        if (copier != null) {
            channel.pipeline().addLast(copier);
        }
    }

    /** Takes over the frame, and does not flush. Returns false if it dropped the frame for lack of memory. */
    boolean write(ByteBuf frame) {
        if (hasHeadroom(frame)) {
            int start = frame.readerIndex() - FrameReader.LENGTH_BYTES;
            channel.write(frame.setInt(start, frame.readableBytes()).readerIndex(start), channel.voidPromise());
            return true;
        }
        ByteBuf length;
        try {
            length = channel.alloc().ioBuffer(FrameReader.LENGTH_BYTES, FrameReader.LENGTH_BYTES);
        } catch (OutOfMemoryError e) {
            frame.release();
            return false;
        }
        channel.write(length.writeInt(frame.readableBytes()), channel.voidPromise());
        if (copier == null && FileParts.areIn(frame)) {
            FileParts.split(frame, channel.alloc(), part -> channel.write(part, channel.voidPromise()));
        } else {
            channel.write(frame, channel.voidPromise());
        }
        return true;
    }

    /** Whether the length fits before the frame, in memory that no other buffer shares. That saves a buffer, and with TLS a copy. */
    private static boolean hasHeadroom(ByteBuf frame) {
        return frame.readerIndex() >= FrameReader.LENGTH_BYTES
                && frame.refCnt() == 1
                && frame.unwrap() == null
                && !(frame instanceof CompositeByteBuf)
                && frame.isDirect()
                && !frame.isReadOnly();
    }

    /** See {@link io.flotilla.broker.env.Connection#memoryBytes}. */
    long memoryBytes(ByteBuf frame) {
        int inFiles = FileParts.bytesInFiles(frame);
        return Slices.retainedBytes(frame) - inFiles + (copier == null ? 0 : copier.memoryBytes(inFiles));
    }

    void setShortOfMemory(boolean isShort) {
        if (copier != null) {
            copier.setShortOfMemory(isShort);
        }
    }

    /** Counts a message in full until all of it has left. Any thread. */
    long pendingBytes() {
        ChannelOutboundBuffer outbound = channel.unsafe().outboundBuffer();
        return backlog() + (outbound == null ? 0 : outbound.totalPendingWriteBytes());
    }

    /** Like {@link #pendingBytes}, without the part of the current message that has left. */
    long unsentBytes() {
        ChannelOutboundBuffer outbound = channel.unsafe().outboundBuffer();
        return outbound == null ? 0 : backlog() + outbound.totalPendingWriteBytes() - outbound.currentProgress();
    }

    /** Written bytes that Netty does not count yet. */
    private long backlog() {
        return copier == null ? 0 : copier.backlog();
    }
}
