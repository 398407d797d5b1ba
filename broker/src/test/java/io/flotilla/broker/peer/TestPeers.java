package io.flotilla.broker.peer;

import io.netty.buffer.ByteBuf;
import java.net.InetSocketAddress;
import java.util.SortedMap;

/** Other brokers, all reachable, that only answer calls: in the way that a test gives them. */
public abstract class TestPeers implements Peers {
    @Override
    public void listen(Listener listener) {}

    @Override
    public void setPeers(SortedMap<Integer, InetSocketAddress> addresses) {}

    @Override
    public boolean isConnected(int nodeId) {
        return true;
    }

    @Override
    public boolean send(int nodeId, ByteBuf payload) {
        throw new AssertionError("nothing is sent one-way");
    }

    @Override
    public long pendingBytes(int nodeId) {
        return 0;
    }

    @Override
    public void close() {}
}
