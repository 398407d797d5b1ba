package io.flotilla.broker.controller.rules;

import io.flotilla.wire.frame.ErrorCode;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Refuses the unknown setting names of one request, and suggests a known name for the first few. Not thread-safe. */
@NullMarked
final class UnknownSettings {
    /** A search compares a name with every known one on a thread that also serves partitions. */
    private static final int MAX_SEARCHES = 20;

    /** By the message that the hint follows, so a typo that many resources share takes one search. */
    private final Map<String, String> hints = new HashMap<>();

    /**
     * @param kind the type of resource, as the message names it
     * @param search returns the known name that is nearest to its argument, or null
     */
    Refusal refusal(String kind, String name, Function<String, @Nullable String> search) {
        String message = "Unknown " + kind + " configuration '" + name + "'";
        if (hints.size() < MAX_SEARCHES && !hints.containsKey(message)) {
            String nearest = search.apply(name);
            hints.put(message, nearest == null ? "" : "; did you mean " + nearest + "?");
        }
        return new Refusal(ErrorCode.INVALID_CONFIG, message + hints.getOrDefault(message, ""));
    }
}
