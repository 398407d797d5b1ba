package io.flotilla.log.meta;

import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.fs.ShortageException;
import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.model.LogId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;

/**
 * Which partition a directory holds: the file {@code partition.metadata}, in Kafka's format of version 0 with two lines more,
 * because a directory's name can be cut short and the file's content cannot.
 */
public final class PartitionMetadata {
    /** Name of the file. */
    public static final String FILE = "partition.metadata";

    private PartitionMetadata() {}

    /**
     * Reads the file of a partition's directory.
     *
     * @throws IOException when it is absent or not understood
     */
    public static LogId read(FileSystem files, Path directory) throws IOException {
        Path file = directory.resolve(FILE);
        try {
            return parse(SmallFiles.readText(files, file));
        } catch (IllegalArgumentException e) {
            throw new IOException(file + ": " + e.getMessage(), e);
        }
    }

    /** Whose log a directory holds, or null where the file is missing or damaged. */
    public static LogId find(FileSystem files, Path directory) throws IOException {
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
        SmallFiles.replace(files, directory.resolve(FILE), content(id));
    }

    private static LogId parse(String text) {
        Map<String, String> values = PropertyLines.parse(text, ":");
        return new LogId(
                PropertyLines.required(values, "topic"),
                Ids.parse(PropertyLines.required(values, "topic_id")),
                Integer.parseInt(PropertyLines.required(values, "partition")));
    }

    /** Writes the file of a new directory; its name is not synced. */
    public static void write(FileSystem files, Path directory, LogId id) throws IOException {
        SmallFiles.write(files, directory.resolve(FILE), content(id));
    }

    /** What stands in the file of a log. */
    public static ByteBuffer content(LogId id) {
        String text = "version: 0\ntopic_id: " + Ids.format(id.topicId()) + "\ntopic: " + id.topic() + "\npartition: "
                + id.partition() + "\n";
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    }
}
