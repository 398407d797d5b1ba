package io.flotilla.log.model;

/**
 * What can still be read of a damaged log.
 *
 * @param start the log's first offset
 * @param soundEnd offset after the last record before the damage; below the start where nothing before it counts
 * @param end offset after the last good record of all, also behind the damage
 */
public record Remains(long start, long soundEnd, long end) {
    /** Where nothing tells what stands before the damage. */
    public static Remains withoutBeginning(long end) {
        return new Remains(0, -1, end);
    }
}
