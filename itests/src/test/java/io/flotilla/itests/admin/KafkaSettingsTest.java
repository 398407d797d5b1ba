package io.flotilla.itests.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.BrokerSettings;
import io.flotilla.broker.config.properties.BrokerProperties;
import io.flotilla.broker.config.properties.GroupKeys;
import io.flotilla.broker.config.properties.TopicProperties;
import io.flotilla.broker.config.read.KafkaSettings;
import io.flotilla.broker.config.read.Property;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.ConfigKey;
import org.apache.kafka.coordinator.group.GroupConfig;
import org.apache.kafka.server.config.AbstractKafkaConfig;
import org.apache.kafka.server.config.DynamicBrokerConfig;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.junit.jupiter.api.Test;

/** Holds Flotilla's tables of settings against the definitions in Kafka's server. */
class KafkaSettingsTest {
    private static final Collection<ConfigKey> BROKER =
            AbstractKafkaConfig.CONFIG_DEF.configKeys().values();

    @Test
    void everyBrokerSettingIsKnown() {
        assertThat(BROKER).hasSizeGreaterThan(300).allSatisfy(key -> {
            assertThat(BrokerSettings.find(key.name)).as(key.name).isNotNull();
            assertThat(key.internalConfig || BrokerSettings.described().containsKey(key.name))
                    .as("%s is described", key.name)
                    .isTrue();
        });
    }

    @Test
    void noPatternIgnoresASettingOfKafka() {
        assertThat(BROKER)
                .filteredOn(key -> BrokerSettings.find(key.name).whyIgnored().isPresent())
                .filteredOn(key -> !BrokerProperties.all().containsKey(key.name))
                .extracting(key -> key.name)
                .isSubsetOf(KafkaSettings.rows().keySet());
    }

    @Test
    void settingsWithoutADefinitionOfOursHaveKafkasTypeAndDefault() {
        assertThat(BROKER)
                .filteredOn(key -> !BrokerProperties.all().containsKey(key.name))
                .allSatisfy(key -> {
                    Property<?> property = BrokerSettings.find(key.name);
                    assertThat(property.type().name()).as(key.name).isEqualTo(key.type.name());
                    assertThat(property.defaultText()).as(key.name).isEqualTo(defaultText(key));
                    assertThat(property.dynamic())
                            .as(key.name)
                            .isEqualTo(DynamicBrokerConfig.ALL_DYNAMIC_CONFIGS.contains(key.name));
                });
    }

    @Test
    void alterConfigsAcceptsWhatKafkaCanChangeExceptProvidersListenersAndTheirSecurity() {
        assertThat(DynamicBrokerConfig.ALL_DYNAMIC_CONFIGS)
                .filteredOn(name -> !name.matches("(ssl|sasl)\\..*"))
                .filteredOn(name -> !BrokerSettings.isAlterable(BrokerSettings.find(name)))
                .containsExactlyInAnyOrder("config.providers", "listeners", "listener.security.protocol.map");
    }

    @Test
    void aFileWithAllOfKafkasDefaultsIsAccepted() {
        Map<String, String> properties = new TreeMap<>();
        BROKER.stream()
                .filter(key -> defaultText(key) != null)
                .forEach(key -> properties.put(key.name, defaultText(key)));
        properties.put("node.id", "1");
        properties.put("advertised.listeners", "PLAINTEXT://localhost:9092");

        assertThat(BrokerConfig.of(properties).nodeId()).isEqualTo(1);
    }

    @Test
    void secretsClassesAndSecuritySettingsAreRefusedUnlessIgnoringThemWeakensNothing() {
        String harmless = "ssl\\.allow\\..*|sasl\\.(kerberos|login|client)\\..*"
                + "|sasl\\.oauthbearer\\.(allow|assertion|client|scope|jwt\\.retriever|jwks\\.endpoint\\.retry).*"
                + "|group\\.streams\\.topology\\.description\\.plugin\\.class";
        Set<ConfigDef.Type> unsafeTypes = Set.of(ConfigDef.Type.CLASS, ConfigDef.Type.PASSWORD);
        assertThat(BROKER)
                .filteredOn(key -> unsafeTypes.contains(key.type)
                        || key.name.matches("(ssl|sasl|security)\\..*|.*\\.class\\.(name|path)"))
                .filteredOn(key -> !BrokerProperties.all().containsKey(key.name))
                .filteredOn(key -> !key.name.matches(harmless))
                .hasSizeGreaterThan(8)
                .allSatisfy(key -> assertThatThrownBy(
                                () -> BrokerSettings.find(key.name).parse("1"), key.name)
                        .hasMessageContaining("unsafe"));
    }

    @Test
    void everyTopicSettingHasKafkasTypeAndDefault() {
        assertThat(LogConfig.configKeys().values()).hasSizeGreaterThan(30).allSatisfy(key -> {
            assertThat(TopicProperties.find(key.name)).as(key.name).isNotNull();
            Property<?> property = TopicProperties.find(key.name).property();
            assertThat(property.type().name()).as(key.name).isEqualTo(key.type.name());
            // Kafka's limit of 2 GiB would let one client stall the others.
            boolean ours = key.name.equals("max.decompressed.message.bytes");
            assertThat(property.defaultText()).as(key.name).isEqualTo(ours ? "67108864" : defaultText(key));
        });
    }

    @Test
    void everyGroupSettingIsKnownWithKafkasType() {
        assertThat(GroupConfig.CONFIG_DEF.configKeys().values())
                .hasSizeGreaterThan(20)
                .allSatisfy(key -> {
                    assertThat(GroupKeys.find(key.name)).as(key.name).isNotNull();
                    assertThat(GroupKeys.find(key.name).property().type().name())
                            .as(key.name)
                            .isEqualTo(key.type.name());
                });
    }

    @Test
    void aTopicAcceptsTheNumbersAndBooleansThatKafkaAccepts() {
        List<String> candidates = List.of(
                "-3",
                "-2",
                "-1",
                "0",
                "1",
                "4",
                "128",
                "1048576",
                "2147483647",
                "9223372036854775807",
                "0.5",
                "true",
                "false");
        assertThat(LogConfig.configKeys().values())
                .filteredOn(key -> key.type != ConfigDef.Type.LIST)
                .allSatisfy(key -> assertThat(candidates)
                        .filteredOn(value -> kafkaAccepts(key, value))
                        .allSatisfy(value -> assertThat(TopicProperties.find(key.name)
                                        .property()
                                        .parse(value))
                                .as("%s=%s", key.name, value)
                                .isNotNull()));
    }

    private static boolean kafkaAccepts(ConfigKey key, String value) {
        try {
            Object parsed = ConfigDef.parseType(key.name, value, key.type);
            Objects.requireNonNullElse(key.validator, (ConfigDef.Validator) (name, any) -> {})
                    .ensureValid(key.name, parsed);
            return true;
        } catch (org.apache.kafka.common.config.ConfigException refused) {
            return false;
        }
    }

    private static String defaultText(ConfigKey key) {
        return key.hasDefault() ? ConfigDef.convertToString(key.defaultValue, key.type) : null;
    }
}
