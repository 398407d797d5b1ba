package io.flotilla.broker.config.properties;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.config.SettingScope;
import io.flotilla.broker.config.read.KafkaSettings;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A setting that limits, protects or deletes anything takes effect or is refused. */
class SettingsWithoutEffectTest {
    /** Words of Kafka's limits and protections. A * counts too, because it covers names that nobody has seen. */
    private static final Pattern SUSPECT = Pattern.compile(
            "\\*|(^|\\.)(max|min|limit|quota|rate|throttl|retention|expir|delet|prune|verif|unverif|allow|acl|auth|secur|encrypt|enable)");

    @Test
    void everyIgnoredSettingThatSoundsLikeALimitHasBeenFoundHarmless() throws IOException {
        List<String> harmless;
        try (InputStream in = getClass().getResourceAsStream("/harmless-settings.txt")) {
            harmless = new String(in.readAllBytes(), UTF_8).lines().toList();
        }
        assertThat(ignored().filter(name -> SUSPECT.matcher(name).find()).filter(name -> !harmless.contains(name)))
                .as("implement or refuse these, or add them to harmless-settings.txt below their reason")
                .isEmpty();
    }

    @Test
    void theCheckSeesSettingsOfFilesRunTimeChangesTopicsAndGroups() {
        assertThat(ignored())
                .contains("queued.max.requests", "num.io.threads", "preallocate", "share.assignor.offload.enable")
                .doesNotContain("max.connections.per.ip.overrides", "quota.producer.default");
    }

    private static Stream<String> ignored() {
        Stream<String> ofKafka = KafkaSettings.rows().values().stream()
                .filter(row -> !row.unsafe() && (row.isPattern() || !SettingScope.BROKER.takesEffect(row.name())))
                .filter(row -> row.dynamic() || !BrokerProperties.all().containsKey(row.name()))
                .map(KafkaSettings.Row::name);
        Stream<String> ofBrokers = BrokerProperties.all().values().stream()
                .filter(property -> property.whyIgnored().isPresent())
                .map(property -> property.name());
        Stream<String> ofTopics = Stream.concat(
                        TopicProperties.all().values().stream(), UnlistedTopicProperties.BY_NAME.values().stream())
                .map(property -> property.name())
                .filter(name -> !SettingScope.TOPIC.takesEffect(name));
        Stream<String> ofGroups = Stream.concat(GroupKeys.all().keySet().stream(), GroupKeys.INTERNAL.keySet().stream())
                .filter(name -> !SettingScope.GROUP.takesEffect(name));
        return Stream.of(ofKafka, ofBrokers, ofTopics, ofGroups).flatMap(names -> names);
    }
}
