package io.flotilla.raft.host;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * Holds the messages that no commit waits for, until a frame leaves for their broker anyway. A frame of their own would cost a write, a
 * wake-up and a read, so they get one only at a tick that finds them overdue. Senders build a message when it leaves, so it is never
 * stale. Used on the shard's loop only.
 */
@NullMarked
final class DeferredSends {
    /** The shortest wait. By then an entry is usually committed, and one message covers many entries of a busy group. */
    static final long GATHER_NANOS = 5_000_000;

    static final long OVERDUE_NANOS = 10_000_000;

    /** Adds its messages to the outbox, if it still has any. Must not throw. */
    interface Sender {
        void sendDeferred();
    }

    private record Waiting(Sender sender, long sinceNanos) {}

    /** @param waiting the oldest first */
    private record Peer(int node, Queue<Waiting> waiting) {
        boolean hasWaitedSince(long nanos) {
            return !waiting.isEmpty() && waiting.element().sinceNanos() - nanos <= 0;
        }
    }

    private final Outbox outbox;
    private final LongSupplier nanoTime;
    private final Runnable onWaiting;

    /** A sender may add to this list, so loops use an index. */
    private final List<Peer> peers = new ArrayList<>();

    private int count;

    /** @param onWaiting runs when ticks become necessary */
    DeferredSends(Outbox outbox, LongSupplier nanoTime, Runnable onWaiting) {
        this.outbox = outbox;
        this.nanoTime = nanoTime;
        this.onWaiting = onWaiting;
    }

    /** Calls the sender once, later. */
    void add(int node, Sender sender) {
        peerOf(node).waiting().add(new Waiting(sender, nanoTime.getAsLong()));
        if (++count == 1) {
            onWaiting.run();
        }
    }

    private Peer peerOf(int node) {
        for (int i = 0; i < peers.size(); i++) {
            if (peers.get(i).node() == node) {
                return peers.get(i);
            }
        }
        Peer peer = new Peer(node, new ArrayDeque<>());
        peers.add(peer);
        return peer;
    }

    boolean isEmpty() {
        return count == 0;
    }

    /** Adds to the frames that the outbox is about to send. */
    void joinFrames() {
        long now = nanoTime.getAsLong();
        for (int i = 0; i < peers.size(); i++) {
            if (outbox.hasMessagesFor(peers.get(i).node())) {
                send(peers.get(i), now - GATHER_NANOS);
            }
        }
    }

    void tick() {
        long now = nanoTime.getAsLong();
        for (int i = 0; i < peers.size(); i++) {
            send(peers.get(i), now - OVERDUE_NANOS);
        }
    }

    private void send(Peer peer, long addedByNanos) {
        while (peer.hasWaitedSince(addedByNanos)) {
            count--;
            peer.waiting().remove().sender().sendDeferred();
        }
    }
}
