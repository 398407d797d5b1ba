package io.flotilla.broker.api.data;

import io.flotilla.broker.env.Clock;
import io.flotilla.broker.memory.MemoryPool;
import io.flotilla.broker.security.Principal;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.FetchRequest;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;

/**
 * The incremental fetch sessions of this broker (KIP-227), limited by their memory pool and by a number of slots. A new
 * one evicts others that have been idle for long enough. Thread-safe.
 *
 * <p>A client without a session names much the same partitions each time, so its connection gets an implicit one. That only saves
 * work: the client does not know of it, and it gives way to real sessions.
 */
public final class FetchSessions {
    static final int NO_SESSION = 0;

    /** Each request can add partitions to a session, also unknown ones. A client that wants more fetches without a session. */
    static final int MAX_PARTITIONS = 50_000;

    private static final int INITIAL_EPOCH = 0;
    private static final int FINAL_EPOCH = -1;
    private static final long SAFE_NANOS = TimeUnit.MINUTES.toNanos(2);

    /** A client that crashes leaves its session behind. After this time, a new session evicts it even if both would fit. */
    private static final long ABANDONED_NANOS = TimeUnit.MINUTES.toNanos(10);

    /** More than one, so that abandoned sessions dwindle; few, so that no request pays for many. */
    private static final int ABANDONED_PER_NEW_SESSION = 2;

    /** How many sessions one eviction compares. An exact order would cost every fetch a lock that all loops share. */
    private static final int EVICTION_SAMPLE = 8;

    /** What a request is to be answered from. */
    sealed interface Opened {
        /**
         * The partitions to fetch.
         *
         * @param session holds them
         * @param named the partitions of a full request; null if it is incremental
         * @param responseId session id for the response: {@link #NO_SESSION} for an implicit session, and for one that ends
         */
        record Session(FetchSession session, List<SessionPartition> named, int responseId) implements Opened {
            /** Whether to leave out of the response what is no news. */
            boolean incremental() {
                return named == null;
            }
        }

        /** The request does not fit; the client starts anew. */
        record Refused(ErrorCode error) implements Opened {}
    }

    private final int slots;
    private final MemoryPool heap;
    private final Clock clock;

    private final Map<Integer, FetchSession> sessions = new ConcurrentHashMap<>();

    /** The sessions' ids, in the order in which eviction examines them. It drops those of ended sessions faster than new ones come. */
    private final Queue<Integer> candidates = new ConcurrentLinkedQueue<>();

    private final Map<Long, FetchSession> implicitByConnection = new ConcurrentHashMap<>();
    private final AtomicInteger nextId;

    /**
     * @param slots {@code max.incremental.fetch.session.cache.slots}
     * @param random says where ids begin: a client may come back with the id of a session that an earlier process of this broker had, and
     *     must not get what another client wants
     */
    public FetchSessions(int slots, MemoryPool heap, Clock clock, RandomGenerator random) {
        this.slots = slots;
        this.heap = heap;
        this.clock = clock;
        this.nextId = new AtomicInteger(random.nextInt(1, Integer.MAX_VALUE));
    }

    /**
     * Finds or makes the session of a request and takes over what the request changes. {@link #close} it afterwards.
     *
     * @param byId whether the request names topics by their ids
     * @param principal who fetches; the sessions of others do not exist for it
     */
    Opened open(FetchRequest request, boolean byId, Principal principal, long connectionId) {
        if (request.sessionEpoch() == FINAL_EPOCH || request.sessionEpoch() == INITIAL_EPOCH) {
            FetchSession old = sessions.get(request.sessionId());
            if (old != null && old.owner().equals(principal)) {
                remove(old);
            }
            boolean keep = request.sessionEpoch() == INITIAL_EPOCH
                    && partitionsOf(request) <= MAX_PARTITIONS
                    && makeRoom(FetchSession.heapBytes(request));
            return keep ? openNew(request, byId, principal) : openImplicit(request, byId, principal, connectionId);
        }
        FetchSession session = sessions.get(request.sessionId());
        if (session == null || !session.owner().equals(principal)) {
            return new Opened.Refused(ErrorCode.FETCH_SESSION_ID_NOT_FOUND);
        }
        if (!session.enter(clock.nanoTime())) {
            return new Opened.Refused(ErrorCode.INVALID_FETCH_SESSION_EPOCH);
        }
        boolean inOrder = session.expects(request.sessionEpoch());
        if (!inOrder || session.byId() != byId) {
            session.leave();
            return new Opened.Refused(
                    inOrder ? ErrorCode.FETCH_SESSION_TOPIC_ID_ERROR : ErrorCode.INVALID_FETCH_SESSION_EPOCH);
        }
        session.advance();
        session.update(request);
        if (session.size() > MAX_PARTITIONS || !session.charge(heap)) {
            remove(session);
            session.leave();
            return new Opened.Refused(ErrorCode.FETCH_SESSION_ID_NOT_FOUND);
        }
        if (session.size() == 0) {
            remove(session);
            return new Opened.Session(session, null, NO_SESSION);
        }
        return new Opened.Session(session, null, session.id());
    }

    private Opened openNew(FetchRequest request, boolean byId, Principal principal) {
        FetchSession session = new FetchSession(newId(), byId, principal);
        session.enter(clock.nanoTime());
        List<SessionPartition> named = session.replace(request);
        if (session.charge(heap)) {
            sessions.put(session.id(), session);
            candidates.add(session.id());
        } else {
            session.release(heap);
        }
        return new Opened.Session(session, named, session.id());
    }

    private Opened openImplicit(FetchRequest request, boolean byId, Principal principal, long connectionId) {
        FetchSession session = implicitByConnection.get(connectionId);
        if (session == null || !session.enter(clock.nanoTime())) {
            session = new FetchSession(NO_SESSION, byId, principal);
            session.enter(clock.nanoTime());
            release(implicitByConnection.put(connectionId, session));
        }
        List<SessionPartition> named = session.replace(request);
        if (!session.charge(heap) || heap.usedBytes() > heap.limitBytes() / 2) {
            removeImplicit(connectionId);
        }
        return new Opened.Session(session, named, NO_SESSION);
    }

    void removeImplicit(long connectionId) {
        release(implicitByConnection.remove(connectionId));
    }

    private void release(FetchSession session) {
        if (session != null) {
            session.release(heap);
        }
    }

    private static int partitionsOf(FetchRequest request) {
        return request.topics().stream()
                .mapToInt(topic -> topic.partitions().size())
                .sum();
    }

    /** The request is answered; the session can take the next one. */
    void close(FetchSession session) {
        session.leave();
    }

    /** Number of sessions held. */
    int size() {
        return sessions.size();
    }

    private int newId() {
        int id;
        do {
            id = nextId.getAndUpdate(last -> last == Integer.MAX_VALUE ? 1 : last + 1);
        } while (sessions.containsKey(id));
        return id;
    }

    private boolean makeRoom(long bytes) {
        for (int i = 0; i < ABANDONED_PER_NEW_SESSION; i++) {
            evictOldest(ABANDONED_NANOS);
        }
        if (!heap.hasSpareCapacity(bytes)) {
            implicitByConnection.keySet().forEach(this::removeImplicit);
        }
        while (sessions.size() >= slots || !heap.hasSpareCapacity(bytes)) {
            if (!evictOldest(SAFE_NANOS)) {
                if (!heap.hasSpareCapacity(bytes)) {
                    heap.refuse();
                }
                return false;
            }
        }
        return true;
    }

    /** Evicts the least recently used of the next few candidates. Returns false if it has not been idle for longer than this. */
    private boolean evictOldest(long idleNanos) {
        FetchSession oldest = null;
        for (int i = 0; i < EVICTION_SAMPLE; i++) {
            Integer id = candidates.poll();
            FetchSession session = id == null ? null : sessions.get(id);
            if (session != null) {
                candidates.add(id);
                if (oldest == null || session.lastUsedNanos() - oldest.lastUsedNanos() < 0) {
                    oldest = session;
                }
            }
        }
        if (oldest == null || clock.nanoTime() - oldest.lastUsedNanos() <= idleNanos) {
            return false;
        }
        remove(oldest);
        return true;
    }

    void remove(FetchSession session) {
        sessions.remove(session.id(), session);
        session.release(heap);
    }
}
