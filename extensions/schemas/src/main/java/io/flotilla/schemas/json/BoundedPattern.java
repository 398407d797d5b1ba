package io.flotilla.schemas.json;

import io.flotilla.schemas.text.JsonText;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/**
 * A schema's regular expression. The JDK's engine, which has lookaround and backreferences, gets a linear number of steps; if it needs more, RE2
 * decides, which never backtracks. Thread-safe.
 */
final class BoundedPattern {
    private static final int MAX_CHARS = 10_000;
    /** Of the pattern with its counted repetitions written out, which is what RE2 builds. */
    private static final int MAX_SIZE = 200_000;

    private static final int MAX_NESTING = 50;
    private static final int READS_PER_STEP = 8;
    /** Always matches, but asks for the text's length, so that backtracking that reads no character is counted too. */
    private static final String TICK = "(?=)";

    private static final Pattern QUANTIFIER = Pattern.compile("(?:[*+?]|\\{(\\d{1,9})(?:,(\\d{0,9}))?})[?+]?");
    private static final Pattern GROUP =
            Pattern.compile("\\((?:\\?(?:[=!>]|<[=!]|P?<\\w+>|[ims]*:|[ims]+(?=\\)))|(?!\\?))");
    private static final Pattern ESCAPE = Pattern.compile(
            "\\\\(?:u[dD][89abAB]\\w\\w\\\\u\\w{4}|u\\p{XDigit}{4}|[pPxu]\\{[\\w=]+}|k<\\w+>|c[A-Za-z]|[^Qc])");

    private final Pattern backtracking;
    private final String linear;
    private final long size;

    private BoundedPattern(Translation translation) {
        this.backtracking = Pattern.compile(translation.counted.toString());
        this.linear = translation.plain.toString();
        this.size = translation.size;
    }

    /** Throws IllegalArgumentException with a message for the schema's author. */
    static BoundedPattern compile(String pattern) {
        try {
            return new BoundedPattern(new Translation(pattern));
        } catch (PatternSyntaxException e) {
            throw new IllegalArgumentException(
                    "The pattern '" + JsonText.excerpt(pattern) + "' is invalid: " + e.getDescription(), e);
        }
    }

    boolean find(String text, Budget budget) {
        CountedText counted = new CountedText(text, 10_000 + 100L * text.length());
        try {
            return backtracking.matcher(counted).useTransparentBounds(true).find();
        } catch (Budget.Exhausted | StackOverflowError e) {
            // The JDK's engine recurses for each repetition of a group.
            return findLinearly(text, budget);
        } finally {
            budget.spend(1 + counted.reads / READS_PER_STEP);
        }
    }

    private boolean findLinearly(String text, Budget budget) {
        budget.spend(size + size * text.length() / READS_PER_STEP);
        try {
            return com.google.re2j.Pattern.compile(linear).matcher(text).find();
        } catch (com.google.re2j.PatternSyntaxException | StackOverflowError e) {
            throw new Budget.Exhausted("the pattern '" + JsonText.excerpt(linear) + "' backtracks too much");
        }
    }

    private static final class CountedText implements CharSequence {
        private final String text;
        private final long maxReads;
        private long reads;

        CountedText(String text, long maxReads) {
            this.text = text;
            this.maxReads = maxReads;
        }

        private String read() {
            if (++reads > maxReads) {
                throw new Budget.Exhausted("a pattern backtracks too much");
            }
            return text;
        }

        @Override
        public int length() {
            return read().length();
        }

        @Override
        public char charAt(int index) {
            return read().charAt(index);
        }

        @Override
        public CharSequence subSequence(int start, int end) {
            return read().substring(start, end);
        }

        @Override
        public String toString() {
            return text;
        }
    }

    /** Rewrites ECMAScript's syntax for both engines, and measures the pattern. */
    private static final class Translation {
        private final StringBuilder plain = new StringBuilder();
        private final StringBuilder counted = new StringBuilder(TICK);
        private final Deque<Long> sizesAtOpenGroups = new ArrayDeque<>();
        private final String pattern;
        private final Matcher token;
        private int at;
        private long size;
        private long lastAtomSize;

        Translation(String pattern) {
            this.pattern = pattern;
            this.token = QUANTIFIER.matcher(pattern);
            while (at < pattern.length()) {
                next();
                if (pattern.length() > MAX_CHARS || size > MAX_SIZE || sizesAtOpenGroups.size() > MAX_NESTING) {
                    throw invalid("it exceeds " + MAX_CHARS + " characters, " + MAX_NESTING + " nested groups or "
                            + MAX_SIZE + " repetitions");
                }
            }
        }

        private void next() {
            if (take(QUANTIFIER)) {
                String count = token.group(2) == null || token.group(2).isEmpty() ? token.group(1) : token.group(2);
                long added = count == null ? 1 : lastAtomSize * Long.parseLong(count);
                size += added;
                lastAtomSize += added;
                emit(token.group(), true);
            } else if (take(GROUP)) {
                sizesAtOpenGroups.push(size++);
                emit(token.group().replace("?P<", "?<"), !token.group().matches("\\(\\?[ims]+"));
            } else if (pattern.charAt(at) == ')' && !sizesAtOpenGroups.isEmpty()) {
                at++;
                lastAtomSize = size - sizesAtOpenGroups.pop();
                emit(")", false);
            } else {
                size++;
                lastAtomSize = 1;
                char c = pattern.charAt(at);
                emit(c == '\\' ? escape() : c == '[' ? characterClass() : literal(), c == '|');
            }
        }

        private String literal() {
            char c = pattern.charAt(at++);
            return switch (c) {
                case '(' -> throw invalid("it has an unknown kind of group");
                case '$' -> "\\z";
                case '{', '}' -> "\\" + c;
                default -> String.valueOf(c);
            };
        }

        private String escape() {
            if (!take(ESCAPE)) {
                throw invalid("it has an unknown escape");
            }
            String escape = token.group();
            if (escape.matches("\\\\u\\p{XDigit}{4}\\\\u\\p{XDigit}{4}")) {
                char high = (char) Integer.parseInt(escape, 2, 6, 16);
                return "\\x{"
                        + Integer.toHexString(Character.toCodePoint(high, (char) Integer.parseInt(escape, 8, 12, 16)))
                        + "}";
            }
            return escape.startsWith("\\u")
                    ? "\\x{" + escape.substring(2).replaceAll("[{}]", "") + "}"
                    : escape.replace("{Letter}", "{L}");
        }

        private String characterClass() {
            StringBuilder members = new StringBuilder();
            at++;
            while (at < pattern.length() && pattern.charAt(at) != ']') {
                char c = pattern.charAt(at);
                members.append(c == '\\' ? escape() : (c == '[' || c == '&' ? "\\" : "") + pattern.charAt(at++));
            }
            if (at++ == pattern.length()) {
                throw invalid("a character class is not closed");
            }
            return members.isEmpty() ? "[^\\s\\S]" : members.toString().equals("^") ? "[\\s\\S]" : "[" + members + "]";
        }

        private boolean take(Pattern kind) {
            boolean found = token.usePattern(kind).region(at, pattern.length()).lookingAt();
            at = found ? token.end() : at;
            return found;
        }

        private void emit(String text, boolean choice) {
            plain.append(text);
            counted.append(text).append(choice ? TICK : "");
        }

        private PatternSyntaxException invalid(String reason) {
            return new PatternSyntaxException(reason, pattern, -1);
        }
    }
}
