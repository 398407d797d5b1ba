package io.flotilla.broker.lag;

import io.flotilla.broker.model.PartitionId;

/** The next offset that a group reads in a partition. Groups at the same position share one measurement. */
record Position(PartitionId partition, long offset) {}
