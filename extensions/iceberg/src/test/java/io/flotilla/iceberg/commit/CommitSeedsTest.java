package io.flotilla.iceberg.commit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.config.iceberg.IcebergTopic;
import io.flotilla.iceberg.export.Job;
import io.flotilla.iceberg.export.Jobs;
import io.flotilla.iceberg.progress.Progress;
import io.flotilla.iceberg.progress.Target;
import io.flotilla.wire.message.ExportTableRequest;
import io.flotilla.wire.message.ExportTableResponse;
import io.flotilla.wire.message.ExportTableResponse.Export;
import io.flotilla.wire.message.ExportTableResponse.File;
import io.flotilla.wire.message.ExportTableResponse.Range;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Three committers of one table and three brokers' jobs run in an order that a seed chooses. Messages, jobs and commits fail or arrive
 * late, leaders move, brokers restart, and the user adds partitions, rolls the table back or drops it.
 */
final class CommitSeedsTest {
    private static final Target TARGET = new Target(new UUID(1, 1), "orders", "lake.orders", IcebergTopic.of(Map.of()));
    private static final int BROKERS = 3;

    @Test
    void theTableHoldsEachOffsetOnceAndCatchesUp() {
        for (int seed = 0; seed < Integer.getInteger("flotilla.iceberg.seeds", 30); seed++) {
            assertThat(new World(seed, true).run()).as("seed " + seed).isEmpty();
        }
    }

    @Test
    void anUnconditionalAppendIsCaught() {
        assertThat(IntStream.range(0, 100)
                        .anyMatch(seed -> !new World(seed, false).run().isEmpty()))
                .isTrue();
    }

    private static final class World implements Tables, Brokers {
        private final Random random;
        private final boolean conditional;
        private final ManualClock clock = new ManualClock();
        private final List<Runnable> tasks = new ArrayList<>();
        private final List<Long> ends = new ArrayList<>(List.of(5L, 0L));
        private final List<Integer> leaders = new ArrayList<>(List.of(0, 1));
        private final List<Jobs> brokers = new ArrayList<>();
        private final List<String> violations = new ArrayList<>();
        private Snapshot current;
        private boolean faults = true;

        World(int seed, boolean conditional) {
            this.random = new Random(seed);
            this.conditional = conditional;
        }

        List<String> run() {
            for (int broker = 0; broker < BROKERS; broker++) {
                brokers.add(newBroker());
                loop(new Committer(
                        TARGET,
                        this,
                        new Committer.Context(this, tasks::add, clock, 1000, Long.MAX_VALUE, Throwable::toString)));
            }
            for (int step = 0; step < 1500; step++) {
                disturb();
                runOneTask();
            }
            faults = false;
            for (int step = 0; step < 10_000 && !isCaughtUp(); step++) {
                runOneTask();
            }
            if (!isCaughtUp()) {
                violations.add("stuck at " + current.progress + " of " + ends);
            }
            return violations;
        }

        private boolean isCaughtUp() {
            return current != null
                    && IntStream.range(0, ends.size()).allMatch(p -> current.progress.offset(p) == ends.get(p));
        }

        private void loop(Committer committer) {
            var _ = committer.step().thenRun(() -> loop(committer));
        }

        private void runOneTask() {
            clock.nowMs += random.nextInt(2000);
            tasks.remove(random.nextInt(tasks.size())).run();
        }

        private void disturb() {
            int partition = random.nextInt(ends.size());
            ends.set(partition, ends.get(partition) + random.nextInt(2));
            switch (random.nextInt(300)) {
                case 0 -> current = null;
                case 1, 2 -> current = current == null || current.parent == null ? current : current.parent;
                case 3 -> {
                    ends.add(0L);
                    leaders.add(0);
                }
                case 4, 5, 6 -> brokers.set(random.nextInt(BROKERS), newBroker());
                case 7, 8, 9, 10, 11, 12, 13, 14 -> leaders.set(partition, random.nextInt(BROKERS));
                default -> {}
            }
        }

        private boolean fails() {
            return faults && random.nextInt(12) == 0;
        }

        /** May fail, and then runs the action later or never. */
        private <T> T unreliably(Supplier<T> action) {
            if (!fails()) {
                return action.get();
            }
            if (random.nextBoolean()) {
                var _ = CompletableFuture.supplyAsync(action, tasks::add);
            }
            throw new IllegalStateException("timed out");
        }

        private Jobs newBroker() {
            return new Jobs(TARGET, job -> CompletableFuture.supplyAsync(() -> export(job), tasks::add), 2, clock);
        }

        private Export export(Job job) {
            List<Range> ranges = new ArrayList<>();
            List<File> files = new ArrayList<>();
            job.offsets().forEach((partition, from) -> {
                long end = ends.get(partition);
                long to = fails() ? from : Math.min(end, from + 1 + random.nextInt(50));
                ranges.add(new Range(partition, from, to, 0, end, 0, 1, -1));
                if (to > from) {
                    files.add(new File(
                            (job.tableId() + " " + partition + " " + Math.max(0, from) + " " + to).getBytes(UTF_8)));
                }
            });
            return new Export(clock.millis(), ranges, files, null);
        }

        @Override
        public int partitions() {
            return ends.size();
        }

        @Override
        public OptionalInt leader(int partition) {
            return fails() ? OptionalInt.empty() : OptionalInt.of(leaders.get(partition));
        }

        @Override
        public Collection<Integer> hosts() {
            return List.of(0, 1, 2);
        }

        @Override
        public CompletableFuture<ExportTableResponse> call(int broker, ExportTableRequest request) {
            return CompletableFuture.supplyAsync(
                    () -> unreliably(() -> brokers.get(broker).answer(request)), tasks::add);
        }

        @Override
        public Version open(Target target, Progress initial) {
            return unreliably(() -> {
                if (current == null) {
                    current = new Snapshot(null, new UUID(0, random.nextLong()), initial, new long[64]);
                }
                return current;
            });
        }

        private final class Snapshot implements Version {
            private final Snapshot parent;
            private final UUID tableId;
            private final Progress progress;

            /** By partition, where its files end. */
            private final long[] rows;

            Snapshot(Snapshot parent, UUID tableId, Progress progress, long[] rows) {
                this.parent = parent;
                this.tableId = tableId;
                this.progress = progress;
                this.rows = rows;
            }

            @Override
            public UUID tableId() {
                return tableId;
            }

            @Override
            public Progress progress() {
                return progress;
            }

            @Override
            public int snapshotCount() {
                return 1;
            }

            @Override
            public long metadataBytes() {
                return 0;
            }

            @Override
            public boolean append(List<File> files, Progress next) {
                while (random.nextBoolean() && !tasks.isEmpty()) {
                    runOneTask();
                }
                return unreliably(() -> {
                    if (current == null || (conditional && current != this)) {
                        return false;
                    }
                    current = current.with(files, next);
                    return true;
                });
            }

            private Snapshot with(List<File> files, Progress next) {
                long[] after = rows.clone();
                for (File file : files) {
                    String[] words = new String(file.json(), UTF_8).split(" ", -1);
                    int partition = Integer.parseInt(words[1]);
                    if (!words[0].equals(tableId.toString()) || Long.parseLong(words[2]) != after[partition]) {
                        violations.add(List.of(words) + " follows offset " + after[partition] + " in " + tableId);
                    }
                    after[partition] = Long.parseLong(words[3]);
                }
                if (IntStream.range(0, ends.size()).anyMatch(p -> after[p] != Math.max(0, next.offset(p)))) {
                    violations.add(next + " differs from the files");
                }
                return new Snapshot(this, tableId, next, after);
            }
        }
    }
}
