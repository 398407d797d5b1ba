package io.flotilla.console.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.flotilla.broker.http.server.Response;
import io.flotilla.client.ClientException;
import io.flotilla.client.Position;
import io.flotilla.client.records.Decoder;
import io.flotilla.client.records.Outcome;
import io.flotilla.client.records.RecordBrowser;
import io.flotilla.client.records.RecordQuery;
import io.flotilla.client.records.RecordQuery.Direction;
import io.flotilla.client.records.RecordScan;
import io.flotilla.console.schemas.PageDecoder;
import io.flotilla.console.web.Formats;
import io.flotilla.console.web.Positions;
import io.flotilla.console.web.Visit;
import io.flotilla.wire.record.Record;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One step of a download: the next matching records, partition by partition and oldest first. The browser joins the steps, so the
 * broker holds one step at a time and nothing between them. For one thread.
 */
final class Download implements RecordScan.Visitor {
    /** A step ends with the record that exceeds this. */
    private static final int STEP_CHARS = 1 << 20;

    private final Visit visit;
    private final PageDecoder schemas;
    private final RecordFile file;
    private final StringBuilder lines = new StringBuilder();
    private final long startNanos = System.nanoTime();
    private int partition;
    private long records;
    private long uncommitted;
    private long skipped;
    private int unread;

    Download(Visit visit, PageDecoder schemas) {
        this.visit = visit;
        this.schemas = schemas;
        this.file = RecordFile.named(
                visit.text("as"),
                visit.text("topic"),
                ChosenDecoder.of(visit, schemas),
                new Columns(Columns.chosen(visit), false));
    }

    /** Tells a script to ask again. */
    static Response busy() {
        return Response.text(202, "The console is busy with other searches. Try again.");
    }

    /** The parameters {@code in}, {@code next} and {@code until} say in which partition and between which offsets a step goes on. */
    Response step() {
        Decoder decoder = file.decoder();
        RecordQuery query = new RecordQuery(
                Direction.FORWARD,
                Queries.search(visit),
                Queries.isolation(visit),
                1,
                0,
                Queries.MAX_BYTES,
                Queries.STEP_MILLIS,
                decoder);
        RecordBrowser browser = new RecordBrowser(visit.client(), file.topic(), query);
        List<Integer> partitions = Positions.partitions(visit, browser.partitionCount());
        int first = partitions.get(0);
        int last = partitions.getLast();
        Position asked = Positions.position(visit, "from");
        Position from = asked instanceof Position.End ? new Position.Start() : asked;
        partition = (int) visit.number("in", first, last).orElse(first);
        long next = visit.number("next", 0, Long.MAX_VALUE).orElse(-1);
        lines.append(visit.text("in").isEmpty() ? file.head() : "");
        RecordScan scan = open(
                browser,
                next < 0 ? from : new Position.Offset(next),
                visit.number("until", 0, Long.MAX_VALUE).orElse(Long.MAX_VALUE));
        if (scan != null && next >= 0 && scan.position() > next) {
            gap(next, scan.position(), "were deleted during the download");
        }
        do {
            if (scan != null && !scan.isDone()) {
                scan.advance(this);
            } else if (partition < last) {
                partition++;
                scan = open(browser, from, Long.MAX_VALUE);
            } else {
                break;
            }
        } while (hasSpace() && TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos) < Queries.STEP_MILLIS);
        if (scan != null && !scan.isDone()) {
            return cutOff(
                    visit.link("in", "" + partition, "next", "" + scan.position(), "until", "" + scan.end()),
                    "partition %d, offset %d of %d".formatted(partition, scan.position(), scan.end()),
                    last);
        }
        return partition == last
                ? response()
                : cutOff(
                        visit.link("in", "" + (partition + 1), "next", "", "until", ""),
                        "the end of partition " + partition,
                        last);
    }

    /** Returns null, and marks the file, if the partition cannot be read now. The other partitions still can. */
    private @Nullable RecordScan open(RecordBrowser browser, Position from, long until) {
        try {
            return browser.scan(partition, from, until);
        } catch (ClientException e) {
            if (!e.retriable()) {
                throw e;
            }
            lines.append(file.incomplete(
                    Formats.sentence("Records of partition " + partition + " are missing: " + e.getMessage())));
            unread++;
            return null;
        }
    }

    private Response cutOff(String next, String position, int last) {
        if (!visit.isFromScript()) {
            lines.append(file.incomplete("One request returns only a part. The rest starts at " + next));
        }
        return response()
                .with("x-next", next)
                .with("x-position", position + (partition < last ? "; the last partition is " + last : ""));
    }

    private Response response() {
        String name = file.topic().replaceAll("[^\\w.-]", "_") + (file.csv() ? ".csv" : ".jsonl");
        return Response.of(
                        200,
                        file.csv() ? "text/csv; charset=utf-8" : "application/jsonl",
                        lines.toString().getBytes(UTF_8))
                .with("content-disposition", "attachment; filename=\"" + name + "\"")
                .with("x-records", "" + records)
                .with("x-uncommitted", "" + uncommitted)
                .with("x-skipped", "" + skipped)
                .with("x-unread", "" + unread)
                .with("x-undecoded", schemas.problem() == null ? "0" : "1");
    }

    private boolean hasSpace() {
        return lines.length() < STEP_CHARS;
    }

    @Override
    public boolean record(Record record, Outcome outcome) {
        lines.append(file.line(partition, record, outcome));
        records++;
        uncommitted += outcome == Outcome.COMMITTED ? 0 : 1;
        return hasSpace();
    }

    @Override
    public boolean skipped(long from, long to) {
        gap(from, to, "are too large for the console; `flotilla consume` reads them");
        return hasSpace();
    }

    private void gap(long from, long to, String why) {
        lines.append(file.incomplete("Offsets %d to %d of partition %d %s.".formatted(from, to - 1, partition, why)));
        skipped += to - from;
    }
}
