package io.flotilla.console.records;

import io.flotilla.broker.http.server.Response;
import io.flotilla.client.Isolation;
import io.flotilla.client.Position;
import io.flotilla.client.records.Decoder;
import io.flotilla.client.records.Found;
import io.flotilla.client.records.RecordBrowser;
import io.flotilla.client.records.RecordBrowser.Page;
import io.flotilla.client.records.RecordQuery;
import io.flotilla.client.records.RecordQuery.Direction;
import io.flotilla.console.schemas.PageDecoder;
import io.flotilla.console.schemas.RegistryAccess;
import io.flotilla.console.web.Attempt;
import io.flotilla.console.web.Positions;
import io.flotilla.console.web.Refusal;
import io.flotilla.console.web.Router;
import io.flotilla.console.web.Visit;
import java.util.List;
import java.util.Map;

/** Lists, searches and follows the records of a topic, and shows one of them. */
public final class RecordPages {
    static final int MAX_RECORDS = 50;

    /** Each partition costs a fetch, and an entry in the links to other pages. */
    private static final int MAX_PARTITIONS = 200;

    private static final int MAX_SEARCH_CHARS = 200;
    private static final int LIST_EXCERPT_BYTES = 2 << 10;
    private static final int SINGLE_EXCERPT_BYTES = 256 << 10;
    private static final long MAX_BYTES = 64 << 20;
    private static final long MAX_MILLIS = 2_000;

    /** A tail reads every second. */
    private static final long MAX_TAIL_BYTES = 16 << 20;

    private RecordPages() {}

    /** One record, or the batch that hides it. */
    public record Single(Found found, Rendering rendering) {}

    public static void addTo(Router router, RegistryAccess registry) {
        router.get("/topics/{topic}/records", visit -> page(visit, registry.decoder(visit)));
        router.get("/topics/{topic}/records/{partition}/{offset}", visit -> single(visit, registry.decoder(visit)));
        ProduceForm.addTo(router);
    }

    private static Response page(Visit visit, PageDecoder decoder) {
        return visit.page("records/list", Attempt.of(() -> list(visit, decoder)).requireFound());
    }

    private static Listing list(Visit visit, PageDecoder decoder) {
        Rendering rendering = Rendering.named(visit.text("format"));
        boolean tail = !visit.text("tail").isEmpty();
        Position from = Positions.position(visit, "from");
        String after = visit.text("after");
        String before = visit.text("before");
        boolean forward = !tail && before.isEmpty() && (!after.isEmpty() || !(from instanceof Position.End));
        RecordBrowser browser =
                new RecordBrowser(visit.client(), visit.text("topic"), query(visit, forward, tail, decoder));
        List<Integer> asked = Positions.partitions(visit, browser.partitionCount());
        List<Integer> partitions = asked.subList(0, Math.min(asked.size(), MAX_PARTITIONS));
        Page page = tail
                ? browser.readSince(partitions, Cursor.parse(visit.text("seen")))
                : browser.read(partitions, from, Cursor.parse(forward ? after : before));
        return new Listing(page, forward, rendering, partitions, asked.size() - partitions.size(), decoder.problem());
    }

    private static RecordQuery query(Visit visit, boolean forward, boolean tail, Decoder decoder) {
        String search = visit.text("q");
        if (search.length() > MAX_SEARCH_CHARS) {
            throw Refusal.badInput("Search for at most " + MAX_SEARCH_CHARS + " characters.");
        }
        return new RecordQuery(
                forward ? Direction.FORWARD : Direction.BACKWARD,
                search,
                visit.text("committed").isEmpty() ? Isolation.READ_UNCOMMITTED : Isolation.READ_COMMITTED,
                MAX_RECORDS,
                LIST_EXCERPT_BYTES,
                tail ? MAX_TAIL_BYTES : MAX_BYTES,
                MAX_MILLIS,
                unlessHex(visit, decoder));
    }

    private static Decoder unlessHex(Visit visit, Decoder decoder) {
        return Rendering.named(visit.text("format")) == Rendering.HEX ? Decoder.NONE : decoder;
    }

    private static Response single(Visit visit, Decoder decoder) {
        String topic = visit.text("topic");
        int partition = (int) visit.number("partition", 0, Integer.MAX_VALUE).orElse(0);
        long offset = visit.number("offset", 0, Long.MAX_VALUE).orElse(0);
        RecordQuery query = new RecordQuery(
                Direction.FORWARD,
                "",
                Isolation.READ_UNCOMMITTED,
                1,
                SINGLE_EXCERPT_BYTES,
                MAX_BYTES,
                MAX_MILLIS,
                unlessHex(visit, decoder));
        Page page = new RecordBrowser(visit.client(), topic, query)
                .read(List.of(partition), new Position.Offset(offset), Map.of());
        if (!page.unavailable().isEmpty()) {
            throw Refusal.unavailable("The leader of " + topic + "-" + partition + " did not answer.");
        }
        Found found = page.found().stream()
                .filter(one -> one.offset() <= offset && offset < one.nextOffset())
                .findFirst()
                .orElseThrow(() -> Refusal.notFound(
                        "%s-%d has no record at offset %d. It was deleted or is not written yet, or the offset holds a transaction marker."
                                .formatted(topic, partition, offset)));
        Rendering rendering = visit.text("format").isEmpty() ? Rendering.JSON : Rendering.named(visit.text("format"));
        return visit.page("records/single", new Single(found, rendering));
    }
}
