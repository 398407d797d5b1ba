package io.flotilla.console.groups;

import io.flotilla.broker.http.server.Response;
import io.flotilla.broker.memory.Lease;
import io.flotilla.broker.memory.MemoryPool;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.admin.KeptJobs;
import io.flotilla.client.groups.Group;
import io.flotilla.client.groups.Groups;
import io.flotilla.client.queues.DeadLetter;
import io.flotilla.client.queues.DeadLetterQueue;
import io.flotilla.client.queues.DeadLetterReader;
import io.flotilla.client.queues.QueueReport;
import io.flotilla.client.queues.Redrive;
import io.flotilla.client.records.Excerpt;
import io.flotilla.client.topics.Partial;
import io.flotilla.console.records.Rendering;
import io.flotilla.console.web.Attempt;
import io.flotilla.console.web.Formats;
import io.flotilla.console.web.Links;
import io.flotilla.console.web.Paging;
import io.flotilla.console.web.Part;
import io.flotilla.console.web.Refusal;
import io.flotilla.console.web.Router;
import io.flotilla.console.web.Visit;
import io.flotilla.wire.record.Record;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Lists the dead letters of all groups and of one, previews their redrive, and runs it. */
public final class DeadLettersPage {
    private static final String PATH = "/group/dead-letters";
    private static final int MAX_ROWS = 1_000;
    private static final int MAX_TEXT = 120;
    private static final Duration READ_TIME = Duration.ofSeconds(2);
    private static final Duration REDRIVE_TIME = Duration.ofSeconds(10);

    /** A redrive holds a worker for seconds, so the console runs one at a time. */
    private final Semaphore slot = new Semaphore(1);

    private final MemoryPool memory;

    private DeadLettersPage(MemoryPool memory) {
        this.memory = memory;
    }

    /** {@code group} is null if it was deleted, and {@code preview} until the user has asked for one. */
    public record Model(
            String id,
            @Nullable Group group,
            Part<Letters> letters,
            @Nullable Attempt<Result> preview) {}

    /** The letters in all built-in topics. {@code deleted} has those whose groups no longer exist. */
    public record Overview(Paging<KeptJobs> rows, long letters, Set<KeptJobs> deleted) {}

    /** The first of {@code count} letters; more may exist unless it is {@code complete}. */
    public record Letters(List<String> topics, List<Row> rows, long count, boolean complete) {}

    /** A letter without its bytes; {@code value} is null if it has no copy. */
    public record Row(
            String link,
            long timestamp,
            DeadLetter.Origin origin,
            String deliveries,
            String cause,
            @Nullable String value) {
        static Row of(DeadLetter letter) {
            Record copy = letter.copy();
            return new Row(
                    recordLink(letter.partition(), letter.offset()),
                    letter.timestamp(),
                    letter.origin(),
                    clip(letter.deliveries()),
                    clip(letter.cause()),
                    copy == null ? null : Rendering.TEXT.inline(Excerpt.of(copy.value(), null, MAX_TEXT)));
        }

        public String originLink() {
            return recordLink(origin.partition(), origin.offset());
        }

        private static String recordLink(TopicPartition partition, long offset) {
            return Links.topic(partition.topic()) + "/records/" + partition.partition() + "/" + offset;
        }

        private static String clip(String text) {
            return text.length() <= MAX_TEXT ? text : text.substring(0, MAX_TEXT) + "…";
        }
    }

    /** What a redrive did or would do in the time that it had. */
    public record Result(
            long jobs, List<String> targets, List<String> cautions, boolean needsConsent, boolean complete) {}

    public static void addTo(Router router, MemoryPool memory) {
        DeadLettersPage page = new DeadLettersPage(memory);
        router.get(PATH, page::show);
        router.post(PATH, page::send);
        router.get("/dead-letters", DeadLettersPage::overview);
        DiscardForm.addTo(router);
    }

    private static Response overview(Visit visit) {
        QueueReport report = QueueReport.read(visit.client());
        Partial<Groups.Listed> groups = new Groups(visit.client()).listAvailable();
        List<KeptJobs> deleted = groups.isComplete()
                ? report.keptByOthers(
                        groups.items().stream().map(Groups.Listed::id).toList())
                : List.of();
        List<KeptJobs> kept = report.kept().stream()
                .sorted(Comparator.comparingLong(KeptJobs::count).reversed())
                .toList();
        return visit.page(
                "groups/allLetters", new Overview(Paging.of(visit, kept), KeptJobs.total(kept), Set.copyOf(deleted)));
    }

    /** Returns null for a deleted group that has left a built-in topic. */
    static @Nullable Group group(Visit visit) {
        Optional<Group> found = new Groups(visit.client()).find(visit.text("id"));
        if (found.isPresent()) {
            return found.get();
        }
        return DeadLetterQueue.builtInTopics(visit.client(), visit.text("id")).isEmpty()
                ? GroupPages.find(visit)
                : null;
    }

    private Response show(Visit visit) {
        // The list of all letters knows only the short form of a long id.
        Optional<String> longId = visit.text("id").contains("~")
                ? DeadLetterQueue.idBehind(visit.client(), visit.text("id"))
                : Optional.empty();
        if (longId.isPresent()) {
            return Response.redirect(Links.deadLetters(longId.get()));
        }
        Group group = group(visit);
        Attempt<Result> preview =
                visit.text("preview").isEmpty() ? null : Attempt.of(() -> redrive(visit, true, READ_TIME));
        return visit.page(
                "groups/letters", new Model(visit.text("id"), group, Part.load(() -> letters(visit)), preview));
    }

    private static Letters letters(Visit visit) {
        DeadLetterQueue queue = DeadLetterQueue.of(visit.client(), visit.text("id"));
        List<Row> rows = new ArrayList<>();
        long[] count = {0};
        boolean complete = DeadLetterReader.scan(visit.client(), queue, READ_TIME, letter -> {
            if (count[0]++ < MAX_ROWS) {
                rows.add(Row.of(letter));
            }
        });
        rows.sort(Comparator.comparingLong(Row::timestamp));
        return new Letters(queue.topics(), rows, count[0], complete);
    }

    private Response send(Visit visit) {
        visit.requireConfirmation(visit.text("id"));
        Result result = redrive(visit, false, REDRIVE_TIME);
        List<String> sentences = new ArrayList<>(List.of("Sent " + Formats.count(result.jobs(), "job") + "."));
        sentences.addAll(result.cautions());
        if (!result.complete()) {
            sentences.add("More letters remain: redrive again, or use flotilla group redrive.");
        }
        return visit.done(Links.deadLetters(visit.text("id")), String.join(" ", sentences));
    }

    private Result redrive(Visit visit, boolean dryRun, Duration limit) {
        String to = visit.name("to");
        Redrive.Options options = new Redrive.Options(
                to.isEmpty() ? null : to,
                null,
                false,
                !visit.text("duplicates").isEmpty(),
                Redrive.Unverified.STOP,
                dryRun);
        DeadLetterQueue queue = DeadLetterQueue.of(visit.client(), visit.text("id"));
        if (!slot.tryAcquire()) {
            throw Refusal.unavailable("The console is busy with another redrive. Try again in a few seconds.");
        }
        if (!memory.hasCapacity(Redrive.HEAP_BYTES)) {
            slot.release();
            throw Refusal.unavailable(memory.refuse());
        }
        Lease buffers = memory.lease(Redrive.HEAP_BYTES);
        // A page must not wait for the object store, nor pass over records that retention removes meanwhile without
        // saying so.
        Consumer<String> warnings = warning -> {
            throw Refusal.unavailable(Formats.sentence(warning));
        };
        try (buffers;
                Redrive redrive = new Redrive(visit.client(), queue, options, warnings)) {
            long start = System.nanoTime();
            while (!redrive.isDone() && System.nanoTime() - start < limit.toNanos()) {
                redrive.step();
            }
            redrive.requireNoneLeftBehind();
            List<String> targets = redrive.bySource().entrySet().stream()
                    .filter(source -> source.getValue().sent() > 0)
                    .map(source -> options.targetOf(source.getKey()))
                    .distinct()
                    .toList();
            return new Result(
                    redrive.total().sent(),
                    targets,
                    redrive.cautions(),
                    dryRun && redrive.needsConsentToDuplicates(),
                    redrive.isDone());
        } finally {
            slot.release();
        }
    }
}
