package io.flotilla.broker.mirror.copy;

import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.mirror.MirrorTopic;
import io.flotilla.broker.metrics.Family;
import io.flotilla.broker.metrics.Samples;
import io.flotilla.broker.metrics.SeriesSource;
import io.flotilla.broker.mirror.LinkReports;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.wire.message.DescribeMirrorsResponse.Partition;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** The lag, traffic and states of the mirror partitions that this broker leads, by link and by topic. */
public final class MirrorSeries implements SeriesSource {
    private static final Family COPIED_BYTES =
            Family.counter("flotilla_mirror_copied_bytes", "Bytes copied from the link's source", "link");
    private static final Family PARTITIONS =
            Family.gauge("flotilla_mirror_partitions", "Mirror partitions led here", "link", "state");
    private static final Family LAG_RECORDS =
            Family.gauge("flotilla_mirror_lag_records", "Offsets that the source has and the copy lacks", "link");
    private static final Family LAG_SECONDS =
            Family.gauge("flotilla_mirror_lag_seconds", "About the age of the oldest missing record", "link");
    private static final Family TOPIC_LAG_RECORDS =
            Family.gauge("flotilla_mirror_topic_lag_records", "Offsets that the topic's copy lacks", "link", "topic");
    private static final Family TOPIC_LAG_SECONDS = Family.gauge(
            "flotilla_mirror_topic_lag_seconds", "About the age of the topic's oldest missing record", "link", "topic");
    private static final Family RETURN_BEHIND = Family.gauge(
            "flotilla_mirror_return_behind",
            "1 if the source falls behind during a trial, or the way back is blocked",
            "link");
    private static final Family CUT_MISSING = Family.gauge(
            "flotilla_mirror_cut_missing", "1 if a link with transactions has reached no new cut for a minute", "link");

    private final Copiers copiers;
    private final LinkReports reports;
    private final MetadataCache metadata;
    private volatile Map<PartitionId, Partition> led = Map.of();

    public MirrorSeries(Copiers copiers, LinkReports reports, MetadataCache metadata) {
        this.reports = reports;
        this.copiers = copiers;
        this.metadata = metadata;
    }

    @Override
    public List<Family> families() {
        return List.of(
                COPIED_BYTES,
                PARTITIONS,
                LAG_RECORDS,
                LAG_SECONDS,
                TOPIC_LAG_RECORDS,
                TOPIC_LAG_SECONDS,
                RETURN_BEHIND,
                CUT_MISSING);
    }

    @Override
    public CompletableFuture<?> refresh() {
        return copiers.describe().thenAccept(described -> led = described);
    }

    @Override
    public void collect(Samples samples) {
        SortedMap<String, SortedMap<String, List<Partition>>> links = new TreeMap<>();
        copiers.links().forEach((name, link) -> {
            samples.add(COPIED_BYTES, link.traffic().copiedBytes(), name);
            links.put(name, new TreeMap<>());
        });
        MetadataImage image = metadata.image();
        image.mirrors().links().keySet().forEach(link -> addReturn(samples, link));
        led.forEach((id, partition) -> {
            MirrorTopic mirror = image.mirrors().topic(id.topicId());
            TopicInfo topic = image.topic(id.topicId());
            if (mirror != null && topic != null) {
                links.computeIfAbsent(mirror.link(), name -> new TreeMap<>())
                        .computeIfAbsent(topic.name(), name -> new ArrayList<>())
                        .add(partition);
            }
        });
        links.forEach((link, topics) -> {
            List<Partition> all = topics.values().stream().flatMap(List::stream).toList();
            for (CopyState state : CopyState.values()) {
                long count = all.stream()
                        .filter(each -> each.state() == state.code())
                        .count();
                samples.add(PARTITIONS, count, link, state.name().toLowerCase(Locale.ROOT));
            }
            addLag(samples, LAG_RECORDS, LAG_SECONDS, all, link);
        });
        links.forEach((link, topics) -> topics.forEach(
                (topic, partitions) -> addLag(samples, TOPIC_LAG_RECORDS, TOPIC_LAG_SECONDS, partitions, link, topic)));
    }

    private void addReturn(Samples samples, String link) {
        LinkReports.Report report = reports.report(link);
        if (report != null) {
            samples.add(RETURN_BEHIND, has(report, LinkReports.RETURN_BEHIND), link);
            samples.add(CUT_MISSING, has(report, LinkReports.NO_CUT), link);
        }
    }

    private static int has(LinkReports.Report report, String kind) {
        return report.hazards().stream().anyMatch(hazard -> hazard.kind().equals(kind)) ? 1 : 0;
    }

    /** Stopped and promoted partitions follow no source, so they have no lag. */
    private static void addLag(
            Samples samples, Family records, Family seconds, List<Partition> partitions, String... labels) {
        long lag = 0;
        long lagMs = 0;
        for (Partition partition : partitions) {
            if (partition.state() != CopyState.STOPPED.code() && partition.state() != CopyState.PROMOTED.code()) {
                lag += Math.max(0, partition.sourceEnd() - Math.max(partition.copiedOffset(), partition.startOffset()));
                lagMs = Math.max(lagMs, partition.lagMs());
            }
        }
        samples.add(records, lag, labels);
        samples.add(seconds, lagMs / 1_000, labels);
    }
}
