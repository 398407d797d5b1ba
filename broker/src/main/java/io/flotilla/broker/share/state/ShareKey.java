package io.flotilla.broker.share.state;

import io.flotilla.broker.model.PartitionId;

/** A share partition: one share group's view of one partition. */
public record ShareKey(String groupId, PartitionId partition) {}
