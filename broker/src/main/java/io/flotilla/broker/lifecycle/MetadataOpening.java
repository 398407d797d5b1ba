package io.flotilla.broker.lifecycle;

import io.flotilla.broker.config.TopicConfig;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.Replica;
import io.flotilla.log.dir.LogDirectory;
import io.flotilla.raft.core.RecoveryTerms;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How a broker opens its replica of the cluster metadata. Where it alone had that, and it is lost, the broker waits for somebody to have it begin
 * anew; see {@link io.flotilla.broker.controller.ClusterController} for what it then begins with. Used on one loop, except where it says otherwise.
 */
final class MetadataOpening {
    private static final Logger LOG = LoggerFactory.getLogger(MetadataOpening.class);

    private final int nodeId;
    private final LogDirectories directories;
    private final Obstacles obstacles;
    private final CompletableFuture<Replica> begunAnew = new CompletableFuture<>();
    private volatile Joining joining;
    private boolean isNew;
    private Replica replica;
    /** Of the last entry that the replica had when it was opened. */
    private long foundIndex;

    private int foundTerm;
    private MetadataHistory history;

    /** Why the log must be set aside once it is closed, or null. */
    private volatile String superseded;

    MetadataOpening(int nodeId, LogDirectories directories, Obstacles obstacles) {
        this.nodeId = nodeId;
        this.directories = directories;
        this.obstacles = obstacles;
    }

    /** Whether this broker has lost the metadata that it went by, or never had any. */
    boolean isNew() {
        return isNew;
    }

    /**
     * Whether this broker may have gone by metadata that its cluster does not know: after an unsafe recovery that goes on with less. Either it has
     * lost what it went by, or the others have put other entries in the place of its last ones.
     */
    boolean mayHaveKnownMore() {
        return isNew || replica != null && (replica.quorum().termAt(foundIndex) != foundTerm || isOfMixedSnapshots());
    }

    /** After a restore of most brokers, the metadata may show a move that the target's snapshot lacks. */
    private boolean isOfMixedSnapshots() {
        return replica.directory().counter().isRolledBack()
                && RecoveryTerms.isRecoveryBetween(foundTerm, replica.term());
    }

    /** See {@link MetadataHistory#advance}. */
    long advance(MetadataImage image) {
        return history == null ? -1 : history.advance(image);
    }

    /**
     * Whether the metadata may begin anew with the replica here: this broker is the only one that votes on it, as far as its properties tell.
     * Any thread.
     */
    boolean mayBeginAnew() {
        return joining != null && joining.terms().alone();
    }

    /**
     * Opens the replica.
     *
     * @param voters its group, if there is no log yet; empty for a replica that is to learn it from a leader
     * @param open opens the log
     */
    CompletableFuture<Replica> run(
            Collection<Integer> voters, TopicConfig config, Function<Joining, CompletableFuture<Replica>> open) {
        isNew = directories.holding(LogDirectories.METADATA) == null;
        if (directories.haveLostMetadata()) {
            // That directory can tell that there was more.
            directories.wish(PartitionId.METADATA, directories.lastHolding(LogDirectories.METADATA));
        }
        joining = new Joining(JoiningTerms.ofMetadata(nodeId, voters), config);
        return open.apply(joining).thenApply(this::opened).exceptionallyCompose(this::notOpened);
    }

    private Replica opened(Replica opened) {
        replica = opened;
        history = new MetadataHistory(opened);
        foundIndex = opened.quorum().status().lastIndex();
        foundTerm = opened.quorum().termAt(foundIndex);
        // Else somebody had it begin anew, and that did not come to its end.
        boolean isLost = foundIndex == 0 && opened.quorum().isForgetful();
        if (mayBeginAnew() && isLost) {
            reportLoss();
        }
        return opened;
    }

    private CompletableFuture<Replica> notOpened(Throwable failure) {
        boolean isAsked = joining.terms().acceptsLosses();
        if (obstacles.remains(PartitionId.METADATA) == null && !isAsked) {
            return CompletableFuture.failedFuture(failure);
        }
        reportLoss();
        return begunAnew;
    }

    private static void reportLoss() {
        LOG.error(
                "The cluster metadata is lost, and no other broker is known to have it. The data of all topics is intact. Put"
                        + " __cluster_metadata-0 back if you have a copy, and restart this broker; if the cluster has other voters now, name them in"
                        + " controller.quorum.voters. Otherwise list the options with: bin/flotilla partition recover __cluster_metadata-0");
    }

    /** Somebody has the metadata begin anew: what to open the replica with. To be called while it is known what keeps it from being opened. */
    Joining beginAnew() {
        isNew = true;
        joining = joining.acceptingLosses();
        return joining;
    }

    /** The replica is open after {@link #beginAnew}. */
    void begun(Replica replica) {
        begunAnew.complete(replica);
    }

    /** Stops a replica that cannot follow its leader. A broker cannot take back an image, so only its next start can replace the log. */
    void supersede(Replica open, String why) {
        superseded = why;
        open.stop(new IllegalStateException(
                why + ". Restart this broker: it sets its metadata log aside and copies the leader's"));
    }

    /** The replica has closed because the broker stops. Any thread. */
    CompletableFuture<Void> closed(Executor blocking) {
        LogDirectory directory = superseded == null ? null : directories.holding(LogDirectories.METADATA);
        return directory == null
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.runAsync(
                        () -> FoundLogs.setAside(directory, LogDirectories.METADATA, superseded), blocking);
    }
}
