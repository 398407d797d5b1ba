package io.flotilla.broker.balance.plan;

import io.flotilla.broker.model.PartitionId;
import java.util.List;

/**
 * The planner's output. A partition has at most one move or transfer.
 *
 * @param moves new target assignments, the most urgent first
 * @param placements the log directories for replicas, on the brokers that have several
 * @param transfers changes of leader that leave the assignment as it is
 */
public record Plan(List<Move> moves, List<Placement> placements, List<Transfer> transfers) {
    /** The goals of the planner, the most important first. */
    public enum Reason {
        DECOMMISSION("decommission"),
        BROKER_GONE("broker gone"),
        RACK("rack"),
        FREE_SPACE("free space"),
        REPLICA_COUNT("replica count"),
        BYTES("bytes"),
        LEADER_RACK("leader rack"),
        LEADER_COUNT("leader count"),
        LEADER_TRAFFIC("leader traffic"),
        TOPIC_SPREAD("topic spread"),
        DRAIN("drain"),
        PREFERRED_LEADER("preferred leader");

        private final String label;

        Reason(String label) {
            this.label = label;
        }

        /** The name in messages. */
        public String label() {
            return label;
        }
    }

    /** A partition gets other replicas, or another preferred leader: the first of {@code target}. */
    public record Move(PartitionLoad partition, List<Integer> target, Reason reason) {
        /** How many brokers have to copy the partition. */
        public int copies() {
            return (int) target.stream()
                    .filter(broker -> !partition.replicas().contains(broker))
                    .count();
        }

        public long bytes() {
            return copies() * partition.bytes();
        }
    }

    /** A replica goes into a log directory: from another broker with a {@link Move}, or from another directory of its broker. */
    public record Placement(PartitionLoad partition, int brokerId, String path) {
        public PartitionId id() {
            return partition.id();
        }

        /** Whether the replica stays on its broker. */
        public boolean isLocal() {
            return partition.replicas().contains(brokerId);
        }
    }

    /** The moves between the log directories of a broker. */
    public List<Placement> localMoves() {
        return placements.stream().filter(Placement::isLocal).toList();
    }

    /** The leader of a partition hands over to an in-sync replica. */
    public record Transfer(PartitionLoad partition, int to, Reason reason) {
        public PartitionId id() {
            return partition.id();
        }
    }
}
