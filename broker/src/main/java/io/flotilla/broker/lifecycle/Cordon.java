package io.flotilla.broker.lifecycle;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The log directories that get no new replicas (KIP-1066). Immutable.
 *
 * @param entries of {@code cordoned.log.dirs}: paths, or {@code *} for all
 */
@NullMarked
public record Cordon(List<String> entries) {
    public static final Cordon NONE = new Cordon(List.of());

    private static final String ALL = "*";

    public boolean covers(Path directory) {
        return entries.stream().anyMatch(entry -> names(entry, directory));
    }

    /** Returns the entries that name none of these directories. */
    public List<String> unknown(Collection<Path> directories) {
        return entries.stream()
                .filter(entry -> directories.stream().noneMatch(directory -> names(entry, directory)))
                .toList();
    }

    private static boolean names(String entry, Path directory) {
        try {
            return entry.equals(ALL)
                    || Path.of(entry)
                            .toAbsolutePath()
                            .normalize()
                            .equals(directory.toAbsolutePath().normalize());
        } catch (InvalidPathException e) {
            return false;
        }
    }
}
