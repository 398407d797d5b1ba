package io.flotilla.raft.host;

import io.flotilla.fuzz.Fuzz;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

/** Any payload of a Raft message yields a bounded reason and a level of disk space. An unknown level never counts as enough. */
public final class RaftPayloadCheck {
    private RaftPayloadCheck() {}

    public static byte[] seed() {
        return new byte[ElectionWitness.MAX_REASON_BYTES + 1];
    }

    public static void check(byte[] input) {
        ByteBuf payload = Unpooled.wrappedBuffer(input);
        Fuzz.check(
                ElectionWitness.read(payload).length() <= ElectionWitness.MAX_REASON_BYTES, "the reason is too long");
        boolean enough = input.length == 0 || input[0] == 0;
        Fuzz.check((FollowerReport.spaceIn(payload) == DiskSpace.ENOUGH) == enough, "the disk space is wrong");
        boolean unread = input.length < 2 || input[1] == 0;
        Fuzz.check(
                (FollowerReport.consumersIn(payload) == FollowerReport.Consumers.NONE) == unread,
                "the consumers are wrong");
        Fuzz.check(payload.readableBytes() == input.length, "a parser consumed the payload");
    }
}
