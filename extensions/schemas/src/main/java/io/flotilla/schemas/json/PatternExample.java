package io.flotilla.schemas.json;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/** Guesses a text that matches a regular expression, by the last alternative of each group. The caller checks the guess. */
final class PatternExample {
    private static final int MAX_CHARS = 1_000;
    private static final String PREFERRED = "aA0 _-.";
    private static final Pattern TOKEN = Pattern.compile(
            "(?<set>\\[(?:\\\\.|[^]\\\\]){1,200}+]|\\\\[pP]\\{\\w+}|\\\\[^bB]|\\.)"
                    + "|(?:\\{(?<least>\\d{1,3})(?<open>,\\d*)?}|(?<sign>[*+?]))\\??"
                    + "|\\((?:\\?(?::|<\\w+>))?|\\\\?.",
            Pattern.DOTALL);

    private PatternExample() {}

    /** @param repeats how often to write what may repeat without end */
    static String of(String pattern, int repeats) {
        StringBuilder text = new StringBuilder();
        Deque<Integer> groups = new ArrayDeque<>();
        int last = 0; // Where the text that a quantifier repeats starts.
        Matcher token = TOKEN.matcher(pattern.substring(0, Math.min(pattern.length(), MAX_CHARS)));
        while (token.find() && text.length() <= MAX_CHARS) {
            if (token.group("least") != null || token.group("sign") != null) {
                String repeated = text.substring(Math.min(last, text.length()));
                text.setLength(text.length() - repeated.length());
                text.append(repeated.repeat(times(token, repeats)));
                continue;
            }
            last = text.length();
            switch (token.group().charAt(0)) {
                case '(' -> groups.push(last);
                case ')' -> last = groups.isEmpty() ? 0 : groups.pop();
                case '|' -> text.setLength(groups.isEmpty() ? 0 : groups.element());
                case '^', '$' -> {}
                case '[', '\\', '.' -> text.append(token.group("set") == null ? "" : member(token.group()));
                default -> text.append(token.group());
            }
        }
        return text.substring(0, Math.min(text.length(), MAX_CHARS));
    }

    private static int times(Matcher quantifier, int repeats) {
        if (quantifier.group("least") == null) {
            return "?".equals(quantifier.group("sign")) ? 0 : Math.max(repeats, 1);
        }
        int least = Integer.parseInt(quantifier.group("least"));
        return quantifier.group("open") == null ? least : Math.max(least, repeats);
    }

    /** Returns a character of a class such as {@code [A-Z]} or {@code \d}; nothing if it finds none. */
    private static String member(String set) {
        try {
            Matcher member = Pattern.compile(set).matcher(PREFERRED + set);
            return member.find() ? member.group() : "";
        } catch (PatternSyntaxException e) {
            return "";
        }
    }
}
