package io.flotilla.itests.upgrades;

import io.flotilla.log.fs.JdkFileSystem;
import io.flotilla.log.meta.MetaProperties;
import io.flotilla.testing.FixtureFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Moves {@linkplain FixtureFiles fixtures} between their zip files and the disk. */
final class FixtureFolder {
    private FixtureFolder() {}

    static void unzip(String fixture, Path folder) throws IOException {
        for (var stored : FixtureFiles.read(fixture).entrySet()) {
            Path file = folder.resolve(stored.getKey());
            Files.createDirectories(file.getParent());
            Files.write(file, stored.getValue());
        }
    }

    /** Returns the format version with which a log directory is stamped. */
    static int formatVersion(Path data) throws IOException {
        return MetaProperties.read(new JdkFileSystem(), data).orElseThrow().formatVersion();
    }

    /** Returns every file under a folder, by its relative name. */
    static Map<String, byte[]> contents(Path folder) throws IOException {
        Map<String, byte[]> contents = new TreeMap<>();
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                contents.put(folder.relativize(file).toString(), Files.readAllBytes(file));
            }
        }
        return contents;
    }
}
