package io.flotilla.raft.host;

import java.util.Deque;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * Tells brokers that have come up which groups are open here, a few per tick. Each notice makes work on both sides. If all went at once,
 * heartbeats would wait behind them for seconds, the link would break, and its return would send them all again. Used on the shard's loop only.
 */
@NullMarked
final class OpenGroupsNotices {
    static final int GROUPS_PER_TICK = 256;

    private final Outbox outbox;

    /** By broker; no queue is empty. */
    private final Map<Integer, Deque<RaftGroup>> unsent = new TreeMap<>();

    OpenGroupsNotices(Outbox outbox) {
        this.outbox = outbox;
    }

    /** Sends the first notices at once. Takes ownership of the queue. */
    void start(int node, Deque<RaftGroup> groups) {
        unsent.put(node, groups);
        if (sendSome(node, groups)) {
            unsent.remove(node);
        }
    }

    void cancel(int node) {
        unsent.remove(node);
    }

    void tick() {
        if (!unsent.isEmpty()) {
            unsent.entrySet().removeIf(entry -> sendSome(entry.getKey(), entry.getValue()));
        }
    }

    boolean isEmpty() {
        return unsent.isEmpty();
    }

    /** Returns whether none is left. */
    private boolean sendSome(int node, Deque<RaftGroup> groups) {
        for (int i = 0; i < GROUPS_PER_TICK && !groups.isEmpty(); i++) {
            RaftGroup group = groups.remove();
            if (!group.isClosed()) {
                outbox.announce(node, GroupHost.OPEN, group.id());
            }
        }
        return groups.isEmpty();
    }
}
