package io.flotilla.log.dir;

import io.flotilla.log.fs.Checksum;
import io.flotilla.log.fs.FileHandle;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.meta.HardStateJournal;
import io.flotilla.log.meta.LastStop;
import io.flotilla.log.model.LogId;
import io.flotilla.log.segment.SegmentFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * What a clean stop records about the files whose ends nothing else vouches for: the vote journal's CRC, and the end of each log that has
 * entries beyond its commit mark. Without it, a file that lost whole frames or batches would look intact. Blocking.
 *
 * <p>The text has one line of {@code NAME VALUE} each, after a line with their CRC. {@link LastStop#MARK} is the last line.
 */
@NullMarked
final class StopSeal {
    private final FileSystem files;
    private final Path directory;
    private final Map<String, String> values = new HashMap<>();

    /** Parses a seal. An empty or corrupt text vouches for nothing. */
    StopSeal(FileSystem files, Path directory, String text) {
        this.files = files;
        this.directory = directory;
        String lines = text.substring(text.indexOf('\n') + 1);
        if (text.equals(withChecksum(lines))) {
            lines.lines()
                    .map(line -> line.split(" ", 2))
                    .filter(words -> words.length == 2)
                    .forEach(words -> values.put(words[0], words[1]));
        }
    }

    /** Returns the text that seals a directory's vote journal and these logs. All must be closed. */
    static String of(FileSystem files, Path directory, List<LogId> logs) throws IOException {
        StringBuilder lines = new StringBuilder(HardStateJournal.FILE + " " + votes(files, directory) + "\n");
        for (LogId log : logs) {
            lines.append(log.directoryName() + " " + end(files, directory, log) + "\n");
        }
        return withChecksum(lines + LastStop.MARK + "\n");
    }

    /** Whether the vote journal, which must exist, differs from the sealed one. */
    boolean contradictsVotes() throws IOException {
        String sealed = values.get(HardStateJournal.FILE);
        return sealed != null && !sealed.equals(votes(files, directory));
    }

    /** Whether the vote journal, which must exist, is the sealed one. */
    boolean confirmsVotes() throws IOException {
        return votes(files, directory).equals(values.get(HardStateJournal.FILE));
    }

    /** Whether a log ends elsewhere than it did at the stop. */
    boolean contradicts(LogId log) throws IOException {
        String sealed = values.get(log.directoryName());
        return sealed != null && !sealed.equals(end(files, directory, log));
    }

    private static String votes(FileSystem files, Path directory) throws IOException {
        return checksum(SmallFiles.read(files, directory.resolve(HardStateJournal.FILE)));
    }

    /** The newest segment's base offset and size. */
    private static String end(FileSystem files, Path directory, LogId id) throws IOException {
        Path log = directory.resolve(id.directoryName());
        List<Long> segments = SegmentFiles.numbers(files, log, SegmentFiles.LOG);
        if (segments.isEmpty()) {
            return "none";
        }
        long newest = segments.getLast();
        try (FileHandle file = files.open(SegmentFiles.log(log, newest), FileSystem.Access.READ)) {
            return newest + ":" + file.size();
        }
    }

    static String withChecksum(String lines) {
        return checksum(lines.getBytes(StandardCharsets.UTF_8)) + "\n" + lines;
    }

    private static String checksum(byte[] bytes) {
        return HexFormat.of().toHexDigits(Checksum.of(ByteBuffer.wrap(bytes)));
    }
}
