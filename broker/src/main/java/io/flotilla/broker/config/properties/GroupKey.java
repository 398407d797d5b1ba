package io.flotilla.broker.config.properties;

import io.flotilla.broker.config.read.ConfigLayers;
import io.flotilla.broker.config.read.ConfigSource;
import io.flotilla.broker.config.read.Property;
import io.flotilla.broker.config.read.Setting;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One key of a group's configuration. Immutable.
 *
 * @param fallback the broker property that applies to a group without its own value
 * @param min the broker property with the lowest value that a group may set; only integers have bounds
 * @param max the broker property with the highest value that a group may set
 * @param <T> the value as the program reads it
 */
@NullMarked
public record GroupKey<T>(
        Property<T> property,
        @Nullable Property<T> fallback,
        @Nullable Property<Integer> min,
        @Nullable Property<Integer> max) {

    public String name() {
        return property.name();
    }

    /** Returns every layer's value, nearest first. The first one applies. */
    public List<Setting> settings(Map<String, String> group, ConfigLayers layers) {
        List<Setting> settings = new ArrayList<>();
        String own = group.get(name());
        if (own != null) {
            settings.add(new Setting(name(), own, ConfigSource.DYNAMIC_GROUP_CONFIG));
        }
        settings.addAll(layers.settings(fallback == null ? property : fallback));
        return settings;
    }

    /** Returns the value in effect. A group's own value is clamped, because the bounds may have changed since it was set. */
    public T value(Map<String, String> group, ConfigLayers layers) {
        T value = property.parse(settings(group, layers).get(0).value());
        if (group.containsKey(name()) && value instanceof Integer number) {
            int atLeast = min == null ? number : Math.max(number, layers.value(min));
            return property.parse(Integer.toString(max == null ? atLeast : Math.min(atLeast, layers.value(max))));
        }
        return value;
    }

    /** Returns why a group may not set this value, if it may not. */
    public Optional<String> problem(String text, ConfigLayers layers) {
        T value;
        try {
            value = property.parse(text);
        } catch (IllegalArgumentException e) {
            return Optional.of(name() + ": " + e.getMessage());
        }
        if (value instanceof Integer number) {
            if (min != null && number < layers.value(min)) {
                return Optional.of(outOfBounds("greater", min, layers));
            }
            if (max != null && number > layers.value(max)) {
                return Optional.of(outOfBounds("less", max, layers));
            }
        }
        return Optional.empty();
    }

    private String outOfBounds(String relation, Property<Integer> bound, ConfigLayers layers) {
        return "%s must be %s than or equal to %s, which is %d"
                .formatted(name(), relation, bound.name(), layers.value(bound));
    }
}
