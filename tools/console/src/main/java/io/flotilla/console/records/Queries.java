package io.flotilla.console.records;

import io.flotilla.client.Isolation;
import io.flotilla.client.Position;
import io.flotilla.client.records.Decoder;
import io.flotilla.client.records.Outcome;
import io.flotilla.client.records.RecordBrowser;
import io.flotilla.client.records.RecordFilter;
import io.flotilla.client.records.RecordQuery;
import io.flotilla.client.records.RecordQuery.Direction;
import io.flotilla.client.records.RecordScan;
import io.flotilla.console.search.Search;
import io.flotilla.console.web.Refusal;
import io.flotilla.console.web.Visit;
import io.flotilla.wire.record.Record;
import java.util.ArrayList;
import java.util.List;

/** Reads what the requests about records share: the search, the isolation, and the address of one record. */
final class Queries {
    static final long MAX_BYTES = 64 << 20;
    static final long MAX_MILLIS = 2_000;

    /** One step of a search or download that a script continues. */
    static final long STEP_MILLIS = 500;

    /** A whole record that owns its bytes. */
    record Whole(int partition, Record record, Outcome outcome) {}

    private Queries() {}

    static Search search(Visit visit) {
        KeyLookup key = KeyLookup.of(visit);
        return new Search(
                visit.text("q"), visit.text("match"), visit.text("field"), key == null ? RecordFilter.ALL : key);
    }

    static Isolation isolation(Visit visit) {
        return visit.text("committed").isEmpty() ? Isolation.READ_UNCOMMITTED : Isolation.READ_COMMITTED;
    }

    static int partition(Visit visit) {
        return (int) visit.number("partition", 0, Integer.MAX_VALUE).orElse(0);
    }

    static long offset(Visit visit) {
        return visit.number("offset", 0, Long.MAX_VALUE - 1).orElse(0);
    }

    /** Returns the query for one record, whatever its transaction. */
    static RecordQuery one(int excerptBytes, Decoder decoder) {
        return new RecordQuery(
                Direction.FORWARD,
                RecordFilter.ALL,
                Isolation.READ_UNCOMMITTED,
                1,
                excerptBytes,
                MAX_BYTES,
                MAX_MILLIS,
                decoder);
    }

    /** Reads the record that the path names. */
    static Whole whole(Visit visit) {
        int partition = partition(visit);
        long offset = offset(visit);
        RecordScan scan = new RecordBrowser(visit.client(), visit.text("topic"), one(0, Decoder.NONE))
                .scan(partition, new Position.Offset(offset), offset + 1);
        List<Whole> found = new ArrayList<>();
        if (!scan.isDone()) {
            scan.advance(new RecordScan.Visitor() {
                @Override
                public boolean record(Record record, Outcome outcome) {
                    found.add(new Whole(partition, record.detached(), outcome));
                    return false;
                }

                @Override
                public boolean skipped(long from, long to) {
                    throw Refusal.badInput(
                            "This record is too large for the console, or has too many headers. Read it with `flotilla consume`.");
                }
            });
        }
        return found.stream().findFirst().orElseThrow(() -> noRecord(visit));
    }

    static Refusal noRecord(Visit visit) {
        return Refusal.notFound(
                "%s-%d has no record at offset %d. It was deleted or is not written yet, or the offset holds a transaction marker."
                        .formatted(visit.text("topic"), partition(visit), offset(visit)));
    }
}
