package io.flotilla.cli.records;

import io.flotilla.cli.output.Escapes;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.records.Candidate;
import io.flotilla.client.records.Decoder;
import io.flotilla.client.records.Fetcher;
import io.flotilla.console.search.Search;
import io.flotilla.wire.record.Record;
import io.flotilla.wire.text.Amounts;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Chooses the records of a {@code consume} with a search or an end time, and stops its fetcher at that time. For one thread. */
@NullMarked
final class Scan implements AutoCloseable {
    private final Search search;
    private final Decoder decoder;
    private final @Nullable TimeRange range;
    private final Consumer<String> warnings;

    /** Where the fetcher stops; null until the end time has passed, and if {@code --until-end} decides. */
    private @Nullable Map<TopicPartition, Long> ends;

    private boolean stoppedEarly;
    private boolean reportedFields;

    Scan(Search search, Decoder decoder, @Nullable TimeRange range, Consumer<String> warnings) {
        this.search = search;
        this.decoder = decoder;
        this.range = range;
        this.warnings = warnings;
    }

    boolean selects(TopicPartition partition, Record record) {
        return (range == null || range.includes(partition, record.timestamp()))
                && search.matches(new Candidate(partition.topic(), record, decoder));
    }

    /** Call it before each poll. The clock ends a scan, so a partition needs no later record. */
    void limit(Fetcher fetcher, Supplier<Map<TopicPartition, Long>> currentEnds) {
        if (range == null || !range.hasPassed(Instant.now())) {
            return;
        }
        if (ends == null) {
            ends = new HashMap<>(currentEnds.get());
        }
        for (Map.Entry<TopicPartition, Long> position : fetcher.positions().entrySet()) {
            TopicPartition partition = position.getKey();
            if (range.isBehind(partition) && position.getValue() < ends.getOrDefault(partition, 0L)) {
                ends.put(partition, position.getValue());
                stoppedEarly = true;
            }
        }
        fetcher.stopAt(ends);
    }

    /** Names the fields that no record had, once, and not before a record was searched. */
    void reportMissingFields() {
        if (!reportedFields && search.examined() > 0) {
            reportedFields = true;
            search.missingFields().forEach(field -> warnings.accept(Escapes.line(field.message())));
        }
    }

    /** Warns of what may make the result misleading. */
    @Override
    public void close() {
        reportMissingFields();
        if (stoppedEarly) {
            warnings.accept("stopped reading a partition after " + Amounts.count(TimeRange.MAX_LATER_RECORDS, "record")
                    + " in a row that are past --until-time; add --until-end to check the rest for earlier timestamps");
        }
    }
}
