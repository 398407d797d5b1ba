package io.flotilla.check.live;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a record's value says about the record.
 *
 * @param sequence its place among the partition's records that readers must get, from 0
 * @param transaction its transaction's number, from 1; 0 for none
 * @param doomed whether the writer aborts that transaction on purpose
 */
public record Stamp(long sequence, long transaction, boolean doomed) {
    /** The length of every value. */
    public static final int BYTES = 200;

    private static final Pattern FORMAT =
            Pattern.compile("record (\\d{1,18}) transaction (\\d{1,18}) (keep|abort) \\.+");

    /** Returns the value, which is ASCII. */
    public String text() {
        String words = "record " + sequence + " transaction " + transaction + (doomed ? " abort " : " keep ");
        return words + ".".repeat(BYTES - words.length());
    }

    /** Returns nothing for a value that {@link #text} cannot have written. */
    static Optional<Stamp> parse(String text) {
        Matcher parts = FORMAT.matcher(text);
        return text.length() == BYTES && parts.matches()
                ? Optional.of(new Stamp(
                        Long.parseLong(parts.group(1)),
                        Long.parseLong(parts.group(2)),
                        parts.group(3).equals("abort")))
                : Optional.empty();
    }
}
