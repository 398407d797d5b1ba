package io.flotilla.console.topics;

import io.flotilla.broker.http.server.Response;
import io.flotilla.client.Position;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.admin.Configs;
import io.flotilla.client.admin.TopicChange;
import io.flotilla.client.deletion.TopicDeletion;
import io.flotilla.client.deletion.Trim;
import io.flotilla.client.groups.GroupPause;
import io.flotilla.client.growth.KeySplit;
import io.flotilla.client.preview.Preview;
import io.flotilla.client.topics.Topics;
import io.flotilla.console.web.Formats;
import io.flotilla.console.web.Links;
import io.flotilla.console.web.Positions;
import io.flotilla.console.web.Refusal;
import io.flotilla.console.web.Router;
import io.flotilla.console.web.Visit;
import io.flotilla.wire.message.MetadataResponse;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Adds partitions to a topic, trims it and deletes it. */
public final class TopicActions {
    private static final Pattern NEW_START = Pattern.compile("(\\d{1,9}):(\\d{1,18})");

    /** A browser waits for the response. For slower members, the user pauses the group first. */
    private static final GroupPause.Wait WAIT = new GroupPause.Wait(Duration.ofSeconds(20), what -> {});

    private TopicActions() {}

    /** What the page shows. */
    public record Model(MetadataResponse.Topic topic, TopicRules rules, Preview deletion) {}

    public static void addTo(Router router) {
        router.get("/topics/{topic}/manage", TopicActions::show);
        router.post("/topics/{topic}/partitions", TopicActions::addPartitions);
        router.post("/topics/{topic}/trim", TopicActions::trim);
        router.post("/topics/{topic}/delete", TopicActions::delete);
    }

    private static Response show(Visit visit) {
        MetadataResponse.Topic topic = describe(visit);
        return visit.page(
                "topics/manage",
                new Model(
                        topic,
                        TopicRules.of(visit, topic.name()),
                        TopicDeletion.preview(visit.client(), List.of(topic.name()))));
    }

    private static MetadataResponse.Topic describe(Visit visit) {
        return new Topics(visit.client()).describe(visit.text("topic"));
    }

    /** Returns the name of a topic that the brokers do not depend on. */
    private static String userTopic(Visit visit) {
        MetadataResponse.Topic topic = describe(visit);
        if (topic.isInternal()) {
            throw Refusal.badInput(
                    "The brokers keep their own state in this topic, so the console does not change it.");
        }
        return topic.name();
    }

    private static Response addPartitions(Visit visit) {
        String topic = userTopic(visit);
        int total = (int) visit.number("total", 1, Integer.MAX_VALUE)
                .orElseThrow(() -> Refusal.badInput("Enter the new number of partitions."));
        TopicChange change =
                TopicChange.plan(visit.client(), topic, new Configs.Change(Map.of(), List.of()), total, null);
        if (visit.text("confirm").isEmpty()) {
            Preview split = KeySplit.of(visit.client(), Map.of(topic, new KeySplit.Growth(total, Map.of())))
                    .get(topic);
            if (split != null) {
                Map<String, String> fields = Map.of("total", String.valueOf(total));
                return visit.page(
                        "topics/question",
                        new Question(
                                topic, "Move keys to other partitions?", "Add partitions", "/manage", split, fields));
            }
        } else {
            visit.requireConfirmation(topic);
        }
        change.apply();
        return visit.done(Links.topic(topic), "Added " + Formats.count(change.addedPartitions(), "partition") + ".");
    }

    private static Response trim(Visit visit) {
        String topic = userTopic(visit);
        List<Integer> only = visit.number("partition", 0, Integer.MAX_VALUE).stream()
                .mapToObj(Math::toIntExact)
                .toList();
        Position before = position(visit);
        Trim planned = Trim.plan(visit.client(), new Topics(visit.client()).partitions(topic, only), before);
        String topicId = describe(visit).topicId().toString();
        // A topic of the same name that was created after the preview needs its own.
        if (visit.text("confirm").isEmpty() || !visit.text("topic-id").equals(topicId)) {
            Map<String, String> fields = Map.of(
                    "records", visit.text("records"),
                    "before", Positions.fixed(before, visit.text("before")),
                    "partition", visit.text("partition"),
                    "topic-id", topicId,
                    "previewed", newStarts(planned));
            Preview preview =
                    planned.preview(Positions.clock(visit)).withNote("Records that arrive after this preview stay.");
            return visit.page(
                    "topics/question",
                    new Question(topic, "Trim this topic?", "Delete records", "/manage", preview, fields));
        }
        visit.requireConfirmation(topic);
        Trim trim = planned.limitedTo(newStarts(topic, visit.text("previewed")));
        int moved = trim.apply(WAIT);
        long offsets = trim.steps().stream()
                .mapToLong(step -> step.newStart() - step.start())
                .sum();
        return visit.done(
                Links.topic(topic),
                "Deleted the records of " + Formats.count(offsets, "offset") + "."
                        + (moved == 0 ? "" : " Moved " + Formats.count(moved, "group") + " to the first kept record."));
    }

    /** Writes a text such as {@code 0:120,1:98}. */
    private static String newStarts(Trim trim) {
        return trim.steps().stream()
                .map(step -> step.partition().partition() + ":" + step.newStart())
                .collect(Collectors.joining(","));
    }

    private static Map<TopicPartition, Long> newStarts(String topic, String text) {
        Map<TopicPartition, Long> starts = new HashMap<>();
        for (String pair : text.split(",", -1)) {
            Matcher start = NEW_START.matcher(pair);
            if (!start.matches()) {
                throw Refusal.badInput("Nothing was deleted, because the form is incomplete. Preview the trim again.");
            }
            starts.put(new TopicPartition(topic, Integer.parseInt(start.group(1))), Long.parseLong(start.group(2)));
        }
        return starts;
    }

    private static Position position(Visit visit) {
        String mode = visit.text("records");
        String before = visit.text("before").strip();
        if (mode.equals("all") != before.isEmpty()) {
            throw Refusal.badInput("Enter a time or an offset, or choose all records and leave that field empty.");
        }
        return switch (mode) {
            case "all" -> new Position.End();
            case "offset" ->
                new Position.Offset(visit.number("before", 0, Long.MAX_VALUE).orElseThrow());
            case "time" -> Positions.time(visit, before);
            default -> throw Refusal.badInput("Choose which records to delete: time, offset or all.");
        };
    }

    private static Response delete(Visit visit) {
        String topic = userTopic(visit);
        visit.requireConfirmation(topic);
        new Topics(visit.client()).delete(topic);
        return visit.done("/topics", "Deleted topic " + topic + ".");
    }
}
