package io.flotilla.registry.log;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.flotilla.broker.coordinator.MachineRecord;
import io.flotilla.broker.metadata.TopicNames;
import io.flotilla.registry.state.Edit;
import io.flotilla.registry.state.RegistryException;
import io.flotilla.registry.state.RegistryException.Code;
import io.flotilla.registry.state.StateBuilder;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.AppendStateLogResponse;
import io.flotilla.wire.record.RecordBatchBuilder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Commits changes. It decides them on the newest state, and the topic's leader appends their records only if the log has not grown
 * since; otherwise it decides them again. Changes that wait together share a batch. Thread-safe.
 */
@SuppressWarnings("FutureReturnValueIgnored") // each chain ends by answering its callers
public final class Writer {
    private static final int BATCH_HEADER_BYTES = 61;

    /** One change, with the result of its latest decision. */
    private static final class Job<R> {
        final Function<Edit, R> change;
        final boolean repeatable;
        final long deadline;
        final CompletableFuture<R> result = new CompletableFuture<>();
        Runnable answer = () -> {};

        Job(Function<Edit, R> change, boolean repeatable, long deadline) {
            this.change = change;
            this.repeatable = repeatable;
            this.deadline = deadline;
        }

        List<MachineRecord> decide(Edit edit) {
            try {
                R response = change.apply(edit);
                answer = () -> result.complete(response);
                return edit.records();
            } catch (RuntimeException e) {
                answer = () -> result.completeExceptionally(e);
                return List.of();
            }
        }
    }

    private final Topic topic;
    private final Follower follower;
    private final StoreThread thread;
    private final Deque<Job<?>> waiting = new ArrayDeque<>();
    private boolean writing;

    /** Whether the leader holds the other brokers back for this one. */
    private boolean hasTurn;

    public Writer(Topic topic, Follower follower, StoreThread thread) {
        this.topic = topic;
        this.follower = follower;
        this.thread = thread;
    }

    /**
     * Makes a change.
     *
     * @param change quick, and without other effects, because it may run several times; throws to refuse
     * @param repeatable whether it may be decided again although its records were perhaps committed
     * @return completes on the store's thread, once the change and all that it saw are committed
     */
    public <R> CompletableFuture<R> submit(Function<Edit, R> change, boolean repeatable) {
        Job<R> job = new Job<>(change, repeatable, thread.deadline());
        thread.executor().execute(() -> {
            waiting.add(job);
            if (!writing) {
                next();
            }
        });
        return job.result;
    }

    private void next() {
        writing = !waiting.isEmpty();
        if (!writing) {
            return;
        }
        List<Job<?>> jobs = List.copyOf(waiting);
        waiting.clear();
        follower.position(jobs.get(0).deadline)
                .thenComposeAsync(position -> write(jobs, position), thread.executor())
                .whenCompleteAsync(
                        (done, failure) -> {
                            if (failure != null) {
                                jobs.forEach(job -> job.result.completeExceptionally(failure));
                            }
                            for (int i = jobs.size() - 1; i >= 0; i--) {
                                if (!jobs.get(i).result.isDone()) {
                                    waiting.addFirst(jobs.get(i));
                                }
                            }
                            if (failure == null && done) {
                                next();
                            } else {
                                thread.retry(this::next);
                            }
                        },
                        thread.executor());
    }

    /** Completes with whether to go on at once. Jobs that are not answered by then get another round. */
    private CompletableFuture<Boolean> write(List<Job<?>> jobs, Follower.Position position) {
        List<MachineRecord> records = new ArrayList<>();
        Topic.Location location = position.location();
        List<Job<?>> decided = decide(
                location != null && location.restored() ? afterReservation(jobs, location) : jobs, position, records);
        boolean hadTurn = hasTurn;
        hasTurn = false;
        if (records.isEmpty()) {
            if (hadTurn && location != null) {
                topic.append(location, position.endOffset(), new byte[0]);
            }
            decided.forEach(job -> job.answer.run());
            return completedFuture(true);
        }
        if (location == null) {
            return topic.create()
                    .handleAsync(
                            (created, failure) -> {
                                RegistryException refusal = RegistryException.in(failure);
                                if (refusal != null) {
                                    throw refusal;
                                }
                                expire(decided, "the topic is not created yet");
                                return false;
                            },
                            thread.executor());
        }
        return topic.append(location, position.endOffset(), batch(records))
                .handleAsync((response, failure) -> settle(decided, response), thread.executor());
    }

    private static List<Job<?>> afterReservation(List<Job<?>> jobs, Topic.Location location) {
        List<Job<?>> all = new ArrayList<>(jobs);
        all.add(0, new Job<>(edit -> edit.reserveAfterRestore(location.id()), true, jobs.get(0).deadline));
        return all;
    }

    /** Decides as many jobs as fit a batch, each on the state that the earlier ones leave. */
    private List<Job<?>> decide(List<Job<?>> jobs, Follower.Position position, List<MachineRecord> batch) {
        StateBuilder state = new StateBuilder(position.state());
        List<Job<?>> decided = new ArrayList<>();
        long space = (long) position.maxBatchBytes() - BATCH_HEADER_BYTES;
        for (Job<?> job : jobs) {
            List<MachineRecord> records = job.decide(
                    new Edit(state.build(), follower.inherited(), thread.clock().millis()));
            long bytes =
                    records.stream().mapToLong(MachineRecord::maxSizeInBatch).sum();
            if (bytes <= space) {
                space -= bytes;
                records.forEach(record ->
                        state.apply(record.key(), record.value(), thread.clock().millis()));
                batch.addAll(records);
                decided.add(job);
            } else if (batch.isEmpty()) {
                job.result.completeExceptionally(
                        Code.TOO_LARGE.because("The change has " + bytes + " bytes, but max.message.bytes of topic "
                                + TopicNames.SCHEMAS + " allows " + position.maxBatchBytes() + "."));
            } else {
                break;
            }
        }
        return decided;
    }

    private boolean settle(List<Job<?>> jobs, @Nullable AppendStateLogResponse response) {
        ErrorCode error = response == null ? ErrorCode.REQUEST_TIMED_OUT : ErrorCode.of(response.errorCode());
        if (error == ErrorCode.NONE) {
            jobs.forEach(job -> job.answer.run());
            return true;
        }
        hasTurn = error == ErrorCode.OFFSET_OUT_OF_RANGE;
        String reason = response == null || response.errorMessage() == null ? error.name() : response.errorMessage();
        if (!hasTurn && error != ErrorCode.NOT_LEADER_OR_FOLLOWER) {
            jobs.stream().filter(job -> !job.repeatable).forEach(job -> giveUp(job, reason));
        }
        expire(jobs, reason);
        return hasTurn;
    }

    private void expire(List<Job<?>> jobs, String reason) {
        jobs.stream().filter(job -> thread.isPast(job.deadline)).forEach(job -> giveUp(job, reason));
    }

    private static void giveUp(Job<?> job, String reason) {
        job.result.completeExceptionally(Code.TIMED_OUT.because("The leader of topic " + TopicNames.SCHEMAS
                + " did not confirm the change (" + reason + "). It may or may not have taken effect."));
    }

    private byte[] batch(List<MachineRecord> records) {
        try (RecordBatchBuilder builder = new RecordBatchBuilder(new UnpooledByteBufAllocator(false))) {
            long now = thread.clock().millis();
            records.forEach(record -> builder.append(now, record.key(), record.value()));
            ByteBuf batch = builder.build();
            try {
                return ByteBufUtil.getBytes(batch);
            } finally {
                batch.release();
            }
        }
    }
}
