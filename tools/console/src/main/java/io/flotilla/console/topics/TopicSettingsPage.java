package io.flotilla.console.topics;

import io.flotilla.broker.config.SettingScope;
import io.flotilla.broker.config.properties.TopicProperties;
import io.flotilla.broker.config.properties.TopicProperty;
import io.flotilla.broker.http.server.Response;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.client.SettingUnits;
import io.flotilla.client.admin.Configs;
import io.flotilla.client.admin.RetentionLoss;
import io.flotilla.client.admin.TopicChange;
import io.flotilla.client.preview.Preview;
import io.flotilla.client.topics.Topics;
import io.flotilla.console.web.Links;
import io.flotilla.console.web.Part;
import io.flotilla.console.web.Positions;
import io.flotilla.console.web.Refusal;
import io.flotilla.console.web.Router;
import io.flotilla.console.web.Visit;
import io.flotilla.wire.text.Amounts;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** Shows and changes a topic's settings. */
public final class TopicSettingsPage {
    private TopicSettingsPage() {}

    /**
     * A setting with its documentation.
     *
     * @param own whether it was set on this topic
     */
    public record Row(String name, String value, boolean own, String doc, String allowed) {
        /** Returns a size or a duration as people say it; empty for other values. */
        public String readable() {
            if (!value.matches("\\d{4,15}")) {
                return "";
            }
            long number = Long.parseLong(value);
            if (name.endsWith(".ms")) {
                return TopicRules.duration(number);
            }
            return name.endsWith(".bytes") ? Amounts.bytes(number) : "";
        }
    }

    /** The settings of a topic, its own first. */
    public record Model(String topic, Part<List<Row>> rows) {}

    public static void addTo(Router router) {
        router.get("/topics/{topic}/settings", TopicSettingsPage::show);
        router.post("/topics/{topic}/settings", TopicSettingsPage::change);
    }

    private static Response show(Visit visit) {
        String topic = new Topics(visit.client()).describe(visit.text("topic")).name();
        Part<List<Row>> rows = visit.may()
                .loadWithTopic(
                        Operation.DESCRIBE_CONFIGS,
                        topic,
                        () -> new Configs(visit.client())
                                .describe(Configs.Resource.TOPIC, topic).stream()
                                        .flatMap(TopicSettingsPage::row)
                                        .sorted(Comparator.comparing(row -> !row.own()))
                                        .toList());
        return visit.page("topics/settings", new Model(topic, rows));
    }

    /** Leaves out the defaults of settings that have no effect. */
    private static Stream<Row> row(Configs.Setting setting) {
        TopicProperty<?> known = TopicProperties.find(setting.name());
        if (!setting.own() && (known == null || !known.inEffect())) {
            return Stream.empty();
        }
        return Stream.of(new Row(
                setting.name(),
                Objects.requireNonNullElse(setting.value(), ""),
                setting.own(),
                // The text is Markdown, whose links lead into the manual.
                known == null ? "" : known.property().doc().replaceAll("\\[([^]]*)]\\([^)]*\\)", "$1"),
                known == null ? "" : known.property().allowed()));
    }

    private static String plain(String name, String value) {
        try {
            return SettingUnits.plain(name, value);
        } catch (IllegalArgumentException e) {
            throw Refusal.badInput(e.getMessage() + ".");
        }
    }

    private static Response change(Visit visit) {
        String topic = visit.text("topic");
        String name = visit.text("name");
        String value = visit.text("value").strip();
        boolean reset = !visit.text("reset").isEmpty();
        Configs.Change change = reset
                ? new Configs.Change(Map.of(), List.of(name))
                : new Configs.Change(Map.of(name, plain(name, value)), List.of());
        TopicChange planned = TopicChange.plan(visit.client(), topic, change, null, null);
        if (visit.text("confirm").isEmpty()) {
            Preview preview = new RetentionLoss(visit.client(), Positions.clock(visit)).ofTopics(Map.of(topic, change));
            if (!preview.isHarmless()) {
                String title = "Set " + name + " to " + (reset ? "its default" : value) + "?";
                Map<String, String> fields = Map.of("name", name, "value", value, "reset", visit.text("reset"));
                return visit.page(
                        "topics/question",
                        new Question(topic, title, "Change the setting", "/settings", preview, fields));
            }
        } else {
            visit.requireConfirmation(topic);
        }
        planned.apply();
        String outcome =
                SettingScope.TOPIC.warnings(List.of(name)).stream().findFirst().orElse("Changed " + name);
        return visit.done(
                Links.topic(topic) + "/settings", reset ? "Reset " + name + " to its default." : outcome + ".");
    }
}
