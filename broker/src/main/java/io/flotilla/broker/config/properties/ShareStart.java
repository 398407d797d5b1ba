package io.flotilla.broker.config.properties;

import java.time.Duration;
import java.time.format.DateTimeParseException;
import org.jspecify.annotations.NullMarked;

/** Where a share group starts in a partition that it has not read before: {@code share.auto.offset.reset}. */
@NullMarked
public sealed interface ShareStart {
    String ALLOWED = "earliest, latest or by_duration:PnDTnHnMn.nS";

    /** At the log's start. */
    record Earliest() implements ShareStart {}

    /** At the log's end. */
    record Latest() implements ShareStart {}

    /** At the first record that is at most this old. The age is not negative. */
    record ByDuration(long ageMs) implements ShareStart {}

    /** Throws IllegalArgumentException, saying what is allowed, for any other text. */
    static ShareStart parse(String text) {
        String prefix = "by_duration:";
        String problem = "'" + text + "' is not allowed; must be " + ALLOWED;
        if (text.equals("earliest")) {
            return new Earliest();
        }
        if (text.equals("latest")) {
            return new Latest();
        }
        try {
            if (text.startsWith(prefix)) {
                Duration age = Duration.parse(text.substring(prefix.length()));
                if (!age.isNegative()) {
                    return new ByDuration(age.toMillis());
                }
            }
        } catch (DateTimeParseException | ArithmeticException e) {
            throw new IllegalArgumentException(problem, e);
        }
        throw new IllegalArgumentException(problem);
    }
}
