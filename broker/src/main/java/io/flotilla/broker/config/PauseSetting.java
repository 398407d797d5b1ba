package io.flotilla.broker.config;

import io.flotilla.broker.config.properties.GroupKeys;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The two settings that pause a group. They are independent, so the end of a live seek never ends an operator's pause.
 *
 * @param indefinite set by {@code group pause}
 * @param untilMs the end of a live seek's lease, since the epoch; 0 for none
 */
@NullMarked
public record PauseSetting(boolean indefinite, long untilMs) {
    public static final Set<String> NAMES = Set.of(GroupKeys.PAUSED.name(), GroupKeys.PAUSED_UNTIL_MS.name());

    private static final PauseSetting NONE = new PauseSetting(false, 0);

    /** Parses what is set on a group. Allocates nothing for a group with neither setting. */
    public static PauseSetting of(Map<String, String> group) {
        String paused = group.get(GroupKeys.PAUSED.name());
        String until = group.get(GroupKeys.PAUSED_UNTIL_MS.name());
        return paused == null && until == null
                ? NONE
                : new PauseSetting(
                        paused != null && GroupKeys.PAUSED.property().parse(paused),
                        until == null ? 0 : GroupKeys.PAUSED_UNTIL_MS.property().parse(until));
    }

    /** Whether setting this value on a group pauses it at a time. An invalid value does not, because the controller refuses it. */
    public static boolean startsPause(String name, @Nullable String value, long nowMs) {
        try {
            return value != null
                    && NAMES.contains(name)
                    && of(Map.of(name, value)).appliesAt(nowMs);
        } catch (IllegalArgumentException invalid) {
            return false;
        }
    }

    public boolean appliesAt(long nowMs) {
        return indefinite || nowMs < untilMs;
    }
}
