package io.flotilla.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/** Files that one release wrote and all later ones must read. Each set is a zip file among its module's test resources. */
public final class FixtureFiles {
    private static final Path FIXTURES = Path.of("src", "test", "resources", "fixtures");

    private FixtureFiles() {}

    /**
     * Returns the files of a format version, by name. With {@code -Dflotilla.fixture=format-VERSION}, the writer replaces them first. Never
     * set that once the version is released.
     */
    public static Map<String, byte[]> of(int formatVersion, String subject, Callable<Map<String, byte[]>> writer)
            throws Exception {
        String format = "format-" + formatVersion;
        if (format.equals(System.getProperty("flotilla.fixture"))) {
            write(format + "-" + subject, writer.call());
        }
        return read(format + "-" + subject);
    }

    public static Map<String, byte[]> read(String fixture) throws IOException {
        Map<String, byte[]> files = new TreeMap<>();
        try (ZipInputStream in = new ZipInputStream(Files.newInputStream(FIXTURES.resolve(fixture + ".zip")))) {
            for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
                files.put(entry.getName(), in.readAllBytes());
            }
        }
        return files;
    }

    public static void write(String fixture, Map<String, byte[]> files) throws IOException {
        Path zip = Files.createDirectories(FIXTURES).resolve(fixture + ".zip");
        try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(zip))) {
            for (Map.Entry<String, byte[]> file : new TreeMap<>(files).entrySet()) {
                out.putNextEntry(new ZipEntry(file.getKey()));
                out.write(file.getValue());
            }
        }
    }
}
