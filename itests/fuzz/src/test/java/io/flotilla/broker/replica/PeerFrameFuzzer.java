package io.flotilla.broker.replica;

import io.flotilla.broker.metadata.leaders.Leaders;
import io.flotilla.fuzz.Fuzz;
import io.flotilla.raft.host.GroupHost;
import io.flotilla.raft.host.Outbox;
import io.flotilla.raft.host.PeerFrame;
import io.flotilla.raft.message.MalformedMessageException;
import io.flotilla.raft.message.RaftMessage;
import io.flotilla.raft.message.RaftMessageCodec;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.ArrayList;
import java.util.List;

/**
 * A frame from another broker is read, or refused with an exception that {@link Shards} handles. Raft messages also survive writing and
 * reading again. Heartbeats are four fixed numbers and are left out.
 */
public final class PeerFrameFuzzer {
    private static final int GROUP_BYTES = 20;
    private static final int SENDER = 2;
    private static final int MESSAGE_FORMAT = 3;
    /** A host without groups sends nothing. */
    private static final Outbox OUTBOX = new Outbox(
            (node, frame) -> {
                throw new AssertionError("a frame was sent");
            },
            Runnable::run,
            UnpooledByteBufAllocator.DEFAULT,
            node -> {});

    private PeerFrameFuzzer() {}

    /** Returns a frame of each kind, and Raft messages of every type code in several lengths. */
    public static List<byte[]> seeds() {
        List<byte[]> seeds = new ArrayList<>();
        for (byte kind : new byte[] {PeerFrame.GROUPS, LeaderAnnouncer.FRAME, LeaderAnnouncer.REPORTS}) {
            byte[] frame = new byte[2 + 3 * GROUP_BYTES];
            frame[0] = kind;
            seeds.add(frame);
        }
        for (int type = 0; type < 24; type++) {
            for (int length = 6; length < 128; length += 12) {
                byte[] frame = new byte[1 + GROUP_BYTES + Integer.BYTES + length + Integer.BYTES];
                Unpooled.wrappedBuffer(frame)
                        .clear()
                        .writeByte(PeerFrame.MESSAGES)
                        .writeZero(GROUP_BYTES)
                        .writeInt(length)
                        .writeByte(MESSAGE_FORMAT)
                        .writeByte(type)
                        .writeInt(1);
                seeds.add(frame);
            }
        }
        return seeds;
    }

    public static void fuzzerTestOneInput(byte[] input) {
        ByteBuf frame = Unpooled.wrappedBuffer(input);
        try {
            switch (PeerFrame.kind(frame)) {
                case PeerFrame.MESSAGES ->
                    GroupHost.forEachMessage(frame, (group, message, payload) -> checkRoundTrip(message));
                case PeerFrame.GROUPS ->
                    new GroupHost(
                                    1,
                                    OUTBOX,
                                    Runnable::run,
                                    (_, _) -> () -> {},
                                    UnpooledByteBufAllocator.DEFAULT,
                                    () -> 0)
                            .receiveGroups(SENDER, frame, group -> true);
                case LeaderAnnouncer.FRAME, LeaderAnnouncer.REPORTS ->
                    new LeaderAnnouncer(1, new Leaders(), null, null).receive(SENDER, frame);
                default -> {}
            }
        } catch (MalformedMessageException | IndexOutOfBoundsException expected) {
            // The broker logs these and treats the frame as lost.
        }
    }

    private static void checkRoundTrip(RaftMessage message) {
        ByteBuf written = Unpooled.buffer();
        RaftMessageCodec.write(written, message);
        try {
            Fuzz.check(RaftMessageCodec.read(written).equals(message), "the message changed in a round trip");
        } catch (MalformedMessageException e) {
            throw new AssertionError("a message that was read does not survive a round trip", e);
        } finally {
            written.release();
        }
    }
}
