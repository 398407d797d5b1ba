package io.flotilla.iceberg.commit;

import io.flotilla.wire.message.ClusterRestoreRecord;
import io.flotilla.wire.message.ExportTableRequest;
import io.flotilla.wire.message.ExportTableResponse;
import java.util.Collection;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;

/** The brokers of one topic, as its committer sees them. The answers may be out of date. Thread-safe; no call blocks. */
public interface Brokers {
    int partitions();

    OptionalInt leader(int partition);

    /** The brokers with a replica of any partition. */
    Collection<Integer> hosts();

    /** How the topic was restored; empty if it was not, or if its source is a topic of this cluster. */
    default Optional<ClusterRestoreRecord> restore() {
        return Optional.empty();
    }

    /** Fails if the broker does not answer in time. */
    CompletableFuture<ExportTableResponse> call(int broker, ExportTableRequest request);
}
