package io.flotilla.console.groups;

import io.flotilla.broker.config.read.NearestName;
import io.flotilla.broker.http.server.Response;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.client.explain.group.Losses;
import io.flotilla.client.groups.Group;
import io.flotilla.client.groups.GroupType;
import io.flotilla.client.groups.Groups;
import io.flotilla.client.groups.Groups.Listed;
import io.flotilla.client.groups.ProcessorGraph;
import io.flotilla.client.queues.Backlog;
import io.flotilla.client.queues.DeadLetterCount;
import io.flotilla.client.queues.QueueReport;
import io.flotilla.client.queues.QueueStatus;
import io.flotilla.client.topics.Partial;
import io.flotilla.console.web.Formats;
import io.flotilla.console.web.Paging;
import io.flotilla.console.web.Refusal;
import io.flotilla.console.web.Router;
import io.flotilla.console.web.Visit;
import io.flotilla.wire.text.Amounts;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Lists, describes and deletes groups. */
public final class GroupPages {
    private static final Duration DEAD_LETTERS_MAX_AGE = Duration.ofSeconds(15);

    private GroupPages() {}

    /** A line of the list; what its coordinator did not answer is null. */
    public record Row(
            Listed listed, @Nullable Group group, @Nullable Verdict verdict) {}

    /** A page of the groups that match the filters, and all that were listed. */
    public record Listing(Paging<Row> rows, Partial<Listed> all, Map<String, Duration> idleTimes, QueueReport queues) {
        /** Writes how long a group has had no member and no commit. */
        public String idle(Row row) {
            Duration time = idleTimes.get(row.listed().id());
            return time == null ? "–" : Amounts.duration(time);
        }
    }

    /** One group with the verdict on it, and what the records of a share group are doing. */
    public record Details(Group group, Verdict verdict, DeadLetterCount dead) {
        public Backlog backlog() {
            return verdict.backlog();
        }

        /** Writes how many letters the group has. Without any in built-in topics, that depends on whether the user may count a named topic's. */
        public String letters() {
            QueueStatus queue = verdict.queue();
            return queue.letters() == 0
                    ? Formats.number(dead.total())
                    : (queue.isLowerBound() ? "≥ " : "") + Formats.number(queue.letters());
        }
    }

    /** One group with its processors, of which only a streams group has any. */
    public record Topology(Group group, ProcessorGraph graph) {}

    public static void addTo(Router router) {
        router.get("/groups", GroupPages::list);
        router.get("/group", visit -> visit.page("groups/offsets", details(visit)));
        router.get("/group/members", visit -> visit.page("groups/members", find(visit)));
        router.get("/group/topology", visit -> visit.page("groups/topology", topology(visit)));
        router.get("/group/delete", visit -> visit.page("groups/delete", find(visit)));
        router.post("/group/delete", GroupPages::delete);
        SeekForm.addTo(router);
        PauseForm.addTo(router);
        DeleteOffsetsForm.addTo(router);
    }

    /** Writes a group's total lag, and marks one that lacks partitions. */
    public static String lag(Group group) {
        if (!group.lacksLags()) {
            return Formats.number(group.lag());
        }
        return group.lag() == null ? "Unknown" : "≥ " + Formats.number(group.lag());
    }

    /** Writes the age of an unread record, which is null if there is none. */
    public static String age(@Nullable Long ageMs) {
        return ageMs == null ? "–" : Amounts.duration(Duration.ofMillis(ageMs));
    }

    /** Writes a member's address without the slash that the protocol puts before it. */
    public static String host(Group.Member member) {
        return member.host().replaceFirst("^/", "");
    }

    static Group find(Visit visit) {
        String id = visit.text("id");
        Groups groups = new Groups(visit.client());
        return groups.find(id).orElseThrow(() -> {
            String nearest = NearestName.of(
                    id, groups.listAvailable().items().stream().map(Listed::id).toList());
            return Refusal.notFound("There is no group '" + id + "'. It may have expired or been deleted."
                    + (nearest == null ? "" : " Did you mean '" + nearest + "'?"));
        });
    }

    /** Describes only the groups of one page. An order by lag needs the totals of all. */
    private static Response list(Visit visit) {
        Groups groups = new Groups(visit.client());
        Partial<Listed> all = groups.listAvailable();
        List<Listed> matching = matching(visit, all.items());
        Map<String, @Nullable Long> lags = new HashMap<>();
        if (visit.text("sort").matches("-?lag")) {
            groups.summarizeAvailable(matching).forEach(group -> lags.put(group.id(), group.lag()));
        }
        Paging<Listed> page = Paging.of(visit, sorted(visit, matching, lags));
        Map<String, Group> described = groups.describeAvailable(page.items()).stream()
                .collect(Collectors.toMap(Group::id, Function.identity()));
        List<Row> rows = page.items().stream()
                .map(listed -> row(visit, listed, described.get(listed.id())))
                .toList();
        return visit.page(
                "groups/list",
                new Listing(page.with(rows), all, groups.idleTimes().byGroup(), QueueReports.of(visit)));
    }

    private static List<Listed> matching(Visit visit, List<Listed> groups) {
        String search = visit.text("q").strip().toLowerCase(Locale.ROOT);
        String type = visit.text("type");
        return groups.stream()
                .filter(group -> group.id().toLowerCase(Locale.ROOT).contains(search))
                .filter(group -> type.isEmpty() || group.type().toString().equals(type))
                .toList();
    }

    /** Groups whose lag is unknown come last in both directions. */
    private static List<Listed> sorted(Visit visit, List<Listed> groups, Map<String, @Nullable Long> lags) {
        Function<Listed, @Nullable Long> lag = listed -> lags.get(listed.id());
        Comparator<Listed> order = switch (visit.text("sort")) {
            case "lag" -> Comparator.comparing(lag, Comparator.nullsLast(Comparator.naturalOrder()));
            case "-lag" -> Comparator.comparing(lag, Comparator.nullsLast(Comparator.reverseOrder()));
            case "-name" -> Comparator.comparing(Listed::id).reversed();
            default -> Comparator.comparing(Listed::id);
        };
        return groups.stream().sorted(order).toList();
    }

    private static Row row(Visit visit, Listed listed, @Nullable Group group) {
        return new Row(listed, group, group == null ? null : Verdict.forList(visit, group));
    }

    private static Details details(Visit visit) {
        Group group = find(visit);
        DeadLetterCount dead =
                group.type() == GroupType.SHARE ? deadLetters(visit, group.id()) : DeadLetterCount.UNKNOWN;
        Losses losses = Losses.read(visit.client(), group);
        return new Details(group, Verdict.observe(visit, group, losses, QueueReports.status(visit, group, dead)), dead);
    }

    private static DeadLetterCount deadLetters(Visit visit, String id) {
        if (!visit.may().onGroup(Operation.DESCRIBE_CONFIGS, id)) {
            return DeadLetterCount.UNKNOWN;
        }
        return visit.memory()
                .cached(
                        "dead letters of " + id,
                        DeadLetterCount.class,
                        DEAD_LETTERS_MAX_AGE,
                        () -> DeadLetterCount.inNamedTopic(
                                visit.client(), id, topic -> visit.may().onListedTopic(Operation.READ, topic)));
    }

    private static Topology topology(Visit visit) {
        Group group = find(visit);
        return new Topology(
                group,
                group.type() == GroupType.STREAMS
                        ? ProcessorGraph.of(visit.client(), group.id())
                        : new ProcessorGraph(List.of(), false));
    }

    private static Response delete(Visit visit) {
        String id = visit.text("id");
        visit.requireConfirmation(id);
        new Groups(visit.client()).delete(id);
        return visit.done("/groups", "Deleted group " + id + ".");
    }
}
