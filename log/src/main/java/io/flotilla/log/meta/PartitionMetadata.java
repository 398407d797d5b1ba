package io.flotilla.log.meta;

import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.fs.ShortageException;
import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.model.LogId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Map;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Which partition a directory holds: the file {@code partition.metadata}, in Kafka's format of version 0 with two lines more,
 * because a directory's name can be cut short and the file's content cannot.
 *
 * <p>It may also hold the configuration that the log began with. An empty log knows nothing else, so it then needs no snapshot file.
 */
@NullMarked
public final class PartitionMetadata {
    /** Name of the file. */
    public static final String FILE = "partition.metadata";

    private static final String ID_CRC = "id_crc";
    private static final String CONFIGURATION = "configuration";
    private static final String CONFIGURATION_CRC = "configuration_crc";

    private final LogId id;
    private final byte @Nullable [] configuration;

    public PartitionMetadata(LogId id, byte @Nullable [] configuration) {
        this.id = id;
        this.configuration = configuration;
    }

    public LogId id() {
        return id;
    }

    /** The group's configuration before the log's first entry, or null if the log began with a snapshot file. */
    public byte @Nullable [] configuration() {
        return configuration;
    }

    /** Whether an entry of a log directory has this file. The broker may lack access to entries that are no logs, such as {@code lost+found}. */
    public static boolean existsIn(FileSystem files, Path entry) throws IOException {
        try {
            return files.exists(entry.resolve(FILE));
        } catch (AccessDeniedException e) {
            if (entry.getFileName().toString().matches(".+-\\d+")) {
                throw e;
            }
            return false;
        }
    }

    /**
     * Reads the file of a partition's directory.
     *
     * @throws IOException when it is absent or not understood
     */
    public static PartitionMetadata read(FileSystem files, Path directory) throws IOException {
        Path file = directory.resolve(FILE);
        try {
            PartitionMetadata found = parse(SmallFiles.readText(files, file));
            // Older releases wrote this log's file without a CRC.
            if (directory.endsWith(LogId.METADATA.directoryName()) && !found.id.equals(LogId.METADATA)) {
                throw new IllegalArgumentException("it names " + found.id + " instead of the cluster metadata");
            }
            return found;
        } catch (IllegalArgumentException e) {
            throw new IOException(file + ": " + e.getMessage(), e);
        }
    }

    /** Like {@link #read}, but returns null if the file is missing or corrupt. */
    public static @Nullable PartitionMetadata find(FileSystem files, Path directory) throws IOException {
        try {
            return read(files, directory);
        } catch (ShortageException e) {
            throw e;
        } catch (IOException e) {
            return null;
        }
    }

    /** Writes the file of a directory that has lost it, durably. */
    public static void restore(FileSystem files, Path directory, LogId id) throws IOException {
        SmallFiles.replace(files, directory.resolve(FILE), new PartitionMetadata(id, null).content());
    }

    private static PartitionMetadata parse(String text) {
        Map<String, String> values = PropertyLines.parse(text, ":");
        LogId id = new LogId(
                PropertyLines.required(values, "topic"),
                Ids.parse(PropertyLines.required(values, "topic_id")),
                Integer.parseInt(PropertyLines.required(values, "partition")));
        if (values.containsKey(ID_CRC) && !checksum(id).equals(values.get(ID_CRC))) {
            throw new IllegalArgumentException("the topic and partition do not match their CRC");
        }
        if (!values.containsKey(CONFIGURATION) && !values.containsKey(CONFIGURATION_CRC)) {
            return new PartitionMetadata(id, null);
        }
        byte[] configuration = HexFormat.of().parseHex(values.getOrDefault(CONFIGURATION, ""));
        if (!checksum(configuration).equals(values.get(CONFIGURATION_CRC))) {
            throw new IllegalArgumentException("the configuration does not match its CRC");
        }
        return new PartitionMetadata(id, configuration);
    }

    /** Writes and syncs the file of a new directory; its name is not synced. */
    public void write(FileSystem files, Path directory) throws IOException {
        SmallFiles.write(files, directory.resolve(FILE), content());
    }

    /** The bytes of the file. */
    public ByteBuffer content() {
        String text = "version: 0\ntopic_id: " + Ids.format(id.topicId()) + "\ntopic: " + id.topic() + "\n";
        // The optional lines precede a required one, so that a truncated file cannot pass for one without them.
        if (configuration != null) {
            text += CONFIGURATION + ": " + HexFormat.of().formatHex(configuration) + "\n" + CONFIGURATION_CRC + ": "
                    + checksum(configuration) + "\n";
        }
        text += ID_CRC + ": " + checksum(id) + "\npartition: " + id.partition() + "\n";
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Without it, a flipped bit could make the log pass for another partition's. */
    private static String checksum(LogId id) {
        return checksum(
                (Ids.format(id.topicId()) + " " + id.topic() + " " + id.partition()).getBytes(StandardCharsets.UTF_8));
    }

    private static String checksum(byte[] bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        return HexFormat.of().toHexDigits((int) crc.getValue());
    }
}
