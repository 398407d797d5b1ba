package io.flotilla.cli.group;

import io.flotilla.cli.output.Listing;
import io.flotilla.client.admin.KeptJobs;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.groups.GroupSummary;
import io.flotilla.client.groups.GroupType;
import io.flotilla.client.groups.Groups;
import io.flotilla.client.queues.QueueReport;
import io.flotilla.wire.text.Amounts;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Builds one of the tables of {@code flotilla group list}. */
@NullMarked
final class GroupList {
    private final Groups groups;
    private final @Nullable GroupType type;
    private final boolean json;
    private final QueueReport queues;

    /** The letters whose groups the table lacks. */
    private long unlisted;

    GroupList(KafkaClient client, @Nullable GroupType type, boolean json) {
        this.groups = new Groups(client);
        this.type = type;
        this.json = json;
        this.queues = includes(GroupType.SHARE) ? QueueReport.readIfSupported(client) : QueueReport.EMPTY;
    }

    Listing plain() {
        Listing listing = new Listing("group", "state", "protocol", "type", "dead");
        List<String> ids = new ArrayList<>();
        for (Groups.Listed group : groups.list()) {
            if (includes(group.type())) {
                ids.add(group.id());
                listing.row(
                        group.id(),
                        group.state(),
                        emptyToNull(group.protocol()),
                        group.type(),
                        dead(group.id(), group.type()));
            }
        }
        return finish(listing, ids);
    }

    Listing withLag() {
        Listing listing =
                new Listing("group", "state", "protocol", "type", "members", "lag", "ageMs", "lagComplete", "dead");
        List<String> ids = new ArrayList<>();
        for (GroupSummary group : groups.summarizeAll()) {
            if (includes(group.type())) {
                ids.add(group.id());
                listing.row(
                        group.id(),
                        group.state(),
                        emptyToNull(group.protocol()),
                        group.type(),
                        group.members().size(),
                        group.lag(),
                        group.ageMs(),
                        !group.lacksLags(),
                        dead(group.id(), group.type()));
            }
        }
        return finish(json ? listing : listing.without("ageMs").without("lagComplete"), ids);
    }

    Listing deadLetters() {
        Listing listing = new Listing("group", "topic", "cause", "dead", "keptIn");
        queues.kept()
                .forEach(jobs -> listing.row(
                        jobs.group(),
                        jobs.topic(),
                        jobs.rejected() ? "rejected" : "exhausted",
                        jobs.count(),
                        jobs.letterTopic()));
        return listing;
    }

    /** Returns a sentence about the letters that the table could not show. */
    Optional<String> note() {
        return unlisted == 0
                ? Optional.empty()
                : Optional.of("Deleted groups have left " + Amounts.count(unlisted, "dead letter")
                        + "; see `flotilla group list --dead-letters`.");
    }

    private Listing finish(Listing listing, List<String> ids) {
        List<KeptJobs> others = queues.keptByOthers(ids);
        unlisted = KeptJobs.total(others);
        return json || others.size() < queues.kept().size() ? listing : listing.without("dead");
    }

    private boolean includes(GroupType candidate) {
        return type == null || type == candidate;
    }

    private @Nullable Long dead(String id, GroupType kind) {
        long letters = queues.letters(id);
        return kind == GroupType.SHARE || letters > 0 ? letters : null;
    }

    private static @Nullable String emptyToNull(String text) {
        return text.isEmpty() ? null : text;
    }
}
