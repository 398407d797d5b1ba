package io.flotilla.broker.balance.plan;

import io.flotilla.raft.quorum.NodeSet;
import java.util.List;

/**
 * The planner's input.
 *
 * @param brokers all that any partition names
 * @param partitions those of one topic next to each other
 * @param unfit the brokers that are unfit to lead, and so the last choice as successors
 * @param ceilingPercent no move fills a log directory beyond this share of its disk
 */
public record ClusterLoad(
        List<BrokerLoad> brokers, List<PartitionLoad> partitions, NodeSet unfit, int ceilingPercent) {}
