package io.flotilla.broker.group.consumer;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.flotilla.broker.coordinator.CoordinatorException;
import io.flotilla.wire.frame.ErrorCode;

/** Compiles the regular expressions of subscriptions. RE2/J matches in linear time, but does not limit what it compiles. */
final class TopicRegex {
    private static final int MAX_LENGTH = 4096;
    private static final int MAX_EXPANSION = 10_000;

    /** A counted repetition. One that follows a group multiplies those inside. */
    private static final Pattern REPETITION = Pattern.compile("(\\)|\\\\E)?\\{(?:\\d+,)?(\\d+),?\\}");

    private TopicRegex() {}

    /** Throws {@link CoordinatorException} with INVALID_REGULAR_EXPRESSION if the expression is malformed or too large. */
    static Pattern compile(String regex) {
        if (regex.length() > MAX_LENGTH) {
            throw invalid("SubscribedTopicRegex has " + regex.length() + " characters; the limit is " + MAX_LENGTH);
        }
        if (expansion(regex) > MAX_EXPANSION) {
            throw invalid("SubscribedTopicRegex `" + regex + "` has too many counted repetitions; use * or + instead");
        }
        try {
            return Pattern.compile(regex);
        } catch (PatternSyntaxException e) {
            throw invalid(
                    "SubscribedTopicRegex `" + regex + "` is not a valid regular expression: " + e.getDescription());
        }
    }

    /** Returns a bound on the number of copies that the compiler makes for counted repetitions. */
    private static double expansion(String regex) {
        double single = 1;
        double nested = 1;
        for (Matcher repetition = REPETITION.matcher(regex); repetition.find(); ) {
            double count = Math.max(1, Double.parseDouble(repetition.group(2)));
            if (repetition.group(1) == null) {
                single += count;
            } else {
                nested *= count;
            }
        }
        return nested == 1 ? single : (single + regex.length()) * nested;
    }

    private static CoordinatorException invalid(String message) {
        return new CoordinatorException(ErrorCode.INVALID_REGULAR_EXPRESSION, message + ".");
    }
}
