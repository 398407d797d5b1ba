package io.flotilla.broker.config.properties;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.broker.config.BrokerSettings;
import io.flotilla.broker.config.StickySettings;
import io.flotilla.broker.config.read.Property;
import io.flotilla.broker.controller.rules.NewSettings;
import io.flotilla.broker.controller.rules.Refusal;
import io.flotilla.broker.metadata.ConfigResource;
import io.flotilla.broker.metadata.Feature;
import io.flotilla.broker.metadata.FeatureLevels;
import io.flotilla.wire.format.FormatGate;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** An older metadata leader refuses to change a resource that has a setting it does not know. So a new setting waits for a new format. */
class SettingGatesTest {
    /** The format version of the release that {@code released-settings.txt} describes. */
    private static final int RELEASED_FORMAT = 8;

    private static List<String> released;

    /** A setting that the metadata can store. */
    private record Stored(String scope, byte resourceType, Property<?> property) {
        static Stored ofTopic(Property<?> property) {
            return new Stored("topic", ConfigResource.TOPIC, property);
        }

        int since() {
            return property.gate().map(FormatGate::since).orElse(0);
        }

        boolean endangersAnUpgrade() {
            return since() <= RELEASED_FORMAT
                    && released.stream().noneMatch(line -> (line + " ").startsWith(key() + " "));
        }

        String line() {
            return key()
                    + (since() == 0 ? "" : " since " + since())
                    + (property.guardsData("any value") ? " guards" : "");
        }

        private String key() {
            return scope + " " + property.name();
        }

        void setAt(int format) {
            new NewSettings(new ConfigResource(resourceType, ""), Map.of(), Map.of(property.name(), "1"))
                    .requireReadable(new FeatureLevels(1, new TreeMap<>(Map.of(Feature.FORMAT, format))));
        }
    }

    @BeforeAll
    static void readReleasedSettings() throws IOException {
        try (InputStream in = SettingGatesTest.class.getResourceAsStream("/released-settings.txt")) {
            released = new String(in.readAllBytes(), UTF_8)
                    .lines()
                    .filter(line -> !line.startsWith("#"))
                    .toList();
        }
    }

    @Test
    void everyNewSettingNamesTheGateOfANewFormat() {
        assertThat(settings().filter(Stored::endangersAnUpgrade).map(Stored::line))
                .as("new settings that need since(gate), with a FormatGate above version %d", RELEASED_FORMAT)
                .isEmpty();
    }

    @Test
    void theCheckFindsANewSettingWithoutAGate() {
        Property<?> withoutGate = Property.bool("brand.new").doc("New.");

        assertThat(Stored.ofTopic(withoutGate).endangersAnUpgrade()).isTrue();
    }

    @Test
    void releasedSettingsKeepTheirGuardsAndWaitForNoFormat() {
        assertThat(settings().map(Stored::line)).containsAll(released);
    }

    @Test
    void theControllerAcceptsASettingOnlyOnceItsGateIsOpen() {
        assertThat(settings().filter(setting -> setting.since() > 0))
                .isNotEmpty()
                .allSatisfy(setting -> {
                    assertThatThrownBy(() -> setting.setAt(setting.since() - 1))
                            .isInstanceOf(Refusal.class)
                            .hasMessageContaining(setting.property() + " needs flotilla.version " + setting.since());
                    setting.setAt(setting.since());
                });
    }

    @Test
    void aDefaultGuardsNoData() {
        Property<?> delay = UploadProperties.DELETE_DELAY_MS;

        assertThat(StickySettings.sticks("paused", "true")).isTrue();
        assertThat(StickySettings.sticks("paused", "false")).isFalse();
        assertThat(StickySettings.sticks(delay.name(), delay.defaultText())).isFalse();
        assertThat(StickySettings.sticks("retention.ms", "1")).isFalse();
    }

    private static Stream<Stored> settings() {
        Stream<Stored> topics = Stream.concat(
                        TopicProperties.all().values().stream(), UnlistedTopicProperties.BY_NAME.values().stream())
                .map(setting -> Stored.ofTopic(setting.property()));
        Stream<Stored> groups = Stream.concat(GroupKeys.all().values().stream(), GroupKeys.INTERNAL.values().stream())
                .map(key -> new Stored("group", ConfigResource.GROUP, key.property()));
        Stream<Stored> brokers = BrokerProperties.all().values().stream()
                .filter(BrokerSettings::isAlterable)
                .map(property -> new Stored("broker", ConfigResource.BROKER, property));
        return Stream.of(topics, groups, brokers).flatMap(scope -> scope);
    }
}
