package io.flotilla.log.counter;

import java.util.UUID;

/**
 * A value that a log directory's counter has durably reached.
 *
 * @param directory the id in {@code meta.properties}
 * @param run the random id of the process that counted to it. A restored copy can reach the same count, but only in another run
 */
public record DirectoryStamp(UUID directory, long run, long count) {}
