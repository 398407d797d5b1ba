package io.flotilla.cli.mirror.check;

import io.flotilla.broker.mirror.rules.MirroredTopics;
import io.flotilla.broker.mirror.rules.SourceVersions;
import io.flotilla.cli.mirror.check.Findings.Level;
import io.flotilla.client.ClientException;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.mirror.Mirrors;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.handshake.BrokerVersions;
import io.flotilla.wire.message.ApiVersionsRequest;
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

    /** What a link would copy: the topics that match {@code topicPattern}, and some groups. */
    public record Selection(String topicPattern, Predicate<String> topics, Predicate<String> groups) {}

    private SourceCheck() {}

    /**
     * Reads the cluster, and judges the selected topics.
     *
     * @param brokers how many Flotilla will have; null for as many as the source
     * @throws ClientException if the cluster does not list its topics; any other failure is a finding
     */
    public static Report run(KafkaClient client, Selection selected, @Nullable Integer brokers, Progress progress) {
        progress.at(0, "topics");
        BrokerVersions versions = versions(client);
        Source source = open(client, selected.topics(), versions);
        checkVersions(versions, source.findings());
        TopicChecks.run(source);
        if (new Mirrors(client).isSupported()) {
            TopicChecks.checkClosing(source);
        }
        SettingChecks.checkTopics(source, fraction -> progress.at(0.1 + 0.4 * fraction, "topic settings"));
        progress.at(0.5, "broker settings");
        SettingChecks.checkBrokers(source);
        progress.at(0.6, "ACLs, users, quotas and groups");
        AccessChecks.run(source);
        GroupChecks.run(source, selected);

        progress.at(0.9, "sizes");
        int sourceBrokers = source.cluster().brokers().size();
        return new Report(
                source.cluster().clusterId(),
                sourceBrokers,
                source.topics().size(),
                source.topics().stream()
                        .mapToInt(topic -> topic.partitions().size())
                        .sum(),
                DiskNeed.of(source, selected.topics(), brokers == null ? Math.max(3, sourceBrokers) : brokers),
                source.findings());
    }

    private static Source open(KafkaClient client, Predicate<String> selected, BrokerVersions versions) {
        // This tells the client where the brokers are.
        client.retrying(() -> client.metadata(List.of(), false));
        MetadataRequest all = MetadataRequest.builder()
                .topics(null)
                .includeDeadLetters(true)
                .allowAutoTopicCreation(false)
                .includeTopicAuthorizedOperations(
                        SourceVersions.offers(versions, ApiKey.METADATA, SourceVersions.METADATA_WITH_RIGHTS))
                .build();
        MetadataResponse cluster = client.retrying(() -> client.call(all));
        List<MetadataResponse.Topic> topics = cluster.topics().stream()
                .filter(topic -> !MirroredTopics.isInternal(topic.name(), topic.isInternal()))
                .filter(topic -> selected.test(topic.name()))
                .sorted(Comparator.comparing(MetadataResponse.Topic::name))
                .toList();
        return new Source(client, cluster, topics, new Findings());
    }

    private static BrokerVersions versions(KafkaClient client) {
        ApiVersionsRequest request = ApiVersionsRequest.builder()
                .clientSoftwareName("flotilla")
                .clientSoftwareVersion("1")
                .build();
        return new BrokerVersions(client.retrying(() -> client.call(request)));
    }

    private static void checkVersions(BrokerVersions versions, Findings findings) {
        String advice = "Upgrade it, or copy with MirrorMaker.";
        SourceVersions.missing(versions)
                .ifPresent(what -> findings.add(
                        Level.PROBLEM,
                        "old-source",
                        "The source lacks " + what + ", which a link needs.",
                        advice,
                        Source.CLUSTER));
        if (!SourceVersions.offers(versions, ApiKey.OFFSET_FETCH, SourceVersions.OFFSET_FETCH_WITH_STABLE_OFFSETS)) {
            findings.add(
                    Level.WARNING,
                    "old-source",
                    "The source cannot tell stable group offsets, so a link copies none.",
                    advice,
                    Source.CLUSTER);
        }
        if (!SourceVersions.offers(versions, ApiKey.METADATA, SourceVersions.METADATA_WITH_TOPIC_IDS)) {
            findings.add(
                    Level.WARNING,
                    "old-source",
                    "The source has no topic ids, so a link may not notice that a topic was re-created.",
                    "Do not re-create a topic while it is mirrored.",
                    Source.CLUSTER);
        }
    }
}
