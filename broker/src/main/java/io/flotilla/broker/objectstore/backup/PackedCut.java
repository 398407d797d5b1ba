package io.flotilla.broker.objectstore.backup;

import io.flotilla.broker.resume.PackedOffsets;
import io.flotilla.wire.message.SavedCut;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.util.ArrayList;
import java.util.List;

/**
 * A cut as its savers hold it. Immutable.
 *
 * @param marks all of the cut but its offsets
 * @param offsets one for each coordinator
 */
public record PackedCut(SavedCut marks, List<PackedOffsets> offsets) {
    /** Takes about 60 bytes of heap for each offset. Throws a {@link RuntimeException} for malformed offsets. */
    public SavedCut unpack() {
        List<SavedCut.Offset> all = new ArrayList<>(marks.offsets());
        for (PackedOffsets packed : offsets) {
            packed.forEach((group, topicId, partition, offset, metadata, shared) ->
                    all.add(new SavedCut.Offset(group, topicId, partition, offset, metadata, shared)));
        }
        return new SavedCut(
                marks.takenMs(), marks.freshUntilMs(), marks.keptUntilMs(), marks.topics(), all, marks.positions());
    }

    /** The bytes of a revision. */
    byte[] encode() {
        int size = marks.size(Folders.VERSION)
                + offsets.stream()
                        .mapToInt(packed -> Integer.BYTES + packed.bytes().length)
                        .sum();
        return Folders.encode(Folders.VERSION_WITH_PACKED_OFFSETS, size, out -> {
            marks.write(out, Folders.VERSION);
            offsets.forEach(packed -> out.writeInt(packed.bytes().length).writeBytes(packed.bytes()));
        });
    }

    /** Also reads a cut from before format version 10, which ends after the message. */
    static PackedCut read(ByteBuf in) {
        SavedCut marks = SavedCut.read(in, Folders.VERSION);
        List<PackedOffsets> offsets = new ArrayList<>();
        while (in.isReadable()) {
            offsets.add(new PackedOffsets(ByteBufUtil.getBytes(in.readSlice(in.readInt()))));
        }
        return new PackedCut(marks, offsets);
    }
}
