package io.flotilla.broker.http.server;

import io.netty.channel.Channel;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Bounds the open connections, and the memory of their unfinished requests and unread responses. Lives on the server's I/O thread. */
@SuppressWarnings("FutureReturnValueIgnored") // nothing waits for a connection to close
final class Connections {
    private final int maxConnections;
    private final long budgetBytes;

    /** The bytes that each connection holds; the connection that has been quiet for longest comes first. */
    private final Map<Channel, Integer> held = new LinkedHashMap<>();

    /** The sum of {@link #held}. */
    private long total;

    Connections(ServerOptions options) {
        this.maxConnections = options.maxConnections();
        this.budgetBytes = options.maxBufferedBytes();
    }

    /** At the limit, closes the quietest connection: refusing the new one would let stalled clients lock everyone out. */
    void add(Channel channel) {
        if (held.size() >= maxConnections) {
            close(held.keySet().iterator().next());
        }
        held.put(channel, 0);
        channel.closeFuture().addListener(closed -> remove(channel));
    }

    /** Records activity and the bytes that a connection now holds, and closes the slowest others if that is too much. */
    void update(Channel channel, int bytes) {
        if (!remove(channel)) {
            return;
        }
        total += bytes;
        if (total > budgetBytes) {
            for (Channel other : List.copyOf(held.keySet())) {
                if (total > budgetBytes && held.getOrDefault(other, 0) > 0) {
                    close(other);
                }
            }
        }
        held.put(channel, bytes);
    }

    private boolean remove(Channel channel) {
        Integer bytes = held.remove(channel);
        total -= bytes == null ? 0 : bytes;
        return bytes != null;
    }

    private void close(Channel channel) {
        remove(channel);
        channel.close();
    }
}
