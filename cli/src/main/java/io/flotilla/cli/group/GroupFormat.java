package io.flotilla.cli.group;

import io.flotilla.cli.output.Json;
import io.flotilla.cli.output.Listing;
import io.flotilla.client.groups.BlockedQueue;
import io.flotilla.client.groups.Group;
import io.flotilla.client.groups.GroupType;
import java.io.PrintWriter;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Prints a group for people or for programs. */
@NullMarked
record GroupFormat(Group group, List<BlockedQueue> blocked) {
    void print(PrintWriter out, boolean members) {
        String type = group.type() == GroupType.CLASSIC ? "" : "  type " + group.type();
        out.printf(
                "Group %s  state %s  members %d%s%n",
                group.id(), group.state(), group.members().size(), type);
        Listing listing = members || !group.readsPartitions() ? members() : offsets();
        listing.print(out, false);
        Listing warmups = warmups();
        if (!warmups.rows().isEmpty()) {
            out.printf("%nWarm-up tasks, which move to these members once they have caught up:%n");
            warmups.print(out, false);
        }
        blocked.forEach(queue -> out.printf("%s is blocked: %s%n", queue.partition(), queue.cause()));
    }

    String json() {
        Listing members = new Listing("member", "instance", "client", "host", "assignment");
        for (Group.Member member : group.members()) {
            List<?> assignment = member.assignment().stream()
                    .map(partition -> Json.object("topic", partition.topic(), "partition", partition.partition()))
                    .toList();
            members.row(member.id(), member.instanceId(), member.clientId(), member.host(), assignment);
        }
        Listing partitions = new Listing("topic", "partition", "offset", "end", "lag", "members");
        for (Group.Progress progress : group.partitions()) {
            partitions.row(
                    progress.partition().topic(),
                    progress.partition().partition(),
                    progress.offset(),
                    progress.end(),
                    progress.lag(),
                    progress.members().stream().map(Group.Member::id).toList());
        }
        Listing causes = new Listing("topic", "partition", "cause");
        blocked.forEach(
                queue -> causes.row(queue.partition().topic(), queue.partition().partition(), queue.cause()));
        return Json.of(Json.object(
                "group", group.id(),
                "type", group.type(),
                "state", group.state(),
                "lag", group.lag(),
                "members", members.rows(),
                "partitions", partitions.rows(),
                "blocked", causes.rows(),
                "warmups", warmups().rows()));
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
