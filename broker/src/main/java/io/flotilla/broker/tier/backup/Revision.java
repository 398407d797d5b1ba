package io.flotilla.broker.tier.backup;

import java.util.Locale;

/**
 * Orders the saves of one thing. It is the last part of their keys, so a deposed leader's late save never replaces its successor's.
 *
 * @param term of the leader that saves
 * @param position how far its log is committed
 */
public record Revision(int term, long position) {
    /** For what is saved only once. */
    public static final Revision ONLY = new Revision(0, 0);

    /** Sorts as the revisions do. */
    @Override
    public String toString() {
        return String.format(Locale.ROOT, "%010d-%020d", term, position);
    }

    /** Whether the revision of this name has a later position, in whichever term. */
    boolean isBehind(String name) {
        return name.matches("\\d{10}-00\\d{18}") && Long.parseLong(name.substring(name.indexOf('-') + 1)) > position;
    }
}
