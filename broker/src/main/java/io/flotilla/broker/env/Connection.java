package io.flotilla.broker.env;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;
import java.security.cert.X509Certificate;
import org.jspecify.annotations.Nullable;

/** One open connection. Every method may be called from any thread; handler calls come on {@link #loop()}. */
public interface Connection {
    /** The loop this connection belongs to. */
    EventLoop loop();

    /**
     * Hands the connection to another loop of its scheduler. To be called while the handler takes a frame; the next one comes on the new
     * loop. Until then only this call of the handler may send. Networks in memory may leave the connection where it is.
     */
    default void moveTo(EventLoop loop) {}

    /** Where buffers to be sent here come from. */
    default ByteBufAllocator allocator() {
        return PooledByteBufAllocator.DEFAULT;
    }

    /** The other end, as {@code host:port}. */
    String remoteAddress();

    /**
     * Queues a frame; ownership of the buffer passes, also of the bytes before its reader index.
     * Frames sent within one turn of the loop go out in one flush. After close the frame is released and nothing happens.
     */
    void send(ByteBuf frame);

    /** Bytes queued and not yet handed to the operating system. */
    long pendingBytes();

    /** How many bytes have arrived of a frame that is not complete yet; to be called on the loop. */
    default long partialFrameBytes() {
        return 0;
    }

    /**
     * False while the bytes queued are above a high-water mark: time to produce less. {@link ConnectionHandler#writable}
     * tells when they have drained.
     */
    boolean isWritable();

    /**
     * Stops or resumes reading from the socket: how a handler pushes back on a peer that is too fast. Frames that have come meanwhile
     * are handed over in a turn of their own, never while this is called.
     */
    void setReading(boolean reading);

    /** Has the connection ask before it reads each frame of an authenticated peer; to be called on the loop. */
    default void setAdmission(FrameAdmission admission) {}

    /**
     * The most memory that a frame takes until it is sent: the buffers that it keeps alive, and any copies of its parts in files. To be
     * called on the loop.
     */
    default long memoryBytes(ByteBuf frame) {
        return frame.readableBytes();
    }

    /** Has a connection that copies from files use less memory and more CPU for that; to be called on the loop. */
    default void setShortOfMemory(boolean isShort) {}

    /**
     * The largest frame to take from now on, once it is known who is at the other end; to be called on the loop. Networks in memory have
     * no limit.
     */
    default void setMaxFrameBytes(int bytes) {}

    /**
     * The other end has proved who it is: lifts the small frame limit, the deadline and the memory budget that apply until then. To be
     * called on the loop; further calls do nothing.
     */
    default void authenticated() {}

    /** The certificate that the other end presented and TLS verified; null without TLS, or if a client sent none. */
    default @Nullable X509Certificate peerCertificate() {
        return null;
    }

    /** The certificate that this end presents; null without TLS. */
    default @Nullable X509Certificate localCertificate() {
        return null;
    }

    /** Closes after what is queued has been written, or could not be for a few seconds. No frame is delivered any more. */
    void close();
}
