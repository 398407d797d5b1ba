package io.flotilla.log.segment;

import io.flotilla.log.fs.FileHandle;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.fs.SmallFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps bytes that are about to be replaced, because they are damaged, in a file beside their segment, for whoever wants to
 * know what happened: {@code SEGMENT.log.POSITION.quarantine}. Never read by the log itself. Blocking.
 */
public final class Quarantine {
    /** Suffix of the files. */
    public static final String SUFFIX = ".quarantine";

    /** Files kept per partition; what is damaged after that is replaced without a copy. */
    static final int MOST_FILES = 32;

    private static final Logger LOG = LoggerFactory.getLogger(Quarantine.class);
    private static final int PIECE_BYTES = 1 << 20;

    private final FileSystem files;
    private final Path directory;

    public Quarantine(FileSystem files, Path directory) {
        this.files = files;
        this.directory = directory;
    }

    /** Copies a part of a segment's file, as far as it is there, durably. What was kept of that place before stays. */
    public void keep(long segment, long from, long to) throws IOException {
        Path log = SegmentFiles.log(directory, segment);
        Path copy = name(log, from, 1);
        if (files.exists(log) && !files.exists(copy) && hasRoom(log)) {
            copy(log, from, to, copy);
        }
    }

    /** Copies what a segment's file has from a position on, durably, however much is kept already: nobody else may have it. */
    public void keepRest(long segment, long from) throws IOException {
        Path log = SegmentFiles.log(directory, segment);
        if (files.exists(log)) {
            copy(log, from, Long.MAX_VALUE, freeName(log, from));
        }
    }

    private static Path name(Path log, long from, int number) {
        return log.resolveSibling(log.getFileName() + "." + from + (number == 1 ? "" : "." + number) + SUFFIX);
    }

    private Path freeName(Path log, long from) throws IOException {
        int number = 1;
        while (files.exists(name(log, from, number))) {
            number++;
        }
        return name(log, from, number);
    }

    private void copy(Path log, long from, long to, Path copy) throws IOException {
        Path temporary = copy.resolveSibling(copy.getFileName() + SmallFiles.TEMPORARY);
        try (FileHandle source = files.open(log, FileSystem.Access.READ);
                FileHandle target = files.open(temporary, FileSystem.Access.WRITE)) {
            target.truncate(0);
            long end = Math.min(to, source.size());
            ByteBuffer piece = ByteBuffer.allocate((int) Math.max(0, Math.min(PIECE_BYTES, end - from)));
            for (long position = from; position < end; ) {
                piece.clear().limit((int) Math.min(piece.capacity(), end - position));
                int length = source.read(piece, position);
                target.write(new ByteBuffer[] {piece.flip()}, 1, position - from);
                position += length;
            }
            target.sync();
        }
        files.rename(temporary, copy);
        files.syncDirectory(directory);
        LOG.warn("Quarantined {} from byte {} on as {}", log, from, copy.getFileName());
    }

    /** Takes a whole segment out of the log by giving its file another name, durably. */
    public void keep(long segment) throws IOException {
        Path log = SegmentFiles.log(directory, segment);
        if (files.exists(log)) {
            files.rename(log, freeName(log, 0));
        }
        files.delete(SegmentFiles.index(directory, segment));
        files.delete(SegmentFiles.timeIndex(directory, segment));
        files.syncDirectory(directory);
    }

    private boolean hasRoom(Path log) throws IOException {
        long kept = files.list(directory).stream()
                .filter(name -> name.endsWith(SUFFIX))
                .count();
        if (kept >= MOST_FILES) {
            LOG.warn("{} quarantine files exist already: not keeping the corrupt bytes of {}", kept, log);
        }
        return kept < MOST_FILES;
    }
}
