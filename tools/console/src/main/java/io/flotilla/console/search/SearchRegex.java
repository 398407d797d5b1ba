package io.flotilla.console.search;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.flotilla.client.ClientException;
import java.time.Duration;

/** A user's regular expression, with limits on its size and its time. Exceeding them is a {@link ClientException}. For one thread. */
final class SearchRegex {
    /** RE2 writes counted repetitions out, so nested ones multiply. It also recurses once for each optional copy. */
    private static final int MAX_COPIES = 1_000;

    private static final int MAX_INSTRUCTIONS = 2_500;
    private static final Duration MAX_TIME_PER_TEXT = Duration.ofSeconds(2);
    private static final int READS_PER_CLOCK_CHECK = 4_096;

    /** A count, with a first group if what it repeats may itself hold a count. */
    private static final Pattern COUNT = Pattern.compile("([)*+?]|\\\\E)?\\{(\\d{1,4})(?:,(\\d{0,4}))?\\}");

    private final Pattern pattern;
    private final Duration maxTimePerText;

    SearchRegex(String expression) {
        this(expression, MAX_TIME_PER_TEXT);
    }

    SearchRegex(String expression, Duration maxTimePerText) {
        this.maxTimePerText = maxTimePerText;
        if (copies(expression) > MAX_COPIES) {
            throw tooLarge();
        }
        try {
            pattern = Pattern.compile(expression);
        } catch (PatternSyntaxException e) {
            throw ClientException.fatal("The regular expression is invalid: " + e.getDescription()
                    + ". The syntax is RE2's, which has no lookaround and no backreferences.");
        }
        if (pattern.programSize() > MAX_INSTRUCTIONS) {
            throw tooLarge();
        }
    }

    private static ClientException tooLarge() {
        return ClientException.fatal("The regular expression repeats too much. Use smaller counts, or * and +.");
    }

    /** An upper bound on how often one character of the expression is written out. */
    private static double copies(String expression) {
        double most = 1;
        for (Matcher count = COUNT.matcher(expression); count.find(); ) {
            String upper = count.group(3);
            int times = Math.max(1, Integer.parseInt(upper == null || upper.isEmpty() ? count.group(2) : upper));
            most = count.group(1) == null ? Math.max(most, times) : most * times;
        }
        return most;
    }

    boolean isFoundIn(String text) {
        try {
            return pattern.matcher(new TimedText(text)).find();
        } catch (StackOverflowError e) {
            throw tooLarge();
        }
    }

    /** RE2's time is linear, but a long expression on megabytes still takes minutes. */
    private final class TimedText implements CharSequence {
        private final String text;
        private final long startNanos = System.nanoTime();
        private int reads;

        TimedText(String text) {
            this.text = text;
        }

        @Override
        public char charAt(int index) {
            if (++reads % READS_PER_CLOCK_CHECK == 0 && System.nanoTime() - startNanos > maxTimePerText.toNanos()) {
                throw ClientException.fatal("The regular expression took more than " + maxTimePerText.toSeconds()
                        + " s for one record. Simplify it, or search for text.");
            }
            return text.charAt(index);
        }

        @Override
        public int length() {
            return text.length();
        }

        @Override
        public CharSequence subSequence(int start, int end) {
            return text.substring(start, end);
        }

        @Override
        public String toString() {
            return text;
        }
    }
}
