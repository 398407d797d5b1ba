package io.flotilla.wire.message;

/**
 * Names the transactional id and the group that {@code mirror return} uses at a link's source. Before the command writes, it commits
 * the offsets that it will reach to this group, so the link can tell its records from those of other producers.
 */
public final class ReturnProgress {
    private static final String PREFIX = "flotilla-return-";

    private ReturnProgress() {}

    public static String id(String link) {
        return PREFIX + link;
    }

    public static boolean isKeptIn(String group) {
        return group.startsWith(PREFIX);
    }
}
