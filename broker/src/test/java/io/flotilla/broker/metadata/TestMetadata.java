package io.flotilla.broker.metadata;

import io.flotilla.wire.message.ClusterBrokerRecord;
import io.flotilla.wire.message.ClusterConfigRecord;
import io.flotilla.wire.message.ClusterIdRecord;
import io.flotilla.wire.message.ClusterPartitionsRecord;
import io.flotilla.wire.message.ClusterRestoreRecord;
import io.flotilla.wire.message.ClusterTopicRecord;
import io.flotilla.wire.message.ClusterTopicRemovalRecord;
import io.flotilla.wire.message.Message;
import io.flotilla.wire.record.Record;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;

/** Metadata that a test writes itself, through the records of the real log. */
public final class TestMetadata implements MetadataCache {
    private final MetadataState state = new MetadataState();
    private final List<Consumer<MetadataImage>> listeners = new ArrayList<>();
    private MetadataImage image = MetadataImage.EMPTY;
    private long ids;

    /** Adds a topic whose replicas are all on broker 1. */
    public TopicInfo addTopic(String name, int partitions) {
        return addTopic(name, partitions, List.of(1));
    }

    public TopicInfo addTopic(String name, int partitions, List<Integer> replicas) {
        ClusterTopicRecord.Partition partition =
                ClusterTopicRecord.Partition.builder().replicas(replicas).build();
        apply(ClusterTopicRecord.builder()
                .name(name)
                .topicId(new UUID(77, ++ids))
                .partitions(Collections.nCopies(partitions, partition))
                .build());
        return image.topic(name);
    }

    /** Adds a topic of one partition that comes from a backup with so many records. */
    public void restoreTopic(String name, long records) {
        apply(new ClusterRestoreRecord(new UUID(77, ids + 1), new UUID(78, 1), 1, List.of(records), new UUID(0, 0), 0));
        addTopic(name, 1);
    }

    public void setClusterId(String id) {
        apply(ClusterIdRecord.builder().clusterId(id).build());
    }

    public void setFormatVersion(int version) {
        apply(image.features().with(Map.of(Feature.FORMAT, version)).toRecord());
    }

    public void addPartitions(String name, int count) {
        TopicInfo topic = image.topic(name);
        var partition = new ClusterPartitionsRecord.Partition(List.of(1));
        apply(new ClusterPartitionsRecord(topic.id(), topic.partitions(), Collections.nCopies(count, partition)));
    }

    public void configureGroup(String id, String name, String value) {
        apply(new ClusterConfigRecord(ConfigResource.GROUP, id, name, value));
    }

    public void removeTopic(String name) {
        apply(ClusterTopicRemovalRecord.builder()
                .topicId(image.topic(name).id())
                .build());
    }

    public void addBroker(int id) {
        apply(ClusterBrokerRecord.builder()
                .brokerId(id)
                .host("broker-" + id)
                .port(9000 + id)
                .build());
    }

    @Override
    public MetadataImage image() {
        return image;
    }

    @Override
    public void subscribe(Consumer<MetadataImage> listener) {
        listeners.add(listener);
        listener.accept(image);
    }

    private void apply(Message message) {
        var record = RecordType.encode(message);
        state.replay(new Record(
                state.offset + 1,
                0,
                Unpooled.wrappedBuffer(record.key()),
                Unpooled.wrappedBuffer(record.value()),
                List.of()));
        image = state.image();
        listeners.forEach(listener -> listener.accept(image));
    }
}
