package io.flotilla.broker.net;

import io.flotilla.log.fs.FileBytes;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Stands in for sendfile on a TLS connection: copies the file ranges of a frame into memory, a chunk at a time and off the loop, only as
 * fast as the socket takes them. Later writes wait behind, and what waits counts against the channel's water marks. Lives on the
 * channel's loop.
 */
@NullMarked
@SuppressWarnings("FutureReturnValueIgnored") // a write fails only with its channel
final class FileCopier extends ChannelOutboundHandlerAdapter {
    /** Each chunk changes threads twice. One at a time is enough, because the socket's buffer drains during the next read. */
    static final int CHUNK_BYTES = 512 << 10;

    /** The chunk while memory is short. It is small enough for thousands of slow consumers. */
    static final int SMALL_CHUNK_BYTES = 32 << 10;

    /** The most plaintext in a TLS record. Netty encrypts this much at a time by default. */
    private static final int RECORD_BYTES = 16 << 10;

    private static final int WRITABILITY_INDEX = 1;

    private final Executor blocking;
    private final Executor turns;
    private final Deque<Part> parts = new ArrayDeque<>(1);

    /** The bytes in {@link #parts} and in the chunk that is being read. */
    private final AtomicLong backlog = new AtomicLong();

    /** A chunk is being read or has not left the process. */
    private boolean hasChunk;

    private boolean shortOfMemory;
    private boolean reading;
    private boolean removed;

    /** A piece of a frame, or an empty buffer that carries the promise of the write before it. */
    private record Part(ByteBuf bytes, boolean inFile, ChannelPromise promise) {}

    /** @param turns gets the encryption of each chunk on the loop, and runs it in a client's turn */
    FileCopier(Executor blocking, Executor turns) {
        this.blocking = blocking;
        this.turns = turns;
    }

    /** Returns the bytes that wait here. Any thread. */
    long backlog() {
        return backlog.get();
    }

    void setShortOfMemory(boolean isShort) {
        shortOfMemory = isShort;
    }

    /** Returns the most memory that its chunk takes for so many bytes in files. */
    int memoryBytes(int bytesInFiles) {
        return Math.min(bytesInFiles, chunkBytes());
    }

    private int chunkBytes() {
        return shortOfMemory ? SMALL_CHUNK_BYTES : CHUNK_BYTES;
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        ByteBuf frame = (ByteBuf) message;
        if (parts.isEmpty() && !reading && !FileParts.areIn(frame)) {
            context.write(frame, promise);
            return;
        }
        backlog.addAndGet(frame.readableBytes());
        // Slices, because reading moves an index.
        FileParts.pieces(
                frame, piece -> parts.add(new Part(piece.slice(), piece instanceof FileBytes, context.voidPromise())));
        if (!promise.isVoid()) {
            parts.add(new Part(Unpooled.EMPTY_BUFFER, false, promise));
        }
        updateWritability(context);
    }

    @Override
    public void flush(ChannelHandlerContext context) {
        while (!reading && !parts.isEmpty()) {
            if (!parts.element().inFile()) {
                Part part = parts.remove();
                backlog.addAndGet(-part.bytes().readableBytes());
                context.write(part.bytes(), part.promise());
            } else if (!hasChunk) {
                startChunk(context);
            } else {
                break;
            }
        }
        context.flush();
        updateWritability(context);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        removed = true;
        for (Part part = parts.poll(); part != null; part = parts.poll()) {
            part.bytes().release();
            if (!part.promise().isVoid()) {
                part.promise().tryFailure(new IOException("the connection has closed"));
            }
        }
    }

    /** A chunk also takes the headers between file ranges, so that a fetch of many small ranges needs one change of thread. */
    private void startChunk(ChannelHandlerContext context) {
        List<ByteBuf> slices = new ArrayList<>();
        int bytes = 0;
        while (bytes < chunkBytes()
                && !parts.isEmpty()
                && parts.element().promise().isVoid()) {
            ByteBuf next = parts.element().bytes();
            int count = Math.min(next.readableBytes(), chunkBytes() - bytes);
            slices.add(next.readRetainedSlice(count));
            bytes += count;
            if (!next.isReadable()) {
                parts.remove().bytes().release();
            }
        }
        reading = true;
        hasChunk = true;
        int size = bytes;
        try {
            blocking.execute(() -> readChunk(context, slices, size));
        } catch (RejectedExecutionException e) {
            slices.forEach(ByteBuf::release);
            context.close();
        }
    }

    /** Runs on a blocking thread. */
    private void readChunk(ChannelHandlerContext context, List<ByteBuf> slices, int size) {
        ByteBuf chunk = null;
        try {
            chunk = context.alloc().ioBuffer(size, size);
            for (ByteBuf slice : slices) {
                chunk.writeBytes(slice);
            }
            ByteBuf filled = chunk;
            context.executor().execute(() -> turns.execute(() -> sendChunk(context, filled)));
        } catch (RejectedExecutionException e) {
            release(chunk);
        } catch (RuntimeException | OutOfMemoryError e) {
            // The frame's length has left already, so the connection must end.
            release(chunk);
            context.fireExceptionCaught(e instanceof UncheckedIOException ? e.getCause() : e);
        } finally {
            slices.forEach(ByteBuf::release);
        }
    }

    private void sendChunk(ChannelHandlerContext context, ByteBuf chunk) {
        if (removed) {
            chunk.release();
            return;
        }
        reading = false;
        backlog.addAndGet(-chunk.readableBytes());
        // One buffer for the whole chunk. Other writes keep the default, or Netty would copy them to join them.
        setWrapBytes(context, Math.max(RECORD_BYTES, chunk.readableBytes()));
        context.write(chunk).addListener(written -> {
            if (written.isSuccess()) {
                hasChunk = false;
                flush(context);
            } else {
                context.close();
            }
        });
        flush(context);
        setWrapBytes(context, RECORD_BYTES);
    }

    private static void setWrapBytes(ChannelHandlerContext context, int bytes) {
        SslHandler ssl = context.pipeline().get(SslHandler.class);
        if (ssl != null) {
            ssl.setWrapDataSize(bytes);
        }
    }

    private void updateWritability(ChannelHandlerContext context) {
        ChannelOutboundBuffer outbound = context.channel().unsafe().outboundBuffer();
        if (outbound == null) {
            return;
        }
        if (backlog.get() > context.channel().config().getWriteBufferHighWaterMark()) {
            outbound.setUserDefinedWritability(WRITABILITY_INDEX, false);
        } else if (backlog.get() < context.channel().config().getWriteBufferLowWaterMark()) {
            outbound.setUserDefinedWritability(WRITABILITY_INDEX, true);
        }
    }

    private static void release(@Nullable ByteBuf buffer) {
        if (buffer != null) {
            buffer.release();
        }
    }
}
