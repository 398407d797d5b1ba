package io.flotilla.raft.host;

import io.flotilla.raft.message.RaftMessage;
import io.flotilla.raft.message.RaftMessageCodec;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.CompositeByteBuf;
import io.netty.util.ReferenceCountUtil;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.IntConsumer;

/**
 * Collects the messages of all groups of one shard and sends, once per turn of the shard's loop, one frame per peer: a
 * thousand groups cost one write. Large payloads are passed on as they are; small ones are copied next to their header,
 * which is cheaper than another buffer. Notices that groups are open or closed share a frame too, which goes first unless that would
 * change the order of one group's messages and notices. Used on the shard's loop only.
 */
public final class Outbox {
    /** Payloads up to this size are copied into the frame's own buffer, however large the frame is. */
    private static final int SMALL_PAYLOAD_BYTES = 2 << 10;

    /** All are copied while the frame is no larger: one that is a single buffer costs less at every step to the socket. */
    private static final int SMALL_FRAME_BYTES = 32 << 10;

    /** Room for a few messages without their payloads. */
    private static final int MESSAGES_BYTES = 512;

    /** A frame is sent before the turn ends when it has grown past this, so that peers start early on large transfers. */
    private static final int SEND_EARLY_BYTES = 1 << 20;

    /** Groups named in one frame: bounds a frame to about 80 KB. */
    private static final int GROUPS_PER_FRAME = 4096;

    private final PeerTransport transport;
    private final Executor loop;
    private final ByteBufAllocator allocator;
    private final IntConsumer lost;
    private final Map<Integer, Batch> batches = new TreeMap<>();
    private final Runnable flush = this::flush;
    private Runnable beforeFlush = () -> {};
    private boolean flushScheduled;

    /** @param lost told, with the node id, that something could not be sent and is lost */
    public Outbox(PeerTransport transport, Executor loop, ByteBufAllocator allocator, IntConsumer lost) {
        this.transport = transport;
        this.loop = loop;
        this.allocator = allocator;
        this.lost = lost;
    }

    /**
     * Adds a message to the frame for this node. Without memory for it, it is lost.
     *
     * @param payload entries or snapshot of the message, or null; ownership passes
     */
    public void add(int node, GroupId group, RaftMessage message, ByteBuf payload) {
        Batch batch = batchOf(node);
        if (!batch.add(group, message, payload)) {
            reportLost(node);
        }
        if (batch.bytes() >= SEND_EARLY_BYTES) {
            sendAll(node, batch);
        }
        scheduleFlush();
    }

    /** Like {@link #add}, but sends a frame at once that need not wait behind entries. Only for messages whose order does not matter. */
    void sendAhead(int node, GroupId group, RaftMessage message, ByteBuf payload) {
        Batch own = new Batch();
        boolean added = own.add(group, message, payload);
        ByteBuf frame = own.take();
        if (!added) {
            ReferenceCountUtil.release(frame);
        }
        if (!added || !transport.sendAhead(node, frame)) {
            reportLost(node);
        }
    }

    /** Adds a group to a frame of kind {@link PeerFrame#GROUPS} for this node. Without memory for the frame, it is lost. */
    void announce(int node, byte kind, GroupId group) {
        Batch batch = batchOf(node);
        if (batch.hasMessageOf(group)) {
            sendAll(node, batch);
        } else if (kind != batch.noticeKind || batch.notices.size() == GROUPS_PER_FRAME) {
            sendNotices(node, batch);
        }
        batch.noticeKind = kind;
        batch.notices.add(group);
        scheduleFlush();
    }

    private Batch batchOf(int node) {
        Batch batch = batches.get(node);
        if (batch == null) {
            batch = new Batch();
            batches.put(node, batch);
        }
        return batch;
    }

    private void sendAll(int node, Batch batch) {
        sendNotices(node, batch);
        if (batch.bytes() > 0) {
            send(node, batch.take());
        }
    }

    private void sendNotices(int node, Batch batch) {
        if (!batch.notices.isEmpty()) {
            send(node, 2 + batch.notices.size() * GroupId.BYTES, frame -> {
                frame.writeByte(PeerFrame.GROUPS).writeByte(batch.noticeKind);
                batch.notices.forEach(group -> group.write(frame));
            });
            batch.notices.clear();
        }
    }

    /**
     * Sends a frame of its own, behind everything already collected for the node. Without memory for it, it is lost.
     *
     * @param bytes how long it will be
     */
    public void sendFrame(int node, int bytes, Consumer<ByteBuf> writer) {
        Batch batch = batches.get(node);
        if (batch != null) {
            sendAll(node, batch);
        }
        send(node, bytes, writer);
    }

    private void send(int node, int bytes, Consumer<ByteBuf> writer) {
        ByteBuf frame;
        try {
            frame = allocator.buffer(bytes);
        } catch (OutOfMemoryError e) {
            reportLost(node);
            return;
        }
        writer.accept(frame);
        send(node, frame);
    }

    /** Bytes that wait on the link to a node, or here for the end of the turn. */
    long pendingBytes(int node) {
        Batch batch = batches.get(node);
        return transport.pendingBytes(node) + (batch == null ? 0 : batch.bytes());
    }

    /** Whether a frame of messages leaves for this node when the turn ends. */
    boolean hasMessagesFor(int node) {
        Batch batch = batches.get(node);
        return batch != null && batch.bytes() > 0;
    }

    /** The action runs just before a turn's frames leave, and may add to them. */
    void beforeFlush(Runnable action) {
        beforeFlush = action;
    }

    private void scheduleFlush() {
        if (!flushScheduled) {
            flushScheduled = true;
            loop.execute(flush);
        }
    }

    private void flush() {
        try {
            beforeFlush.run();
        } finally {
            flushScheduled = false;
        }
        for (Map.Entry<Integer, Batch> entry : batches.entrySet()) {
            sendAll(entry.getKey(), entry.getValue());
        }
    }

    private void send(int node, ByteBuf frame) {
        if (!transport.send(node, frame)) {
            reportLost(node);
        }
    }

    private void reportLost(int node) {
        loop.execute(() -> lost.accept(node));
    }

    /** The frames under construction for one node. */
    private final class Batch {
        final List<GroupId> notices = new ArrayList<>();
        byte noticeKind;
        /** The groups of the messages, each in one of these two. Only a notice pays for the hashing. */
        private final List<GroupId> unhashed = new ArrayList<>();

        private Set<GroupId> hashed = Set.of();
        private CompositeByteBuf parts;
        private ByteBuf tail;
        private int bytes;

        int bytes() {
            return bytes;
        }

        boolean hasMessageOf(GroupId group) {
            if (!unhashed.isEmpty()) {
                hashed = hashed.isEmpty() ? new HashSet<>() : hashed;
                hashed.addAll(unhashed);
                unhashed.clear();
            }
            return hashed.contains(group);
        }

        /** Returns false, with the frame as it was, if there is no memory for the message. */
        boolean add(GroupId group, RaftMessage message, ByteBuf payload) {
            int payloadBytes = payload == null ? 0 : payload.readableBytes();
            int start = 0;
            try {
                openTail(MESSAGES_BYTES + (copies(payloadBytes) ? payloadBytes : 0));
                start = tail.writerIndex();
                write(group, message, payload, payloadBytes);
                unhashed.add(group);
                return true;
            } catch (OutOfMemoryError e) {
                if (tail != null) {
                    tail.writerIndex(start);
                }
                ReferenceCountUtil.release(payload);
                return false;
            }
        }

        private boolean copies(int payloadBytes) {
            return payloadBytes <= SMALL_PAYLOAD_BYTES || payloadBytes <= SMALL_FRAME_BYTES - bytes;
        }

        private void openTail(int room) {
            if (tail == null) {
                tail = allocator.buffer(room);
                if (parts == null) {
                    tail.writeByte(PeerFrame.MESSAGES);
                }
            }
        }

        private void write(GroupId group, RaftMessage message, ByteBuf payload, int payloadBytes) {
            int start = tail.writerIndex();
            group.write(tail);
            int lengthAt = tail.writerIndex();
            tail.writeInt(0);
            RaftMessageCodec.write(tail, message);
            tail.setInt(lengthAt, tail.writerIndex() - lengthAt - Integer.BYTES);
            tail.writeInt(payloadBytes);
            int headBytes = tail.writerIndex() - start;
            if (payload != null) {
                addPayload(payload, payloadBytes);
            }
            bytes += headBytes + payloadBytes;
        }

        private void addPayload(ByteBuf payload, int payloadBytes) {
            if (copies(payloadBytes)) {
                tail.writeBytes(payload, payload.readerIndex(), payloadBytes);
                payload.release();
                return;
            }
            if (parts == null) {
                parts = allocator.compositeBuffer(1024);
            }
            parts.addComponent(true, tail);
            parts.addComponent(true, payload);
            tail = null;
        }

        ByteBuf take() {
            ByteBuf frame = tail;
            if (parts != null) {
                if (tail != null) {
                    parts.addComponent(true, tail);
                }
                frame = parts;
            }
            parts = null;
            tail = null;
            bytes = 0;
            unhashed.clear();
            hashed = Set.of();
            return frame;
        }
    }
}
