package io.flotilla.broker.controller.rules;

import io.flotilla.broker.config.ImplicitSettings;
import io.flotilla.broker.config.StickySettings;
import io.flotilla.broker.metadata.ConfigResource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** Decides which settings stay although a request leaves them out: the {@link StickySettings} and the {@link ImplicitSettings}. */
@NullMarked
public final class OmittedSettings {
    private OmittedSettings() {}

    /**
     * Puts them back into {@code after}.
     *
     * @param decided the names that the request gives a value or resets
     */
    public static void keep(
            ConfigResource resource, Map<String, String> before, Map<String, String> after, Set<String> decided) {
        List<String> implicit = ImplicitSettings.of(decided.contains(ImplicitSettings.NAME) ? after : before);
        List<String> kept = new ArrayList<>();
        before.forEach((name, value) -> {
            boolean sticks = !after.containsKey(name) && StickySettings.sticks(name, value);
            if (!decided.contains(name) && (sticks || implicit.contains(name))) {
                after.put(name, value);
                kept.add(name);
            }
        });
        if (resource.type() == ConfigResource.TOPIC) {
            if (!decided.contains(ImplicitSettings.NAME)) {
                after.remove(ImplicitSettings.NAME);
            }
            ImplicitSettings.add(after, kept);
        }
    }
}
