package io.flotilla.broker.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.ImplicitSettings;
import io.flotilla.broker.config.SettingScope;
import io.flotilla.broker.config.properties.TopicProperties;
import io.flotilla.broker.config.read.ConfigLayers;
import io.flotilla.broker.config.read.ConfigSource;
import io.flotilla.broker.config.read.Setting;
import io.flotilla.wire.frame.ExplicitReset;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OmittedSettingsTest extends SettingRequests {
    private static final String PROTECTION = "deletion.protection";

    /** The settings that a reconciler takes for the topic's own. */
    private List<String> own(String topic) {
        var layers = new ConfigLayers(new TreeMap<>(), new TreeMap<>(), new TreeMap<>());
        return TopicProperties.describing(stored(topic))
                .map(property -> ImplicitSettings.describe(property, stored(topic), layers))
                .filter(setting -> setting.source() == ConfigSource.DYNAMIC_TOPIC_CONFIG)
                .map(Setting::name)
                .toList();
    }

    @ParameterizedTest
    @CsvSource({
        "backup.enable,true",
        "deletion.protection,true",
        "remote.storage.enable,true",
        "retention.hold.groups,billing",
        "retention.hold.ms,5",
        "retention.hold.bytes,5",
        "iceberg.mode,raw",
        "iceberg.table,sales",
        "confluent.value.schema.validation,true",
        "schema.validation.mode,payload"
    })
    void onlyAnExplicitResetRemovesATopicsGuard(String name, String value) {
        assertThat(create("t", name + "=" + value, "segment.ms=9")).isNull();
        assertThat(replace("t", "remote.log.delete.on.disable=true")).isNull();
        assertThat(stored("t")).containsEntry(name, value).doesNotContainKey("segment.ms");
        assertThat(own("t")).doesNotContain(name);

        assertThat(alter("t", SET, name, value)).isNull();
        assertThat(own("t")).contains(name);
        assertThat(alter("t", DELETE, name, null)).isNull();
        assertThat(stored("t")).containsOnlyKeys("remote.log.delete.on.disable");
    }

    @ParameterizedTest
    @CsvSource({"log.backup.enable,true", "remote.storage.delete.delay.ms,259200000", "default.deletion.protection,true"
    })
    void onlyAnExplicitResetRemovesTheClustersGuard(String name, String value) {
        assertThat(alter(CLUSTER, SET, name, value)).isNull();
        assertThat(replace(CLUSTER)).isNull();
        assertThat(stored(CLUSTER)).isEqualTo(Map.of(name, value));
        assertThat(alter(CLUSTER, DELETE, name, null)).isNull();
        assertThat(stored(CLUSTER)).isEmpty();
    }

    @Test
    void theDefaultProtectionIsNoDriftAndSurvivesAnUpgrade() {
        alter(CLUSTER, SET, "default.deletion.protection", "true");
        // Before format 6, the default was stored like a topic's own setting.
        create("old", PROTECTION + "=true");

        alter("old", DELETE, PROTECTION, null);
        create("new");
        create("lifted");
        alter("lifted", DELETE, PROTECTION, ExplicitReset.VALUE);
        assertThat(stored("lifted")).isEmpty();
        alter(CLUSTER, SET, "default.deletion.protection", "false");
        for (String topic : List.of("old", "new")) {
            alter(topic, SET, "retention.ms", "5");
            assertThat(own(topic)).containsExactly("retention.ms");
            assertThat(stored(topic)).containsEntry(PROTECTION, "true");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "message.format.version,2.8-IV1",
        "message.downconversion.enable,false",
        "message.timestamp.difference.max.ms,9223372036854775807"
    })
    void aSettingOfKafka3IsDescribedWhereItIsSet(String name, String value) {
        assertThat(create("t", name + "=" + value)).isNull();
        assertThat(own("t")).containsExactly(name);
        assertThat(SettingScope.TOPIC.takesEffect(name)).isEqualTo(name.endsWith(".max.ms"));
        assertThat(TopicProperties.describing(Map.of()))
                .noneMatch(property -> property.name().equals(name));
    }

    @Test
    void aBrokerWarnsOfBackupsWithoutAStore() {
        assertThat(BrokerConfig.of(Map.of("node.id", "1", "log.backup.enable", "true"))
                        .warning()
                        .orElseThrow())
                .contains("log.backup.enable (nothing is backed up");
    }
}
