package io.flotilla.broker.api.data;

import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.request.FetchMemory;
import io.flotilla.broker.request.Steps;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.Permissions;
import io.flotilla.log.model.ReadResult;
import io.flotilla.raft.quorum.NodeSet;
import io.flotilla.wire.message.FetchResponse;
import io.flotilla.wire.message.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;

/**
 * One fetch under way: looks what is there; if that is too little, waits until more is committed or time is up, and looks
 * again. Partitions are read one after the other, so that the byte limit holds. Lives on the connection's loop.
 */
final class Fetch {
    /** How often a long wait checks whether a replica has lost its leader. */
    private static final int LEADER_CHECK_MS = 1_000;

    private final EventLoop loop;
    private final Partitions partitions;
    private final List<FetchPart> parts = new ArrayList<>();
    private final NodeSet nearer;
    private final Limits limits;
    private final long deadlineNanos;
    private final CompletableFuture<Void> done = new CompletableFuture<>();
    private EventLoop.Timer timer;
    private boolean timeUp;
    private boolean waiting;
    private int bytes;
    /** The limit of the answer, lowered whenever the broker is found short of memory. */
    private int maxBytes;
    /** The part of {@link #bytes} that counts against the broker's memory already. */
    private int heldBytes;

    /**
     * How much to wait for and to return.
     *
     * @param minBytes to wait for
     * @param maxBytes limit of the whole answer, save that one batch may exceed it
     * @param maxWaitMs how long to wait for {@code minBytes}
     * @param readCommitted whether to stop at the last stable offset
     * @param memory the most bytes that the broker has memory for now
     */
    record Limits(int minBytes, int maxBytes, int maxWaitMs, boolean readCommitted, FetchMemory memory) {}

    /**
     * @param wanted what to fetch, in the order it is to be served
     * @param nearer brokers nearer to the consumer than this one
     */
    Fetch(
            EventLoop loop,
            Partitions partitions,
            Permissions permissions,
            List<FetchSession.Wanted> wanted,
            NodeSet nearer,
            Limits limits,
            long nowNanos) {
        this.loop = loop;
        this.partitions = partitions;
        this.nearer = nearer;
        this.limits = limits;
        this.maxBytes = limits.maxBytes();
        this.deadlineNanos = nowNanos + limits.maxWaitMs() * 1_000_000L;
        this.timeUp = limits.maxWaitMs() <= 0;
        MetadataImage image = partitions.image();
        TopicInfo topic = null;
        boolean allowed = false;
        FetchSession.Key last = null;
        for (FetchSession.Wanted partition : wanted) {
            FetchSession.Key key = partition.key;
            boolean byId = !Message.ZERO_UUID.equals(key.topicId());
            if (last == null || !last.isOfTopic(key)) {
                topic = Partitions.topic(image, key.topic(), key.topicId());
                allowed = Partitions.allows(permissions, Operation.READ, topic, key.topic(), byId);
            }
            last = key;
            parts.add(new FetchPart(
                    partition,
                    allowed ? partitions.find(topic, byId, key.partition()) : Partitions.Found.DENIED,
                    limits.readCommitted()));
        }
        if (!timeUp) {
            startTimer(limits.maxWaitMs());
        }
    }

    /**
     * Starts; the future completes on the connection's loop with one answer per partition wanted, in their order.
     *
     * @param version of the response
     */
    CompletableFuture<List<FetchResponse.Partition>> run(short version) {
        List<CompletableFuture<Void>> confirmations = new ArrayList<>(0);
        for (FetchPart part : parts) {
            if (part.mustBeCurrent() || part.awaitsFirstCommit()) {
                confirmations.add(part.confirm(loop));
            }
        }
        if (confirmations.isEmpty()) {
            look(0);
        } else {
            CompletableFuture.allOf(confirmations.toArray(CompletableFuture[]::new))
                    .thenRun(() -> look(0));
        }
        return done.handle((nothing, failure) -> {
            if (failure != null) {
                waiting = false;
                parts.forEach(FetchPart::reset);
                throw new CompletionException(failure);
            }
            return answers(version);
        });
    }

    private List<FetchResponse.Partition> answers(short version) {
        List<FetchResponse.Partition> answers = new ArrayList<>(parts.size());
        for (FetchPart part : parts) {
            answers.add(part.answer(partitions, version));
        }
        return answers;
    }

    private void startTimer(int remainingMs) {
        timer = remainingMs <= LEADER_CHECK_MS
                ? loop.schedule(this::timeIsUp, remainingMs)
                : loop.schedule(() -> checkLeaders(remainingMs - LEADER_CHECK_MS), LEADER_CHECK_MS);
    }

    private void checkLeaders(int remainingMs) {
        if (parts.stream().anyMatch(FetchPart::isLeaderless)) {
            timeIsUp();
        } else {
            startTimer(remainingMs);
        }
    }

    private void timeIsUp() {
        timeUp = true;
        if (waiting) {
            lookAgain();
        }
    }

    private void lookAgain() {
        waiting = false;
        onTheirLoops(FetchPart::stopWaiting);
        shrink();
        look(0);
    }

    /** Reads partitions from this one on; comes back here when a read that had to wait for the disk is done. */
    private void look(int from) {
        Steps.take(done, () -> readFrom(from));
    }

    private void readFrom(int from) {
        for (int i = from; i < parts.size(); i++) {
            FetchPart part = parts.get(i);
            part.check();
            if (part.isDoubtful()) {
                int again = i;
                part.confirm(loop).thenRun(() -> look(again));
                return;
            }
            int room = maxBytes - bytes;
            if (room > 0 && part.hasRecords() || part.mayRedirect(nearer)) {
                CompletableFuture<ReadResult> read = part.read(nearer, room, bytes == 0);
                if (!read.isDone()) {
                    int number = i;
                    read.whenComplete((result, failure) ->
                            loop.dispatch(() -> Steps.take(done, () -> readOn(number, part.take(result, failure)))));
                    return;
                }
                read.whenComplete((result, failure) -> bytes += part.take(result, failure));
            }
        }
        if (shrink() && bytes - heldBytes > maxBytes) {
            // Fetches that wake together have all read before the first response counts against the memory.
            dropRecords();
            readFrom(0);
        } else if (timeUp || bytes >= Math.min(limits.minBytes(), maxBytes) || isUrgent()) {
            finish();
        } else {
            // They are read again with what has come: until then nobody is to pay for them with memory.
            dropRecords();
            waiting = true;
            Runnable wake = this::wake;
            onTheirLoops(part -> part.await(loop, deadlineNanos, wake));
        }
    }

    /** Goes on after a read of so many bytes that took a while. It counts at once, because other fetches read meanwhile. */
    private void readOn(int number, int read) {
        FetchPart part = parts.get(number);
        if (shrink() && (long) bytes + read > maxBytes) {
            part.reset();
            readFrom(number);
            return;
        }
        bytes += read;
        if (!part.isInFiles()) {
            heldBytes += read;
            limits.memory().hold(read);
        }
        readFrom(number + 1);
    }

    private void dropRecords() {
        parts.forEach(FetchPart::reset);
        bytes = 0;
        if (heldBytes > 0) {
            limits.memory().hold(-heldBytes);
            heldBytes = 0;
        }
    }

    /** Returns whether the limit fell. */
    private boolean shrink() {
        int before = maxBytes;
        maxBytes = Math.min(before, limits.memory().getAsInt());
        return maxBytes < before;
    }

    /** Does something for each partition on its loop: one task for all that are on the same one. */
    private void onTheirLoops(Consumer<FetchPart> action) {
        for (int i = 0; i < parts.size(); i++) {
            EventLoop home = parts.get(i).home();
            if (home != null && isFirstOf(home, i)) {
                int first = i;
                home.dispatch(() -> forEachOf(home, first, action));
            }
        }
    }

    private boolean isFirstOf(EventLoop home, int number) {
        for (int i = 0; i < number; i++) {
            if (parts.get(i).home() == home) {
                return false;
            }
        }
        return true;
    }

    private void forEachOf(EventLoop home, int first, Consumer<FetchPart> action) {
        for (int i = first; i < parts.size(); i++) {
            if (parts.get(i).home() == home) {
                action.accept(parts.get(i));
            }
        }
    }

    private boolean isUrgent() {
        for (FetchPart part : parts) {
            if (part.isUrgent() || bytes > 0 && part.isFull()) {
                return true;
            }
        }
        return false;
    }

    private void wake() {
        if (waiting) {
            lookAgain();
        }
    }

    private void finish() {
        if (timer != null) {
            timer.cancel();
        }
        for (int i = 0; i < parts.size(); i++) {
            parts.get(i).finish(timeUp);
        }
        done.complete(null);
    }
}
