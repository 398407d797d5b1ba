package io.flotilla.broker.lifecycle;

import io.flotilla.broker.lifecycle.Voting.Decision;
import io.flotilla.broker.metadata.Assignment;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.log.dir.LogDirectory;
import io.flotilla.log.model.LogId;
import io.flotilla.raft.host.RaftGroup;
import io.flotilla.raft.host.RaftGroup.FirstElection;
import io.flotilla.raft.quorum.Configuration;
import java.util.Collection;
import java.util.UUID;

/**
 * What a replica begins with that finds no data on this broker.
 *
 * @param lostUntil offset of the metadata record before which this broker may have had what is gone
 * @param rolledBackUntil the same for logs that the rollback of a directory may have removed
 * @param directories the log directories that this broker has, as far as metadata knows
 */
record Beginning(int nodeId, long lostUntil, long rolledBackUntil, Collection<UUID> directories) {
    /**
     * As metadata has it.
     *
     * @param deletedUntil offset of the record before which this broker may have deleted what it had, by metadata that the cluster has lost; -1 if it
     *     has not
     */
    static Beginning of(int nodeId, MetadataImage image, long deletedUntil, long rolledBackUntil) {
        return new Beginning(
                nodeId, Math.max(image.diskLostAt(nodeId), deletedUntil), rolledBackUntil, image.directories(nodeId));
    }

    private Decision decide(Assignment assignment) {
        return Voting.decide(nodeId, new Voting.NoLog(assignment, lostUntil, rolledBackUntil));
    }

    /** A replica that votes starts with the founders. Any other knows nobody until the leader tells it. */
    Configuration members(Assignment assignment) {
        return decide(assignment).votes()
                ? Configuration.of(assignment.founding().replicas().stream()
                        .mapToInt(Integer::intValue)
                        .toArray())
                : Configuration.NONE;
    }

    /** How it joins its group, also with data. */
    JoiningTerms terms(Assignment assignment, boolean internal) {
        int preferred = assignment.replicas().get(0);
        FirstElection first = preferred == nodeId ? FirstElection.STAND : FirstElection.HOLD_BACK;
        return new JoiningTerms(
                members(assignment),
                assignment.isOnlyOn(nodeId),
                false,
                new RaftGroup.Options(internal, false, first, preferred),
                null,
                decide(assignment) == Decision.ROLLED_BACK);
    }

    /** Why a replica is not to be opened now, for people; null if it is. */
    String obstacle(Assignment assignment, LogId logId, LogDirectories all) {
        LogDirectory failed = failedUnnoticed(logId, all);
        if (failed != null) {
            return failed.failure().message();
        }
        return isOutOfReach(assignment, logId, all)
                ? "its log is not in a log directory that works, and no other broker has a replica. Repair or mount"
                        + " the one that failed, and restart this broker"
                : null;
    }

    /**
     * A directory that may have what is to be opened, and has failed without metadata knowing it yet; or null. Until it does, what is made
     * anew would be taken for the first that there was, and another start would take what is in the directory for the newest.
     */
    private LogDirectory failedUnnoticed(LogId logId, LogDirectories all) {
        boolean isMissing = all.holding(logId) == null;
        return all.opened().stream()
                .filter(directory -> directory.failure() != null
                        && directories.contains(directory.identity().directoryId())
                        && (isMissing || directory.logs().contains(logId)))
                .findFirst()
                .orElse(null);
    }

    /** Whether the only replica may lie in a directory that does not work: made anew it would know nothing. */
    private boolean isOutOfReach(Assignment assignment, LogId logId, LogDirectories all) {
        return assignment.isOnlyOn(nodeId)
                && members(assignment).equals(Configuration.NONE)
                && all.failed() > 0
                && all.holding(logId) == null;
    }
}
