package io.flotilla.console.groups;

import io.flotilla.broker.http.server.Response;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.groups.Group;
import io.flotilla.client.preview.Preview;
import io.flotilla.client.queues.DeadLetterQueue;
import io.flotilla.client.queues.Discard;
import io.flotilla.console.web.Links;
import io.flotilla.console.web.Part;
import io.flotilla.console.web.Router;
import io.flotilla.console.web.Visit;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Previews and discards a group's unsent letters in one dead-letter topic. */
@NullMarked
public final class DiscardForm {
    private static final String PATH = "/group/dead-letters/discard";

    private DiscardForm() {}

    /** {@code group} is null if it was deleted. */
    public record Model(String id, @Nullable Group group, Part<Plan> plan) {}

    /** The form returns {@code ends}, so that later letters stay. */
    public record Plan(Preview preview, Map<TopicPartition, Long> ends) {}

    static void addTo(Router router) {
        router.get(PATH, DiscardForm::show);
        router.post(PATH, DiscardForm::discard);
    }

    public static String link(String group, String topic) {
        return PATH + "?id=" + Links.encode(group) + "&topic=" + Links.encode(topic);
    }

    /** Names the field with a partition's previewed end. */
    public static String field(TopicPartition partition) {
        return "end" + partition.partition();
    }

    private static Discard plan(Visit visit) {
        return new Discard(visit.client(), DeadLetterQueue.of(visit.client(), visit.text("id")), visit.text("topic"));
    }

    private static Response show(Visit visit) {
        Group group = DeadLettersPage.group(visit);
        Part<Plan> plan = Part.load(() -> {
            Discard discard = plan(visit);
            return new Plan(discard.preview(), discard.ends());
        });
        return visit.page("groups/discard", new Model(visit.text("id"), group, plan));
    }

    private static Response discard(Visit visit) {
        visit.requireConfirmation(visit.text("id"));
        Discard discard = plan(visit);
        Map<TopicPartition, Long> previewed = new HashMap<>();
        discard.ends()
                .keySet()
                .forEach(partition -> previewed.put(
                        partition,
                        visit.number(field(partition), 0, Long.MAX_VALUE).orElse(0)));
        discard.apply(previewed);
        return visit.done(
                Links.deadLetters(visit.text("id")), "Discarded the previewed letters in " + visit.text("topic") + ".");
    }
}
