package io.flotilla.broker.replica;

import io.flotilla.raft.trust.Trust.Action;
import io.flotilla.raft.trust.Trust.Finding;
import io.flotilla.raft.trust.Verdict;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries out the verdict on a log that cannot continue with its leader's, and tells the operator why. Used on the replica's loop. */
@NullMarked
final class Rereplication {
    private static final Logger LOG = LoggerFactory.getLogger(Rereplication.class);

    private Rereplication() {}

    static void carryOut(Verdict verdict, Replica replica) {
        if (verdict.action() == Action.REFUSE) {
            replica.shard
                    .logThrottle()
                    .log(
                            LOG.atWarn(),
                            "{} may have records that its leader lacks, as on an original volume after a restore. It keeps them and waits. Put"
                                    + " the other original volumes back too, or choose a history with `flotilla partition recover --all`",
                            replica.name());
        } else {
            replica.recreate(reason(verdict.finding()) + ", so it is re-replicated", verdict.action() != Action.DELETE);
        }
    }

    private static String reason(Finding finding) {
        return switch (finding) {
            case SUPERSEDED, DIVERGED, DIVERGED_METADATA ->
                "it may have entries that a forced recovery or a restore gave up";
            case STALE -> "it may hold records whose tombstones or transaction markers the leader has purged";
            case MANIFEST_DIFFERS -> "its manifest may differ from the leader's after an unsafe recovery";
            case ADDED_BACK -> "it predates this broker's removal from the partition and may hold deleted records";
            case OUTDATED -> "it may hold records that all other replicas have deleted";
        };
    }
}
