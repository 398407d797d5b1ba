package io.flotilla.broker.api.admin;

import io.flotilla.broker.config.BrokerSettings;
import io.flotilla.broker.config.ImplicitSettings;
import io.flotilla.broker.config.properties.GroupKey;
import io.flotilla.broker.config.properties.TopicProperty;
import io.flotilla.broker.config.read.ConfigLayers;
import io.flotilla.broker.config.read.ConfigSource;
import io.flotilla.broker.config.read.Property;
import io.flotilla.broker.config.read.Setting;
import io.flotilla.broker.config.read.ValueType;
import io.flotilla.broker.telemetry.subscription.Subscription;
import io.flotilla.wire.message.DescribeConfigsRequest;
import io.flotilla.wire.message.DescribeConfigsResponse.Config;
import io.flotilla.wire.message.DescribeConfigsResponse.Synonym;
import io.flotilla.wire.text.UrlSecrets;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;

/** Words one property's value as DescribeConfigs does: what counts, where it comes from, what else was said. */
final class ConfigDescriber {
    private final ConfigLayers layers;

    /** The same layers without the secrets that config providers gave the file. */
    private final ConfigLayers shown;

    private final SortedMap<String, String> derivedDefaults;
    private final boolean synonyms;
    private final boolean documentation;

    ConfigDescriber(
            ConfigLayers layers,
            SortedMap<String, String> shownFile,
            SortedMap<String, String> derivedDefaults,
            DescribeConfigsRequest request) {
        this.derivedDefaults = derivedDefaults;
        this.layers = layers;
        this.shown = new ConfigLayers(layers.broker(), layers.cluster(), shownFile);
        this.synonyms = request.includeSynonyms();
        this.documentation = request.includeDocumentation();
    }

    /** @param set what is set on the topic */
    Config topic(TopicProperty<?> property, SortedMap<String, String> set) {
        Setting effective = ImplicitSettings.describe(property, set, layers);
        return entry(property.property(), effective, property.settings(set, layers), false);
    }

    /** @param set what is set on the group */
    Config group(GroupKey<?> key, SortedMap<String, String> set) {
        List<Setting> settings = key.settings(set, layers);
        return entry(key.property(), effective(key.property(), settings), settings, false);
    }

    /** @param value what is set on the subscription, or null. As in Kafka, the default is no synonym. */
    Config subscription(Property<?> property, String value) {
        if (value == null) {
            Setting byDefault = new Setting(property.name(), property.defaultText(), ConfigSource.DEFAULT_CONFIG);
            return entry(property, byDefault, List.of(), false);
        }
        Setting setting = new Setting(
                property.name(), Subscription.normalized(property, value), ConfigSource.DYNAMIC_CLIENT_METRICS_CONFIG);
        return entry(property, setting, List.of(setting), false);
    }

    /** A property of this broker. */
    Config broker(Property<?> property) {
        List<Setting> settings = new ArrayList<>(shown.settings(property));
        String derived = derivedDefaults.get(property.name());
        if (derived != null) {
            settings.removeIf(setting -> setting.source() == ConfigSource.DEFAULT_CONFIG);
            settings.add(new Setting(property.name(), derived, ConfigSource.DEFAULT_CONFIG));
        }
        return entry(property, effective(property, settings), settings, !BrokerSettings.isAlterable(property));
    }

    /** A property without a default may have no setting at all. */
    private static Setting effective(Property<?> property, List<Setting> settings) {
        return settings.isEmpty() ? new Setting(property.name(), null, ConfigSource.DEFAULT_CONFIG) : settings.get(0);
    }

    /** A property set for all brokers. */
    Config allBrokers(Property<?> property, String value) {
        Setting setting = new Setting(property.name(), value, ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG);
        return entry(property, setting, List.of(setting), !BrokerSettings.isAlterable(property));
    }

    private Config entry(Property<?> property, Setting effective, List<Setting> all, boolean readOnly) {
        boolean secret = property.type() == ValueType.PASSWORD;
        return Config.builder()
                .name(property.name())
                .value(secret ? null : shownValue(effective))
                .readOnly(readOnly)
                .isSensitive(secret)
                .configSource(effective.source().code())
                .synonyms(
                        synonyms
                                ? all.stream()
                                        .map(setting -> synonym(setting, secret))
                                        .toList()
                                : List.of())
                .configType(property.type().code())
                .documentation(documentation ? property.doc() : null)
                .build();
    }

    /** Only the URLs of an OAuth issuer may have a query, which can hold an API key. */
    private static String shownValue(Setting setting) {
        String value = setting.value();
        return value != null && setting.name().endsWith(".endpoint.url") ? UrlSecrets.hide(value) : value;
    }

    private static Synonym synonym(Setting setting, boolean secret) {
        return new Synonym(
                setting.name(),
                secret ? null : shownValue(setting),
                setting.source().code());
    }
}
