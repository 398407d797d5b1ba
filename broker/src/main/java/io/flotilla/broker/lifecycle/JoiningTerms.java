package io.flotilla.broker.lifecycle;

import io.flotilla.log.model.Losses;
import io.flotilla.log.remote.Origin;
import io.flotilla.raft.host.RaftGroup;
import io.flotilla.raft.host.RaftGroup.FirstElection;
import io.flotilla.raft.quorum.Configuration;
import java.util.Collection;
import java.util.Collections;

/**
 * How a replica takes part in its group when its log is opened.
 *
 * @param members what it takes for its group if it has no data
 * @param alone whether no other broker has a replica, or is to have one: then nobody can give this one what it has lost, and nobody counts
 *     on it. Metadata says so; a log that has lost its end may know nothing of the others. Of the metadata itself the broker's properties say
 *     so, which may be older than the group: there the log's own note counts too ({@link io.flotilla.log.dir.DirectoryLogs#setShared}).
 * @param acceptsLosses whether somebody has said that it is to go on without what is damaged, whoever else may have it
 * @param options how the group is to run
 * @param restored where the object store has the base of a restored partition; null for any other
 * @param rolledBack whether a rollback explains it if the replica finds neither a log nor a term
 */
record JoiningTerms(
        Configuration members,
        boolean alone,
        boolean acceptsLosses,
        RaftGroup.Options options,
        Origin restored,
        boolean rolledBack) {
    JoiningTerms(Configuration members, boolean alone, RaftGroup.Options options) {
        this(members, alone, false, options, null, false);
    }

    /** Of the cluster metadata, with these voters if there is no log yet; none where they are to be learnt from a leader. */
    static JoiningTerms ofMetadata(int nodeId, Collection<Integer> voters) {
        // The others do not hold back: in a new cluster, the lowest voter may well start last.
        boolean isLowest = !voters.isEmpty() && Collections.min(voters) == nodeId;
        FirstElection first = isLowest ? FirstElection.STAND : FirstElection.AS_ALWAYS;
        Configuration initial = voters.isEmpty()
                ? Configuration.NONE
                : Configuration.of(voters.stream().mapToInt(Integer::intValue).toArray());
        boolean alone = voters.size() == 1 && voters.contains(nodeId);
        return new JoiningTerms(initial, alone, new RaftGroup.Options(true, true, first));
    }

    /** The same for one that may have been in the group before, and remembers nothing of it. */
    JoiningTerms knowingNobody() {
        return new JoiningTerms(Configuration.NONE, alone, acceptsLosses, options, restored, false);
    }

    /** The same for a restored partition. */
    JoiningTerms restoredFrom(Origin base) {
        return new JoiningTerms(members, alone, acceptsLosses, options, base, rolledBack);
    }

    /** The same, with leave to go on without what is damaged. */
    JoiningTerms acceptingLosses() {
        return new JoiningTerms(members, alone, true, options, restored, false);
    }

    /**
     * What is done about entries that its log has lost.
     *
     * @param isShared whether the log itself knows of others
     * @param withPeers the result if other replicas exist
     */
    Losses losses(boolean isShared, Losses withPeers) {
        if (acceptsLosses) {
            return Losses.ACCEPTED;
        }
        return alone && !isShared ? Losses.REFUSED : withPeers;
    }
}
