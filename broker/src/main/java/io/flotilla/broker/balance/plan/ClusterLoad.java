package io.flotilla.broker.balance.plan;

import io.flotilla.raft.quorum.NodeSet;
import java.util.List;

/**
 * The planner's input.
 *
 * @param brokers all that any partition names
 * @param partitions those of one topic next to each other
 * @param unfit the brokers that are unfit to lead, and so the last choice as successors
 */
public record ClusterLoad(List<BrokerLoad> brokers, List<PartitionLoad> partitions, NodeSet unfit) {
    ClusterLoad(List<BrokerLoad> brokers, List<PartitionLoad> partitions) {
        this(brokers, partitions, NodeSet.EMPTY);
    }
}
