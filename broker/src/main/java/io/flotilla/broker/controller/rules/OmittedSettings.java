package io.flotilla.broker.controller.rules;

import io.flotilla.broker.config.ImplicitSettings;
import io.flotilla.broker.config.StickySettings;
import io.flotilla.broker.metadata.ConfigResource;
import io.flotilla.broker.metadata.FeatureLevels;
import io.flotilla.wire.format.FormatGate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decides which settings stay although a request leaves them out: the {@link StickySettings} and the {@link ImplicitSettings}. */
@NullMarked
public final class OmittedSettings {
    private static final Logger LOG = LoggerFactory.getLogger(OmittedSettings.class);

    private OmittedSettings() {}

    /**
     * Puts them back into {@code after}.
     *
     * @param decided the names that the request gives a value or resets explicitly
     * @param deleted the names of its other DELETE operations
     */
    public static void keep(
            ConfigResource resource,
            Map<String, String> before,
            Map<String, String> after,
            Set<String> decided,
            Set<String> deleted,
            FeatureLevels features) {
        List<String> implicit = ImplicitSettings.of(decided.contains(ImplicitSettings.NAME) ? after : before);
        List<String> kept = new ArrayList<>();
        before.forEach((name, value) -> {
            boolean sticks = !after.containsKey(name) && StickySettings.sticks(name, value);
            if (!decided.contains(name) && (sticks || (implicit.contains(name) && !deleted.contains(name)))) {
                after.put(name, value);
                kept.add(name);
            }
        });
        List<String> undeleted = kept.stream().filter(deleted::contains).toList();
        if (!undeleted.isEmpty()) {
            LOG.warn(
                    "{}: a request to delete {} has no effect, because these settings guard data. Set another value instead",
                    NewSettings.subject(resource),
                    undeleted);
        }
        if (resource.type() == ConfigResource.TOPIC && features.allows(FormatGate.SETTINGS_OF_FORMAT_6)) {
            if (!decided.contains(ImplicitSettings.NAME)) {
                after.remove(ImplicitSettings.NAME);
            }
            ImplicitSettings.add(after, kept);
        }
    }
}
