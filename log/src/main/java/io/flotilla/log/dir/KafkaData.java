package io.flotilla.log.dir;

import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.meta.HardStateJournal;
import io.flotilla.log.model.LogDirectoryException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Recognizes a log directory of Apache Kafka by files that only Kafka writes. It only reads, and it blocks. */
@NullMarked
public final class KafkaData {
    /** No hidden files: they outlast the {@code rm -r DIR/*} that frees a volume for this broker. */
    private static final List<String> IN_LOG_DIRECTORY = List.of(
            "bootstrap.checkpoint",
            "recovery-point-offset-checkpoint",
            "replication-offset-checkpoint",
            "log-start-offset-checkpoint",
            "cleaner-offset-checkpoint");

    private static final List<String> IN_PARTITION =
            List.of("leader-epoch-checkpoint", "quorum-state", "00000000000000000000-0000000000.checkpoint");

    private KafkaData() {}

    /**
     * Refuses a directory that Kafka has formatted or used. Kafka's files have the names of ours, so recovery would truncate them.
     *
     * @throws LogDirectoryException if the directory is Kafka's
     */
    public static void refuse(FileSystem files, Path directory) throws LogDirectoryException {
        Optional<String> evidence;
        try {
            evidence = findKafkaFile(files, directory);
        } catch (IOException unreadable) {
            // Opening the directory fails too, and reports it.
            return;
        }
        if (evidence.isPresent()) {
            throw new LogDirectoryException(
                    "Log directory " + directory + " holds data of Apache Kafka (" + evidence.get()
                            + "), which Flotilla cannot use and has not changed. Set log.dirs to an empty directory, and copy the"
                            + " topics with a client such as MirrorMaker");
        }
    }

    private static Optional<String> findKafkaFile(FileSystem files, Path directory) throws IOException {
        if (!files.exists(directory) || files.exists(directory.resolve(HardStateJournal.FILE))) {
            return Optional.empty();
        }
        for (String name : files.list(directory)) {
            if (IN_LOG_DIRECTORY.contains(name)) {
                return Optional.of(name);
            }
            if (name.matches(".+-\\d+")) {
                for (String inner : IN_PARTITION) {
                    if (files.exists(directory.resolve(name).resolve(inner))) {
                        return Optional.of(name + "/" + inner);
                    }
                }
            }
        }
        return Optional.empty();
    }
}
