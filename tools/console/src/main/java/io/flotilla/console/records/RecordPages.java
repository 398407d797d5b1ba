package io.flotilla.console.records;

import io.flotilla.broker.http.server.Response;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.client.Position;
import io.flotilla.client.records.Found;
import io.flotilla.client.records.RecordBrowser;
import io.flotilla.client.records.RecordBrowser.Page;
import io.flotilla.client.records.RecordFilter;
import io.flotilla.client.records.RecordQuery;
import io.flotilla.client.records.RecordQuery.Direction;
import io.flotilla.console.schemas.ChosenSubjects;
import io.flotilla.console.schemas.PageDecoder;
import io.flotilla.console.schemas.RegistryAccess;
import io.flotilla.console.schemas.UnencodedMarker;
import io.flotilla.console.search.Search;
import io.flotilla.console.web.Attempt;
import io.flotilla.console.web.Formats;
import io.flotilla.console.web.Positions;
import io.flotilla.console.web.Refusal;
import io.flotilla.console.web.Router;
import io.flotilla.console.web.Visit;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Lists, searches, follows and downloads the records of a topic, and shows one of them. */
public final class RecordPages {
    static final int MAX_RECORDS = 50;

    /** Each partition costs a fetch, and an entry in the links to other pages. */
    private static final int MAX_PARTITIONS = 200;

    private static final int LIST_EXCERPT_BYTES = 2 << 10;
    private static final int SINGLE_EXCERPT_BYTES = 256 << 10;

    /** A tail reads every second. */
    private static final long MAX_TAIL_BYTES = 16 << 20;

    private RecordPages() {}

    /** What the list shows. Its controls outlive a failure to read. */
    public record Model(Attempt<Listing> listing, ChosenSubjects subjects) {}

    /** One record, or the batch that hides it. */
    public record Single(Found found, Rendering rendering) {}

    public static void addTo(Router router, RegistryAccess registry) {
        SearchSlots slots = new SearchSlots();
        router.get("/topics/{topic}/records", visit -> page(visit, registry.decoder(visit), slots));
        router.get(
                "/topics/{topic}/records/download",
                visit -> slots.run(() -> new Download(visit, registry.decoder(visit)).step(), Download::busy));
        router.get("/topics/{topic}/records/{partition}/{offset}", visit -> single(visit, registry.decoder(visit)));
        router.get("/topics/{topic}/records/{partition}/{offset}/copy", visit -> copy(visit, registry.decoder(visit)));
        ProduceForm.addTo(router, registry);
        RepublishForm.addTo(router, registry);
    }

    private static Response page(Visit visit, PageDecoder decoder, SearchSlots slots) {
        visit.may().requireOnTopic(Operation.READ, visit.text("topic"));
        return visit.page(
                "records/list",
                new Model(Attempt.of(() -> list(visit, decoder, slots)).requireFound(), decoder.subjects()));
    }

    private static Listing list(Visit visit, PageDecoder decoder, SearchSlots slots) {
        Search search = Queries.search(visit);
        if (search.isEmpty()) {
            return list(visit, decoder, search, Queries.MAX_MILLIS);
        }
        long millis = visit.isFromScript() && visit.text("tail").isEmpty() ? Queries.STEP_MILLIS : Queries.MAX_MILLIS;
        return slots.run(() -> list(visit, decoder, search, millis), () -> list(visit, decoder, search, 0));
    }

    /** With no time to read, the page only says where the search goes on. */
    private static Listing list(Visit visit, PageDecoder decoder, Search search, long maxMillis) {
        Rendering rendering = Rendering.named(visit.text("format"));
        boolean tail = !visit.text("tail").isEmpty();
        Position from = Positions.position(visit, "from");
        UnencodedMarker marker = decoder.marking(ChosenDecoder.of(visit, decoder));
        String after = visit.text("after");
        String before = visit.text("before");
        boolean forward = !tail && before.isEmpty() && (!after.isEmpty() || !(from instanceof Position.End));
        // A script takes only the rows of a page.
        Columns columns = new Columns(Columns.chosen(visit), !visit.isFromScript());
        RecordQuery query = new RecordQuery(
                forward ? Direction.FORWARD : Direction.BACKWARD,
                search.isEmpty() ? RecordFilter.ALL : search,
                Queries.isolation(visit),
                MAX_RECORDS,
                LIST_EXCERPT_BYTES,
                tail ? MAX_TAIL_BYTES : Queries.MAX_BYTES,
                maxMillis,
                marker,
                columns);
        RecordBrowser browser = new RecordBrowser(visit.client(), visit.text("topic"), query);
        KeyLookup key = KeyLookup.of(visit);
        int count = browser.partitionCount();
        Set<Integer> likely = key == null ? Set.of() : key.likelyPartitions(count);
        browser.prefer(likely);
        List<Integer> asked = Positions.partitions(visit, count).stream()
                .sorted(Comparator.comparing(partition -> !likely.contains(partition)))
                .toList();
        int skipped = (int) visit.number("skip", 0, asked.size() - 1).orElse(0);
        List<Integer> partitions = asked.subList(skipped, Math.min(asked.size(), skipped + MAX_PARTITIONS));
        Page page = tail
                ? browser.readSince(partitions, Cursor.parse(visit.text("seen")))
                : browser.read(partitions, from, Cursor.parse(forward ? after : before));
        return new Listing(
                page,
                forward,
                search,
                maxMillis == 0,
                rendering,
                columns,
                partitions,
                skipped,
                asked.size() - skipped - partitions.size(),
                decoder.problem(),
                marker.problem());
    }

    private static Response single(Visit visit, PageDecoder decoder) {
        String topic = visit.text("topic");
        int partition = Queries.partition(visit);
        long offset = Queries.offset(visit);
        Page page = new RecordBrowser(
                        visit.client(),
                        topic,
                        Queries.one(SINGLE_EXCERPT_BYTES, decoder.marking(ChosenDecoder.of(visit, decoder))))
                .read(List.of(partition), new Position.Offset(offset), Map.of());
        String cause = page.unavailable().get(partition);
        if (cause != null) {
            throw Refusal.unavailable(
                    cause.isEmpty()
                            ? "The leader of " + topic + "-" + partition + " did not answer."
                            : Formats.sentence(cause));
        }
        Found found = page.found().stream()
                .filter(one -> one.offset() <= offset && offset < one.nextOffset())
                .findFirst()
                .orElseThrow(() -> Queries.noRecord(visit));
        return visit.page("records/single", new Single(found, Rendering.named(visit.text("format"))));
    }

    /** Returns the text for the clipboard, which is whole where a page shows an excerpt. */
    private static Response copy(Visit visit, PageDecoder decoder) {
        RecordFile file = new RecordFile(
                false, visit.text("topic"), ChosenDecoder.of(visit, decoder), new Columns(List.of(), false));
        Queries.Whole whole = Queries.whole(visit);
        RecordFile.Text text = switch (visit.text("part")) {
            case "key" -> file.key(whole.record());
            case "value" -> file.value(whole.record());
            case "record" -> new RecordFile.Text(file.line(whole.partition(), whole.record(), whole.outcome()), "text");
            default -> throw Refusal.badInput("'part' must be key, value or record.");
        };
        return Response.text(200, text.text()).with("x-encoding", text.encoding());
    }
}
