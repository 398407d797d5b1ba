package io.flotilla.log.meta;

import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.model.GroupId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * How far a broker's scrub has come: the text file {@code .scrub}. It is only a hint, and without it the scrub starts a new pass.
 *
 * @param lastPassMs when the last pass finished, in epoch milliseconds; 0 if none has
 * @param group the partition that the scrub is reading; null between passes
 * @param index the next entry to read there
 */
@NullMarked
public record ScrubPosition(long lastPassMs, @Nullable GroupId group, long index) {
    public static final ScrubPosition NONE = new ScrubPosition(0, null, 0);

    private static final String FILE = ".scrub";

    /**
     * Reads the file, or returns {@link #NONE} if there is none.
     *
     * @throws IOException also when it is corrupt
     */
    public static ScrubPosition read(FileSystem files, Path directory) throws IOException {
        Path file = directory.resolve(FILE);
        if (!files.exists(file)) {
            return NONE;
        }
        String[] words = SmallFiles.readText(files, file).strip().split(" ", -1);
        try {
            long lastPassMs = Long.parseLong(words[0]);
            if (words.length < 4) {
                return new ScrubPosition(lastPassMs, null, 0);
            }
            GroupId group = new GroupId(UUID.fromString(words[1]), Integer.parseInt(words[2]));
            return new ScrubPosition(lastPassMs, group, Long.parseLong(words[3]));
        } catch (IllegalArgumentException e) {
            throw new IOException(file + " is corrupt", e);
        }
    }

    /** Writes the file durably. */
    public void write(FileSystem files, Path directory) throws IOException {
        String place = group == null ? "" : " " + group.topicId() + " " + group.partition() + " " + index;
        SmallFiles.replace(files, directory.resolve(FILE), lastPassMs + place + "\n");
    }
}
