package io.flotilla.broker.net.tls;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;

/** Creates the TLS handlers of connections that this broker opens. Thread-safe. */
public interface DialingEngines {
    /** Returns a handler for a connection to a broker. */
    SslHandler connect(ByteBufAllocator allocator, InetSocketAddress address);

    /** Tries another engine on later connections to a broker, after a failed handshake; returns false if there is none. */
    default boolean fallBackFor(InetSocketAddress address) {
        return false;
    }
}
