package io.flotilla.log.mirror;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.flotilla.wire.record.BatchFault;
import io.flotilla.wire.record.InvalidBatchException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The bytes of a {@link MirrorMark}, in Raft entries and snapshots. The manual's page on storage has the layout. */
public final class MirrorCodec {
    private static final byte WITHOUT_CUTS = 0;
    /** Only a copy that follows cuts has this version, so a cluster writes it from format version 10 on. */
    private static final byte WITH_CUTS = 1;

    private static final byte COPYING = 0;
    private static final byte STOPPED = 1;
    private static final byte OPENING = 2;
    private static final byte PROMOTED = 3;

    private MirrorCodec() {}

    /** The value of a Raft entry. */
    public static ByteBuf encode(MirrorMark mark) {
        ByteBuf out = Unpooled.buffer();
        write(out, mark);
        return out;
    }

    /**
     * Reads the value of a Raft entry, whose indexes stay.
     *
     * @throws InvalidBatchException if it is malformed
     */
    public static MirrorMark decode(ByteBuf value) {
        try {
            return read(value.duplicate());
        } catch (IndexOutOfBoundsException | IllegalArgumentException e) {
            throw new InvalidBatchException(BatchFault.MALFORMED_RECORDS, "mirror entry: " + e.getMessage());
        }
    }

    static void write(ByteBuf out, MirrorMark mark) {
        boolean hasCuts = mark.hold() != null || !mark.removals().isEmpty();
        out.writeByte(hasCuts ? WITH_CUTS : WITHOUT_CUTS).writeInt(mark.generation());
        writeText(out, mark.sourceClusterId());
        out.writeLong(mark.sourceTopicId().getMostSignificantBits());
        out.writeLong(mark.sourceTopicId().getLeastSignificantBits());
        MirrorMark.Progress progress = mark.progress();
        out.writeLong(progress.startOffset()).writeLong(progress.resumeOffset()).writeLong(progress.skippedOffsets());
        out.writeInt(progress.epoch()).writeLong(progress.epochOffset()).writeInt(progress.previousEpoch());
        out.writeLong(progress.completeMs());
        switch (mark.end()) {
            case MirrorMark.Stopped stopped -> {
                writeText(out.writeByte(STOPPED), stopped.cause());
                writeText(out, stopped.problem());
            }
            case MirrorMark.Opening opening -> out.writeByte(OPENING).writeLong(opening.offset());
            case MirrorMark.Promoted promoted -> out.writeByte(PROMOTED).writeLong(promoted.offset());
            case null -> out.writeByte(COPYING);
        }
        out.writeBoolean(mark.clearsProducers());
        if (hasCuts) {
            writeCuts(out, mark.hold(), mark.removals());
        }
    }

    private static void writeCuts(ByteBuf out, @Nullable Hold hold, List<Removal> removals) {
        out.writeBoolean(hold != null);
        if (hold != null) {
            out.writeLong(hold.offset()).writeLong(hold.minCutOffset());
        }
        out.writeInt(removals.size());
        removals.forEach(each ->
                out.writeLong(each.startOffset()).writeLong(each.cutOffset()).writeLong(each.endOffset()));
    }

    static MirrorMark read(ByteBuf in) {
        byte version = in.readByte();
        if (version != WITHOUT_CUTS && version != WITH_CUTS) {
            throw new IllegalArgumentException("unknown version " + version);
        }
        return new MirrorMark(
                in.readInt(),
                readText(in),
                new UUID(in.readLong(), in.readLong()),
                new MirrorMark.Progress(
                        in.readLong(),
                        in.readLong(),
                        in.readLong(),
                        in.readInt(),
                        in.readLong(),
                        in.readInt(),
                        in.readLong()),
                readEnd(in),
                in.readBoolean(),
                version == WITH_CUTS && in.readBoolean() ? new Hold(in.readLong(), in.readLong()) : null,
                version == WITH_CUTS ? readRemovals(in) : List.of());
    }

    private static List<Removal> readRemovals(ByteBuf in) {
        List<Removal> removals = new ArrayList<>();
        for (int count = in.readInt(); count > 0; count--) {
            removals.add(new Removal(in.readLong(), in.readLong(), in.readLong()));
        }
        return List.copyOf(removals);
    }

    private static MirrorMark.@Nullable End readEnd(ByteBuf in) {
        byte phase = in.readByte();
        return switch (phase) {
            case COPYING -> null;
            case STOPPED -> new MirrorMark.Stopped(readText(in), readText(in));
            case OPENING -> new MirrorMark.Opening(in.readLong());
            case PROMOTED -> new MirrorMark.Promoted(in.readLong());
            default -> throw new IllegalArgumentException("unknown phase " + phase);
        };
    }

    private static void writeText(ByteBuf out, String text) {
        out.writeInt(ByteBufUtil.utf8Bytes(text)).writeCharSequence(text, UTF_8);
    }

    private static String readText(ByteBuf in) {
        return in.readSlice(in.readInt()).toString(UTF_8);
    }
}
