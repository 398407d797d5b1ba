package io.flotilla.console.groups;

import io.flotilla.broker.http.server.Response;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.client.Position;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.groups.Group;
import io.flotilla.client.groups.GroupPause;
import io.flotilla.client.groups.Seek;
import io.flotilla.client.preview.Preview;
import io.flotilla.client.topics.Topics;
import io.flotilla.console.web.Attempt;
import io.flotilla.console.web.Formats;
import io.flotilla.console.web.Links;
import io.flotilla.console.web.Positions;
import io.flotilla.console.web.Refusal;
import io.flotilla.console.web.Router;
import io.flotilla.console.web.Visit;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Previews new offsets for a group, and then sets them. */
public final class SeekForm {
    /** A browser waits for the response. For slower members, the user pauses the group first. */
    private static final GroupPause.Wait WAIT = new GroupPause.Wait(Duration.ofSeconds(20), what -> {});

    private SeekForm() {}

    /** The form for a group; {@code preview} is null until the user has asked for one. */
    public record Model(Group group, @Nullable Attempt<Plan> preview) {}

    /**
     * What a seek would do.
     *
     * @param action the URL that does it
     */
    public record Plan(List<Seek.Step> steps, Preview loss, String action) {
        /** How far a step moves the group; zero where it has no offset yet. */
        public static long distance(Seek.Step step) {
            return step.offset() == null ? 0 : step.newOffset() - step.offset();
        }

        public long repeated() {
            return steps.stream()
                    .mapToLong(step -> Math.max(0, -distance(step)))
                    .sum();
        }

        public long skipped() {
            return steps.stream().mapToLong(step -> Math.max(0, distance(step))).sum();
        }
    }

    /** Whether the user may move the group in at least one of its topics, or in any topic if it has none yet. */
    public static boolean isOffered(Visit visit, Group group) {
        return group.readsPartitions()
                && visit.may().onGroup(Operation.READ, group.id())
                && (group.topics().isEmpty()
                        ? visit.may().onAnyTopic(Operation.READ)
                        : !topics(visit, group).isEmpty());
    }

    /** The group's topics in which the user may move it. */
    public static List<String> topics(Visit visit, Group group) {
        return group.topics().stream()
                .filter(topic -> visit.may().onReportedTopic(Operation.READ, topic))
                .toList();
    }

    static void addTo(Router router) {
        router.get("/group/seek", SeekForm::form);
        router.post("/group/seek", SeekForm::apply);
    }

    private static Response form(Visit visit) {
        Group group = GroupPages.find(visit);
        Attempt<Plan> preview = visit.text("to").isEmpty() ? null : Attempt.of(() -> preview(visit, group));
        return visit.page("groups/seek", new Model(group, preview));
    }

    private static Plan preview(Visit visit, Group group) {
        Position to = Positions.position(visit, "to");
        Seek seek = plan(visit, group, to);
        Preview loss = seek.preview(!group.members().isEmpty()).withTime(to, Positions.clock(visit));
        return new Plan(seek.steps(), loss, visit.link("at", Positions.fixed(to, visit.text("at")), "page", ""));
    }

    private static Response apply(Visit visit) {
        visit.requireConfirmation(visit.text("id"));
        Group group = GroupPages.find(visit);
        if (visit.text("to").isEmpty()) {
            throw Refusal.badInput("Choose where to seek to.");
        }
        Seek seek = plan(visit, group, Positions.position(visit, "to"));
        if (group.members().isEmpty()) {
            seek.apply();
        } else {
            seek = seek.applyLive(WAIT);
        }
        return visit.done(
                Links.group(group.id()),
                "Set the offsets of " + Formats.count(seek.steps().size(), "partition") + "."
                        + seek.caution().map(" "::concat).orElse(""));
    }

    private static Seek plan(Visit visit, Group group, Position to) {
        List<TopicPartition> partitions = partitions(visit, group);
        partitions.stream()
                .map(TopicPartition::topic)
                .distinct()
                .forEach(topic -> visit.may().requireOnTopic(Operation.READ, topic));
        return Seek.plan(visit.client(), group, partitions, to);
    }

    private static List<TopicPartition> partitions(Visit visit, Group group) {
        String topic = visit.name("topic");
        if (!topic.isEmpty()) {
            List<TopicPartition> all = new Topics(visit.client()).partitions(topic, List.of());
            return Positions.partitions(visit, all.size()).stream()
                    .map(all::get)
                    .toList();
        }
        if (group.partitions().isEmpty()) {
            throw Refusal.badInput("This group has no offsets yet, so name a topic.");
        }
        if (!visit.text("partition").isBlank()) {
            throw Refusal.badInput("Name the topic of these partitions.");
        }
        return group.claimed();
    }
}
