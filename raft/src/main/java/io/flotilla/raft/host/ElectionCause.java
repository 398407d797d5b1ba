package io.flotilla.raft.host;

import org.jspecify.annotations.NullMarked;

/**
 * Why a group needed a new leader, as one replica saw it. For operators only: no decision depends on it.
 *
 * @param formerLeader a node id, or -1 if this replica knew no leader
 * @param reason the former leader's own words, such as {@code it is stopping}; may be empty
 */
@NullMarked
public record ElectionCause(Kind kind, int formerLeader, String reason) {
    /** What happened. */
    public enum Kind {
        NEW_GROUP("the partition is new"),
        RESTART("the replica restarted and found no leader"),
        LEADER_SILENT("broker %s went silent"),
        LEADER_DISCONNECTED("the connection to broker %s broke"),
        REPLICA_CLOSED("broker %s stopped its replica"),
        HAND_OVER("broker %s handed over"),
        STEP_DOWN("broker %s stepped down"),
        DEPOSED("other replicas lost contact with broker %s"),
        FORCED("an operator forced a recovery");

        private final String template;

        Kind(String template) {
            this.template = template;
        }
    }

    /** Returns a clause that can follow "because", without the reason. */
    public String summary() {
        return kind.template.formatted(formerLeader);
    }

    /** Returns the {@link #summary} and the reason. */
    @Override
    public String toString() {
        return reason.isEmpty() ? summary() : summary() + ": " + reason;
    }
}
