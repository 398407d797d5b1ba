package io.flotilla.broker.objectstore.backup;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Orders the saves of one thing. It is the last part of their keys, so a deposed leader's late save never replaces its successor's.
 *
 * @param term of the leader that saves
 * @param position how far its log is committed
 * @param startedMs when the leader's broker started, or 0. Terms and positions repeat after a restore, and this keeps the keys apart.
 *     A {@link FolderWriter} adds the number of its saves.
 */
public record Revision(int term, long position, long startedMs) {
    /** For what is saved only once. */
    public static final Revision ONLY = new Revision(0, 0);

    private static final Pattern FORM = Pattern.compile("([01]\\d{9})-00(\\d{18})(?:-(\\d{1,18}))?");

    public Revision(int term, long position) {
        this(term, position, 0);
    }

    /** Reads the last part of a key; empty if that is no revision, or a superseded one. */
    public static Optional<Revision> ofKey(String key) {
        Matcher parts = FORM.matcher(key.substring(key.lastIndexOf('/') + 1));
        return parts.matches()
                ? Optional.of(new Revision(
                        Integer.parseInt(parts.group(1)),
                        Long.parseLong(parts.group(2)),
                        parts.group(3) == null ? 0 : Long.parseLong(parts.group(3))))
                : Optional.empty();
    }

    /** How the revisions of a term begin. */
    static String termPrefix(int term) {
        return String.format(Locale.ROOT, "%010d-", term);
    }

    /** Sorts before the revisions of this term that are so many positions further. */
    Revision plus(long positions) {
        return new Revision(term, position + positions);
    }

    /** Sorts as the revisions do. */
    @Override
    public String toString() {
        return String.format(Locale.ROOT, "%010d-%020d", term, position) + (startedMs > 0 ? "-" + startedMs : "");
    }
}
