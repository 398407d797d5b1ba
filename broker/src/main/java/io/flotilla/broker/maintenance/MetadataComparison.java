package io.flotilla.broker.maintenance;

import io.flotilla.broker.lifecycle.Replicas;
import io.flotilla.broker.replica.PeerCopies;
import io.flotilla.broker.replica.Replica;
import io.flotilla.raft.core.QuorumView;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.RangeChecksumRequest;
import io.flotilla.wire.message.RangeChecksumResponse;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares this broker's committed metadata with its leader's, each entry once. The {@link Scrubber} compares the same checksums, but
 * may come only after a snapshot has replaced the entries that this broker's image was built from. On the metadata partition's loop.
 */
@NullMarked
public final class MetadataComparison {
    private static final Logger LOG = LoggerFactory.getLogger(MetadataComparison.class);
    private static final int RANGE_BYTES = 4 << 20;

    private final Replicas replicas;
    private final PeerCopies peers;
    private final Executor blocking;

    /** The first entry that is not known to be equal. */
    private long nextIndex = 1;

    private volatile int differsFrom = QuorumView.NO_NODE;

    public MetadataComparison(Replicas replicas, PeerCopies peers, Executor blocking) {
        this.replicas = replicas;
        this.peers = peers;
        this.blocking = blocking;
    }

    /** The broker whose metadata differs from this one's, or {@link QuorumView#NO_NODE}. Any thread. */
    public int differsFrom() {
        return differsFrom;
    }

    /** Compares one range. The next call repeats a range that differs, or that the leader did not answer. Never fails. */
    public CompletableFuture<Void> compareNext() {
        Replica replica = replicas.metadata();
        if (replica == null
                || !replica.isServing()
                || replica.leaderId() == QuorumView.NO_NODE
                || !peers.isOther(replica.leaderId())
                || replica.log().committedIndex() < nextIndex) {
            return CompletableFuture.completedFuture(null);
        }
        int leader = replica.leaderId();
        return RangeChecksums.of(replica, range(replica, -1), blocking)
                .thenCompose(here -> isRead(here)
                        ? peers.checksum(leader, range(replica, here.lastIndex()))
                                .thenAcceptAsync(there -> judge(leader, here, there), replica.loop())
                        : CompletableFuture.completedFuture(null))
                .exceptionally(_ -> null);
    }

    private RangeChecksumRequest range(Replica replica, long lastIndex) {
        return RangeChecksumRequest.builder()
                .topicId(replica.id().topicId())
                .partition(replica.id().partition())
                .firstIndex(nextIndex)
                .lastIndex(lastIndex)
                .maxBytes(RANGE_BYTES)
                .build();
    }

    /** Skips what a snapshot has replaced, unless it differed: the image stays wrong until a restart. */
    private boolean isRead(RangeChecksumResponse answer) {
        if (differsFrom == QuorumView.NO_NODE) {
            nextIndex = Math.max(nextIndex, answer.startIndex());
        }
        return answer.errorCode() == ErrorCode.NONE.code();
    }

    private void judge(int leader, RangeChecksumResponse here, RangeChecksumResponse there) {
        if (!isRead(there)) {
            return;
        }
        if (!RangeChecksums.differ(here, there)) {
            differsFrom = QuorumView.NO_NODE;
            nextIndex = here.lastIndex() + 1;
            return;
        }
        if (differsFrom != leader) {
            LOG.error(
                    "The cluster metadata of this broker differs from that of broker {}; see"
                            + " docs/operate/troubleshooting.md#the-cluster-metadata-differs",
                    leader);
        }
        differsFrom = leader;
    }
}
