package io.flotilla.broker.balance.plan;

import io.flotilla.broker.model.PartitionId;
import java.util.List;

/**
 * The planner's output. A partition appears at most once.
 *
 * @param moves new target assignments, the most urgent first
 * @param transfers changes of leader that leave the assignment as it is
 */
public record Plan(List<Move> moves, List<Transfer> transfers) {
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

    /** The leader of a partition hands over to an in-sync replica. */
    public record Transfer(PartitionLoad partition, int to, Reason reason) {
        public PartitionId id() {
            return partition.id();
        }
    }
}
