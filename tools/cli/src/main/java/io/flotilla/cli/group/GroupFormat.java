package io.flotilla.cli.group;

import io.flotilla.cli.output.Escapes;
import io.flotilla.cli.output.Json;
import io.flotilla.cli.output.Listing;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.admin.BlockedQueue;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.explain.group.Losses;
import io.flotilla.client.groups.Group;
import io.flotilla.client.groups.GroupHistory;
import io.flotilla.client.groups.GroupPause;
import io.flotilla.client.groups.GroupType;
import io.flotilla.client.queues.Backlog;
import io.flotilla.client.queues.DeadLetterCount;
import io.flotilla.client.queues.QueueReport;
import io.flotilla.wire.text.Amounts;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Prints a group for people or for programs. */
@NullMarked
record GroupFormat(
        Group group,
        List<BlockedQueue> blocked,
        Backlog backlog,
        DeadLetterCount dead,
        Losses losses,
        Optional<String> pause,
        Optional<GroupHistory> history) {
    static GroupFormat of(KafkaClient client, Group group) {
        String id = group.id();
        Losses losses = Losses.read(client, group);
        Optional<String> pause = new GroupPause(client, id).describe(group);
        Optional<GroupHistory> history = GroupHistory.of(client, id);
        return group.type() == GroupType.SHARE
                ? new GroupFormat(
                        group,
                        QueueReport.read(client).blocked(id),
                        Backlog.of(client, id),
                        DeadLetterCount.of(client, id),
                        losses,
                        pause,
                        history)
                : new GroupFormat(group, List.of(), Backlog.UNKNOWN, DeadLetterCount.UNKNOWN, losses, pause, history);
    }

    void print(PrintWriter out, boolean members) {
        String type = group.type() == GroupType.CLASSIC ? "" : "  type " + group.type();
        out.printf(
                "Group %s  state %s  members %d%s%n",
                group.id(), group.state(), group.members().size(), type);
        pause.ifPresent(out::println);
        Listing listing = members || !group.readsPartitions() ? members() : offsets();
        listing.print(out, false);
        if (!members && (backlog.isKnown() || dead.total() != null)) {
            out.println();
            counts().print(out, false);
        }
        Listing warmups = warmups();
        if (!warmups.rows().isEmpty()) {
            out.printf("%nWarm-up tasks, which move to these members once they have caught up:%n");
            warmups.print(out, false);
        }
        blocked.forEach(queue -> out.printf("%s is blocked: %s%n", queue.partition(), queue.cause()));
        if (!members) {
            Long ageMs = group.ageMs();
            if (ageMs != null && !backlog.isKnown()) {
                out.printf("The oldest unread record is %s old.%n", Amounts.duration(Duration.ofMillis(ageMs)));
            }
            group.lagNotes().forEach(out::println);
        }
        notes().forEach(out::println);
        losses.causes(group).forEach(cause -> GroupExplainCommand.print(cause, out));
        // The rebalance that formed the group is no news.
        history.filter(known -> known.count() > 1).ifPresent(known -> out.println(Escapes.line(known.summary())));
    }

    private List<String> notes() {
        List<String> notes = new ArrayList<>(backlog.notes());
        if (dead.isLowerBound()) {
            notes.add("There may be more dead letters; `flotilla group redrive` without --yes counts all.");
        }
        return notes;
    }

    String json() {
        Listing members = new Listing("member", "instance", "client", "host", "assignment");
        for (Group.Member member : group.members()) {
            List<?> assignment = member.assignment().stream()
                    .map(partition -> Json.object("topic", partition.topic(), "partition", partition.partition()))
                    .toList();
            members.row(member.id(), member.instanceId(), member.clientId(), member.host(), assignment);
        }
        Listing partitions = new Listing("topic", "partition", "offset", "end", "lag", "members", "ageMs");
        for (Group.Progress progress : group.partitions()) {
            partitions.row(
                    progress.partition().topic(),
                    progress.partition().partition(),
                    progress.offset(),
                    progress.end(),
                    progress.lag(),
                    progress.members().stream().map(Group.Member::id).toList(),
                    progress.ageMs());
        }
        Listing causes = new Listing("topic", "partition", "cause");
        blocked.forEach(
                queue -> causes.row(queue.partition().topic(), queue.partition().partition(), queue.cause()));
        Map<String, Object> json = new LinkedHashMap<>(Json.object(
                "group", group.id(),
                "type", group.type(),
                "state", group.state(),
                "lag", group.lag(),
                "members", members.rows(),
                "partitions", partitions.rows(),
                "blocked", causes.rows(),
                "warmups", warmups().rows()));
        json.put("ageMs", group.ageMs());
        json.put("lagComplete", !group.lacksLags());
        json.put("lagNotes", group.lagNotes());
        json.put(
                "expired",
                losses.expired().stream()
                        .map(loss ->
                                Json.object("topic", loss.topic(), "records", loss.records(), "ageMs", loss.ageMs()))
                        .toList());
        json.put(
                "lost",
                losses.causes(group).stream().map(GroupExplainCommand::json).toList());
        if (group.type() == GroupType.SHARE) {
            json.put("queue", Json.object("partitions", countsForJson().rows(), "notes", notes()));
        }
        pause.ifPresent(status -> json.put("pause", status));
        history.ifPresent(known -> json.put("rebalances", json(known)));
        return Json.of(json);
    }

    static Map<String, Object> json(GroupHistory history) {
        Listing recent = new Listing("ageMs", "cause", "member", "client", "host", "reason", "members");
        for (GroupHistory.Rebalance each : history.rebalances()) {
            recent.row(
                    history.nowMs() - each.timeMs(),
                    Json.name(each.cause()),
                    each.memberId(),
                    each.clientId(),
                    each.host(),
                    each.reason(),
                    each.members());
        }
        return Json.object(
                "count", history.count(),
                "watchedMs", history.nowMs() - history.watchedSinceMs(),
                "recent", recent.rows());
    }

    private Listing counts() {
        Listing listing = new Listing("partition", "ready", "inFlight", "waiting", "dead", "oldest");
        for (Group.Progress progress : group.partitions()) {
            TopicPartition partition = progress.partition();
            Backlog.Counts counts = backlog.in(partition);
            listing.row(
                    partition,
                    counts.ready(),
                    counts.inFlight(),
                    counts.waiting(),
                    dead.in(partition),
                    counts.oldest("-"));
        }
        return listing;
    }

    private Listing countsForJson() {
        Listing listing = new Listing("topic", "partition", "ready", "inFlight", "waiting", "dead", "oldestAgeMs");
        for (Group.Progress progress : group.partitions()) {
            TopicPartition partition = progress.partition();
            Backlog.Counts counts = backlog.in(partition);
            listing.row(
                    partition.topic(),
                    partition.partition(),
                    counts.ready(),
                    counts.inFlight(),
                    counts.waiting(),
                    dead.in(partition),
                    counts.oldestAgeMs());
        }
        return listing;
    }

    private Listing warmups() {
        Listing listing = new Listing("task", "lag", "member", "host");
        for (Group.Member member : group.members()) {
            member.warmups().forEach(warmup -> listing.row(warmup.task(), warmup.lag(), member.id(), member.host()));
        }
        return listing;
    }

    private Listing members() {
        if (!group.readsPartitions()) {
            Listing listing = new Listing("member", "client", "host");
            group.members().forEach(member -> listing.row(member.id(), member.clientId(), member.host()));
            return listing;
        }
        Listing listing = new Listing("member", "client", "host", "assignment");
        group.members()
                .forEach(member -> listing.row(member.id(), member.clientId(), member.host(), member.assignment()));
        return listing;
    }

    /** A partition of a share group has many members, so the table counts them. */
    private Listing offsets() {
        boolean shared = group.type() == GroupType.SHARE;
        Listing listing = shared
                ? new Listing("topic", "partition", "start", "end", "lag", "members")
                : new Listing("topic", "partition", "committed", "end", "lag", "member", "host");
        for (Group.Progress progress : group.partitions()) {
            String topic = progress.partition().topic();
            int number = progress.partition().partition();
            List<Group.Member> owners = progress.members();
            if (shared) {
                listing.row(topic, number, progress.offset(), progress.end(), progress.lag(), owners.size());
            } else {
                listing.row(
                        topic,
                        number,
                        progress.offset(),
                        progress.end(),
                        progress.lag(),
                        owners.stream().map(Group.Member::id).toList(),
                        owners.stream().map(Group.Member::host).toList());
            }
        }
        return listing;
    }
}
