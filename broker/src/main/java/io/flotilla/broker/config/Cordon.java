package io.flotilla.broker.config;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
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
                .filter(entry -> !entry.equals(ALL))
                .filter(entry -> directories.stream().noneMatch(directory -> names(entry, directory)))
                .toList();
    }

    /**
     * Says why this cordon cannot be set for a broker with these directories, in words that follow the setting's name.
     *
     * @param tolerated entries that need not name a directory
     */
    public Optional<String> problem(Collection<Path> directories, Collection<String> tolerated) {
        if (entries.contains(ALL) && entries.size() > 1) {
            return Optional.of("cannot name directories beside *, which means all");
        }
        return unknown(directories).stream()
                .filter(entry -> !tolerated.contains(entry))
                .findFirst()
                .map(entry -> "names %s, which is none of the log directories %s".formatted(entry, directories));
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
