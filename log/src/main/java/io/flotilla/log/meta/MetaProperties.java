package io.flotilla.log.meta;

import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.model.LogDirectoryException;
import io.flotilla.wire.format.FormatGate;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * Whose directory this is: the file {@code meta.properties} in a log directory, in Kafka's format of version 1.
 *
 * @param clusterId the cluster, as Kafka clients are told it; null, and absent in the file, until the broker has joined one
 * @param nodeId the broker
 * @param directoryId the directory itself, chosen when it was first used
 * @param formatVersion the newest format that files in the directory may have; 1 or more
 * @param foundingId identifies the cluster until its id is known; later it tells apart clusters with the same configured id, and is null in others
 */
public record MetaProperties(String clusterId, int nodeId, UUID directoryId, int formatVersion, String foundingId) {
    /** Name of the file. */
    public static final String FILE = "meta.properties";

    /**
     * The first release knows no format versions. It stops only at a {@code version=} other than 1, and prints the value. Kafka's
     * tools need version 1, take the last value, and also accept a colon.
     */
    private static final String VERSION_LINES = """
            version=%d (Flotilla's format version; older releases cannot open this directory)
            # For Kafka's tools:
            version:1
            """;

    public MetaProperties(String clusterId, int nodeId, UUID directoryId, int formatVersion) {
        this(clusterId, nodeId, directoryId, formatVersion, null);
    }

    /** The identity of a new directory, which starts at the floor. */
    public MetaProperties(String clusterId, int nodeId, UUID directoryId) {
        this(clusterId, nodeId, directoryId, FormatGate.FLOOR);
    }

    /**
     * Reads a directory's file; the directory need not be opened for that.
     *
     * @return empty when there is none
     * @throws IOException also when the file is not understood
     */
    public static Optional<MetaProperties> read(FileSystem files, Path directory) throws IOException {
        Path file = directory.resolve(FILE);
        if (!files.exists(file)) {
            return Optional.empty();
        }
        Map<String, String> values = PropertyLines.parse(SmallFiles.readText(files, file), "=");
        try {
            String version = PropertyLines.required(values, "version").split(" ", 2)[0];
            if (!version.matches("[1-9][0-9]{0,3}")) {
                throw new LogDirectoryException(file + ": version must be a number from 1, is " + version);
            }
            return Optional.of(new MetaProperties(
                    optionalId(values, "cluster.id"),
                    Integer.parseInt(PropertyLines.required(values, "node.id")),
                    Ids.parse(PropertyLines.required(values, "directory.id")),
                    Integer.parseInt(version),
                    optionalId(values, "founding.id")));
        } catch (IllegalArgumentException e) {
            throw new LogDirectoryException(file + ": " + e.getMessage());
        }
    }

    /** A corrupt id would make the broker report that its own cluster has split. */
    private static String optionalId(Map<String, String> values, String name) {
        String id = values.get(name);
        if (id != null && id.chars().anyMatch(Character::isISOControl)) {
            throw new IllegalArgumentException(name + " is corrupt. Copy that line from another broker's " + FILE);
        }
        return id;
    }

    /** Writes the file durably. */
    public void write(FileSystem files, Path directory) throws IOException {
        String text = VERSION_LINES.formatted(formatVersion)
                + "node.id=%d\ndirectory.id=%s\n".formatted(nodeId, Ids.format(directoryId))
                + (clusterId == null ? "" : "cluster.id=" + clusterId + "\n")
                + (foundingId == null ? "" : "founding.id=" + foundingId + "\n");
        SmallFiles.replace(files, directory.resolve(FILE), text);
    }
}
