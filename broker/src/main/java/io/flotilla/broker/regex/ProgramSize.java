package io.flotilla.broker.regex;

/**
 * Upper bounds for the program that RE2/J compiles from a part of an expression. The constructor throws
 * {@link IllegalArgumentException} beyond the limits, so no product overflows.
 *
 * @param instructions the size, with counted repetitions written out
 * @param emptySteps how many instructions can follow each other without reading a character; the matcher recurses for each
 * @param matchesEmpty whether the part can match without reading a character
 */
record ProgramSize(int instructions, int emptySteps, boolean matchesEmpty) {
    static final int MAX_INSTRUCTIONS = 32_768;
    static final int MAX_EMPTY_STEPS = 4_096;

    static final ProgramSize NOTHING = new ProgramSize(0, 0, true);
    static final ProgramSize CHARACTER = new ProgramSize(1, 0, false);

    /** An anchor, a word boundary, an empty alternative or one end of a capturing group. */
    static final ProgramSize POSITION = new ProgramSize(1, 1, true);

    ProgramSize {
        if (instructions > MAX_INSTRUCTIONS) {
            throw new IllegalArgumentException(
                    "is too large: with its counted repetitions written out, it has more than " + MAX_INSTRUCTIONS
                            + " elements; use * or + instead");
        }
        if (emptySteps > MAX_EMPTY_STEPS) {
            throw new IllegalArgumentException(
                    "has more than " + MAX_EMPTY_STEPS + " alternatives, groups and optional parts; simplify it");
        }
    }

    ProgramSize then(ProgramSize next) {
        return new ProgramSize(
                instructions + next.instructions, emptySteps + next.emptySteps, matchesEmpty && next.matchesEmpty);
    }

    ProgramSize or(ProgramSize other) {
        return new ProgramSize(
                instructions + other.instructions + 1,
                emptySteps + other.emptySteps + 1,
                matchesEmpty || other.matchesEmpty);
    }

    /** Repeats this part; {@code max} is -1 for no upper bound. Both counts are below 10,000. */
    ProgramSize repeated(int min, int max) {
        int copies = Math.max(1, Math.max(min, max));
        int branches = max >= 0 ? Math.max(0, max - min) : min == 0 && matchesEmpty ? 2 : 1;
        // Without reading, the matcher gets from one copy into the next, and further only if a copy can be empty.
        int steps = matchesEmpty
                ? copies * emptySteps + branches
                : Math.min(copies, 2) * emptySteps + Math.min(branches, 1);
        return new ProgramSize(copies * instructions + branches, steps, matchesEmpty || min == 0);
    }
}
