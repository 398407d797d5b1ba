package io.flotilla.broker.api.share;

import io.flotilla.broker.memory.MemoryPool;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.request.ApiException;
import io.flotilla.wire.frame.ErrorCode;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The share sessions of a broker: for each member, the partitions that it reads here and the epoch of its next request. A session ends
 * with its last request or its connection, and the member's locks end with it. Thread-safe; methods throw {@link ApiException}.
 */
public final class ShareSessions {
    static final int OPENING_EPOCH = 0;
    static final int CLOSING_EPOCH = -1;
    private static final int MAX_PARTITIONS = 20_000;
    private static final int SESSION_BYTES = 500;
    private static final int PARTITION_BYTES = 100;

    private final int maxSessions;
    private final MemoryPool heap;
    private final BiConsumer<String, String> onClose;
    private final ConcurrentHashMap<Member, Session> sessions = new ConcurrentHashMap<>();

    record Member(String groupId, String memberId) {}

    /**
     * A session as one request left it.
     *
     * @param partitions in the order of their arrival; never modified
     * @param added the partitions that this request added
     * @param ended set before the locks are released, so that a waiting fetch takes no new ones; shared by all versions of the session
     */
    record Session(
            Member member,
            long connectionId,
            int nextEpoch,
            Set<PartitionId> partitions,
            List<PartitionId> added,
            AtomicBoolean ended) {
        long heapBytes() {
            return SESSION_BYTES + 2L * member.groupId().length() + (long) PARTITION_BYTES * partitions.size();
        }
    }

    /** {@code onClose} gets the group id and member id of each session that ends without a successor. */
    public ShareSessions(int maxSessions, MemoryPool heap, BiConsumer<String, String> onClose) {
        this.maxSessions = maxSessions;
        this.heap = heap;
        this.onClose = onClose;
    }

    /** Opens a session. If it replaces one, the member keeps its locks. */
    Session open(Member member, long connectionId, Collection<PartitionId> partitions) {
        Session empty = new Session(member, connectionId, OPENING_EPOCH, Set.of(), List.of(), new AtomicBoolean());
        Session opened = next(empty, connectionId, partitions, List.of());
        if (sessions.size() >= maxSessions && !sessions.containsKey(member)) {
            throw new ApiException(
                    ErrorCode.SHARE_SESSION_LIMIT_REACHED,
                    "This broker has " + maxSessions + " share sessions, the limit of group.share.max.share.sessions");
        }
        return sessions.compute(member, (key, replaced) -> {
            count(replaced, opened);
            if (replaced != null) {
                replaced.ended().set(true);
            }
            return opened;
        });
    }

    /** Checks the epoch of a request, and moves the session on. The closing epoch always fits, and changes nothing yet. */
    Session advance(
            Member member, long connectionId, int epoch, Collection<PartitionId> named, List<PartitionId> forgotten) {
        return sessions.compute(member, (key, session) -> {
            Session current = checked(session, epoch);
            Session next = epoch == CLOSING_EPOCH ? current : next(current, connectionId, named, forgotten);
            count(current, next);
            return next;
        });
    }

    private void count(@Nullable Session before, Session after) {
        long growth = after.heapBytes() - (before == null ? 0 : before.heapBytes());
        if (before == null ? !heap.hasSpareCapacity(growth) : !heap.hasCapacity(growth)) {
            throw new ApiException(ErrorCode.SHARE_SESSION_LIMIT_REACHED, heap.refuse());
        }
        heap.add(growth);
    }

    private static Session checked(@Nullable Session session, int epoch) {
        if (epoch == OPENING_EPOCH) {
            throw new ApiException(ErrorCode.INVALID_SHARE_SESSION_EPOCH, "Only ShareFetch opens a share session");
        }
        if (session == null) {
            throw new ApiException(ErrorCode.SHARE_SESSION_NOT_FOUND, "No share session; open one with epoch 0");
        }
        if (epoch != CLOSING_EPOCH && epoch != session.nextEpoch()) {
            throw new ApiException(
                    ErrorCode.INVALID_SHARE_SESSION_EPOCH,
                    "The share session expects epoch " + session.nextEpoch() + ", not " + epoch);
        }
        return session;
    }

    private static Session next(
            Session session, long connectionId, Collection<PartitionId> named, List<PartitionId> forgotten) {
        List<PartitionId> added =
                named.stream().filter(id -> !session.partitions().contains(id)).toList();
        Set<PartitionId> partitions = session.partitions();
        if (!added.isEmpty() || !forgotten.isEmpty()) {
            partitions = new LinkedHashSet<>(partitions);
            partitions.addAll(added);
            forgotten.forEach(partitions::remove);
        }
        if (partitions.size() > MAX_PARTITIONS) {
            throw new ApiException(
                    ErrorCode.INVALID_REQUEST, "A share session holds at most " + MAX_PARTITIONS + " partitions");
        }
        int epoch = session.nextEpoch() == Integer.MAX_VALUE ? 1 : session.nextEpoch() + 1;
        return new Session(session.member(), connectionId, epoch, partitions, added, session.ended());
    }

    /** Ends a session, unless another request has moved it on or replaced it. */
    void close(Session session) {
        if (sessions.remove(session.member(), session)) {
            heap.add(-session.heapBytes());
            session.ended().set(true);
            onClose.accept(session.member().groupId(), session.member().memberId());
        }
    }

    void disconnected(long connectionId) {
        for (Session session : sessions.values()) {
            if (session.connectionId() == connectionId) {
                close(session);
            }
        }
    }

    public int size() {
        return sessions.size();
    }
}
