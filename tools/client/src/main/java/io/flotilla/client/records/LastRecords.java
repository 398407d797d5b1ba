package io.flotilla.client.records;

import io.flotilla.client.ClientException;
import io.flotilla.client.Isolation;
import io.flotilla.client.Position;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.topics.Offsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * Finds where the last records of partitions begin. Markers, aborted records and compaction's gaps take offsets too, so it counts what
 * a {@link Fetcher} delivers, in windows that double toward the start. It keeps no records, and reads at most about four times the
 * offsets between its answer and the end. Failures are {@link ClientException}s. For one thread.
 *
 * @param warnings takes the fetcher's warnings
 * @param mayWait says whether to go on waiting while the brokers send nothing
 */
@NullMarked
public record LastRecords(KafkaClient client, Isolation isolation, Consumer<String> warnings, BooleanSupplier mayWait) {
    /** Returns the offset from which each partition has {@code count} records before its end, or its start if it has fewer. */
    public SortedMap<TopicPartition, Long> before(Map<TopicPartition, Long> ends, long count) {
        Map<TopicPartition, Window> windows = new HashMap<>();
        new Offsets(client).at(ends.keySet(), new Position.Start(), isolation).forEach((partition, start) -> {
            long end = Math.max(start, ends.getOrDefault(partition, start));
            windows.put(partition, new Window(start, end, count));
        });
        Fetcher fetcher = new Fetcher(
                client,
                ends.keySet().stream().map(TopicPartition::topic).distinct().toList(),
                isolation);
        Map<TopicPartition, Window> open = new HashMap<>(windows);
        open.values().removeIf(Window::isFinal);
        while (!open.isEmpty()) {
            read(fetcher, open);
            open.values().forEach(Window::move);
            open.values().removeIf(Window::isFinal);
        }
        SortedMap<TopicPartition, Long> offsets = new TreeMap<>();
        windows.forEach((partition, window) -> offsets.put(partition, window.from));
        return offsets;
    }

    private void read(Fetcher fetcher, Map<TopicPartition, Window> windows) {
        SortedMap<TopicPartition, Long> from = new TreeMap<>();
        Map<TopicPartition, Long> to = new HashMap<>();
        windows.forEach((partition, window) -> {
            from.put(partition, window.from);
            to.put(partition, window.to);
        });
        fetcher.assign(from);
        fetcher.stopAt(to);
        while (!fetcher.isDone()) {
            SortedMap<TopicPartition, Long> before = fetcher.positions();
            fetcher.pollNearest(
                    (partition, record) -> {
                        Objects.requireNonNull(windows.get(partition)).count(record.offset());
                        return true;
                    },
                    warnings);
            if (fetcher.positions().equals(before) && !mayWait.getAsBoolean()) {
                throw ClientException.timeout("looking for the last records: no records came in time");
            }
        }
    }

    /** The offsets of one partition to count next. */
    private static final class Window {
        private final long start;
        private long from;
        private long to;

        /** How many records before {@link #to} belong to the answer. */
        private long wanted;

        private long counted;

        /** How many records to pass over in a second read; 0 in the first. */
        private long surplus;

        Window(long start, long end, long wanted) {
            this.start = start;
            this.to = end;
            this.wanted = wanted;
            this.from = end - Math.min(wanted, end - start);
        }

        /** Whether {@link #from} is the answer. */
        boolean isFinal() {
            return wanted == 0 || (from == start && to - from <= wanted);
        }

        void count(long offset) {
            if (++counted == surplus + 1 && surplus > 0) {
                from = offset;
            }
        }

        /** Takes the next step, once the window has been read. */
        void move() {
            if (surplus > 0 || counted == wanted) {
                wanted = 0;
            } else if (counted > wanted) {
                surplus = counted - wanted;
            } else {
                long width = to - from;
                wanted -= counted;
                to = from;
                from = to - Math.min(2 * width, to - start);
            }
            counted = 0;
        }
    }
}
