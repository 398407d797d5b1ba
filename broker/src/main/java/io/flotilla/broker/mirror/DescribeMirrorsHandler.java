package io.flotilla.broker.mirror;

import io.flotilla.broker.env.Futures;
import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.mirror.MirrorCut;
import io.flotilla.broker.metadata.mirror.MirrorLink;
import io.flotilla.broker.metadata.mirror.MirrorTopic;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.wire.message.DescribeMirrorsRequest;
import io.flotilla.wire.message.DescribeMirrorsResponse;
import io.flotilla.wire.message.DescribeMirrorsResponse.Link;
import io.flotilla.wire.message.DescribeMirrorsResponse.Partition;
import io.flotilla.wire.message.DescribeMirrorsResponse.Topic;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** DescribeMirrors (32081): the links and their topics, with the state of the partitions that this broker leads. */
public final class DescribeMirrorsHandler implements Handler<DescribeMirrorsRequest, DescribeMirrorsResponse> {
    private final MetadataCache metadata;
    private final LinkReports links;
    private final PartitionReports partitions;

    public DescribeMirrorsHandler(MetadataCache metadata, LinkReports links, PartitionReports partitions) {
        this.metadata = metadata;
        this.links = links;
        this.partitions = partitions;
    }

    @Override
    public Access<DescribeMirrorsRequest, DescribeMirrorsResponse> access() {
        return Access.cluster(Operation.DESCRIBE);
    }

    @Override
    public CompletableFuture<DescribeMirrorsResponse> handle(RequestContext context, DescribeMirrorsRequest request) {
        MetadataImage image = metadata.image();
        return partitions
                .describe()
                .thenCompose(led -> describe(image, request, led))
                .thenApply(described ->
                        DescribeMirrorsResponse.builder().links(described).build());
    }

    private CompletableFuture<List<Link>> describe(
            MetadataImage image, DescribeMirrorsRequest request, Map<PartitionId, Partition> led) {
        SortedMap<String, List<Topic>> topics = new TreeMap<>();
        image.mirrors().links().keySet().forEach(name -> topics.put(name, new ArrayList<>()));
        // A part that a newer cut has not changed keeps its time.
        Map<String, Long> cutsMs = new HashMap<>();
        for (MirrorTopic mirror : image.mirrors().topics().values()) {
            MirrorCut cut = mirror.cut();
            if (cut != null && cut.reached()) {
                cutsMs.merge(mirror.link(), cut.takenMs(), Math::max);
            }
        }
        for (MirrorTopic mirror : image.mirrors().topics().values()) {
            TopicInfo topic = image.topic(mirror.topicId());
            if (topic != null) {
                topics.computeIfAbsent(mirror.link(), name -> new ArrayList<>())
                        .add(topic(topic.name(), mirror, cutsMs.getOrDefault(mirror.link(), 0L), led));
            }
        }
        List<CompletableFuture<Link>> described = new ArrayList<>();
        topics.forEach((name, ofLink) -> {
            if (request.link() == null || request.link().equals(name)) {
                ofLink.sort(Comparator.comparing(Topic::name));
                Link.Builder link = link(name, image.mirrors().link(name), ofLink);
                described.add(
                        request.withGroups()
                                ? links.rewinds(name)
                                        .thenApply(groups -> link.groups(groups).build())
                                : CompletableFuture.completedFuture(link.build()));
            }
        });
        return Futures.all(described);
    }

    private Link.Builder link(String name, @Nullable MirrorLink link, List<Topic> topics) {
        Link.Builder described = Link.builder().name(name).topics(topics);
        if (link == null) {
            return described
                    .deleted(true)
                    .sourceClusterId(topics.get(0).sourceClusterId())
                    .bytesPerSecond(MirrorLink.UNLIMITED);
        }
        LinkReports.Report report = links.report(name);
        if (report != null) {
            described
                    .coordinating(true)
                    .problem(report.problem())
                    .lastSyncMs(report.lastSyncMs())
                    .copiedGroups(report.copiedGroups())
                    .notices(report.notices())
                    .hazards(report.hazards());
        }
        return described
                .sourceClusterId(link.sourceClusterId())
                .topicPattern(link.topics())
                .groupPattern(link.groups())
                .acls(link.acls())
                .bytesPerSecond(link.bytesPerSecond())
                .paused(link.paused())
                .followed(link.trial() != null);
    }

    private static Topic topic(String name, MirrorTopic mirror, long cutMs, Map<PartitionId, Partition> led) {
        return Topic.builder()
                .name(name)
                .topicId(mirror.topicId())
                .sourceClusterId(mirror.sourceClusterId())
                .sourceTopicId(mirror.sourceTopicId())
                .stage(mirror.stage().code())
                .cutMs(mirror.hasReachedCut() ? cutMs : -1)
                .partitionCount(mirror.partitions())
                .partitions(IntStream.range(0, mirror.partitions())
                        .mapToObj(partition -> led.get(new PartitionId(mirror.topicId(), partition)))
                        .filter(Objects::nonNull)
                        .toList())
                .build();
    }
}
