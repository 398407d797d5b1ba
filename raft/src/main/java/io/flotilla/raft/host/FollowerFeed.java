package io.flotilla.raft.host;

import io.flotilla.raft.core.RaftCore;
import io.flotilla.raft.core.Replicate;
import io.flotilla.raft.message.AppendRequest;
import io.flotilla.raft.message.CommitNotice;
import io.flotilla.raft.message.Purged;
import io.flotilla.raft.message.RaftMessage;
import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * What a leading group sends its followers: entries as they are read from the log, and news of commits. Used on
 * the group's loop only.
 */
final class FollowerFeed {
    /** Payload of one message: large enough to stream, small enough to leave room for other groups. */
    static final int MAX_PAYLOAD_BYTES = 1 << 20;

    /** So much is worth a message of its own also where no commit waits for it. */
    private static final int ENOUGH_BYTES = 32 << 10;

    private final RaftGroup group;
    private final RaftCore core;
    private final GroupStorage storage;
    private final Outbox outbox;

    /** The commit index last told to each follower. */
    private final Map<Integer, Long> told = new TreeMap<>();

    private final GroupHost host;
    private final CopyQueue copies;
    private final LinkThrottle links;
    private final FullFollowers full;

    FollowerFeed(RaftGroup group, GroupStorage storage, Outbox outbox, GroupHost host, FullFollowers full) {
        this.full = full;
        this.group = group;
        this.core = group.core();
        this.storage = storage;
        this.outbox = outbox;
        this.host = host;
        this.copies = host.copies();
        this.links = host.linkThrottle();
    }

    void replicate(Replicate intent) {
        if (isNew(intent) && links.takesNewEntries(intent.peer())) {
            // New entries are in memory: they go ahead of what others lack.
            boolean mayWait = !intent.awaited() && !group.options().internal();
            readAndSend(intent, mayWait ? ENOUGH_BYTES : 0, () -> {});
        } else if (isCopying(intent)) {
            copies.add(isUrgent(intent), () -> sendInTurn(intent));
        } else {
            sendInTurn(intent);
        }
    }

    private void sendInTurn(Replicate intent) {
        links.admit(intent.peer(), isUrgent(intent), ended -> {
            if (group.isClosed() || !core.isCurrent(intent)) {
                ended.run();
            } else {
                // Its turn may come when another group's read ends, which must not pay for what goes wrong here.
                group.input(() -> readAndSend(intent, 0, ended));
            }
        });
    }

    private boolean isNew(Replicate intent) {
        return intent.nextIndex() > core.commitIndex();
    }

    private boolean isUrgent(Replicate intent) {
        return isNew(intent) || group.options().internal();
    }

    /** Whether these are old entries for a new replica, and not what the others are sent too. */
    private boolean isCopying(Replicate intent) {
        return !isNew(intent) && core.configuration().learners().contains(intent.peer());
    }

    /** @param enough with fewer bytes they wait a moment for more to go with them */
    private void readAndSend(Replicate intent, int enough, Runnable ended) {
        boolean copying = isCopying(intent);
        int room = links.maxPayloadBytes(intent.peer());
        int maxBytes = copying ? copies.readBytes(room) : room;
        long cleanedBefore = storage.cleanedIndex();
        storage.read(intent.nextIndex(), maxBytes, new GroupStorage.ReadCallback() {
            @Override
            public void read(long lastIndex, ByteBuf bytes) {
                int size = bytes.readableBytes();
                // Compaction may have run during the read: the bytes are at least as clean as before it, and no more
                // purged than now.
                long purged = storage.purgedIndex();
                if (size < enough || purged > cleanedBefore) {
                    bytes.release();
                    host.sendLater(() -> group.input(() -> sendWhatThereIs(intent)));
                } else {
                    boolean compacted = cleanedBefore > intent.prevIndex();
                    sendAppend(
                            intent, lastIndex, compacted ? new Purged(purged, cleanedBefore) : Purged.NOTHING, bytes);
                }
                if (copying) {
                    copies.pay(size);
                }
                ended.run();
            }

            @Override
            public void failed() {
                if (core.isCurrent(intent)) {
                    group.input(() -> core.sendFailed(intent.peer()));
                }
                ended.run();
            }
        });
    }

    private void sendWhatThereIs(Replicate intent) {
        if (core.isCurrent(intent)) {
            readAndSend(intent, 0, () -> {});
        }
    }

    private void sendAppend(Replicate intent, long lastIndex, Purged purged, ByteBuf bytes) {
        if (group.isClosed() || !core.isCurrent(intent) || full.withholds(intent, bytes)) {
            bytes.release();
            return;
        }
        long commit = core.commitIndex();
        int size = bytes.readableBytes();
        outbox.add(
                intent.peer(),
                group.id(),
                new AppendRequest(
                        intent.term(),
                        intent.prevIndex(),
                        intent.prevTerm(),
                        commit,
                        intent.awaited(),
                        purged,
                        List.of()),
                bytes);
        told.put(intent.peer(), commit);
        group.input(() -> core.sent(intent, lastIndex, size));
    }

    /** Tells followers how far entries are committed, where no append has told them. Who is down hears it when it is back. */
    void sendCommitNotices() {
        long commit = core.commitIndex();
        RaftMessage notice = new CommitNotice(core.term(), commit, core.termAt(commit));
        core.configuration().members().forEach(node -> {
            if (core.peersUp().contains(node) && told.getOrDefault(node, -1L) < commit) {
                told.put(node, commit);
                outbox.add(node, group.id(), notice, null);
            }
        });
    }
}
