package io.flotilla.console.http;

import io.netty.channel.Channel;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Bounds the open connections, and the memory of the responses that they have not read. Lives on the server's I/O thread. */
@SuppressWarnings("FutureReturnValueIgnored") // nothing waits for a connection to close
final class Connections {
    private static final long MAX_UNSENT_BYTES = 16 << 20;

    /** The size of each connection's unsent response; the connection that has been quiet for longest comes first. */
    private final Map<Channel, Integer> unsent = new LinkedHashMap<>();

    /** At the limit, closes the quietest connection: refusing the new one would let stalled browsers lock everyone out. */
    void add(Channel channel) {
        if (unsent.size() >= HttpServer.MAX_CONNECTIONS) {
            close(unsent.keySet().iterator().next());
        }
        unsent.put(channel, 0);
        channel.closeFuture().addListener(closed -> unsent.remove(channel));
    }

    /** Records activity and the size of what now waits to be sent, and closes the slowest readers if that is too much. */
    void update(Channel channel, int unsentBytes) {
        if (unsent.remove(channel) == null) {
            return;
        }
        long total = unsentBytes
                + unsent.values().stream().mapToLong(Integer::longValue).sum();
        for (Channel other : List.copyOf(unsent.keySet())) {
            int bytes = unsent.getOrDefault(other, 0);
            if (total > MAX_UNSENT_BYTES && bytes > 0) {
                total -= bytes;
                close(other);
            }
        }
        unsent.put(channel, unsentBytes);
    }

    private void close(Channel channel) {
        unsent.remove(channel);
        channel.close();
    }
}
