package io.flotilla.broker.lifecycle;

import static io.flotilla.raft.core.HardState.FORGOTTEN;

import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.lifecycle.Voting.Decision;
import io.flotilla.broker.replica.Replica;
import io.flotilla.log.counter.DirectoryStamp;
import io.flotilla.log.dir.LogDirectory;
import io.flotilla.log.meta.HardState;
import io.flotilla.log.meta.HardStateJournal;
import io.flotilla.raft.trust.Trust.Event;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Acts when a peer shows that a log directory has been rolled back. Usually only the metadata's replica is open by then. It gives up
 * its vote before the link to that peer comes up, and {@link FoundLogs} marks the other logs before they open. If they are open
 * already, the broker must restart. On the metadata loop, except {@link #check}.
 */
@NullMarked
public final class RollbackWatch {
    private static final Logger LOG = LoggerFactory.getLogger(RollbackWatch.class);

    private final LogDirectories directories;
    private final EventLoop loop;
    private final int configuredVoters;

    private @Nullable Replica metadata;
    private CompletableFuture<Void> metadataMarked = CompletableFuture.completedFuture(null);
    private boolean logsOpen;
    private volatile @Nullable String stopReason;

    /** @param configuredVoters how many brokers {@code controller.quorum.voters} names */
    public RollbackWatch(LogDirectories directories, EventLoop loop, int configuredVoters) {
        this.directories = directories;
        this.loop = loop;
        this.configuredVoters = configuredVoters;
    }

    /** Whether this broker may send votes to a peer that holds these stamps. Any thread. */
    boolean check(int peer, List<DirectoryStamp> held) {
        boolean isCurrent = true;
        for (LogDirectory directory : directories.working().toList()) {
            for (DirectoryStamp stamp : held) {
                if (directory.counter().lacks(stamp)) {
                    isCurrent = false;
                    loop.execute(() -> rolledBack(directory, peer, stamp));
                }
            }
        }
        return isCurrent && stopReason == null;
    }

    private void rolledBack(LogDirectory directory, int peer, DirectoryStamp stamp) {
        if (!directory.counter().lacks(stamp)) {
            return;
        }
        LOG.error(
                "Log directory {} has been rolled back, as by the restore of a snapshot: broker {} has seen a later state of it."
                        + " Its replicas do not vote until their leaders readmit them, which is automatic. If you restored"
                        + " most brokers, start them all: each partition then continues from its most complete copy",
                directory.path(),
                peer);
        if (logsOpen && stopReason == null) {
            stopReason =
                    "It opened its replicas before it learned that a log directory was rolled back. Start it again";
        }
        if (metadata != null && metadata.directory().equals(directory)) {
            giveUpVote(metadata);
        }
        // Last, because the check passes from here on.
        directory.counter().markRolledBack(stamp);
    }

    /** To be called in the turn in which the metadata's replica opens, so before it receives any message. Returns the replica. */
    public Replica metadataOpened(Replica replica) {
        metadata = replica;
        if (replica.directory().counter().isRolledBack()) {
            giveUpVote(replica);
        }
        return replica;
    }

    private void giveUpVote(Replica replica) {
        HardStateJournal journal = replica.directory().journal();
        int term = journal.load(LogDirectories.METADATA.group()).term();
        Decision decision = Voting.decide(
                replica.directory().identity().nodeId(),
                new Voting.RolledBackMetadata(
                        replica.quorum().configuration().allVoters(),
                        configuredVoters,
                        term,
                        replica.log().flags().isOutdated()));
        if (decision.votes()) {
            return;
        }
        metadataMarked = journal.save(LogDirectories.METADATA.group(), new HardState(term, FORGOTTEN), loop);
        replica.forget(decision == Decision.ROLLED_BACK ? Event.ROLLBACK_FOUND : Event.STATE_LOST);
        if (decision == Decision.SUPERSEDED) {
            stopReason =
                    "It is the only voter of the cluster metadata, and other brokers have a newer copy. Run `flotilla partition"
                            + " recover __cluster_metadata-0` with --bootstrap and another broker's address. Then add that broker"
                            + " to controller.quorum.voters here, and start this broker again";
            replica.beginAnew("it was rolled back, so it is re-replicated");
        }
    }

    /** Announces that the other logs are about to open. Completes once the metadata's replica has stored the loss of its vote, if any. */
    public CompletableFuture<Void> beforeLogsOpen() {
        logsOpen = true;
        return metadataMarked;
    }

    /** Why the broker must stop and what the operator does next, or null. With a reason, the broker's links stay down. */
    public @Nullable String stopReason() {
        return stopReason;
    }
}
