package io.flotilla.itests.libraries;

import io.flotilla.itests.harness.Distribution;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Stream;

/** A jar file, as the oldest supported Java sees it. */
record Jar(Path path) {
    static List<Jar> ofDistribution() throws IOException {
        try (Stream<Path> files = Files.list(Distribution.directory().resolve("lib"))) {
            return files.sorted().map(Jar::new).toList();
        }
    }

    String name() {
        return path.getFileName().toString();
    }

    List<String> entryNames() throws IOException {
        try (JarFile jar = open()) {
            return jar.versionedStream().map(JarEntry::getName).toList();
        }
    }

    /** Returns the contents of the files with the wanted names. */
    Map<String, byte[]> read(Predicate<String> wanted) throws IOException {
        Map<String, byte[]> files = new TreeMap<>();
        try (JarFile jar = open()) {
            for (JarEntry entry : jar.versionedStream().toList()) {
                if (!entry.isDirectory() && wanted.test(entry.getName())) {
                    files.put(entry.getName(), jar.getInputStream(entry).readAllBytes());
                }
            }
        }
        return files;
    }

    private JarFile open() throws IOException {
        return new JarFile(path.toFile(), false, JarFile.OPEN_READ, Runtime.Version.parse("25"));
    }
}
