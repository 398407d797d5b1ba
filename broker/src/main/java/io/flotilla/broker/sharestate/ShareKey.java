package io.flotilla.broker.sharestate;

import io.flotilla.broker.model.PartitionId;

/** A share partition: one share group's view of one partition. */
public record ShareKey(String groupId, PartitionId partition) {}
