package io.flotilla.itests.soak;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/**
 * Counts a broker's descriptors, except those that its logs cache. That cache has its own limit, and swings by more
 * than a slow leak adds: one pass over a partition opens all its segments until retention deletes them.
 */
final class OpenFiles {
    private OpenFiles() {}

    /** @param process the broker's directory in {@code /proc} */
    static int uncached(Path process) throws IOException {
        Map<String, Integer> descriptors = new HashMap<>();
        try (DirectoryStream<Path> links = Files.newDirectoryStream(process.resolve("fd"))) {
            for (Path link : links) {
                try {
                    descriptors.merge(Files.readSymbolicLink(link).toString(), 1, Integer::sum);
                } catch (NoSuchFileException expected) {
                    // The broker closed it after the listing.
                }
            }
        }
        return descriptors.entrySet().stream()
                .mapToInt(file -> Math.max(0, file.getValue() - maxCached(file.getKey())))
                .sum();
    }

    /** Linux appends " (deleted)" to the name of a deleted file, so all its descriptors count. */
    private static int maxCached(String file) {
        // A segment has one descriptor for appends and one for reads.
        return file.endsWith(".log") ? 2 : file.endsWith(".index") ? 1 : 0;
    }
}
