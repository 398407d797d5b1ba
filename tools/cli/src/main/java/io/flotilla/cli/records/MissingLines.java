package io.flotilla.cli.records;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.StringJoiner;
import org.jspecify.annotations.NullMarked;

/** Says which lines a failed {@code produce} has not written. It has written all others, or skipped them as blank. */
@NullMarked
final class MissingLines {
    /** With keys, the lines of one partition are scattered over the input, and their list can be long. */
    private static final int MAX_PRINTED_CHARS = 1_000;

    private static final String IN_DOUBT = "sent without an answer, so possibly written: lines ";

    private MissingLines() {}

    /** For a producer of which only this is known: it has written all lines up to {@code settled}, and none after {@code taken}. */
    static String describe(long settled, long taken) {
        String doubt = settled < taken ? IN_DOUBT + (settled + 1) + "-" + taken + "\n" : "";
        return doubt + "not written: lines " + (taken + 1) + " to the end" + advice(settled + 1, settled < taken);
    }

    /** Returns a further line that says how to continue; nothing if the same command does. */
    static String advice(long firstMissing, boolean mayRepeat) {
        return firstMissing == 1 && !mayRepeat
                ? ""
                : "\nto continue, pipe the same input through `tail -n +" + firstMissing + "`"
                        + (mayRepeat ? "; that may write some lines twice" : "");
    }

    /**
     * @param unwritten line numbers, ascending
     * @param inDoubt likewise
     * @param taken the last line that was handled; no later one was written
     */
    static String describe(long[] unwritten, long[] inDoubt, long taken) {
        int count = unwritten.length;
        long rest = taken + 1;
        while (count > 0 && unwritten[count - 1] == rest - 1) {
            count--;
            rest--;
        }
        String text = "not written: lines " + ranges(unwritten, count).add(rest + " to the end");
        if (inDoubt.length > 0) {
            text = IN_DOUBT + ranges(inDoubt, inDoubt.length) + "\n" + text;
        }
        if (text.length() <= MAX_PRINTED_CHARS) {
            return text;
        }
        long first = Math.min(count == 0 ? rest : unwritten[0], inDoubt.length == 0 ? rest : inDoubt[0]);
        try {
            Path file = Files.writeString(Files.createTempFile("flotilla-missing-lines-", ".txt"), text + "\n");
            return "the first line that may be missing is " + first + "; " + file + " lists all of them";
        } catch (IOException e) {
            return text;
        }
    }

    private static StringJoiner ranges(long[] numbers, int count) {
        StringJoiner ranges = new StringJoiner(", ");
        int start = 0;
        for (int i = 0; i < count; i++) {
            if (i + 1 == count || numbers[i + 1] != numbers[i] + 1) {
                ranges.add(start == i ? Long.toString(numbers[i]) : numbers[start] + "-" + numbers[i]);
                start = i + 1;
            }
        }
        return ranges;
    }
}
