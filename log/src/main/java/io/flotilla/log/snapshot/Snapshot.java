package io.flotilla.log.snapshot;

import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.index.AbortIndex;
import io.flotilla.log.index.RaftEntries;
import io.flotilla.log.index.TermStarts;
import io.flotilla.log.mirror.MirrorHistory;
import io.flotilla.log.model.Configuration;
import io.flotilla.log.producer.ProducerState;
import io.flotilla.log.remote.Manifest;
import io.flotilla.log.remote.ManifestCodec;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * What replaying a log up to an index would rebuild, so that it need not be replayed. It holds no user data: that stays in
 * the segments, to which it vouches for everything before it. Only committed state is ever written as a snapshot.
 *
 * <p>Layout: magic int32, CRC-32C int32 of all that follows, version int16, index int64, term int32, log start offset int64,
 * segments (count int32; each base offset, base index, size, max timestamp and its offset, int64 all), {@link RaftEntries},
 * {@link TermStarts}, configurations (count int32; each index int64, length int32, bytes), {@link ProducerState}, and since version
 * 2 {@link CompactionMarks} (cleaned to, altered to, int64 each). Version 4 adds transactions to the producers. Only a log that has some writes it, so
 * a broker of format version 1 can read all others. Version 5 adds the manifest ({@link ManifestCodec}), and only a tiered log writes it.
 * Version 6 adds the files of the {@link AbortIndex}, and only a log that has some writes it. Version 7 adds the {@link MirrorHistory}
 * of a log that is or was a mirror. Version 8 adds the third of the compaction's marks, once a failover has removed records.
 *
 * @param index last index it stands for
 * @param term term of the entry at that index
 * @param segments the log's segments then, oldest first; the last was the active one
 * @param configurations at least the last of each segment up to the index, and the one in force before the log's first index
 * @param compaction how far compaction has come
 * @param manifest may reflect committed entries after the index, which say where the records before the first segment are
 */
public record Snapshot(
        long index,
        int term,
        long logStartOffset,
        List<SegmentState> segments,
        RaftEntries raftEntries,
        TermStarts termStarts,
        List<Configuration> configurations,
        ProducerState producers,
        CompactionMarks compaction,
        Manifest manifest,
        MirrorHistory mirror) {

    private static final int MAGIC = 0x464C534E;
    private static final short VERSION = 8;
    private static final short SINCE_REMOVALS = 8;
    private static final short SINCE_MIRROR = 7;
    private static final short SINCE_ABORT_FILES = 6;
    private static final short SINCE_MANIFEST = 5;
    private static final short SINCE_TRANSACTIONS = 4;
    private static final short SINCE_RECORDS_BEFORE = 3;
    private static final short SINCE_COMPACTION = 2;
    private static final int CHECKED_FROM = 8;

    /** The offset after the record at, or before, {@link #index}. */
    public long endOffset() {
        return raftEntries.offsetAfter(index);
    }

    /** The bytes to store or send. Copies everything, so the parts may change afterwards. */
    public byte[] encode() {
        ByteBuf out = Unpooled.buffer(256);
        short version = lowestVersion();
        out.writeInt(MAGIC).writeInt(0).writeShort(version);
        out.writeLong(index).writeInt(term).writeLong(logStartOffset);
        out.writeInt(segments.size());
        for (SegmentState segment : segments) {
            out.writeLong(segment.baseOffset()).writeLong(segment.baseIndex()).writeLong(segment.size());
            out.writeLong(segment.maxTimestamp()).writeLong(segment.maxTimestampOffset());
        }
        raftEntries.writeTo(out);
        termStarts.writeTo(out);
        out.writeInt(configurations.size());
        for (Configuration configuration : configurations) {
            out.writeLong(configuration.index()).writeInt(configuration.bytes().length);
            out.writeBytes(configuration.bytes());
        }
        if (version >= SINCE_TRANSACTIONS) {
            producers.writeWithTransactions(out, index, endOffset());
        } else {
            producers.writeTo(out, index);
        }
        out.writeLong(compaction.cleanedTo()).writeLong(compaction.alteredTo());
        if (version >= SINCE_REMOVALS) {
            out.writeLong(compaction.removedTo());
        }
        if (version >= SINCE_MANIFEST) {
            ManifestCodec.write(out, manifest);
        }
        if (version >= SINCE_MIRROR) {
            mirror.writeTo(out);
        }
        if (version >= SINCE_ABORT_FILES) {
            aborted().writeFilesTo(out, endOffset());
        }
        byte[] bytes = new byte[out.readableBytes()];
        out.readBytes(bytes);
        Unpooled.wrappedBuffer(bytes).setInt(Integer.BYTES, crc(bytes));
        return bytes;
    }

    /** The oldest version that holds this state, so that older releases can read all that they know. */
    private short lowestVersion() {
        if (compaction.removedTo() > 0) {
            return SINCE_REMOVALS;
        } else if (!mirror.isEmpty()) {
            return SINCE_MIRROR;
        } else if (!aborted().filesBelow(endOffset()).isEmpty()) {
            return SINCE_ABORT_FILES;
        } else if (manifest.isUsed()) {
            return SINCE_MANIFEST;
        }
        return producers.hasTransactions() ? SINCE_TRANSACTIONS : SINCE_RECORDS_BEFORE;
    }

    public AbortIndex aborted() {
        return producers.transactions().aborted();
    }

    /**
     * Reads a snapshot file of any size that {@link #encode} can have made. Blocks.
     *
     * @throws InvalidSnapshotException as {@link #decode} does
     */
    public static Snapshot read(FileSystem files, Path file) throws IOException {
        return decode(SmallFiles.read(files, file, Integer.MAX_VALUE));
    }

    /**
     * Reads what {@link #encode} made.
     *
     * @throws InvalidSnapshotException when it is not that: cut short, damaged, or of another version
     */
    public static Snapshot decode(byte[] bytes) {
        ByteBuf in = Unpooled.wrappedBuffer(bytes);
        if (bytes.length < CHECKED_FROM + Short.BYTES || in.readInt() != MAGIC) {
            throw new InvalidSnapshotException("not a snapshot");
        }
        if (in.readInt() != crc(bytes)) {
            throw new InvalidSnapshotException("CRC mismatch");
        }
        short version = in.readShort();
        if (version < 1 || version > VERSION) {
            throw new InvalidSnapshotException("unknown version " + version);
        }
        try {
            Snapshot snapshot = new Snapshot(
                    in.readLong(),
                    in.readInt(),
                    in.readLong(),
                    readSegments(in),
                    RaftEntries.readFrom(in),
                    TermStarts.readFrom(in),
                    readConfigurations(in),
                    version >= SINCE_TRANSACTIONS
                            ? ProducerState.readWithTransactions(in)
                            : ProducerState.readFrom(in, version >= SINCE_RECORDS_BEFORE),
                    version >= SINCE_COMPACTION
                            ? new CompactionMarks(
                                    in.readLong(), in.readLong(), version >= SINCE_REMOVALS ? in.readLong() : 0)
                            : CompactionMarks.NONE,
                    version >= SINCE_MANIFEST ? ManifestCodec.read(in) : Manifest.EMPTY,
                    version >= SINCE_MIRROR ? MirrorHistory.readFrom(in) : new MirrorHistory());
            if (version >= SINCE_ABORT_FILES) {
                snapshot.aborted().readFilesFrom(in);
            }
            return snapshot;
        } catch (IndexOutOfBoundsException
                | IllegalStateException
                | IllegalArgumentException
                | NegativeArraySizeException e) {
            throw new InvalidSnapshotException("malformed: " + e.getMessage());
        }
    }

    private static List<SegmentState> readSegments(ByteBuf in) {
        int count = in.readInt();
        List<SegmentState> segments = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            segments.add(new SegmentState(in.readLong(), in.readLong(), in.readLong(), in.readLong(), in.readLong()));
        }
        return segments;
    }

    private static List<Configuration> readConfigurations(ByteBuf in) {
        int count = in.readInt();
        List<Configuration> configurations = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            long index = in.readLong();
            byte[] bytes = new byte[in.readInt()];
            in.readBytes(bytes);
            configurations.add(new Configuration(index, bytes));
        }
        return configurations;
    }

    private static int crc(byte[] bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, CHECKED_FROM, bytes.length - CHECKED_FROM);
        return (int) crc.getValue();
    }
}
