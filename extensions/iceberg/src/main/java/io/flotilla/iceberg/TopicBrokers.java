package io.flotilla.iceberg;

import io.flotilla.broker.component.BrokerCore;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.iceberg.commit.Brokers;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.message.ClusterRestoreRecord;
import io.flotilla.wire.message.ExportTableRequest;
import io.flotilla.wire.message.ExportTableResponse;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;

/** A topic's brokers in this broker's newest metadata. */
record TopicBrokers(BrokerCore core, UUID topicId) implements Brokers {
    @Override
    public int partitions() {
        return topic().partitions();
    }

    @Override
    public OptionalInt leader(int partition) {
        return core.leader(new PartitionId(topicId, partition));
    }

    @Override
    public Collection<Integer> hosts() {
        return topic().replicas().stream().flatMap(List::stream).distinct().toList();
    }

    @Override
    public CompletableFuture<ExportTableResponse> call(int broker, ExportTableRequest request) {
        return core.call(broker, ApiKey.EXPORT_TABLE, request);
    }

    @Override
    public Optional<ClusterRestoreRecord> restore() {
        return Optional.ofNullable(core.image().restoreOf(topicId))
                .filter(restore -> core.image().topic(restore.sourceTopicId()) == null);
    }

    private TopicInfo topic() {
        TopicInfo topic = core.image().topic(topicId);
        if (topic == null) {
            throw new CancellationException("The topic was deleted");
        }
        return topic;
    }
}
