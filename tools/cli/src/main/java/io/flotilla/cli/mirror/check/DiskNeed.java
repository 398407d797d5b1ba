package io.flotilla.cli.mirror.check;

import io.flotilla.broker.mirror.rules.MirroredTopics;
import io.flotilla.cli.mirror.check.Findings.Level;
import io.flotilla.client.ClientException;
import io.flotilla.client.TopicPartition;
import io.flotilla.wire.acl.Right;
import io.flotilla.wire.acl.Right.Operation;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DescribeLogDirsRequest;
import io.flotilla.wire.message.DescribeLogDirsResponse;
import io.flotilla.wire.message.MetadataResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The disk space that the mirrors need today, in bytes, without room to grow.
 *
 * @param oneCopy the sum of each partition's largest replica at the source
 * @param total with a link's replication: the source's, rounded up to an odd number, and limited by the brokers
 * @param perBroker an even share, and at least the largest partition
 */
public record DiskNeed(long oneCopy, long total, int brokers, long perBroker) {
    private static final String WHAT = "partition sizes, nor see whether ACLs hide topics and groups from this check";
    private static final Right RIGHT = Operation.DESCRIBE.onCluster();

    /** Returns null if no broker tells its sizes. */
    static @Nullable DiskNeed of(Source source, Predicate<String> selected, int brokers) {
        Map<TopicPartition, Long> sizes = new HashMap<>();
        boolean known = false;
        var request = new DescribeLogDirsRequest(null, false);
        var answers = source.readBrokers(WHAT, RIGHT, probe -> probe.askPatiently(request));
        for (var answer : answers.entrySet()) {
            known |= source.read(WHAT, RIGHT, "broker " + answer.getKey(), () -> addSizes(answer.getValue(), sizes))
                    .isPresent();
        }
        nameHiddenTopics(source, selected, sizes.keySet());
        long oneCopy = 0;
        long total = 0;
        long largest = 0;
        for (MetadataResponse.Topic topic : source.topics()) {
            int factor = Math.min(brokers, TopicChecks.replicationFactor(topic) | 1);
            for (MetadataResponse.Partition partition : topic.partitions()) {
                long size = sizes.getOrDefault(new TopicPartition(topic.name(), partition.partitionIndex()), 0L);
                oneCopy += size;
                total += size * factor;
                largest = Math.max(largest, size);
            }
        }
        return known ? new DiskNeed(oneCopy, total, brokers, Math.max(largest, total / brokers)) : null;
    }

    private static Map<TopicPartition, Long> addSizes(
            DescribeLogDirsResponse response, Map<TopicPartition, Long> sizes) {
        ClientException.check(response.errorCode(), "describing log directories", null);
        List<DescribeLogDirsResponse.LogDir> directories = response.results();
        if (directories.isEmpty()) {
            // Before version 3, this is how Kafka denies the request.
            throw ClientException.of(ErrorCode.CLUSTER_AUTHORIZATION_FAILED, "describing log directories", null);
        }
        directories.stream()
                .flatMap(directory -> directory.topics().stream())
                .forEach(topic -> topic.partitions()
                        .forEach(partition -> sizes.merge(
                                new TopicPartition(topic.name(), partition.partitionIndex()),
                                partition.partitionSize(),
                                Math::max)));
        directories.forEach(directory -> ClientException.check(directory.errorCode(), directory.logDir(), null));
        return sizes;
    }

    /** Metadata silently leaves out the topics that a user may not describe, but the log directories list them. */
    private static void nameHiddenTopics(Source source, Predicate<String> selected, Set<TopicPartition> stored) {
        Set<String> visible = source.cluster().topics().stream()
                .map(MetadataResponse.Topic::name)
                .collect(Collectors.toSet());
        stored.stream()
                .map(TopicPartition::topic)
                .filter(name -> !visible.contains(name) && selected.test(name))
                .filter(name -> !MirroredTopics.isInternal(name, false))
                .forEach(name -> source.findings()
                        .add(
                                Level.UNCHECKED,
                                "missing-right",
                                "Brokers store these topics, but do not describe them to this user. A link would skip them.",
                                "They may just have been created or deleted. "
                                        + source.grant(Source.onEachTopic(Operation.READ))
                                        + " A link needs DESCRIBE_CONFIGS too.",
                                name));
    }
}
