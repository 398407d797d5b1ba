package io.flotilla.broker.config.properties;

import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Which of a share group's failed jobs its built-in dead-letter topics keep. */
@NullMarked
public enum KeptJobs {
    ALL,
    /** Only those that ran out of deliveries. */
    EXHAUSTED,
    NONE;

    static final String ALLOWED = "all, exhausted or none";

    static KeptJobs parse(String text) {
        return Stream.of(values())
                .filter(each -> each.name().equalsIgnoreCase(text))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("'" + text + "' is not allowed; must be " + ALLOWED));
    }

    public boolean includes(boolean rejected) {
        return this == ALL || (this == EXHAUSTED && !rejected);
    }
}
