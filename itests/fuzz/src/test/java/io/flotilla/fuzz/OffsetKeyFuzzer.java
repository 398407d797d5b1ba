package io.flotilla.fuzz;

import io.flotilla.broker.group.classic.GroupRecords;
import io.flotilla.broker.group.classic.OffsetKeyReader;
import io.flotilla.wire.message.MalformedMessageException;
import io.flotilla.wire.message.OffsetCommitKey;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** The reader that shares strings between offsets' keys agrees with the plain one. An input is keys, each after a byte with its length. */
public final class OffsetKeyFuzzer {
    private OffsetKeyFuzzer() {}

    public static List<byte[]> seeds() {
        String lengthGroupAndTopic = "0a" + "000167" + "000174";
        return List.of(HexFormat.of().parseHex(lengthGroupAndTopic + "00000000" + lengthGroupAndTopic + "00000001"));
    }

    public static void fuzzerTestOneInput(byte[] input) {
        OffsetKeyReader sharing = new OffsetKeyReader();
        ByteBuf in = Unpooled.wrappedBuffer(input);
        while (in.isReadable()) {
            int length = in.readUnsignedByte();
            ByteBuf key = in.readSlice(Math.min(length, in.readableBytes()));
            Fuzz.check(read(sharing::read, key).equals(read(GroupRecords::readOffsetKey, key)), "the readers disagree");
        }
    }

    private static Optional<OffsetCommitKey> read(Function<ByteBuf, OffsetCommitKey> reader, ByteBuf key) {
        try {
            return Optional.of(reader.apply(key.duplicate()));
        } catch (MalformedMessageException refused) {
            return Optional.empty();
        }
    }
}
