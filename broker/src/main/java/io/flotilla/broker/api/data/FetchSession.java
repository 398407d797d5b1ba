package io.flotilla.broker.api.data;

import io.flotilla.broker.api.data.SessionPartition.Key;
import io.flotilla.broker.api.data.SessionPartition.State;
import io.flotilla.broker.clients.ConnectionUsage;
import io.flotilla.broker.env.ClientLoop;
import io.flotilla.broker.memory.MemoryPool;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.security.Principal;
import io.flotilla.broker.security.acl.Requester;
import io.flotilla.log.loop.TaskBatch;
import io.flotilla.raft.quorum.NodeSet;
import io.flotilla.wire.message.FetchRequest;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * What a client wants to fetch, remembered between its requests (KIP-227). Used by one request at a time, which {@link #enter} and
 * {@link #leave} see to.
 *
 * <p>A partition with nothing to send is parked, and costs a fetch nothing. Its answer depends on its replica, its part of the request,
 * the {@link Reader} and the metadata image with its ACLs. A change of any of these makes it active again.
 */
final class FetchSession {
    /**
     * Who fetches, and how.
     *
     * @param hasRack whether the consumer names its rack
     * @param isNear whether this broker is in that rack
     * @param nearer brokers nearer to the consumer than this one
     * @param readCommitted whether to stop at the last stable offset
     */
    record Reader(Requester requester, boolean hasRack, boolean isNear, NodeSet nearer, boolean readCommitted) {}

    private static final Comparator<SessionPartition> BY_TURN = Comparator.comparingLong(partition -> partition.turn);

    /** A {@link SessionPartition} with its key, request, entry and watch, but without the topic's name. */
    private static final int PARTITION_BYTES = 296;

    /** A session without partitions, with its collections and its entry in the cache. */
    private static final int SESSION_BYTES = 640;

    private static final long COUNT_PARKED_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** How often the parked partitions of a consumer in another rack look for a nearer replica, which may have recovered. */
    private static final long RETRY_NEARER_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final int id;
    private final boolean byId;
    private final Principal owner;
    private final Map<Key, SessionPartition> wanted = new LinkedHashMap<>();
    private final List<SessionPartition> active = new ArrayList<>();

    /** The partitions whose watches have fired. */
    private final Queue<SessionPartition> changes = new ConcurrentLinkedQueue<>();

    /** Wakes the running fetch, if there is one. */
    private volatile Consumer<ClientLoop> listener;

    /** Weak, so that abandoned sessions keep no old metadata in memory. */
    private WeakReference<MetadataImage> lastImage;

    private Reader lastReader;
    private long nextTurn;
    private long parkedCountedNanos;
    private long allActivatedNanos;
    private final AtomicBoolean busy = new AtomicBoolean();
    private int nextEpoch = 1;
    private volatile long lastUsedNanos;

    /** The estimate for this session and {@link #wanted}. */
    private long heapBytes = SESSION_BYTES;

    /** What the budget holds for this session; -1 once the session has left the cache. */
    private final AtomicLong countedBytes = new AtomicLong();

    FetchSession(int id, boolean byId, Principal owner) {
        this.owner = owner;
        this.id = id;
        this.byId = byId;
    }

    Principal owner() {
        return owner;
    }

    int id() {
        return id;
    }

    /** Whether its partitions are named by topic id; a client that changes over begins anew. */
    boolean byId() {
        return byId;
    }

    /** Begins a request on this session; false when another one is under way. */
    boolean enter(long nowNanos) {
        lastUsedNanos = nowNanos;
        return busy.compareAndSet(false, true);
    }

    /** Ends the request, and parks the partitions in which it found nothing to send. */
    void leave() {
        listener = null;
        TaskBatch tasks = new TaskBatch();
        for (SessionPartition partition : active) {
            if (partition.part != null && !isReleased() && partition.part.mayPark()) {
                partition.part.watch(this, tasks);
                partition.state = partition.isWatched() ? State.PARKED : State.ACTIVE;
            }
            partition.part = null;
        }
        dropInactive(tasks);
        busy.set(false);
        endIfReleased();
    }

    private void dropInactive(TaskBatch tasks) {
        active.removeIf(partition -> partition.state != State.ACTIVE);
        tasks.post();
    }

    long lastUsedNanos() {
        return lastUsedNanos;
    }

    boolean expects(int epoch) {
        return epoch == nextEpoch;
    }

    /** Moves on to the next epoch. Epochs wrap around to 1. */
    void advance() {
        nextEpoch = nextEpoch == Integer.MAX_VALUE ? 1 : nextEpoch + 1;
    }

    /** Takes over what an incremental request adds, changes and forgets. */
    void update(FetchRequest request) {
        for (FetchRequest.Topic topic : request.topics()) {
            for (FetchRequest.Partition asked : topic.partitions()) {
                SessionPartition partition = put(topic, asked);
                if (partition.turn < 0) {
                    moveToEnd(partition);
                }
            }
        }
        if (!request.forgottenTopicsData().isEmpty()) {
            remove(request.forgottenTopicsData().stream()
                    .flatMap(topic ->
                            topic.partitions().stream().map(index -> new Key(topic.topic(), topic.topicId(), index)))
                    .toList());
        }
    }

    /** Keeps only the partitions of a full request, and returns each of them once, in the request's order. */
    List<SessionPartition> replace(FetchRequest request) {
        long firstTurn = nextTurn;
        List<SessionPartition> named = new ArrayList<>(wanted.size());
        for (FetchRequest.Topic topic : request.topics()) {
            for (FetchRequest.Partition asked : topic.partitions()) {
                SessionPartition partition = put(topic, asked);
                if (partition.turn < firstTurn) {
                    moveToEnd(partition);
                    named.add(partition);
                }
            }
        }
        if (named.size() < wanted.size()) {
            remove(wanted.values().stream()
                    .filter(partition -> partition.turn < firstTurn)
                    .map(partition -> partition.key)
                    .toList());
        }
        return named;
    }

    private SessionPartition put(FetchRequest.Topic topic, FetchRequest.Partition asked) {
        Key key = new Key(topic.topic(), topic.topicId(), asked.partition());
        SessionPartition partition = wanted.get(key);
        if (partition == null) {
            partition = new SessionPartition(key, asked);
            wanted.put(key, partition);
            heapBytes += partitionBytes(key.topic());
            activate(partition);
        } else if (!partition.request.equals(asked)) {
            partition.request = asked;
            activate(partition);
        }
        return partition;
    }

    private void remove(List<Key> keys) {
        TaskBatch tasks = new TaskBatch();
        for (Key key : keys) {
            SessionPartition partition = wanted.remove(key);
            if (partition != null) {
                heapBytes -= partitionBytes(key.topic());
                partition.state = State.REMOVED;
                partition.stopWatching(tasks);
            }
        }
        dropInactive(tasks);
    }

    /**
     * Begins a fetch.
     *
     * @param onChange called on a replica's loop, with that loop, when {@link #pollChanged} has more
     */
    void begin(MetadataImage image, Reader reader, Consumer<ClientLoop> onChange) {
        listener = onChange;
        boolean retriesNearer = !reader.nearer().isEmpty() && lastUsedNanos - allActivatedNanos >= RETRY_NEARER_NANOS;
        if (retriesNearer || !reader.equals(lastReader) || !lastImage.refersTo(image)) {
            allActivatedNanos = lastUsedNanos;
            lastReader = reader;
            lastImage = new WeakReference<>(image);
            wanted.values().forEach(this::activate);
        }
    }

    /** Called on the replica's loop, also between requests. */
    void changed(SessionPartition partition, ClientLoop loop) {
        changes.add(partition);
        Consumer<ClientLoop> running = listener;
        if (running != null) {
            running.accept(loop);
        }
    }

    /** Activates and returns the next partition whose replica has changed, or returns null. */
    SessionPartition pollChanged() {
        for (SessionPartition partition = changes.poll(); partition != null; partition = changes.poll()) {
            if (partition.state != State.REMOVED) {
                activate(partition);
                return partition;
            }
        }
        return null;
    }

    private void activate(SessionPartition partition) {
        if (partition.state == State.PARKED) {
            partition.state = State.ACTIVE;
            active.add(partition);
        }
    }

    /** Estimates the heap that a new session of this request takes. */
    static long heapBytes(FetchRequest request) {
        return SESSION_BYTES
                + request.topics().stream()
                        .mapToLong(topic -> partitionBytes(topic.topic())
                                * topic.partitions().size())
                        .sum();
    }

    private static long partitionBytes(String topic) {
        return PARTITION_BYTES + 2L * topic.length();
    }

    /** Charges the budget with what the request added or removed; false if it has no room, or the session has left the cache. */
    boolean charge(MemoryPool budget) {
        long counted = countedBytes.get();
        if (counted == heapBytes) {
            return true;
        }
        long growth = heapBytes - counted;
        if (counted < 0 || !budget.hasCapacity(growth) || !countedBytes.compareAndSet(counted, heapBytes)) {
            return false;
        }
        budget.add(growth);
        return true;
    }

    /** Frees the session's part of the budget for good. Any thread, also while a request uses the session. */
    void release(MemoryPool budget) {
        budget.add(-Math.max(0, countedBytes.getAndSet(-1)));
        endIfReleased();
    }

    private boolean isReleased() {
        return countedBytes.get() < 0;
    }

    /** The later one of {@link #release} and {@link #leave} stops the watches. The session then stays busy for good. */
    private void endIfReleased() {
        if (isReleased() && busy.compareAndSet(false, true)) {
            remove(List.copyOf(wanted.keySet()));
        }
    }

    /** Keeps a consumer of quiet topics listed as their reader. It visits every partition, and so only does that every few seconds. */
    void countParked(ConnectionUsage usage, long nowNanos) {
        if (active.size() == wanted.size()) {
            parkedCountedNanos = nowNanos;
        } else if (nowNanos - parkedCountedNanos >= COUNT_PARKED_NANOS) {
            parkedCountedNanos = nowNanos;
            for (SessionPartition partition : wanted.values()) {
                partition.countRead(usage, 0, nowNanos);
            }
        }
    }

    int size() {
        return wanted.size();
    }

    /** The partitions that are not parked, the one served longest ago first. Not a copy. */
    List<SessionPartition> active() {
        active.sort(BY_TURN);
        return active;
    }

    /** Lets all other partitions have their turn first. */
    void moveToEnd(SessionPartition partition) {
        partition.turn = nextTurn++;
    }
}
