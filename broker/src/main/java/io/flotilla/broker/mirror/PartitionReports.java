package io.flotilla.broker.mirror;

import io.flotilla.broker.model.PartitionId;
import io.flotilla.wire.message.DescribeMirrorsResponse;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** The state of the mirror partitions that this broker leads. Any thread. */
public interface PartitionReports {
    /** Completes on any thread. */
    CompletableFuture<Map<PartitionId, DescribeMirrorsResponse.Partition>> describe();
}
