package io.flotilla.broker.api.data;

import io.flotilla.broker.env.ClientLoop;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.metadata.Assignment;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.request.FetchMemory;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.request.Steps;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.log.loop.TaskBatch;
import io.flotilla.log.model.ReadResult;
import io.flotilla.raft.quorum.NodeSet;
import io.flotilla.wire.message.Message;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/**
 * One fetch under way. It makes a pass over its session's active partitions. If that finds too little, it waits until a replica changes
 * or time is up, and makes another. Partitions are read one after the other, so that the byte limit holds. A fetch that wants more than one
 * byte first counts what is available, and reads only once that may be enough.
 *
 * <p>It runs on one loop at a time. It wakes on the loop of the replica that changed, moves to the loop of each replica that it reads,
 * and ends on the request's loop. So a commit crosses threads at most once on its way to a waiting consumer.
 */
final class Fetch {
    /** How often a long wait checks whether a replica has lost its leader. */
    private static final int LEADER_CHECK_MS = 1_000;

    private static final Comparator<FetchPart> BY_TURN = Comparator.comparingLong(part -> part.wanted.turn);

    private enum State {
        RUNNING,
        /** Running or about to, and something has changed since the last pass began. */
        WOKEN,
        /** No loop runs the fetch. The thread that ends this state resumes it. */
        WAITING
    }

    /**
     * How much to wait for and to return.
     *
     * @param minBytes to wait for
     * @param maxBytes limit of the whole answer, save that one batch may exceed it
     * @param maxWaitMs how long to wait for {@code minBytes}
     */
    record Limits(int minBytes, int maxBytes, int maxWaitMs) {}

    private final RequestContext context;
    private final FetchMemory memory;
    private final Partitions partitions;
    private final Referrals referrals;
    private final MetadataImage image;
    private final FetchSession session;
    private final FetchSession.Reader reader;
    private final Limits limits;
    private final Clock clock;
    private final long startNanos;
    private final AtomicReference<State> state = new AtomicReference<>(State.RUNNING);
    private final CompletableFuture<Void> done = new CompletableFuture<>();

    /** What a pass visits. Idle and counted partitions leave it when the fetch waits. */
    private final List<FetchPart> parts = new ArrayList<>();

    /** The loop that runs the fetch now. */
    private ClientLoop loop;

    private EventLoop.Timer timer;
    private volatile boolean timerFired;
    private boolean timeUp;
    private int bytes;
    /** The sum of the partitions' {@linkplain FetchPart#count counts}. */
    private long countedBytes;
    /** Partitions with records may have left {@link #parts}. */
    private boolean hasCounted;
    /** The limit of the answer, lowered whenever the broker is found short of memory. */
    private int maxBytes;
    /** The part of {@link #bytes} that counts against the broker's memory already. */
    private int heldBytes;

    // The last topic that was looked up. Its partitions mostly follow each other.
    private SessionPartition.Key lastKey;
    private TopicInfo topic;
    private boolean allowed;

    Fetch(
            RequestContext context,
            Partitions partitions,
            Referrals referrals,
            FetchSession session,
            FetchSession.Reader reader,
            Limits limits,
            Clock clock) {
        this.context = context;
        this.memory = context.maxFetchBytes();
        this.loop = context.loop().forClients(Fetch.class);
        this.partitions = partitions;
        this.referrals = referrals;
        this.image = partitions.image();
        this.session = session;
        this.reader = reader;
        this.limits = limits;
        this.maxBytes = limits.maxBytes();
        this.clock = clock;
        this.startNanos = clock.nanoTime();
    }

    /** Starts. The future succeeds on the request's loop, and each active partition of the session then has its {@link FetchPart}. */
    CompletableFuture<Void> run() {
        Steps.take(done, this::start);
        return done.whenComplete((nothing, failure) -> {
            if (timer != null) {
                timer.cancel();
            }
            if (failure != null) {
                parts.forEach(FetchPart::reset);
            }
        });
    }

    private void start() {
        session.begin(image, reader, this::wake);
        session.active().forEach(this::include);
        includeChanged();
        List<CompletableFuture<Void>> confirmations = new ArrayList<>(0);
        for (FetchPart part : parts) {
            if (part.mustBeCurrent() || part.awaitsFirstCommit()) {
                confirmations.add(part.confirm(loop));
            }
        }
        if (confirmations.isEmpty()) {
            pass();
        } else {
            CompletableFuture.allOf(confirmations.toArray(CompletableFuture[]::new))
                    .thenRun(() -> Steps.take(done, this::nextPass));
        }
    }

    private void includeChanged() {
        for (SessionPartition changed = session.pollChanged(); changed != null; changed = session.pollChanged()) {
            include(changed);
        }
        parts.sort(BY_TURN);
    }

    private void include(SessionPartition partition) {
        if (partition.part == null) {
            Partitions.Found found = find(partition.key);
            partition.part = new FetchPart(partition, found, reader, nearerReplicas(found));
        }
        if (!partition.part.pending) {
            partition.part.pending = true;
            parts.add(partition.part);
        }
    }

    private Partitions.Found find(SessionPartition.Key key) {
        boolean byId = !Message.ZERO_UUID.equals(key.topicId());
        if (lastKey == null || !lastKey.isOfTopic(key)) {
            lastKey = key;
            topic = Partitions.topic(image, key.topic(), key.topicId());
            allowed = Partitions.allows(context.permissions(), Operation.READ, topic, key.topic(), byId);
        }
        return allowed ? partitions.find(topic, byId, key.partition()) : Partitions.Found.DENIED;
    }

    /** Follows {@link #find}. A partition without a replica in the consumer's rack has no choice to make. */
    private NodeSet nearerReplicas(Partitions.Found found) {
        if (found.replica() == null || reader.nearer().isEmpty()) {
            return NodeSet.EMPTY;
        }
        Assignment assignment = topic.assignments().get(found.id().partition());
        for (int i = 0; i < reader.nearer().size(); i++) {
            if (assignment.isHostedBy(reader.nearer().get(i))) {
                return reader.nearer();
            }
        }
        return NodeSet.EMPTY;
    }

    /** Asks for another pass, which starts on the given loop if the fetch waits. Any thread. */
    private void wake(ClientLoop on) {
        if (state.getAndSet(State.WOKEN) == State.WAITING) {
            continueOn(on, this::nextPass);
        }
    }

    /** Hands the fetch over to a task. The caller must not touch it afterwards. */
    private void continueOn(ClientLoop next, Runnable step) {
        loop = next.forClients(Fetch.class);
        loop.execute(() -> Steps.take(done, step));
    }

    private void nextPass() {
        state.set(State.RUNNING);
        includeChanged();
        shrink();
        pass();
    }

    private void pass() {
        if (limits.minBytes() > 1 && count() && keepsWaiting(countedBytes)) {
            hasCounted = true;
            await(true);
            return;
        }
        if (hasCounted) {
            session.active().forEach(this::include);
            parts.sort(BY_TURN);
        }
        readFrom(0);
    }

    /** Updates {@link #countedBytes}. Returns false if a partition has to be read instead. */
    private boolean count() {
        for (FetchPart part : parts) {
            part.check();
            if (!part.isCountable()) {
                return false;
            }
            countedBytes += part.count();
        }
        return true;
    }

    /** Goes on with the pass from this partition. */
    private void readFrom(int from) {
        int next = from;
        while (next < parts.size()) {
            int number = next;
            FetchPart part = parts.get(number);
            part.check();
            if (part.isDoubtful()) {
                part.confirm(loop).thenRun(() -> Steps.take(done, () -> readFrom(number)));
                return;
            }
            int room = maxBytes - bytes;
            if (room > 0 && part.hasRecords() || part.mayRedirect()) {
                if (!part.home().inEventLoop()) {
                    continueOn(part.home(), () -> readFrom(number));
                    return;
                }
                CompletableFuture<ReadResult> read = part.read(room, bytes == 0, referrals, context.connectionId());
                if (!read.isDone()) {
                    read.whenComplete((result, failure) -> loop.dispatch(() -> Steps.take(
                            done, () -> readFrom(hold(part, part.take(result, failure)) ? number + 1 : number))));
                    return;
                }
                int size = read.handle(part::take).join();
                if (context.loop().inEventLoop()) {
                    bytes += size;
                } else if (!hold(part, size)) {
                    continue;
                }
            }
            next++;
        }
        endPass();
    }

    /**
     * Counts a read against the broker's memory at once, because other fetches may read before this one responds.
     *
     * @return false if memory has become short, and the partition must be read again with a lower limit
     */
    private boolean hold(FetchPart part, int size) {
        if (shrink() && (long) bytes + size > maxBytes) {
            part.reset();
            return false;
        }
        bytes += size;
        if (!part.isInFiles()) {
            heldBytes += size;
            memory.hold(size);
        }
        return true;
    }

    private void endPass() {
        if (!isUrgent() && keepsWaiting(bytes)) {
            await(false);
        } else if (loop.equals(context.loop().forClients(Fetch.class))) {
            finish();
        } else {
            continueOn(context.loop(), this::finish);
        }
    }

    /** Whether these are too few bytes, and there is time to wait for more. If so, the timer is set. */
    private boolean keepsWaiting(long availableBytes) {
        long remainingMs = limits.maxWaitMs() - TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - startNanos);
        boolean fired = timerFired;
        timeUp |= remainingMs <= 0 || fired && parts.stream().anyMatch(FetchPart::isLeaderless);
        if (timeUp || availableBytes >= Math.min(limits.minBytes(), maxBytes)) {
            return false;
        }
        if (timer == null || fired) {
            timerFired = false;
            timer = context.loop().schedule(this::onTimer, Math.min(remainingMs, LEADER_CHECK_MS));
        }
        return true;
    }

    private void onTimer() {
        timerFired = true;
        wake(context.loop());
    }

    /** @param counted whether this pass only counted; its partitions then need no visit until they change, or the fetch reads */
    private void await(boolean counted) {
        // They are read again with what has come: until then nobody is to pay for them with memory.
        dropRecords();
        TaskBatch tasks = new TaskBatch();
        Runnable downloaded = () -> wake(context.loop());
        for (FetchPart part : parts) {
            part.watch(session, tasks);
            part.awaitDownload(downloaded);
            part.pending = counted && part.hasRecords() ? part.isLeaderless() : !part.isIdle();
        }
        parts.removeIf(part -> !part.pending);
        tasks.post();
        if (!state.compareAndSet(State.RUNNING, State.WAITING)) {
            continueOn(loop, this::nextPass);
        }
    }

    private void dropRecords() {
        parts.forEach(FetchPart::reset);
        bytes = 0;
        if (heldBytes > 0) {
            memory.hold(-heldBytes);
            heldBytes = 0;
        }
    }

    /** Returns whether the limit fell. */
    private boolean shrink() {
        int before = maxBytes;
        maxBytes = Math.min(before, memory.getAsInt());
        return maxBytes < before;
    }

    private boolean isUrgent() {
        for (FetchPart part : parts) {
            if (part.isUrgent() || bytes > 0 && part.isFull()) {
                return true;
            }
        }
        return false;
    }

    private void finish() {
        if (shrink() && bytes - heldBytes > maxBytes) {
            // Fetches that wake together have all read before the first response counts against the memory.
            dropRecords();
            readFrom(0);
            return;
        }
        for (FetchPart part : parts) {
            part.finish(timeUp);
        }
        done.complete(null);
    }
}
