package io.flotilla.broker.balance.plan;

import java.util.List;

/**
 * The planner's input.
 *
 * @param brokers all that any partition names
 * @param partitions those of one topic next to each other
 */
public record ClusterLoad(List<BrokerLoad> brokers, List<PartitionLoad> partitions) {}
