package io.flotilla.registry.log;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.flotilla.broker.coordinator.Replay;
import io.flotilla.broker.metadata.TopicNames;
import io.flotilla.registry.state.RegistryException;
import io.flotilla.registry.state.RegistryException.Code;
import io.flotilla.registry.state.RegistryState;
import io.flotilla.registry.state.StateBuilder;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ReadStateLogResponse;
import io.flotilla.wire.record.Record;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** This broker's copy of the registry's state, which it reads from the topic's leader. Thread-safe. */
@SuppressWarnings("FutureReturnValueIgnored") // each chain ends by answering its callers
public final class Follower {
    /**
     * A state that has every record below an offset.
     *
     * @param location null if the topic does not exist
     */
    record Position(RegistryState state, Topic.@Nullable Location location, long endOffset, int maxBatchBytes) {
        boolean isIn(Topic.Location topic) {
            return location != null && location.id().equals(topic.id());
        }

        int takeoversIn(Topic.Location topic) {
            return location != null && isIn(topic) ? location.takeovers() : 0;
        }
    }

    private record Caller(CompletableFuture<Position> result, long deadline) {}

    private final Topic topic;
    private final StoreThread thread;
    private final long startedMs;

    private @Nullable RegistryState inherited;

    /** Null until the first load is complete. Never holds a part of a load. */
    private volatile @Nullable Position current;

    /** Those who asked after the running read began, which may therefore be too old for them. */
    private List<Caller> waiting = new ArrayList<>();

    private boolean reading;

    public Follower(Topic topic, StoreThread thread) {
        this.topic = topic;
        this.thread = thread;
        this.startedMs = thread.clock().millis();
    }

    /** The state that this broker found after its start, a failover or a loss of records; otherwise null. Call on the store's thread. */
    @Nullable
    RegistryState inherited() {
        return inherited;
    }

    /** The newest state here, which may lack the latest changes; null until it is loaded. */
    public @Nullable RegistryState current() {
        Position position = current;
        return position == null ? null : position.state();
    }

    /**
     * Returns a state with every change that was committed before this call. Concurrent calls share one request to the leader.
     *
     * @return completes on the store's thread, which the caller must leave; fails with a {@link RegistryException}
     */
    public CompletableFuture<RegistryState> refresh() {
        return position(thread.deadline()).thenApply(Position::state);
    }

    CompletableFuture<Position> position(long deadline) {
        Caller caller = new Caller(new CompletableFuture<>(), deadline);
        thread.executor().execute(() -> {
            waiting.add(caller);
            if (!reading) {
                read();
            }
        });
        return caller.result();
    }

    private void read() {
        reading = !waiting.isEmpty();
        if (!reading) {
            return;
        }
        List<Caller> callers = waiting;
        waiting = new ArrayList<>();
        topic.locate()
                .thenComposeAsync(this::catchUp, thread.executor())
                .whenCompleteAsync(
                        (position, failure) -> {
                            if (failure == null) {
                                current = position;
                                callers.forEach(caller -> caller.result().complete(position));
                                read();
                            } else {
                                failed(callers, failure);
                            }
                        },
                        thread.executor());
    }

    private void failed(List<Caller> callers, Throwable failure) {
        RegistryException refusal = RegistryException.in(failure);
        Throwable cause = Objects.requireNonNullElse(failure.getCause(), failure);
        List<Caller> all = new ArrayList<>(callers);
        all.addAll(waiting);
        waiting = new ArrayList<>();
        for (Caller caller : all) {
            if (refusal != null) {
                caller.result().completeExceptionally(refusal);
            } else if (thread.isPast(caller.deadline())) {
                caller.result()
                        .completeExceptionally(Code.UNAVAILABLE.because("The schema registry cannot read topic "
                                + TopicNames.SCHEMAS + " now: " + cause.getMessage()));
            } else {
                waiting.add(caller);
            }
        }
        thread.retry(this::read);
    }

    private CompletableFuture<Position> catchUp(Optional<Topic.Location> found) {
        if (found.isEmpty()) {
            return completedFuture(new Position(RegistryState.EMPTY, null, 0, Integer.MAX_VALUE));
        }
        Position known = current;
        boolean continues = known != null && known.isIn(found.get());
        return new Pass(found.get(), continues ? known : null).next();
    }

    /**
     * One read to the log's end, all from one broker, because replicas compact at different times. A pass that continues an earlier
     * state starts again from nothing if it finds a gap: compaction may have removed a tombstone there.
     */
    private final class Pass {
        private final Topic.Location location;
        private final StateBuilder builder;
        private final Replay replay = new Replay(this::apply);

        /** Where the earlier state ended; 0 for a load. */
        private final long start;

        private long records;
        private boolean hasRecordsBeforeStart;

        /** The log's end at the first response; -1 before it. */
        private long end = -1;

        Pass(Topic.Location location, @Nullable Position earlier) {
            this.location = location;
            this.builder = new StateBuilder(earlier == null ? RegistryState.EMPTY : earlier.state());
            this.start = earlier == null ? 0 : earlier.endOffset();
            builder.setMirrored(location.mirrored());
            replay.skipTo(start);
        }

        CompletableFuture<Position> next() {
            return topic.read(location, replay.next()).thenComposeAsync(this::take, thread.executor());
        }

        private CompletableFuture<Position> take(ReadStateLogResponse response) {
            if (response.errorCode() != ErrorCode.NONE.code()) {
                throw new IllegalStateException(
                        "broker " + location.leader() + " answers " + ErrorCode.of(response.errorCode()));
            }
            end = end < 0 ? response.endOffset() : end;
            replay.skipTo(response.startOffset());
            if (replay.next() < end) {
                replay.take(Unpooled.wrappedBuffer(response.batches()));
            }
            // Only an unsafe recovery makes the log shorter.
            if (start > 0 && (records != replay.next() - start || end < start)) {
                return new Pass(location, null).next();
            }
            if (replay.next() < end) {
                return next();
            }
            RegistryState state = builder.build();
            Position known = current;
            boolean restored = known == null ? hasRecordsBeforeStart : known.isIn(location) && end < known.endOffset();
            if (restored || location.takeovers() > (known == null ? 0 : known.takeoversIn(location))) {
                inherited = state;
            }
            return completedFuture(new Position(state, location, replay.next(), response.maxBatchBytes()));
        }

        private void apply(Record record) {
            records++;
            hasRecordsBeforeStart |= record.timestamp() < startedMs;
            builder.apply(
                    record.key() == null ? new byte[0] : ByteBufUtil.getBytes(record.key()),
                    record.value() == null ? null : ByteBufUtil.getBytes(record.value()),
                    record.timestamp());
        }
    }
}
