package io.flotilla.broker.regex;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Measures an expression in one pass, before RE2/J compiles it. It splits valid syntax exactly as RE2/J does, and leaves invalid syntax
 * for RE2/J to report. Used once.
 */
final class RegexScanner {
    /** Every thread of the matcher has a slot for each capturing group. */
    private static final long MAX_GROUPS_TIMES_INSTRUCTIONS = 4_000_000;

    /** The parser visits each character of a range that ignores case, and each entry of a Unicode class. */
    private static final int MAX_CLASS_ENTRIES = 500_000;

    private static final int UNICODE_CLASS_ENTRIES = 5_000;

    /** RE2/J folds the case of these characters, and takes a range that covers them all in one step. */
    private static final int MIN_FOLDED = 0x41;

    private static final int MAX_FOLDED = 0x1044f;

    /** RE2/J's tables lack these old Cyrillic letters, and its search for their other cases never ends. */
    private static final int MIN_UNFOLDABLE = 0x1c80;

    private static final int MAX_UNFOLDABLE = 0x1c88;

    private static final int NO_CHARACTER = -1;
    private static final String COUNT = "(0|[1-9][0-9]{0,3})";
    private static final Pattern REPETITION = Pattern.compile("(?:[*+?]|\\{" + COUNT + "(," + COUNT + "?)?})\\??");
    private static final Pattern FLAGS = Pattern.compile("\\(\\?([imsU]*)(?:-([imsU]*))?([:)])");
    private static final Pattern CAPTURE = Pattern.compile("\\((?:\\?P?<\\w*>)?");
    private static final Pattern POSITION = Pattern.compile("[$^]|\\\\[AbBz]");
    private static final Pattern QUOTED = Pattern.compile("(?s)\\\\Q(.*?)(?:\\\\E|\\z)");
    private static final Pattern UNICODE_CLASS = Pattern.compile("\\\\[pP](?:\\{\\^?\\w*}|\\w)");
    private static final Pattern PERL_CLASS = Pattern.compile("\\\\[dDsSwW]");
    private static final Pattern POSIX_CLASS = Pattern.compile("\\[:\\^?[a-z]+:]");
    private static final Pattern CODE =
            Pattern.compile("\\\\(?:x\\{0*(\\p{XDigit}{1,6})}|x(\\p{XDigit}{2})|([0-7]{1,3})|([afnrtv]))");

    private final String regex;
    private final Matcher token;
    private final Deque<Group> outer = new ArrayDeque<>();
    private Group group = new Group(false, false);
    private int position;
    private int captures;
    private int classEntries;

    /** A group whose end has not been read yet. */
    private static final class Group {
        final boolean captures;
        boolean ignoresCase;

        @Nullable
        ProgramSize earlierAlternatives;

        ProgramSize beforeLast = ProgramSize.NOTHING;

        /** What a repetition applies to. */
        ProgramSize last = ProgramSize.NOTHING;

        Group(boolean captures, boolean ignoresCase) {
            this.captures = captures;
            this.ignoresCase = ignoresCase;
        }

        void add(ProgramSize part) {
            beforeLast = beforeLast.then(last);
            last = part;
        }

        /** Ends an alternative, and returns the size of all so far. */
        ProgramSize endAlternative() {
            ProgramSize current = last.instructions() == 0 ? ProgramSize.POSITION : beforeLast.then(last);
            earlierAlternatives = earlierAlternatives == null ? current : earlierAlternatives.or(current);
            beforeLast = ProgramSize.NOTHING;
            last = ProgramSize.NOTHING;
            return earlierAlternatives;
        }
    }

    private RegexScanner(String regex) {
        this.regex = regex;
        this.token = REPETITION.matcher(regex);
    }

    /**
     * Returns the size of an expression.
     *
     * @throws IllegalArgumentException if compiling or matching it would cost too much
     */
    static ProgramSize measure(String regex) {
        RegexScanner scanner = new RegexScanner(regex);
        while (scanner.position < regex.length()) {
            scanner.readToken();
        }
        ProgramSize size = scanner.group.endAlternative();
        if ((long) scanner.captures * size.instructions() > MAX_GROUPS_TIMES_INSTRUCTIONS) {
            throw new IllegalArgumentException(
                    "has too many capturing groups for its size; write (?:...) instead of (...)");
        }
        return size;
    }

    private void readToken() {
        if (take(REPETITION)) {
            repeatLast();
        } else if (take(FLAGS)) {
            readFlags();
        } else if (take(CAPTURE)) {
            captures++;
            open(new Group(true, group.ignoresCase));
        } else if (!outer.isEmpty() && take(")")) {
            close();
        } else if (take("|")) {
            group.endAlternative();
        } else if (take(POSITION)) {
            group.add(ProgramSize.POSITION);
        } else if (take(QUOTED)) {
            token.group(1).codePoints().forEach(this::addCharacter);
        } else if (take("[")) {
            readClass();
        } else {
            addCharacter(takeNamedClass() ? NO_CHARACTER : readCharacter());
        }
    }

    private void repeatLast() {
        char operator = regex.charAt(token.start());
        if (operator == '{') {
            int min = Integer.parseInt(token.group(1));
            int max = token.group(2) == null ? min : token.group(3) == null ? -1 : Integer.parseInt(token.group(3));
            group.last = group.last.repeated(min, max);
        } else {
            group.last = group.last.repeated(operator == '+' ? 1 : 0, operator == '?' ? 1 : -1);
        }
    }

    /** Flags without a group add no part, so a repetition after them applies to the part before them. */
    private void readFlags() {
        boolean cleared = token.group(2) != null && token.group(2).contains("i");
        boolean ignoresCase = !cleared && (group.ignoresCase || token.group(1).contains("i"));
        if (token.group(3).equals(":")) {
            open(new Group(false, ignoresCase));
        } else {
            group.ignoresCase = ignoresCase;
        }
    }

    private void open(Group inner) {
        if (outer.size() >= ProgramSize.MAX_EMPTY_STEPS) {
            throw new IllegalArgumentException("is nested too deeply");
        }
        outer.push(group);
        group = inner;
    }

    private void close() {
        ProgramSize body = group.endAlternative();
        ProgramSize whole = group.captures ? ProgramSize.POSITION.then(body).then(ProgramSize.POSITION) : body;
        group = outer.pop();
        group.add(whole);
    }

    /** Reads what follows the opening bracket. A closing bracket that comes first is a member. */
    private void readClass() {
        take("^");
        do {
            if (!take(POSIX_CLASS) && !takeNamedClass()) {
                int low = readCharacter();
                checkCases(low, !regex.startsWith("-]", position) && take("-") ? readCharacter() : low);
            }
        } while (position < regex.length() && !take("]"));
        group.add(ProgramSize.CHARACTER);
    }

    private boolean takeNamedClass() {
        if (take(UNICODE_CLASS)) {
            countClassEntries(UNICODE_CLASS_ENTRIES);
            return true;
        }
        return take(PERL_CLASS);
    }

    /** Reads a character or its escape, and returns the code point. */
    private int readCharacter() {
        if (take(CODE)) {
            String hex = token.group(1) != null ? token.group(1) : token.group(2);
            if (hex != null) {
                return Integer.parseInt(hex, 16);
            }
            return token.group(3) != null
                    ? Integer.parseInt(token.group(3), 8)
                    : "\007\f\n\r\t\013".charAt("afnrtv".indexOf(token.group(4)));
        }
        take("\\");
        if (position == regex.length()) {
            return NO_CHARACTER;
        }
        int character = regex.codePointAt(position);
        position += Character.charCount(character);
        return character;
    }

    private void addCharacter(int character) {
        checkCases(character, character);
        group.add(ProgramSize.CHARACTER);
    }

    private void checkCases(int low, int high) {
        if (!group.ignoresCase || (low <= MIN_FOLDED && high >= MAX_FOLDED)) {
            return;
        }
        if (low <= MAX_UNFOLDABLE && high >= MIN_UNFOLDABLE) {
            throw new IllegalArgumentException(
                    "cannot ignore the case of U+1C80 to U+1C88; leave them out, or remove (?i)");
        }
        countClassEntries(Math.max(0, Math.min(high, MAX_FOLDED) - low));
    }

    private void countClassEntries(int entries) {
        classEntries += entries;
        if (classEntries > MAX_CLASS_ENTRIES) {
            throw new IllegalArgumentException(
                    "has too many Unicode classes or wide ranges that ignore case; simplify it");
        }
    }

    private boolean take(Pattern kind) {
        boolean found = token.usePattern(kind).region(position, regex.length()).lookingAt();
        position = found ? token.end() : position;
        return found;
    }

    private boolean take(String text) {
        boolean found = regex.startsWith(text, position);
        position += found ? text.length() : 0;
        return found;
    }
}
