package io.flotilla.cli.mirror.check;

import io.flotilla.broker.mirror.rules.MirroredTopics;
import io.flotilla.cli.mirror.check.Findings.Level;
import io.flotilla.client.ClientException;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.message.ApiVersionsRequest;
import io.flotilla.wire.message.ApiVersionsResponse;
import io.flotilla.wire.message.MetadataRequest;
import io.flotilla.wire.message.MetadataResponse;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Checks a cluster before it is mirrored. It sends only requests that read, and names no topic that does not exist. */
public final class SourceCheck {
    /** Takes how far the check is, from 0 to 1, and what it reads. */
    public interface Progress {
        void at(double fraction, String step);
    }

    /**
     * What a check found.
     *
     * @param topics how many a link would select
     * @param disk null if the sizes could not be read
     */
    public record Report(
            @Nullable String clusterId,
            int brokers,
            int topics,
            int partitions,
            @Nullable DiskNeed disk,
            Findings findings) {}

    private SourceCheck() {}

    /**
     * Reads the cluster, and judges the selected topics.
     *
     * @param brokers how many Flotilla will have; null for as many as the source
     * @throws ClientException if the cluster does not list its topics; any other failure is a finding
     */
    public static Report run(
            KafkaClient client, Predicate<String> selected, @Nullable Integer brokers, Progress progress) {
        progress.at(0, "topics");
        Source source = open(client, selected);
        checkVersion(source);
        TopicChecks.run(source);
        SettingChecks.checkTopics(source, fraction -> progress.at(0.1 + 0.4 * fraction, "topic settings"));
        progress.at(0.5, "broker settings");
        SettingChecks.checkBrokers(source);
        progress.at(0.6, "ACLs, users, quotas and groups");
        AccessChecks.run(source);
        FormatCheck.run(source, fraction -> progress.at(0.7 + 0.2 * fraction, "message formats"));
        progress.at(0.9, "sizes");
        int sourceBrokers = source.cluster().brokers().size();
        return new Report(
                source.cluster().clusterId(),
                sourceBrokers,
                source.topics().size(),
                source.topics().stream()
                        .mapToInt(topic -> topic.partitions().size())
                        .sum(),
                DiskNeed.of(source, selected, brokers == null ? Math.max(3, sourceBrokers) : brokers),
                source.findings());
    }

    private static Source open(KafkaClient client, Predicate<String> selected) {
        // This tells the client where the brokers are.
        client.retrying(() -> client.metadata(List.of(), false));
        MetadataRequest all = MetadataRequest.builder()
                .topics(null)
                .allowAutoTopicCreation(false)
                .includeTopicAuthorizedOperations(true)
                .build();
        MetadataResponse cluster = client.retrying(() -> client.call(all, MetadataResponse.class));
        List<MetadataResponse.Topic> topics = cluster.topics().stream()
                .filter(topic -> !MirroredTopics.isInternal(topic.name(), topic.isInternal()))
                .filter(topic -> selected.test(topic.name()))
                .sorted(Comparator.comparing(MetadataResponse.Topic::name))
                .toList();
        return new Source(client, cluster, topics, new Findings());
    }

    /** Kafka tells no release number. DescribeCluster came with 2.8. */
    private static void checkVersion(Source source) {
        ApiVersionsRequest request = ApiVersionsRequest.builder()
                .clientSoftwareName("flotilla")
                .clientSoftwareVersion("1")
                .build();
        if (source.client().call(request, ApiVersionsResponse.class).apiKeys().stream()
                .noneMatch(api -> api.apiKey() == ApiKey.DESCRIBE_CLUSTER.number())) {
            source.findings()
                    .add(
                            Level.WARNING,
                            "old-source",
                            "The source seems older than Kafka 2.8, the oldest that a link supports.",
                            "Upgrade it, or copy with MirrorMaker.",
                            Source.CLUSTER);
        }
    }
}
