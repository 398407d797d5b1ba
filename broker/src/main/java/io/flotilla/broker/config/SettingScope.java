package io.flotilla.broker.config;

import io.flotilla.broker.config.properties.GroupKeys;
import io.flotilla.broker.config.properties.TopicProperties;
import io.flotilla.broker.config.read.NearestName;
import io.flotilla.broker.config.read.Property;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What a setting is changed on while brokers run. Brokers store some of Kafka's settings without acting on them, so that Kafka's tools
 * keep working; whatever confirms a change asks here first.
 */
@NullMarked
public enum SettingScope {
    BROKER,
    TOPIC,
    GROUP;

    /** Returns the setting that a user may write under this name. */
    public Optional<Property<?>> find(String name) {
        return switch (this) {
            case BROKER -> Optional.ofNullable(BrokerSettings.find(name));
            case TOPIC -> Optional.ofNullable(TopicProperties.find(name)).map(known -> known.property());
            case GROUP -> Optional.ofNullable(GroupKeys.find(name)).map(known -> known.property());
        };
    }

    /** Returns the setting that a mistyped name probably means, or null. */
    public @Nullable String nearest(String name) {
        return switch (this) {
            case BROKER -> BrokerSettings.nearest(name);
            case TOPIC -> NearestName.of(name, TopicProperties.all().keySet());
            case GROUP -> NearestName.of(name, GroupKeys.all().keySet());
        };
    }

    /** Returns why changing a setting has no effect; empty if it has one, or if the name is unknown. */
    public Optional<String> whyIgnored(String name) {
        return find(name).flatMap(this == BROKER ? SettingScope::whyBrokersIgnore : Property::whyIgnored);
    }

    public boolean takesEffect(String name) {
        return whyIgnored(name).isEmpty();
    }

    /** Returns a sentence, without a full stop, for each of these settings that has no effect. */
    public List<String> warnings(Collection<String> names) {
        return names.stream()
                .flatMap(
                        name -> whyIgnored(name).map(reason -> name + " has no effect in Flotilla: " + reason).stream())
                .toList();
    }

    private static Optional<String> whyBrokersIgnore(Property<?> property) {
        return property.dynamic() || property.whyIgnored().isPresent()
                ? property.whyIgnored()
                : Optional.of("only the properties file sets it, at start");
    }
}
