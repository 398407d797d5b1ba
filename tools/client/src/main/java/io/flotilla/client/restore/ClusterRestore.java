package io.flotilla.client.restore;

import io.flotilla.client.ClientException;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.topics.Topics;
import io.flotilla.wire.acl.Right.Operation;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.BuiltInDeadLetterTopic;
import io.flotilla.wire.message.ListSavedTopicsResponse.Topic;
import io.flotilla.wire.message.RestoreClusterRequest;
import io.flotilla.wire.message.RestoreClusterResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/** Restores a whole cluster: schemas, users, ACLs and the cluster's settings, then topics and offsets, then the rest. For one thread. */
public final class ClusterRestore {
    private static final RestoreClusterResponse NO_STATE = RestoreClusterResponse.builder()
            .leftOut(
                    List.of(
                            "users, ACLs, quotas, settings and topics without saved records, because the backup has no readable state"))
            .build();

    private final Restore restore;
    private final KafkaClient client;
    private final Source source;

    /**
     * What the restore brought back, or would.
     *
     * @param stateSavedMs when the state last changed in the store; 0 if it has none. Likewise {@code offsetsSavedMs}
     * @param incomplete those of the topics that lack saved records
     * @param unsaved the topics whose records the backup lacks
     * @param missing what else no restore brings back
     */
    public record Report(
            Source source,
            boolean dryRun,
            long stateSavedMs,
            long offsetsSavedMs,
            List<Restore.Count> counts,
            List<Restore.Result> topics,
            Set<Topic> incomplete,
            List<UnsavedTopic> unsaved,
            List<String> missing) {}

    /** A topic that returns empty, unless the cluster has one of its name. */
    public record UnsavedTopic(String name, int partitions, boolean existed) {}

    public ClusterRestore(Restore restore, Source source) {
        this.restore = restore;
        this.client = restore.client;
        this.source = source;
    }

    /** Throws {@link ClientException} if schemas, users or ACLs fail, since topics must not return without them. */
    public Report run() {
        if (restore.options.until() != null) {
            restore.chooseCut(source, List.of());
        }
        RestoreClusterResponse state = readState();
        List<Topic> saved = savedTopics(state);
        RestoreGuard guard = new RestoreGuard(restore, RestoreGuard.Scope.CLUSTER, Map.of(source, saved));
        guard.check();
        boolean restoresState = state.savedMs() != 0 && !restore.isDryRun();
        List<Restore.Count> counts = new ArrayList<>();
        restore.schemas(source).ifPresent(counts::add);
        if (restoresState) {
            ask(true, false);
        }
        List<Restore.Result> topics = restore.topics(saved);
        List<UnsavedTopic> unsaved = createUnsaved(state);
        List<RestoreClusterResponse.Part> after =
                restoresState ? ask(false, true).parts() : List.of();
        for (int i = 0; i < state.parts().size(); i++) {
            RestoreClusterResponse.Part part = state.parts().get(i);
            counts.add(new Restore.Count(
                    part.kind(),
                    part.saved(),
                    part.missing() - (restoresState ? after.get(i).missing() : 0)));
        }
        restore.awaitLeaders(topics);
        guard.finish();
        return new Report(
                source,
                restore.isDryRun(),
                state.savedMs(),
                state.offsetsSavedMs(),
                counts,
                topics,
                restore.incomplete(),
                unsaved,
                state.leftOut());
    }

    private RestoreClusterResponse readState() {
        try {
            return source.hasState() ? ask(false, false) : NO_STATE;
        } catch (ClientException e) {
            // Without the state, a restore takes today's topics, and not the cut's.
            if (e.error() != ErrorCode.INVALID_RECORD || restore.cutMs() != 0) {
                throw e;
            }
            restore.fail(e.getMessage());
            return NO_STATE;
        }
    }

    /** The state decides where there is one: the listing may lack a topic, or still have a deleted one. */
    private List<Topic> savedTopics(RestoreClusterResponse state) {
        if (state.savedMs() == 0) {
            restore.problems().addAll(restore.saved.problems());
            return restore.saved.topicsOf(source);
        }
        return state.topics().stream()
                .filter(RestoreClusterResponse.Topic::saved)
                .map(topic -> Topic.builder()
                        .clusterId(source.clusterId())
                        .backupId(source.backupId())
                        .topicId(topic.topicId())
                        .name(topic.name())
                        .build())
                .toList();
    }

    private List<UnsavedTopic> createUnsaved(RestoreClusterResponse state) {
        List<RestoreClusterResponse.Topic> topics =
                state.topics().stream().filter(topic -> !topic.saved()).toList();
        List<UnsavedTopic> created = new ArrayList<>();
        for (RestoreClusterResponse.Topic topic : topics) {
            restore.progress.show((double) created.size() / topics.size(), "defining topic " + topic.name());
            restore.attempt(() -> created.add(new UnsavedTopic(topic.name(), topic.partitions(), !create(topic))));
        }
        return created;
    }

    /** Returns false if the topic exists. */
    private boolean create(RestoreClusterResponse.Topic topic) {
        Map<String, String> configs = new TreeMap<>();
        if (!BuiltInDeadLetterTopic.includes(topic.name())) {
            topic.configs().forEach(config -> configs.put(config.name(), config.value()));
        }
        int factor = Objects.requireNonNullElse(restore.options.replicationFactor(), topic.replicationFactor());
        try {
            new Topics(client).create(topic.name(), topic.partitions(), factor, configs, restore.isDryRun());
            return true;
        } catch (ClientException e) {
            if (e.error() != ErrorCode.TOPIC_ALREADY_EXISTS) {
                throw e;
            }
            return false;
        }
    }

    private RestoreClusterResponse ask(boolean beforeTopics, boolean afterTopics) {
        RestoreClusterRequest request = new RestoreClusterRequest(
                source.clusterId(),
                source.backupId(),
                beforeTopics,
                afterTopics,
                restore.options.supersededMs(),
                restore.cutMs());
        restore.showStep(afterTopics ? 1 : 0, "reading the cluster's state");
        RestoreClusterResponse state = LongRequests.call(
                client,
                request,
                RestoreClusterResponse::progress,
                restore::showDetail,
                response -> client.check(
                        response.errorCode(),
                        "restoring the cluster's state",
                        response.errorMessage(),
                        Operation.ALTER.onCluster()));
        restore.problems().addAll(state.problems());
        return state;
    }
}
