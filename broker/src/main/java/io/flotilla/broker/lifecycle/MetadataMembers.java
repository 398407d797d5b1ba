package io.flotilla.broker.lifecycle;

import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.membership.Goal;
import io.flotilla.broker.replica.Replica;
import io.flotilla.log.dir.LogDirectory;
import io.flotilla.log.fs.ShortageException;
import io.flotilla.log.model.LogId;
import io.flotilla.raft.quorum.NodeSet;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes on who is to vote in the metadata group. Before others get a say, the disk notes that they do: a founder that has lost the entries
 * which added them would else take itself for the only voter, as its properties still have it, and lead a cluster of its own. On one
 * loop.
 */
final class MetadataMembers {
    private static final Logger LOG = LoggerFactory.getLogger(MetadataMembers.class);

    private static final long RETRY_MS = 1_000;

    private final NodeSet alone;
    private final EventLoop loop;
    private final Executor blocking;
    /** What is to be passed on once the disk has the note; null when nothing waits. */
    private Goal waiting;

    private boolean isNoted;

    MetadataMembers(int nodeId, EventLoop loop, Executor blocking) {
        this.alone = NodeSet.of(nodeId);
        this.loop = loop;
        this.blocking = blocking;
    }

    /** The cluster's metadata wants these members. */
    void want(Replica metadata, Goal goal) {
        if (waiting != null) {
            waiting = goal;
        } else if (isNoted || goal.voters().equals(alone)) {
            pass(metadata, goal);
        } else {
            waiting = goal;
            note(metadata);
        }
    }

    private static void pass(Replica metadata, Goal goal) {
        metadata.loop().execute(() -> metadata.want(goal));
    }

    private void note(Replica metadata) {
        CompletableFuture.supplyAsync(() -> write(metadata.directory(), LogDirectories.METADATA), blocking)
                .thenAcceptAsync(
                        written -> {
                            if (written) {
                                isNoted = true;
                                pass(metadata, waiting);
                                waiting = null;
                            } else if (metadata.isServing()) {
                                loop.schedule(() -> note(metadata), RETRY_MS);
                            }
                        },
                        loop);
    }

    private static boolean write(LogDirectory directory, LogId metadata) {
        try {
            if (!directory.logs().isShared(metadata)) {
                directory.logs().setShared(metadata);
            }
            return true;
        } catch (ShortageException e) {
            LOG.warn("Postponing the change of metadata voters until it can be recorded on disk: {}", e.getMessage());
        } catch (IOException e) {
            directory.fail("failed to record that other brokers vote on the cluster metadata", e);
        }
        return false;
    }
}
