package io.flotilla.registry.log;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.broker.coordinator.LedPartition;
import io.flotilla.broker.coordinator.NotLeaderException;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.statelog.StateLogLeader;
import io.flotilla.registry.rules.Candidate;
import io.flotilla.registry.rules.Capacity;
import io.flotilla.registry.rules.Deletions;
import io.flotilla.registry.rules.ParsedSchemas;
import io.flotilla.registry.rules.Registration;
import io.flotilla.registry.state.Content;
import io.flotilla.registry.state.Subject;
import io.flotilla.registry.state.Version;
import io.flotilla.schemas.model.SchemaLimits;
import io.flotilla.wire.message.AppendStateLogRequest;
import io.flotilla.wire.message.AppendStateLogResponse;
import io.flotilla.wire.message.ReadStateLogResponse;
import io.flotilla.wire.record.Record;
import io.flotilla.wire.record.RecordBatch;
import io.flotilla.wire.record.RecordBatchBuilder;
import io.flotilla.wire.record.Records;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Three registries on one partition in memory, with failovers, lost messages, restarts and compaction, all from a seed. */
@SuppressWarnings("FutureReturnValueIgnored")
class ModelTest {
    private final List<Runnable> ready = new ArrayList<>();
    private final TreeMap<Long, List<Runnable>> timers = new TreeMap<>();
    private final List<Record> log = new ArrayList<>();
    private final Map<Integer, String> textOfId = new HashMap<>();
    private final Set<Subject> acknowledged = new HashSet<>();
    private final Set<Subject> doomed = new HashSet<>();
    private final Set<Subject> removed = new HashSet<>();
    private final List<String> violations = new ArrayList<>();
    private final ParsedSchemas parsed = new ParsedSchemas(SchemaLimits.DEFAULT);
    private Random random;
    private long nowMs;
    private long end;
    private StateLogLeader leader;

    private final EventLoop loop = new EventLoop() {
        @Override
        public void execute(Runnable task) {
            ready.add(task);
        }

        @Override
        public boolean inEventLoop() {
            return true;
        }

        @Override
        public Timer schedule(Runnable task, long delayMs) {
            AtomicBoolean cancelled = new AtomicBoolean();
            timers.computeIfAbsent(nowMs + delayMs, time -> new ArrayList<>()).add(() -> {
                if (!cancelled.get()) {
                    task.run();
                }
            });
            return () -> cancelled.set(true);
        }
    };

    private final StoreThread thread = new StoreThread(
            loop,
            loop,
            new Clock() {
                @Override
                public long millis() {
                    return nowMs;
                }

                @Override
                public long nanoTime() {
                    return nowMs * 1_000_000;
                }
            },
            15_000);

    /** A leadership. What it has not committed when it ends survives by chance. */
    private final class Partition implements LedPartition {
        private final List<Record> uncommitted = new ArrayList<>();

        @Override
        public PartitionId id() {
            return PartitionId.METADATA;
        }

        @Override
        public EventLoop loop() {
            return loop;
        }

        @Override
        public int term() {
            return 1;
        }

        @Override
        public long logStartOffset() {
            return 0;
        }

        @Override
        public long highWatermark() {
            return end;
        }

        @Override
        public long logEndOffset() {
            return end + uncommitted.size();
        }

        @Override
        public int maxBatchBytes() {
            return 1_500;
        }

        @Override
        public void giveUpLeading() {}

        @Override
        public CompletableFuture<Boolean> confirm() {
            return completedFuture(leader.partition().equals(this));
        }

        @Override
        public CompletableFuture<Long> append(ByteBuf batch) {
            Records.forEach(new RecordBatch().wrap(batch, 0), 1 << 20, record -> uncommitted.add(record.detached()));
            batch.release();
            return later(() -> leader.partition().equals(this)
                    ? completedFuture(commit())
                    : CompletableFuture.failedFuture(new NotLeaderException("deposed")));
        }

        long commit() {
            uncommitted.forEach(record -> log.add(new Record(end++, 0, record.key(), record.value(), List.of())));
            uncommitted.clear();
            return end;
        }

        /** A batch for each offset; a marker stands for one that compaction has emptied. */
        @Override
        public CompletableFuture<ByteBuf> readCommitted(long offset, int maxBytes) {
            ByteBuf chunk = Unpooled.buffer();
            Map<Long, Record> byOffset = log.stream().collect(Collectors.toMap(Record::offset, record -> record));
            for (long at = offset; at < end; at++) {
                Record record = byOffset.get(at);
                if (record != null || at == end - 1) {
                    try (RecordBatchBuilder builder =
                            new RecordBatchBuilder(new UnpooledByteBufAllocator(false)).baseOffset(at)) {
                        ByteBuf batch = (record == null
                                        ? builder.producer(1, (short) 0, -1)
                                                .transactional()
                                                .control()
                                                .append(0, new byte[] {0, 0, 0, 1}, new byte[6])
                                        : builder.append(record))
                                .build();
                        chunk.writeBytes(batch);
                        batch.release();
                    }
                }
            }
            return completedFuture(chunk);
        }
    }

    private final class Node implements Topic {
        final int id = random.nextInt();
        final Follower follower = new Follower(this, thread);
        final Writer writer = new Writer(this, follower, thread);
        boolean mirrored;

        @Override
        public CompletableFuture<Optional<Location>> locate() {
            return completedFuture(Optional.of(new Location(new UUID(0, 1), 0, mirrored, false, 0)));
        }

        @Override
        public CompletableFuture<Void> create() {
            throw new AssertionError("the topic exists");
        }

        @Override
        public CompletableFuture<ReadStateLogResponse> read(Location location, long offset) {
            return call(to -> to.read(offset));
        }

        @Override
        public CompletableFuture<AppendStateLogResponse> append(Location location, long endOffset, byte[] batch) {
            return call(to -> to.append(new AppendStateLogRequest(location.id(), id, endOffset, batch)));
        }

        /** A call that times out may still arrive, even after the next. */
        private <R> CompletableFuture<R> call(Function<StateLogLeader, CompletableFuture<R>> request) {
            StateLogLeader addressed = leader;
            CompletableFuture<R> response =
                    later(() -> request.apply(addressed)).thenCompose(answer -> later(() -> completedFuture(answer)));
            return random.nextInt(20) == 0
                    ? CompletableFuture.failedFuture(new IllegalStateException("timeout"))
                    : response;
        }
    }

    private <R> CompletableFuture<R> later(Supplier<CompletableFuture<R>> step) {
        CompletableFuture<Void> due = new CompletableFuture<>();
        loop.schedule(() -> due.complete(null), 1 + random.nextInt(5));
        return due.thenCompose(now -> step.get());
    }

    private void run(long ms) {
        for (long until = nowMs + ms; nowMs < until; nowMs++) {
            ready.addAll(Objects.requireNonNullElse(timers.remove(nowMs), List.of()));
            while (!ready.isEmpty()) {
                ready.remove(0).run();
            }
        }
    }

    private CompletableFuture<Optional<Version>> register(Node node, Subject subject) {
        Content content = new Content(
                "AVRO", "{\"type\":\"fixed\",\"name\":\"" + subject.name() + "\",\"size\":1}", List.of(), null, null);
        return node.follower.refresh().thenCompose(state -> {
            Candidate candidate = new Candidate(parsed, state, subject, content, false, any -> {}, () -> {});
            return node.writer.submit(
                    Registration.check(candidate, Registration.UNSET, Registration.UNSET, new Capacity(1_000, 1 << 20))
                            ::apply,
                    true);
        });
    }

    private void remove(Node node, Subject subject) {
        doomed.add(subject);
        node.writer
                .submit(edit -> Deletions.subject(edit, subject, false), false)
                .thenCompose(soft -> node.writer.submit(edit -> Deletions.subject(edit, subject, true), false))
                .thenRun(() -> removed.add(subject));
    }

    /** A read has all that was acknowledged before it began, and no id ever names two schemas. */
    private CompletableFuture<Void> check(Node node) {
        Set<Subject> present = Set.copyOf(acknowledged);
        Set<Subject> absent = Set.copyOf(removed);
        return node.follower.refresh().thenAccept(state -> {
            present.stream()
                    .filter(subject -> !doomed.contains(subject) && state.latest(subject, false) == null)
                    .forEach(subject -> violations.add("lost " + subject));
            absent.stream().filter(state.subjects()::contains).forEach(subject -> violations.add("revived " + subject));
            state.subjects().forEach(subject -> state.versions(subject, true).forEach(this::see));
        });
    }

    private void see(Version version) {
        if (!textOfId.computeIfAbsent(version.id(), id -> version.content().text())
                        .equals(version.content().text())
                || version.number() != 1) {
            violations.add("reused id or second version " + version);
        }
    }

    private void failOver() {
        if (random.nextBoolean()) {
            ((Partition) leader.partition()).commit();
        }
        leader.end();
        leader = new StateLogLeader(new Partition());
    }

    private void compact() {
        Map<String, Record> last = new HashMap<>();
        log.forEach(record -> last.put(record.keyText(), record));
        log.removeIf(
                record -> record.value() == null || last.get(record.keyText()).offset() != record.offset());
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void nothingAcknowledgedIsLostAndNoIdIsReused(long seed) {
        random = new Random(seed);
        leader = new StateLogLeader(new Partition());
        Node[] nodes = {new Node(), new Node(), new Node()};
        for (int step = 0; step < 200; step++) {
            int at = random.nextInt(nodes.length);
            Node node = nodes[at];
            Subject subject = Subject.parse("s" + step);
            boolean shortLived = random.nextBoolean();
            switch (random.nextInt(12)) {
                case 0 -> failOver();
                case 1 -> compact();
                case 2 -> nodes[at] = new Node();
                case 3, 4, 5 -> check(node);
                default ->
                    register(node, subject)
                            .thenAccept(added -> added.ifPresent(version -> {
                                see(version);
                                acknowledged.add(subject);
                                if (shortLived) {
                                    remove(node, subject);
                                }
                            }));
            }
            run(random.nextInt(80));
        }
        run(20_000);
        compact();
        CompletableFuture<Void> last = check(new Node());
        run(1_000);
        assertThat(last).isCompleted();
        assertThat(violations).isEmpty();
        assertThat(acknowledged).hasSizeGreaterThan(60);
        assertThat(removed).hasSizeGreaterThan(15);
    }

    @Test
    void aMirrorTakesChangesOnlyAfterItsPromotion() {
        random = new Random(1);
        leader = new StateLogLeader(new Partition());
        Node node = new Node();
        node.mirrored = true;
        CompletableFuture<?> early = register(node, Subject.parse("s"));
        run(1_000);
        assertThatThrownBy(() -> early.getNow(null)).hasMessageContaining("is a mirror");
        node.mirrored = false;
        CompletableFuture<?> late = register(node, Subject.parse("s"));
        run(1_000);
        assertThat(late).isCompleted();
    }
}
