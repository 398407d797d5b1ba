package io.flotilla.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.flotilla.log.fs.FileHandle;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.log.index.IndexFiles;
import io.flotilla.log.index.IndexWrite;
import io.flotilla.log.index.SegmentIndex;
import io.flotilla.log.meta.ScrubPosition;
import io.flotilla.log.redo.RedoLapCheck;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.zip.CRC32C;

/**
 * Sealed index files and the scrub's position are refused, or survive a round trip. Of unsealed index files, recovery keeps only entries
 * that rise and lie within the segment. Each input also goes to {@link RedoLapCheck}.
 */
public final class LogFileFuzzer {
    private static final Path DIRECTORY = Path.of("/data");
    private static final long SEGMENT_BYTES = 1 << 20;
    private static final long END_OFFSET = 1 << 20;
    private static final long MAX_TIMESTAMP = 30;
    /** Low, so that short inputs have entries that stay in the files. */
    private static final int MAX_ENTRIES = 2;

    private LogFileFuzzer() {}

    /** As index files, an input is one byte that counts the offset entries, those entries, and the time entries. */
    public static List<byte[]> seeds() {
        ByteBuffer indexes = ByteBuffer.allocate(1 + 3 * (IndexFiles.OFFSET_ENTRY + IndexFiles.TIME_ENTRY));
        indexes.put((byte) 3);
        for (int i = 1; i <= 3; i++) {
            indexes.putInt(i).putInt(100 * i);
        }
        for (int i = 1; i <= 3; i++) {
            indexes.putLong(10L * i).putInt(i);
        }
        return List.of(indexes.array(), RedoLapCheck.seed(), ("1 " + new UUID(1, 2) + " 3 4\n").getBytes(UTF_8));
    }

    public static void fuzzerTestOneInput(byte[] input) throws IOException {
        FileSystem files = new MemoryFileSystem();
        files.createDirectories(DIRECTORY);
        checkScrubPosition(files, input);
        RedoLapCheck.check(input);
        if (input.length > 0) {
            int split = Math.min(input.length, 1 + Byte.toUnsignedInt(input[0]) * IndexFiles.OFFSET_ENTRY);
            byte[] offsets = Arrays.copyOfRange(input, 1, split);
            byte[] times = Arrays.copyOfRange(input, split, input.length);
            checkUnsealed(files, offsets, times);
            checkSealed(files, offsets, sealed(offsets, times));
        }
    }

    private static void checkScrubPosition(FileSystem files, byte[] content) throws IOException {
        file(files, ".scrub", content).close();
        ScrubPosition position;
        try {
            position = ScrubPosition.read(files, DIRECTORY);
        } catch (IOException refused) {
            return;
        }
        position.write(files, DIRECTORY);
        Fuzz.check(ScrubPosition.read(files, DIRECTORY).equals(position), "the position changed in a round trip");
    }

    private static void checkUnsealed(FileSystem files, byte[] offsets, byte[] times) throws IOException {
        try (FileHandle offsetFile = file(files, "0.index", offsets);
                FileHandle timeFile = file(files, "0.timeindex", times)) {
            SegmentIndex index =
                    IndexFiles.loadUnsealed(offsetFile, timeFile, 0, END_OFFSET, MAX_TIMESTAMP, END_OFFSET / 2);
            long previous = -1;
            for (int slot = 0; index != null && slot < index.size(); slot++) {
                long offset = index.offsetAt(slot);
                Fuzz.check(offset > previous && offset < END_OFFSET, "an offset is out of place");
                Fuzz.check(index.positionAt(slot) >= 0, "a position is negative");
                previous = offset;
            }
        }
    }

    private static void checkSealed(FileSystem files, byte[] offsets, byte[] times) throws IOException {
        try (FileHandle offsetFile = file(files, "0.index", offsets);
                FileHandle timeFile = file(files, "0.timeindex", times)) {
            SegmentIndex index = IndexFiles.load(offsetFile, timeFile, 0, SEGMENT_BYTES, MAX_ENTRIES);
            if (index != null) {
                IndexWrite again = IndexFiles.seal(index, SEGMENT_BYTES);
                Fuzz.check(
                        again.offsets().equals(ByteBuffer.wrap(offsets).position((int) again.offsetsPosition()))
                                && again.times().equals(ByteBuffer.wrap(times).position((int) again.timesPosition())),
                        "the index changed in a round trip");
            }
        }
    }

    /** Returns the time entries with a correct seal, which a mutation almost never has. */
    private static byte[] sealed(byte[] offsets, byte[] times) {
        CRC32C crc = new CRC32C();
        crc.update(offsets);
        crc.update(times);
        crc.update(ByteBuffer.allocate(Long.BYTES).putLong(0, SEGMENT_BYTES));
        return ByteBuffer.allocate(times.length + IndexFiles.TIME_ENTRY)
                .put(times)
                .putLong(crc.getValue())
                .array();
    }

    private static FileHandle file(FileSystem files, String name, byte[] content) throws IOException {
        return SmallFiles.open(files, DIRECTORY.resolve(name), ByteBuffer.wrap(content));
    }
}
