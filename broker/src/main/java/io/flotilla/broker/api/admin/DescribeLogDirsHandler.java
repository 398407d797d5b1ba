package io.flotilla.broker.api.admin;

import io.flotilla.broker.api.admin.LogDirs.LogDir;
import io.flotilla.broker.logdir.MoveFailures;
import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.log.flush.DiskLoad;
import io.flotilla.wire.message.DescribeLogDirsRequest;
import io.flotilla.wire.message.DescribeLogDirsResponse;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * DescribeLogDirs: this broker's directories and the replicas in them, all of them when no topics are given. v3 has an error
 * for the whole, v4 the space (KIP-827). The metadata log is a replica, too, but no topic of the user's; it is left out, as
 * are replicas of topics that are being deleted.
 */
public final class DescribeLogDirsHandler implements Handler<DescribeLogDirsRequest, DescribeLogDirsResponse> {
    private final LogDirs dirs;
    private final MetadataCache metadata;

    public DescribeLogDirsHandler(LogDirs dirs, MetadataCache metadata) {
        this.dirs = dirs;
        this.metadata = metadata;
    }

    @Override
    public CompletableFuture<DescribeLogDirsResponse> handle(RequestContext context, DescribeLogDirsRequest request) {
        return dirs.describe(wanted(request)).thenApply(found -> answer(found, request.includeLoad()));
    }

    @Override
    public Access<DescribeLogDirsRequest, DescribeLogDirsResponse> access() {
        return Access.cluster(Operation.DESCRIBE);
    }

    private DescribeLogDirsResponse answer(List<LogDir> found, boolean includeLoad) {
        List<DescribeLogDirsResponse.LogDir> results = new ArrayList<>();
        for (LogDir dir : found) {
            var result = DescribeLogDirsResponse.LogDir.builder()
                    .errorCode(dir.error().code())
                    .logDir(dir.path())
                    .totalBytes(dir.totalBytes())
                    .usableBytes(dir.usableBytes())
                    .isCordoned(dir.cordoned())
                    .topics(topics(dir));
            MoveFailures.Report failures = dir.moveFailures();
            if (includeLoad && failures != null) {
                result.failedMoves(failures.count())
                        .moveFailure(failures.cause())
                        .isBackingOff(failures.backingOff());
            }
            DiskLoad load = dir.load();
            if (includeLoad && load != null) {
                result.isSlow(dir.slow())
                        .device(dir.device())
                        .keptFreeBytes(dirs.keptFreeBytes(dir.totalBytes()))
                        .bytesPerSecond(load.provenBytesPerSecond())
                        .syncNanos(load.syncNanos())
                        .saturatedPercent((int) (100 * load.saturatedShare()));
            }
            results.add(result.build());
        }
        return DescribeLogDirsResponse.builder().results(results).build();
    }

    /** The partitions asked for; null for all. */
    private Set<PartitionId> wanted(DescribeLogDirsRequest request) {
        if (request.topics() == null) {
            return null;
        }
        MetadataImage image = metadata.image();
        Set<PartitionId> wanted = new HashSet<>();
        for (DescribeLogDirsRequest.Topic asked : request.topics()) {
            TopicInfo topic = image.topic(asked.topic());
            if (topic != null) {
                asked.partitions().forEach(partition -> wanted.add(new PartitionId(topic.id(), partition)));
            }
        }
        return wanted;
    }

    private List<DescribeLogDirsResponse.Topic> topics(LogDir dir) {
        MetadataImage image = metadata.image();
        SortedMap<String, List<DescribeLogDirsResponse.Partition>> byTopic = new TreeMap<>();
        for (LogDirs.ReplicaSize replica : dir.replicas()) {
            TopicInfo topic = image.topic(replica.partition().topicId());
            if (topic != null) {
                byTopic.computeIfAbsent(topic.name(), name -> new ArrayList<>())
                        .add(DescribeLogDirsResponse.Partition.builder()
                                .partitionIndex(replica.partition().partition())
                                .partitionSize(replica.sizeBytes())
                                .offsetLag(replica.offsetLag())
                                .isFutureKey(replica.isFuture())
                                .build());
            }
        }
        List<DescribeLogDirsResponse.Topic> topics = new ArrayList<>();
        byTopic.forEach((name, partitions) -> topics.add(new DescribeLogDirsResponse.Topic(name, partitions)));
        return topics;
    }
}
