package io.flotilla.broker.fitness;

import io.flotilla.log.dir.DirectoryView;
import org.jspecify.annotations.Nullable;

/**
 * One cause of a broker's unfitness.
 *
 * @param directory the absolute path of the affected log directory; null if the whole broker is affected
 * @param detail for operators, without a full stop
 * @param recovering the problem has ended, but too recently: the broker keeps its leaderships and gets no others
 */
public record Problem(Reason reason, @Nullable String directory, String detail, boolean recovering) {
    /** A current problem of the whole broker. */
    public static Problem of(Reason reason, String detail) {
        return new Problem(reason, null, detail, false);
    }

    /** A current problem of one log directory; {@code predicate} completes a sentence about it. */
    public static Problem of(Reason reason, DirectoryView directory, String predicate) {
        return new Problem(reason, pathOf(directory), "log directory " + directory.path() + " " + predicate, false);
    }

    static String pathOf(DirectoryView directory) {
        return directory.path().toAbsolutePath().toString();
    }
}
