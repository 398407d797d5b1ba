package io.flotilla.raft.host;

import io.flotilla.raft.quorum.NodeSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Remembers which brokers have opened the groups that are not open on this one, and so whom to notify when one opens here. A
 * broker's hosts share it, because a notice can arrive before the broker knows the group's shard. Thread-safe.
 */
@NullMarked
public final class OpenElsewhere {
    /** Some groups are long deleted, and the notice that matters comes shortly before its replica opens. */
    private static final int MAX_GROUPS_PER_SHARD = 200_000;

    /** The nodes that have a group open, at least one, and the number of the latest notice about it. */
    private record Known(NodeSet nodes, long notice) {}

    private final int maxGroups;
    private final AtomicLong notices = new AtomicLong();
    private final Map<GroupId, Known> groups = new ConcurrentHashMap<>();

    /** The keys of {@link #groups}, by their latest notices. */
    private final NavigableMap<Long, GroupId> byNotice = new ConcurrentSkipListMap<>();

    public OpenElsewhere(int shards) {
        this.maxGroups = shards * MAX_GROUPS_PER_SHARD;
    }

    /** Records that a node has opened or closed its replica of a group. */
    public void note(int node, GroupId id, boolean open) {
        groups.compute(id, (same, known) -> {
            NodeSet before = unlist(known);
            NodeSet now = open ? before.with(node) : before.without(node);
            if (now.isEmpty()) {
                return null;
            }
            long notice = notices.incrementAndGet();
            byNotice.put(notice, id);
            return new Known(now, notice);
        });
        if (groups.size() > maxGroups) {
            forgetOldest();
        }
    }

    /** Returns the nodes that have a group open, and forgets them. */
    NodeSet take(GroupId id) {
        return unlist(groups.remove(id));
    }

    private NodeSet unlist(@Nullable Known known) {
        if (known == null) {
            return NodeSet.EMPTY;
        }
        byNotice.remove(known.notice());
        return known.nodes();
    }

    private void forgetOldest() {
        Map.Entry<Long, GroupId> oldest = byNotice.pollFirstEntry();
        if (oldest != null) {
            // Unless another thread has just had a newer notice.
            groups.computeIfPresent(oldest.getValue(), (id, known) -> known.notice() == oldest.getKey() ? null : known);
        }
    }
}
