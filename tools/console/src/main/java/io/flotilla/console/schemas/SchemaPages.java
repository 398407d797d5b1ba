package io.flotilla.console.schemas;

import io.flotilla.broker.http.server.Response;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.console.web.Formats;
import io.flotilla.console.web.Links;
import io.flotilla.console.web.Paging;
import io.flotilla.console.web.Refusal;
import io.flotilla.console.web.Router;
import io.flotilla.console.web.Visit;
import io.flotilla.schemas.client.RegistryClient;
import io.flotilla.schemas.client.RegistryException;
import io.flotilla.schemas.client.SchemaText;
import io.flotilla.schemas.client.SchemaVersion;
import io.flotilla.schemas.model.SchemaType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Lists subjects, shows and compares their versions, and checks and registers new ones. */
public final class SchemaPages {
    /** After this time, the rest of a list's rows show only their names. */
    private static final Duration MAX_LIST_TIME = Duration.ofSeconds(2);

    private static final int MAX_LINES = 10_000;

    private final RegistryAccess access;

    /** A subject with its newest version, if that was fetched. */
    public record Row(String subject, @Nullable SchemaVersion newest) {}

    /** The subjects, if a registry is on. */
    public record Overview(boolean on, Paging<Row> rows, boolean mayRegister) {}

    /** One version, with its difference from the one that the parameter {@code compare} names, if any. */
    public record Subject(
            SchemaVersion shown,
            List<Integer> versions,
            String compatibility,
            @Nullable Diff diff,
            boolean mayRegister) {}

    /**
     * The form for a new version.
     *
     * @param verdict null before the check
     * @param diff from the newest version; null before the check, and for a new subject
     */
    public record Draft(
            String subject,
            SchemaText schema,
            RegistryClient.@Nullable Verdict verdict,
            String compatibility,
            @Nullable Diff diff) {}

    private SchemaPages(RegistryAccess access) {
        this.access = access;
    }

    public static void addTo(Router router, RegistryAccess access) {
        SchemaPages pages = new SchemaPages(access);
        router.get("/schemas", pages::list);
        router.get("/schema", visit -> access.use(visit, Operation.DESCRIBE, registry -> pages.show(visit, registry)));
        router.get("/new-schema", visit -> access.use(visit, Operation.DESCRIBE, registry -> form(visit, registry)));
        router.post(
                "/schemas/check", visit -> access.use(visit, Operation.DESCRIBE, registry -> check(visit, registry)));
        router.post("/schemas", visit -> access.use(visit, Operation.ALTER, registry -> register(visit, registry)));
    }

    /** The name goes into the query, because a path cannot hold every name. */
    public static String link(String subject) {
        return "/schema?subject=" + Links.encode(subject);
    }

    public static String link(String subject, int version) {
        return link(subject) + (version > 0 ? "&version=" + version : "");
    }

    public static String label(SchemaType type) {
        return switch (type) {
            case AVRO -> "Avro";
            case PROTOBUF -> "Protobuf";
            case JSON -> "JSON Schema";
        };
    }

    private Response list(Visit visit) {
        Paging<Row> rows = access.isOn()
                ? access.use(visit, Operation.DESCRIBE, registry -> rows(visit, registry))
                : Paging.of(visit, List.of());
        return visit.page(
                "schemas/list", new Overview(access.isOn(), rows, access.isOn() && access.mayRegister(visit, "")));
    }

    private static Paging<Row> rows(Visit visit, RegistryClient registry) {
        String search = visit.text("q").strip().toLowerCase(Locale.ROOT);
        Paging<String> names = Paging.of(
                visit,
                registry.subjects(false).stream()
                        .filter(name -> name.toLowerCase(Locale.ROOT).contains(search))
                        .toList());
        long start = System.nanoTime();
        List<Row> rows = new ArrayList<>();
        for (String name : names.items()) {
            boolean inTime = System.nanoTime() - start < MAX_LIST_TIME.toNanos();
            rows.add(new Row(name, inTime ? newestIfAllowed(registry, name) : null));
        }
        return names.with(rows);
    }

    private static @Nullable SchemaVersion newestIfAllowed(RegistryClient registry, String subject) {
        try {
            SchemaVersion newest = registry.version(subject, RegistryClient.LATEST);
            // A page of long texts would be large, and the list shows none.
            return new SchemaVersion(
                    subject,
                    newest.version(),
                    newest.id(),
                    new SchemaText(newest.schema().type(), "", List.of()));
        } catch (RegistryException e) {
            if (e.isOutage()) {
                throw e;
            }
            return null;
        }
    }

    private Response show(Visit visit, RegistryClient registry) {
        String subject = subject(visit);
        SchemaVersion shown = registry.version(
                subject, (int) visit.number("version", 1, Integer.MAX_VALUE).orElse(RegistryClient.LATEST));
        int compare = (int) visit.number("compare", 1, Integer.MAX_VALUE).orElse(0);
        Diff diff =
                compare == 0 ? null : diff(registry.version(subject, compare).schema(), shown.schema());
        List<Integer> versions = List.copyOf(
                RegistryClient.find(() -> registry.versions(subject, false)).orElseGet(TreeSet::new));
        return visit.page(
                "schemas/subject",
                new Subject(
                        shown, versions, registry.compatibility(subject), diff, access.mayRegister(visit, subject)));
    }

    private static Response form(Visit visit, RegistryClient registry) {
        String subject = visit.text("subject");
        SchemaText schema = (subject.isBlank() ? Optional.<SchemaText>empty() : newest(registry, subject))
                .map(old -> new SchemaText(old.type(), old.indented(), old.references()))
                .orElseGet(() -> new SchemaText(SchemaType.AVRO, "", List.of()));
        return visit.page("schemas/new", new Draft(subject, schema, null, "", null));
    }

    private static Response check(Visit visit, RegistryClient registry) {
        String subject = enteredSubject(visit);
        SchemaText schema = typed(visit);
        RegistryClient.Verdict verdict = registry.check(subject, schema, false);
        Diff diff = newest(registry, subject).map(old -> diff(old, schema)).orElse(null);
        return visit.page("schemas/new", new Draft(subject, schema, verdict, registry.compatibility(subject), diff));
    }

    private static Response register(Visit visit, RegistryClient registry) {
        String subject = enteredSubject(visit);
        SchemaVersion version = registry.register(subject, typed(visit), false);
        return visit.done(
                link(subject, version.version()),
                "Registered as version %d, with id %d.".formatted(version.version(), version.id()));
    }

    private static Optional<SchemaText> newest(RegistryClient registry, String subject) {
        return RegistryClient.find(
                () -> registry.version(subject, RegistryClient.LATEST).schema());
    }

    private static String enteredSubject(Visit visit) {
        return required(visit.name("subject"));
    }

    private static String subject(Visit visit) {
        return required(visit.text("subject"));
    }

    private static String required(String subject) {
        if (subject.isBlank()) {
            throw Refusal.badInput("Enter a subject, such as orders-value.");
        }
        return subject;
    }

    private static SchemaText typed(Visit visit) {
        if (!visit.text("type").matches("AVRO|PROTOBUF|JSON")
                || visit.text("schema").isBlank()) {
            throw Refusal.badInput("Choose a format and enter a schema.");
        }
        try {
            return new SchemaText(
                    SchemaType.valueOf(visit.text("type")),
                    visit.text("schema").replace("\r\n", "\n"),
                    visit.text("references")
                            .lines()
                            .filter(line -> !line.isBlank())
                            .map(SchemaText.Reference::parse)
                            .toList());
        } catch (IllegalArgumentException e) {
            throw Refusal.badInput(Formats.sentence(String.valueOf(e.getMessage())));
        }
    }

    private static Diff diff(SchemaText older, SchemaText newer) {
        return Diff.of(lines(older), lines(newer));
    }

    private static List<String> lines(SchemaText schema) {
        List<String> lines = new ArrayList<>();
        schema.references().forEach(reference -> lines.add("reference " + reference));
        String text = schema.indented();
        // The last piece holds all further lines.
        lines.addAll(List.of(text.split("\\R", MAX_LINES)));
        return lines;
    }
}
