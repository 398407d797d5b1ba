package io.flotilla.log.redo;

import io.flotilla.log.fs.FileHandle;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.model.GroupId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.UUID;
import java.util.function.BooleanSupplier;

/**
 * What one of the journal's files says: the frames of a lap, from the start of the file up to the first that is not of the lap.
 * A frame that is not whole was being written when the process ended, unless a later one of its lap is there, or it is whole but for
 * one flipped bit: then the file is damaged, or {@linkplain #isAmbiguous may be}. It streams the file, and keeps no entry.
 */
public final class RedoLap {
    /** What is wrong with a damaged one. */
    public static final String DAMAGE = "corrupt: appends that had been synced cannot be read";

    /** The lap of a file that nothing was written to. */
    public static final long NONE = -1;

    /**
     * Bytes of a segment.
     *
     * @param frame number of the frame they are in
     * @param position where in the segment
     * @param from where in the journal's file they begin
     * @param length how many; 0 if nothing that came before of this group is to be written again
     */
    public record Entry(int frame, GroupId group, long baseOffset, long position, int from, int length) {}

    /** Receives the entries of whole frames, in their order. */
    @FunctionalInterface
    public interface Visitor {
        /** @param bytes valid only during the call */
        void entry(Entry entry, ByteBuffer bytes) throws IOException;

        /** Frames are unreadable here. They may have voided any earlier entry. */
        default void corruption() {}
    }

    /** Twice the largest lap, because barriers may exceed it. */
    private static final long MAX_FILE_BYTES = RedoJournal.MAX_BYTES;

    private static final Visitor NO_VISITOR = (entry, bytes) -> {};

    private final UUID directory;
    private long lap = NONE;
    private boolean blank;
    private boolean damaged;
    private boolean ambiguous;
    private boolean truncated;
    private int frames;
    private int end;
    private int framesBefore;
    private int wholeBytes;

    // The frames after the last corruption are whole and adjacent, and lie between these positions.
    private int reliableFrom;
    private int reliableTo;

    private RedoLap(FrameReader reader, UUID directory, Visitor visitor) throws IOException {
        this.directory = directory;
        findLap(reader);
        readFrames(reader, visitor);
    }

    /**
     * Reads a file of the journal, which need not be there.
     *
     * @param directory the id of the log directory that it is in
     */
    public static RedoLap read(FileSystem files, Path file, UUID directory) throws IOException {
        return read(files, file, directory, NO_VISITOR);
    }

    /** Reads a file of the journal, and shows its entries to the visitor. */
    public static RedoLap read(FileSystem files, Path file, UUID directory, Visitor visitor) throws IOException {
        if (!files.exists(file)) {
            return read(new byte[0], directory);
        }
        try (FileHandle handle = files.open(file, FileSystem.Access.READ)) {
            return new RedoLap(reader(handle, file, directory), directory, visitor);
        }
    }

    /**
     * Reads what is in a file of the journal.
     *
     * @param directory the id of the log directory that it is in
     */
    public static RedoLap read(byte[] content, UUID directory) {
        return read(content, directory, NO_VISITOR);
    }

    /** Reads what is in a file of the journal, and shows its entries to the visitor. */
    public static RedoLap read(byte[] content, UUID directory, Visitor visitor) {
        FrameReader.Source source = (target, position) -> target.put(content, position, target.remaining());
        try {
            return new RedoLap(new FrameReader(source, content.length, directory), directory, visitor);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static FrameReader reader(FileHandle handle, Path file, UUID directory) throws IOException {
        long size = handle.size();
        if (size > MAX_FILE_BYTES) {
            throw new IOException(file + " has " + size + " bytes, more than it can have");
        }
        FrameReader.Source source = (target, position) -> {
            int wanted = target.remaining();
            if (handle.read(target, position) < wanted) {
                throw new IOException(file + " ended early");
            }
        };
        return new FrameReader(source, (int) size, directory);
    }

    /** By the first frame, which is a single sector and so there as it was written, or by any other if that is damaged. */
    private void findLap(FrameReader reader) throws IOException {
        reader.moveTo(0);
        boolean beginsWithFrame = reader.isHead();
        BooleanSupplier takeLap = () -> {
            lap = reader.isHead() && reader.number() == 0 ? reader.lap() : NONE;
            return lap != NONE;
        };
        if (!takeLap.getAsBoolean() && !reader.holdsAfterOneFlipInHead(takeLap)) {
            for (int at = 0; lap == NONE && reader.findHead(at); at = reader.position() + RedoFrame.SECTOR) {
                lap = reader.lap();
            }
        }
        blank = lap == NONE && !beginsWithFrame;
    }

    private void readFrames(FrameReader reader, Visitor visitor) throws IOException {
        int at = 0;
        for (int number = 0; lap != NONE && at >= 0; ) {
            reader.moveTo(at);
            boolean isWhole = reader.isHeadOf(lap, number) && reader.isWhole();
            int later = isWhole ? -1 : laterFrame(reader, at + RedoFrame.SECTOR, number);
            int laterNumber = later >= 0 ? reader.number() : number;
            reader.moveTo(at);
            if (isWhole || later < 0 && reader.isHeadOf(lap, number) && reader.restoreTail()) {
                framesBefore = number == 0 ? reader.framesBefore() : framesBefore;
                reader.visitEntries(visitor);
                frames++;
                at = reader.nextPosition();
                reliableTo = at;
                wholeBytes = damaged ? wholeBytes : at;
                end = ++number;
            } else {
                if (isCorrupt(reader, number, later >= 0)) {
                    damaged = true;
                    reliableFrom = later >= 0 ? later : reliableTo;
                    visitor.corruption();
                }
                at = later;
                number = laterNumber;
            }
        }
    }

    /** Judges the place at which the frame with this number is not whole. */
    private boolean isCorrupt(FrameReader reader, int number, boolean hasLaterFrame) throws IOException {
        boolean isNext = reader.isHeadOf(lap, number);
        truncated = reader.endsWithin(isNext ? reader.length() : 0);
        if (hasLaterFrame) {
            return true;
        }
        if (!isNext) {
            return reader.holdsAfterOneFlipInHead(() -> reader.isHeadOf(lap, number));
        }
        int wrongByte = truncated ? -1 : reader.wrongByteInLaterSector();
        ambiguous = wrongByte >= 0 && reader.batchesConfirmFlip(wrongByte);
        return wrongByte < 0 && reader.isWholeButForOneBit();
    }

    /** Where a frame of the lap begins, from a position on, that came no earlier than the one with this number; -1 if nowhere. */
    private int laterFrame(FrameReader reader, int from, int number) throws IOException {
        for (int at = from; reader.findHead(at); at = reader.position() + RedoFrame.SECTOR) {
            if (reader.lap() == lap && reader.number() >= number) {
                return reader.position();
            }
        }
        return -1;
    }

    /**
     * Reads the file again, and shows the visitor the entries after the last corruption.
     *
     * @throws IOException also if a frame that was whole no longer is
     */
    public void visitReliable(FileSystem files, Path file, Visitor visitor) throws IOException {
        if (reliableFrom >= reliableTo) {
            return;
        }
        try (FileHandle handle = files.open(file, FileSystem.Access.READ)) {
            FrameReader reader = reader(handle, file, directory);
            for (int at = reliableFrom; at < reliableTo; at = reader.nextPosition()) {
                reader.moveTo(at);
                if (!reader.isHead() || reader.lap() != lap || !(reader.isWhole() || reader.restoreTail())) {
                    throw new IOException(file + " has changed at byte " + at + " since it was first read");
                }
                reader.visitEntries(visitor);
            }
        }
    }

    /** Which lap it is, or {@link #NONE}. */
    public long lap() {
        return lap;
    }

    /** Whether something is lost that had been synced, as far as the file itself tells. */
    public boolean isDamaged() {
        return damaged;
    }

    /** Whether a torn write and a flipped bit both explain the last frame, which no visitor sees. */
    public boolean isAmbiguous() {
        return ambiguous;
    }

    /** Whether a blank or truncated file is corrupt in a directory of this format version. Releases before version 6 left such files. */
    public static boolean isRequiredAt(int formatVersion) {
        return formatVersion >= 6;
    }

    /** Whether the file is missing or has no frame; see {@link #isRequiredAt}. */
    public boolean isBlank() {
        return blank;
    }

    /** Whether the file ends with or within the lap's frames; see {@link #isRequiredAt}. */
    public boolean isTruncated() {
        return truncated;
    }

    /**
     * Whether frames are lost from the end of the lap before this one, which was there whole when this one began: its own file cannot
     * tell that from a frame that was being written, nor that all of it is gone.
     *
     * @param before what the journal's other file says, read after this one
     */
    public boolean hasLost(RedoLap before) {
        return framesBefore > (before.lap == lap - 1 ? before.end : 0);
    }

    /** How many frames can be read. */
    public int frames() {
        return frames;
    }

    /** Up to here the file is good. */
    public long wholeBytes() {
        return wholeBytes;
    }
}
