package io.flotilla.client.mirror;

import io.flotilla.client.ClientException;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.BrokerSurvey;
import io.flotilla.client.connection.ClusterFormat;
import io.flotilla.client.connection.ClusterRights;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.acl.Right.Operation;
import io.flotilla.wire.message.AlterMirrorRequest;
import io.flotilla.wire.message.AlterMirrorResponse;
import io.flotilla.wire.message.DescribeMirrorsRequest;
import io.flotilla.wire.message.DescribeMirrorsResponse;
import io.flotilla.wire.message.MetadataResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Changes and describes mirror links. Methods throw {@link ClientException} when they fail. For one thread. */
public final class Mirrors {
    private static final DescribeMirrorsRequest ALL_LINKS = new DescribeMirrorsRequest(null, false);
    private final KafkaClient client;

    public Mirrors(KafkaClient client) {
        this.client = client;
    }

    /** What {@link #alter} does to a link. */
    public enum Action {
        CREATE(0, "creating"),
        UPDATE(1, "updating"),
        PAUSE(2, "pausing"),
        RESUME(3, "resuming"),
        DELETE(4, "deleting"),
        PROMOTE(5, "promoting the topics of"),
        /** Promotes also if a group has worked on both clusters. */
        PROMOTE_WITH_SPLIT_GROUPS(5, "promoting the topics of"),
        CANCEL_PROMOTION(6, "cancelling the promotion of"),
        FAIL_OVER(7, "failing over the topics of"),
        /** Starts a promotion, but opens no topic before {@link #PROMOTE}. */
        HOLD_PROMOTION(8, "holding the promotion of"),
        /** Stops the warnings about the way back to Kafka. */
        END_TRIAL(9, "ending the trial of"),
        /** Replaces topics that cannot mirror back with new mirrors. */
        RECOPY(10, "copying again the topics of");

        private final byte code;
        private final String doing;

        Action(int code, String doing) {
            this.code = (byte) code;
            this.doing = doing;
        }
    }

    /**
     * What a link copies. Null leaves a component unchanged, or at its default in a new link.
     *
     * @param topics a regular expression; for a promotion or failover, which of the link's mirrors it covers
     * @param groups a regular expression; empty for none
     * @param bytesPerSecond each broker's limit; -1 for none
     */
    public record Selection(
            @Nullable String topics,
            @Nullable String groups,
            @Nullable Boolean acls,
            @Nullable Long bytesPerSecond) {
        public static Selection ofTopics(@Nullable String topics) {
            return new Selection(topics, null, null, null);
        }
    }

    /**
     * What a failover takes although it is not safe.
     *
     * @param records all copied ones, even parts of transactions
     * @param offsets the groups' last copied ones, even if their output is missing
     */
    public record Newest(boolean records, boolean offsets) {
        static final Newest NOTHING = new Newest(false, false);
    }

    /** Where a mirror topic comes from. */
    public record Origin(String link, String sourceClusterId, MirrorStage stage) {}

    /** Changes a link, or with {@code dryRun} only checks the change. The response names the topics concerned. */
    public AlterMirrorResponse alter(String link, Action action, Selection selection, boolean dryRun) {
        return alter(link, action, selection, Newest.NOTHING, dryRun);
    }

    /** Like {@link #alter} for a failover. */
    public AlterMirrorResponse failOver(String link, Selection selection, Newest newest, boolean dryRun) {
        return alter(link, Action.FAIL_OVER, selection, newest, dryRun);
    }

    private AlterMirrorResponse alter(String link, Action action, Selection selection, Newest newest, boolean dryRun) {
        requireSupport();
        client.retry(() -> ClusterFormat.require(client));
        AlterMirrorRequest request = new AlterMirrorRequest(
                link,
                action.code,
                selection.topics(),
                selection.groups(),
                (byte) (selection.acls() == null ? -1 : selection.acls() ? 1 : 0),
                selection.bytesPerSecond() == null ? 0 : selection.bytesPerSecond(),
                dryRun,
                action == Action.PROMOTE_WITH_SPLIT_GROUPS,
                newest.offsets(),
                newest.records());
        return client.retrying(() -> {
            AlterMirrorResponse response = client.call(request);
            client.check(
                    response.errorCode(),
                    action.doing + " mirror link " + link,
                    response.errorMessage(),
                    Operation.ALTER.onCluster());
            return response;
        });
    }

    /** Asks every broker once. Fails if none answers. */
    public MirrorStatus status() {
        return status(ALL_LINKS);
    }

    /** Like {@link #status}, with the groups that {@link FailoverCost} needs. Each broker reads all its groups for that. */
    public MirrorStatus statusWithGroups() {
        return status(new DescribeMirrorsRequest(null, true));
    }

    private MirrorStatus status(DescribeMirrorsRequest request) {
        requireSupport();
        BrokerSurvey<List<DescribeMirrorsResponse.Link>> survey =
                client.brokers().askAll(probe -> links(probe.ask(request)));
        if (survey.answers().isEmpty()) {
            survey.requireAll();
        }
        List<DescribeMirrorsResponse.Link> reports = survey.orWarn("the mirrors' status").values().stream()
                .flatMap(List::stream)
                .toList();
        Map<TopicPartition, Integer> epochs =
                reports.isEmpty() ? Map.of() : leaderEpochs(client.retrying(() -> client.metadata(null, false)));
        return new MirrorStatus(
                MirrorReports.merge(reports, (partition, epoch) -> epoch >= epochs.getOrDefault(partition, 0)),
                List.copyOf(survey.failures().keySet()));
    }

    /** No report is current for a partition without a leader. */
    private static Map<TopicPartition, Integer> leaderEpochs(MetadataResponse cluster) {
        Map<TopicPartition, Integer> epochs = new HashMap<>();
        for (MetadataResponse.Topic topic : cluster.topics()) {
            for (MetadataResponse.Partition partition : topic.partitions()) {
                epochs.put(
                        new TopicPartition(topic.name(), partition.partitionIndex()),
                        partition.leaderId() < 0 ? Integer.MAX_VALUE : partition.leaderEpoch());
            }
        }
        return epochs;
    }

    /** Returns what a topic mirrors or mirrored. Empty also if the user lacks the right, or the cluster cannot mirror. */
    public Optional<Origin> origin(String topic) {
        if (!isSupported() || !client.retrying(() -> ClusterRights.mayDescribe(client))) {
            return Optional.empty();
        }
        try {
            return client.retrying(() -> links(client.call(ALL_LINKS))).stream()
                    .flatMap(link -> link.topics().stream()
                            .filter(mirror -> mirror.name().equals(topic))
                            .map(mirror ->
                                    new Origin(link.name(), mirror.sourceClusterId(), MirrorStage.of(mirror.stage()))))
                    .findFirst();
        } catch (ClientException e) {
            if (e.isDenial()) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /** Returns the topics in which links copy the groups' offsets; none if the user may not see the links. */
    public Set<String> topicsWithCopiedGroups() {
        if (!isSupported() || !client.retrying(() -> ClusterRights.mayDescribe(client))) {
            return Set.of();
        }
        return status().links().stream()
                .filter(link -> link.groupPattern() != null && !link.deleted())
                .flatMap(link -> link.topics().stream())
                .filter(topic -> topic.stage() == MirrorStage.MIRRORING || topic.stage() == MirrorStage.DRAINING)
                .map(MirrorTopic::name)
                .collect(Collectors.toSet());
    }

    private List<DescribeMirrorsResponse.Link> links(DescribeMirrorsResponse response) {
        client.check(
                response.errorCode(),
                "describing the mirror links",
                response.errorMessage(),
                Operation.DESCRIBE.onCluster());
        return response.links();
    }

    private void requireSupport() {
        if (!isSupported()) {
            throw ClientException.fatal(
                    "this broker cannot mirror: it is not Flotilla. Connect to the cluster that gets the copy");
        }
    }

    /** Whether the cluster has mirror links. Kafka would close the connection at a request about them. */
    public boolean isSupported() {
        return client.retrying(() -> ClusterFormat.isFlotilla(client));
    }
}
