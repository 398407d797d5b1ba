package io.flotilla.log.dir;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.flotilla.fuzz.Fuzz;
import io.flotilla.log.counter.DirectoryCounter;
import io.flotilla.log.counter.DirectoryStamp;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.log.meta.HardStateJournal;
import io.flotilla.log.meta.JournalContent;
import io.flotilla.log.meta.LastStop;
import io.flotilla.log.meta.MetaProperties;
import io.flotilla.log.meta.PartitionMetadata;
import io.flotilla.log.meta.StateFile;
import io.flotilla.log.model.LogId;
import io.flotilla.log.segment.LogFiles;
import io.flotilla.log.segment.LogFlag;
import io.flotilla.log.verdict.VoteFloor;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.zip.CRC32C;

/**
 * The small files that decide whether a replica votes are read, or count as corrupt. Each input serves as the content of each, with a
 * correct CRC, which a mutation almost never has.
 */
public final class DirectoryFileFuzzer {
    private static final Path DIRECTORY = Path.of("/data");
    private static final UUID ID = new UUID(1, 2);
    private static final LogId LOG = new LogId("t", ID, 0);
    private static final int SLOT_BYTES = 4096;
    private static final int VOTES_MAGIC = 0x464C4A31;
    private static final int CHECKED_VOTES_MAGIC = 0x464C4A32;

    /** A vote frame's synced size and count. */
    private static final int VOTES_HEADER_BYTES = 12;

    private DirectoryFileFuzzer() {}

    public static List<byte[]> seeds() throws IOException {
        FileSystem files = emptyDirectory();
        DirectoryCounter counter = new DirectoryCounter(files, DIRECTORY, () -> ID);
        counter.advance(1, 2);
        counter.remember(2, List.of(new DirectoryStamp(ID, 3, 4)));
        counter.save();
        new MetaProperties("cluster", 1, ID, 6, "founding").write(files, DIRECTORY);
        byte[] oneVote =
                ByteBuffer.allocate(49).putLong(1).putInt(1).put(32, (byte) 2).array();
        return List.of(
                Arrays.copyOfRange(SmallFiles.read(files, StateFile.COUNTER.visible(DIRECTORY)), Integer.BYTES, 100),
                SmallFiles.read(files, DIRECTORY.resolve(MetaProperties.FILE)),
                new PartitionMetadata(LOG, new byte[] {1}).content().array(),
                "t-0 none\n".getBytes(UTF_8),
                ("RUNNING" + LastStop.MARK + " boot-0 KILLED").getBytes(UTF_8),
                new byte[Integer.BYTES + Long.BYTES],
                oneVote,
                Arrays.copyOf(oneVote, 60));
    }

    public static void fuzzerTestOneInput(byte[] input) throws IOException {
        FileSystem files = emptyDirectory();
        checkCounter(files, Arrays.copyOf(input, SLOT_BYTES - Integer.BYTES));
        checkSeal(files, new String(input, UTF_8));
        checkFloor(files, input);
        checkVotes(files, input);
        checkHiddenCopies(files, input);
        checkIdentities(files, input);
    }

    private static void checkCounter(FileSystem files, byte[] slot) throws IOException {
        ByteBuffer slots = ByteBuffer.allocate(2 * SLOT_BYTES).putInt(crc(slot)).put(slot);
        SmallFiles.write(files, StateFile.COUNTER.visible(DIRECTORY), slots.clear());
        DirectoryCounter counter = new DirectoryCounter(files, DIRECTORY, () -> ID);
        counter.advance(1, 2);
        counter.save();
        DirectoryStamp published = counter.published();
        DirectoryCounter reopened = new DirectoryCounter(files, DIRECTORY, () -> ID);
        Fuzz.check(published == null || !reopened.lacks(published), "a restart looks like a rollback");
        Fuzz.check(reopened.stampsOf(2).equals(counter.stampsOf(2)), "a peer's stamps changed in a round trip");
    }

    private static void checkSeal(FileSystem files, String lines) throws IOException {
        LastStop.clean(files, DIRECTORY, HexFormat.of().toHexDigits(crc(lines.getBytes(UTF_8))) + "\n" + lines);
        Fuzz.check(LastStop.read(files, DIRECTORY) == LastStop.CLEAN, "the seal hides the clean stop");
        StopSeal seal = new StopSeal(files, DIRECTORY, LastStop.seal(files, DIRECTORY));
        Fuzz.check(
                !seal.contradicts(LOG) || lines.contains(LOG.directoryName()),
                "the seal contradicts a log that it omits");
    }

    private static void checkFloor(FileSystem files, byte[] input) throws IOException {
        LogFiles log = new LogFiles(files, DIRECTORY, LOG);
        ByteBuffer content =
                ByteBuffer.allocate(input.length + Integer.BYTES).put(input).putInt(crc(input));
        log.set(LogFlag.INCOMPLETE, content.flip());
        VoteFloor expected = input.length == Integer.BYTES + Long.BYTES
                ? new VoteFloor(content.getInt(0), content.getLong(Integer.BYTES))
                : VoteFloor.UNKNOWN;
        Fuzz.check(VoteFloor.read(log).equals(expected), "the vote floor is wrong");
    }

    private static void checkVotes(FileSystem files, byte[] input) throws IOException {
        checkVotes(files, VOTES_MAGIC, input);
        byte[] header = Arrays.copyOf(input, Math.min(input.length, VOTES_HEADER_BYTES));
        ByteBuffer checked = ByteBuffer.allocate(input.length + Integer.BYTES)
                .put(header)
                .putInt(crc(header))
                .put(input, header.length, input.length - header.length);
        checkVotes(files, CHECKED_VOTES_MAGIC, checked.array());
    }

    private static void checkVotes(FileSystem files, int magic, byte[] content) throws IOException {
        Path file = DIRECTORY.resolve(HardStateJournal.FILE);
        ByteBuffer frame = ByteBuffer.allocate(2 * Integer.BYTES + content.length)
                .putInt(magic)
                .putInt(crc(content))
                .put(content);
        SmallFiles.replace(files, file, frame.flip());
        JournalContent votes = JournalContent.read(files, file);
        Fuzz.check(votes.damaged() || votes.wholeBytes() > 0, "a bad first frame passes for a torn write");
    }

    /** The visible file is still that of {@link #checkSeal}. */
    private static void checkHiddenCopies(FileSystem files, byte[] hidden) throws IOException {
        SmallFiles.write(files, StateFile.LAST_STOP.hidden(DIRECTORY), ByteBuffer.wrap(hidden));
        DirectoryMigration migration = new DirectoryMigration(files, DIRECTORY);
        migration.adoptHiddenFiles();
        migration.deleteHiddenFiles();
        Fuzz.check(!files.exists(StateFile.LAST_STOP.hidden(DIRECTORY)), "the hidden file stays");
        boolean isClean = LastStop.read(files, DIRECTORY) == LastStop.CLEAN;
        Fuzz.check(isClean || !new String(hidden, UTF_8).contains(LastStop.MARK), "a marked hidden file counts");
    }

    private static void checkIdentities(FileSystem files, byte[] input) throws IOException {
        SmallFiles.write(files, DIRECTORY.resolve(PartitionMetadata.FILE), ByteBuffer.wrap(input));
        PartitionMetadata partition = PartitionMetadata.find(files, DIRECTORY);
        if (partition != null) {
            partition.write(files, DIRECTORY);
            Fuzz.check(
                    PartitionMetadata.read(files, DIRECTORY).id().equals(partition.id()),
                    "the partition changed in a round trip");
        }
        SmallFiles.write(files, DIRECTORY.resolve(MetaProperties.FILE), ByteBuffer.wrap(input));
        Optional<MetaProperties> owner;
        try {
            owner = MetaProperties.read(files, DIRECTORY);
        } catch (IOException refused) {
            return;
        }
        owner.orElseThrow().write(files, DIRECTORY);
        Fuzz.check(MetaProperties.read(files, DIRECTORY).equals(owner), "the owner changed in a round trip");
    }

    private static FileSystem emptyDirectory() throws IOException {
        FileSystem files = new MemoryFileSystem();
        files.createDirectories(DIRECTORY.resolve(LOG.directoryName()));
        return files;
    }

    private static int crc(byte[] bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        return (int) crc.getValue();
    }
}
