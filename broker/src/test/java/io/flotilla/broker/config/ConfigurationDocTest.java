package io.flotilla.broker.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.config.properties.BrokerProperties;
import io.flotilla.broker.config.properties.GroupKey;
import io.flotilla.broker.config.properties.GroupKeys;
import io.flotilla.broker.config.properties.MirrorLinkProperties;
import io.flotilla.broker.config.properties.TopicProperties;
import io.flotilla.broker.config.properties.TopicProperty;
import io.flotilla.broker.config.read.KafkaSettings;
import io.flotilla.broker.config.read.Property;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Holds {@code docs/reference/configuration.md} to the definitions; with {@code -Dflotilla.docs.write=true} writes it anew. */
class ConfigurationDocTest {
    private static final Path PROJECT = Path.of("..");
    private static final String BEGIN = "<!-- generated from BrokerProperties and TopicProperties -->\n";
    private static final String END = "<!-- end of what is generated -->\n";

    @Test
    void theDocumentedTablesAreTheDefinedOnes() throws IOException {
        Path file = PROJECT.resolve("docs/reference/configuration.md");
        String text = Files.readString(file);
        int from = text.indexOf(BEGIN) + BEGIN.length();
        int to = text.indexOf(END);
        String tables = brokerTables() + linkTable() + topicTable() + groupTable() + kafkaTable();
        if (Boolean.getBoolean("flotilla.docs.write")) {
            Files.writeString(file, text.substring(0, from) + tables + text.substring(to));
            return;
        }
        assertThat(text.substring(from, to))
                .as(
                        "docs/reference/configuration.md; run this test with -Dflotilla.docs.write=true to bring it up to date")
                .isEqualTo(tables);
    }

    @Test
    void theShippedFileIsAccepted() throws IOException {
        BrokerConfig config = BrokerConfig.load(PROJECT.resolve("config/server.properties"), Map.of());

        assertThat(config.voters()).hasSize(1);
    }

    private static String brokerTables() {
        StringBuilder out = new StringBuilder();
        for (BrokerProperties.Heading heading : BrokerProperties.headings()) {
            out.append("\n## ").append(heading.title()).append("\n\n");
            out.append("| Property | Default | Allowed | Changeable | Meaning |\n|---|---|---|---|---|\n");
            for (Property<?> property : heading.properties()) {
                out.append(row(property, property.dynamic() ? "yes" : ""));
            }
        }
        return out.toString();
    }

    private static String linkTable() {
        StringBuilder out = new StringBuilder("\n## Properties of a mirror link\n\n");
        out.append(
                "Write them as `mirror.link.NAME.PROPERTY`. Only the broker's file or environment can set them.\n\n");
        out.append("| Property | Default | Allowed | Changeable | Meaning |\n|---|---|---|---|---|\n");
        MirrorLinkProperties.OF_A_LINK.forEach(property -> out.append(row(property, "")));
        return out.toString();
    }

    private static String topicTable() {
        StringBuilder out = new StringBuilder("\n## Configuration of a topic\n\n");
        out.append(
                "Set when the topic is created, or later. What a topic does not set is given by the broker's property.\n\n");
        out.append("| Property | Default | Allowed | Broker's property | Meaning |\n|---|---|---|---|---|\n");
        for (TopicProperty<?> topic : TopicProperties.all().values()) {
            String synonyms = topic.synonyms().stream()
                    .map(synonym -> "`" + synonym.property().name() + "`")
                    .collect(Collectors.joining(", "));
            out.append(row(topic.property(), synonyms));
        }
        return out.append('\n').toString();
    }

    private static String groupTable() {
        StringBuilder out = new StringBuilder("## Configuration of a group\n\n");
        out.append(
                        "Set with `kafka-configs --entity-type groups`, also before the group exists. It stays when the group")
                .append(" is deleted. Classic groups use none of it.\n\n");
        out.append("| Property | Default | Allowed | Broker's default and bounds | Meaning |\n|---|---|---|---|---|\n");
        for (GroupKey<?> key : GroupKeys.all().values()) {
            String related = Stream.of(key.fallback(), key.min(), key.max())
                    .filter(Objects::nonNull)
                    .map(property -> "`" + property.name() + "`")
                    .collect(Collectors.joining(", "));
            out.append(row(key.property(), related));
        }
        return out.append('\n').toString();
    }

    private static String kafkaTable() {
        Map<String, List<String>> groups = new TreeMap<>();
        for (KafkaSettings.Row row : KafkaSettings.rows().values()) {
            if (!BrokerProperties.all().containsKey(row.name())) {
                String group = (row.unsafe() ? "Refused" : "No effect") + " | " + row.reason();
                groups.computeIfAbsent(group, first -> new ArrayList<>()).add("`" + row.name() + "`");
            }
        }
        StringBuilder out =
                new StringBuilder("## Other settings of Kafka\n\n| Treatment | Reason | Settings |\n|---|---|---|\n");
        groups.forEach((group, names) -> out.append("| %s | %s |\n".formatted(group, String.join(", ", names))));
        return out.append('\n').toString();
    }

    private static String row(Property<?> property, String fourth) {
        String unset = property.required() ? "must be set" : "unset";
        return "| `%s` | %s | %s | %s | %s |\n"
                .formatted(
                        property.name(),
                        property.defaultText() == null || property.defaultText().isEmpty()
                                ? unset
                                : "`" + property.defaultText() + "`",
                        property.type().label() + ": " + property.allowed(),
                        fourth,
                        property.doc());
    }
}
