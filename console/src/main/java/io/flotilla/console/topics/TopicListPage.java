package io.flotilla.console.topics;

import io.flotilla.broker.http.server.Response;
import io.flotilla.client.topics.TopicDetails;
import io.flotilla.client.topics.Topics;
import io.flotilla.console.web.Links;
import io.flotilla.console.web.Paging;
import io.flotilla.console.web.Refusal;
import io.flotilla.console.web.Router;
import io.flotilla.console.web.Visit;
import io.flotilla.wire.message.CreateTopicsResponse;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** The page {@code /topics}, and the creation of a topic. */
public final class TopicListPage {
    private static final Duration MAX_AGE = Duration.ofSeconds(2);

    private TopicListPage() {}

    /** One topic; its size is null if the user may not describe the cluster. */
    public record Row(
            String name,
            boolean internal,
            int partitions,
            int replicationFactor,
            @Nullable Long bytes,
            Replication state) {
        static Row of(TopicDetails topic) {
            return new Row(
                    topic.name(),
                    topic.internal(),
                    topic.partitions().size(),
                    topic.replicationFactor(),
                    topic.bytes(),
                    Replication.of(topic));
        }
    }

    private record Listing(List<Row> rows) {}

    public static void addTo(Router router) {
        router.get("/topics", TopicListPage::list);
        router.get("/new-topic", visit -> visit.page("topics/create", visit.text("name")));
        router.post("/topics", TopicListPage::create);
    }

    private static Response list(Visit visit) {
        Listing all = visit.memory()
                .cached(
                        "topics",
                        Listing.class,
                        MAX_AGE,
                        () -> new Listing(new Topics(visit.client())
                                .sizes().stream().map(Row::of).toList()));
        String search = visit.text("q").strip().toLowerCase(Locale.ROOT);
        boolean internal = !visit.text("internal").isEmpty();
        List<Row> rows = all.rows().stream()
                .filter(row -> internal || !row.internal())
                .filter(row -> row.name().toLowerCase(Locale.ROOT).contains(search))
                .sorted(order(visit.text("sort")))
                .toList();
        return visit.page("topics/list", Paging.of(visit, rows));
    }

    private static Comparator<Row> order(String sort) {
        Comparator<Row> ascending =
                switch (sort.replaceFirst("^-", "")) {
                    case "partitions" -> Comparator.comparingInt(Row::partitions);
                    case "replicas" -> Comparator.comparingInt(Row::replicationFactor);
                    case "size" -> Comparator.comparingLong(row -> Objects.requireNonNullElse(row.bytes(), -1L));
                    case "state" -> Comparator.comparing(Row::state);
                    default -> Comparator.comparing(Row::name, String.CASE_INSENSITIVE_ORDER);
                };
        return sort.startsWith("-") ? ascending.reversed() : ascending;
    }

    private static Response create(Visit visit) {
        String name = visit.text("name").strip();
        CreateTopicsResponse.Topic created = new Topics(visit.client())
                .create(
                        name,
                        orDefault(visit.number("partitions", 1, Integer.MAX_VALUE)),
                        orDefault(visit.number("replicas", 1, Short.MAX_VALUE)),
                        settings(visit.text("settings")));
        return visit.done(Links.topic(created.name()), "Created topic " + name + ".");
    }

    private static @Nullable Integer orDefault(OptionalLong number) {
        return number.isEmpty() ? null : (int) number.getAsLong();
    }

    private static Map<String, String> settings(String text) {
        Map<String, String> settings = new LinkedHashMap<>();
        text.lines().filter(line -> !line.isBlank()).forEach(line -> {
            String[] parts = line.split("=", 2);
            if (parts.length < 2) {
                throw Refusal.badInput("Write each setting as NAME=VALUE on a line of its own, not '" + line + "'.");
            }
            settings.put(parts[0].strip(), parts[1].strip());
        });
        return settings;
    }
}
