package io.flotilla.broker.monitor;

import io.flotilla.broker.lifecycle.Replicas;
import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metrics.Family;
import io.flotilla.broker.metrics.Samples;
import io.flotilla.broker.metrics.Samples.Priority;
import io.flotilla.broker.metrics.SeriesSource;
import io.flotilla.broker.replica.ReplicaView;
import io.flotilla.broker.replica.report.TopicTraffic;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Traffic and size of the topics that have a replica on this broker, and on request the state of each replica. */
public final class TopicSeries implements SeriesSource {
    private static final Family PRODUCED_BYTES =
            Family.counter("flotilla_topic_produced_bytes", "Bytes appended to partitions led here", "topic");
    private static final Family PRODUCED_RECORDS =
            Family.counter("flotilla_topic_produced_records", "Records appended to partitions led here", "topic");
    private static final Family FETCHED_BYTES =
            Family.counter("flotilla_topic_fetched_bytes", "Bytes of records sent to consumers", "topic");
    private static final Family SIZE =
            Family.gauge("flotilla_topic_size_bytes", "Size of the topic's replicas on this broker", "topic");
    private static final Family PARTITION_SIZE =
            Family.gauge("flotilla_partition_size_bytes", "Size of the replica", "topic", "partition");
    private static final Family HIGH_WATERMARK = Family.gauge(
            "flotilla_partition_high_watermark", "First offset not known here to be committed", "topic", "partition");
    private static final Family LEADING =
            Family.gauge("flotilla_partition_leading", "1 if the replica leads", "topic", "partition");

    private final MetadataCache metadata;
    private final Replicas replicas;
    private final boolean perPartition;

    public TopicSeries(MetadataCache metadata, Replicas replicas, boolean perPartition) {
        this.metadata = metadata;
        this.replicas = replicas;
        this.perPartition = perPartition;
    }

    @Override
    public List<Family> families() {
        return List.of(PRODUCED_BYTES, PRODUCED_RECORDS, FETCHED_BYTES, SIZE, PARTITION_SIZE, HIGH_WATERMARK, LEADING);
    }

    @Override
    public void collect(Samples samples) {
        SortedMap<String, List<ReplicaView>> topics = replicasByTopic();
        topics.forEach((topic, local) -> addTopic(samples, topic, local));
        if (perPartition) {
            topics.forEach((topic, local) -> addPartitions(samples, topic, local));
        }
    }

    /** Sorted, so that the limit drops the same series in each scrape. */
    private SortedMap<String, List<ReplicaView>> replicasByTopic() {
        MetadataImage image = metadata.image();
        SortedMap<String, List<ReplicaView>> topics = new TreeMap<>();
        for (ReplicaView replica : replicas.all()) {
            TopicInfo topic = image.topic(replica.id().topicId());
            if (topic != null) {
                topics.computeIfAbsent(topic.name(), name -> new ArrayList<>()).add(replica);
            }
        }
        return topics;
    }

    private static void addTopic(Samples samples, String topic, List<ReplicaView> local) {
        TopicTraffic traffic = local.get(0).traffic();
        samples.add(PRODUCED_BYTES, traffic.producedBytes(), topic);
        samples.add(PRODUCED_RECORDS, traffic.producedRecords(), topic);
        samples.add(FETCHED_BYTES, traffic.fetchedBytes(), topic);
        samples.add(SIZE, local.stream().mapToLong(ReplicaView::sizeBytes).sum(), topic);
    }

    private static void addPartitions(Samples samples, String topic, List<ReplicaView> local) {
        local.sort(Comparator.comparingInt(replica -> replica.id().partition()));
        for (ReplicaView replica : local) {
            String partition = String.valueOf(replica.id().partition());
            samples.add(Priority.PARTITION, PARTITION_SIZE, replica.sizeBytes(), topic, partition);
            samples.add(Priority.PARTITION, HIGH_WATERMARK, replica.highWatermark(), topic, partition);
            samples.add(Priority.PARTITION, LEADING, replica.isLeading() ? 1 : 0, topic, partition);
        }
    }
}
