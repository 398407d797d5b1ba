package io.flotilla.broker.config;

import io.flotilla.broker.config.read.Property;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The settings that guard data, and so survive a request that omits them: its author may never have heard of them. Only a new value or an
 * explicit reset changes one. The controller and {@code apply --prune} both ask here. A setting says in its declaration that it
 * {@linkplain Property.Draft#guardsData() guards data}.
 */
@NullMarked
public final class StickySettings {
    private StickySettings() {}

    /** Whether this stored setting of a topic, a group or brokers survives. */
    public static boolean sticks(String name, String value) {
        return Stream.of(SettingScope.values())
                .flatMap(scope -> scope.find(name).stream())
                .anyMatch(property -> property.guardsData(value));
    }
}
