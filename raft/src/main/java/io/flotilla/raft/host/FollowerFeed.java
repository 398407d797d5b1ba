package io.flotilla.raft.host;

import io.flotilla.raft.core.RaftCore;
import io.flotilla.raft.core.Replicate;
import io.flotilla.raft.core.Role;
import io.flotilla.raft.message.AppendRequest;
import io.flotilla.raft.message.CommitNotice;
import io.flotilla.raft.message.Purged;
import io.flotilla.raft.pacing.CopyQueue;
import io.flotilla.raft.pacing.LinkThrottle;
import io.flotilla.raft.pacing.ReadRank;
import io.flotilla.raft.quorum.NodeSet;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;

/**
 * What a leading group sends its followers: entries as they are read from the log, and news of commits. Used on
 * the group's loop only.
 */
final class FollowerFeed {
    /** So much is worth a message of its own also where no commit waits for it. */
    private static final int ENOUGH_BYTES = 32 << 10;

    private final RaftGroup group;
    private final RaftCore core;
    private final GroupStorage storage;
    private final Outbox outbox;

    /** A send may add to this list, so loops use an index. */
    private final List<Follower> followers = new ArrayList<>(0);

    private final GroupHost host;
    private final CopyQueue copies;
    private final LinkThrottle links;
    private final FullFollowers full;
    private final ReadReplicas readReplicas;

    FollowerFeed(
            RaftGroup group,
            GroupStorage storage,
            Outbox outbox,
            GroupHost host,
            FullFollowers full,
            ReadReplicas readReplicas) {
        this.full = full;
        this.readReplicas = readReplicas;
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
            boolean mayWait = !intent.awaited() && !isPrompt(intent.peer());
            readAndSend(intent, intent.awaited(), mayWait ? ENOUGH_BYTES : 0, () -> {});
        } else if (isCopying(intent)) {
            copies.add(rankOf(intent), () -> sendInTurn(intent));
        } else {
            sendInTurn(intent);
        }
    }

    /** Whether readers on this follower wait for each entry and commit, so that nothing is deferred. */
    private boolean isPrompt(int node) {
        return group.options().promptCommits() || readReplicas.serves(node);
    }

    private void sendInTurn(Replicate intent) {
        links.admit(intent.peer(), rankOf(intent), ended -> {
            if (group.isClosed() || !core.isCurrent(intent)) {
                ended.run();
            } else {
                // Its turn may come when another group's read ends, which must not pay for what goes wrong here.
                group.input(() -> readAndSend(intent, intent.awaited(), 0, ended));
            }
        });
    }

    private boolean isNew(Replicate intent) {
        return intent.nextIndex() > core.commitIndex();
    }

    private ReadRank rankOf(Replicate intent) {
        return isNew(intent) ? ReadRank.URGENT : catchUpRank(group, intent.peer());
    }

    /** The rank of a read of committed entries, or of a snapshot. */
    static ReadRank catchUpRank(RaftGroup group, int follower) {
        if (group.options().internal()) {
            return ReadRank.URGENT;
        }
        return group.core().needs(follower) ? ReadRank.NEEDED : ReadRank.OTHER;
    }

    /** Whether these are old entries for a new replica, and not what the others are sent too. */
    private boolean isCopying(Replicate intent) {
        return !isNew(intent) && core.configuration().learners().contains(intent.peer());
    }

    /** @param enough with fewer bytes they wait a moment for more to go with them */
    private void readAndSend(Replicate intent, boolean awaited, int enough, Runnable ended) {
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
                if (purged > cleanedBefore) {
                    bytes.release();
                    host.deferred().add(intent.peer(), () -> group.input(() -> sendWhatThereIs(intent, awaited)));
                } else if (size < enough) {
                    bytes.release();
                    follower(intent.peer()).defer(intent, size);
                } else {
                    boolean compacted = cleanedBefore > intent.prevIndex();
                    sendAppend(
                            intent,
                            awaited,
                            lastIndex,
                            compacted ? new Purged(purged, cleanedBefore) : Purged.NOTHING,
                            bytes);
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

    private void sendWhatThereIs(Replicate intent, boolean awaited) {
        if (core.isCurrent(intent)) {
            readAndSend(intent, awaited, 0, () -> {});
        }
    }

    private void sendAppend(Replicate intent, boolean awaited, long lastIndex, Purged purged, ByteBuf bytes) {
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
                        awaited,
                        core.needs(intent.peer()),
                        purged,
                        List.of()),
                bytes);
        follower(intent.peer()).toldCommit = commit;
        group.input(() -> core.sent(intent, lastIndex, size));
    }

    /** The log grows by so many bytes. */
    void proposed(int bytes) {
        for (int i = 0; i < followers.size(); i++) {
            followers.get(i).deferredBytes += bytes;
        }
    }

    /** The commit index has moved. A follower that is down hears it when it is back. */
    void committed() {
        NodeSet members = core.configuration().members();
        for (int i = 0; i < members.size(); i++) {
            int node = members.get(i);
            if (readReplicas.serves(node)) {
                follower(node).sendCommitNotice();
            } else if (node != host.nodeId()) {
                follower(node).enqueue();
            }
        }
    }

    /** Sends the deferred entries that should wait no longer. Returns whether there were any. */
    boolean sendUrgent() {
        boolean any = false;
        for (int i = 0; i < followers.size(); i++) {
            if (followers.get(i).isUrgent()) {
                followers.get(i).sendEntries();
                any = true;
            }
        }
        return any;
    }

    /** Sends a follower its deferred entries, if it has any. */
    void sendNowTo(int node) {
        follower(node).sendEntries();
    }

    private Follower follower(int node) {
        for (int i = 0; i < followers.size(); i++) {
            if (followers.get(i).node == node) {
                return followers.get(i);
            }
        }
        Follower follower = new Follower(node);
        followers.add(follower);
        return follower;
    }

    /** The entries and the commit index that this leader has yet to send to one follower. */
    private final class Follower implements DeferredSends.Sender {
        final int node;
        long toldCommit = -1;

        /** Null unless entries wait. The next two fields are valid only while they do. */
        Replicate deferred;

        long deferredBytes;
        long deferredAtNanos;

        /** A call of {@link #sendDeferred} is to come. Always true while entries wait. */
        boolean queued;

        Follower(int node) {
            this.node = node;
        }

        void defer(Replicate intent, int bytes) {
            // A slow read must not replace the request that has superseded its own.
            if (core.isCurrent(intent)) {
                deferred = intent;
                deferredBytes = bytes;
                deferredAtNanos = host.nanoTime();
                enqueue();
            }
        }

        void enqueue() {
            if (queued) {
                return;
            }
            queued = true;
            if (group.options().promptCommits()) {
                host.loop().execute(this::sendDeferred);
            } else {
                host.deferred().add(node, this);
            }
        }

        /** Many bytes cannot wait for long, or they would have to be read back from the file. */
        boolean isUrgent() {
            return deferred != null
                    && (core.awaits(node) || isPrompt(node) || (deferredBytes >= ENOUGH_BYTES && hasGathered()));
        }

        private boolean hasGathered() {
            return host.nanoTime() - deferredAtNanos >= DeferredSends.GATHER_NANOS;
        }

        @Override
        public void sendDeferred() {
            queued = false;
            group.input(() -> {
                sendEntries();
                sendCommitNotice();
            });
        }

        void sendEntries() {
            Replicate intent = deferred;
            if (intent != null) {
                deferred = null;
                sendWhatThereIs(intent, core.awaits(node));
            }
        }

        void sendCommitNotice() {
            long commit = core.commitIndex();
            if (toldCommit < commit
                    && !group.isClosed()
                    && core.role() == Role.LEADER
                    && core.peersUp().contains(node)
                    && core.configuration().members().contains(node)) {
                toldCommit = commit;
                outbox.add(node, group.id(), new CommitNotice(core.term(), commit, core.termAt(commit)), null);
            }
        }
    }
}
