package io.flotilla.broker.objectstore.cluster;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.flotilla.broker.config.listeners.SaslProperties;
import io.flotilla.broker.config.properties.BrokerProperties;
import io.flotilla.broker.controller.MetadataLeader;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.metadata.ConfigResource;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicNames;
import io.flotilla.broker.objectstore.backup.OffsetFolders;
import io.flotilla.broker.objectstore.cluster.StatePart.Settings;
import io.flotilla.broker.request.ApiException;
import io.flotilla.wire.message.RestoreClusterRequest;
import io.flotilla.wire.message.RestoreClusterResponse;
import io.flotilla.wire.message.SavedCluster;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Adds another cluster's saved state to this one, on the metadata leader. Made for one request. */
public final class StateRestore {
    private static final String TOPIC_RULES = BrokerProperties.TOPIC_RULES.name();

    private final SavedCluster saved;
    private final long offsetsSavedMs;
    private final List<String> leftOut;
    private final Set<String> problems = new LinkedHashSet<>();
    private final List<StatePart<?>> beforeTopics;

    /** A group's settings may name a topic, a quota could slow the creation of topics, and a rule could refuse one. */
    private final List<StatePart<?>> afterTopics;

    /**
     * Decodes the state, which takes too long for an event loop.
     *
     * @param readsGroups whether this cluster reads users' groups from their tokens
     */
    public StateRestore(
            SavedCluster saved, List<OffsetFolders.Folder> offsets, MetadataImage current, boolean readsGroups) {
        this.saved = saved;
        this.leftOut = new ArrayList<>(saved.leftOut());
        this.offsetsSavedMs = offsets.stream()
                .filter(folder -> saved.offsetFolders().contains(folder.prefix()))
                .mapToLong(folder -> folder.saved().savedMs())
                .max()
                .orElse(0);
        problems.addAll(OffsetFolders.problems(offsets, saved.offsetFolders()));
        MetadataImage image = ClusterState.decode(saved, problems::add);
        if (!readsGroups
                && image.acls().all().stream().anyMatch(acl -> acl.principal().isGroup())) {
            leftOut.add("the effect of the ACLs for Group: principals, denials included, until you set "
                    + SaslProperties.GROUPS_CLAIM);
        }
        this.beforeTopics = List.of(
                StatePart.users(image.scramUsers()),
                StatePart.acls(image.acls()),
                StatePart.settings("cluster settings", clusterSettings(image, current)));
        this.afterTopics = new ArrayList<>(List.of(
                StatePart.settings("group settings", settings(image, ConfigResource.GROUP)),
                StatePart.settings("metrics subscriptions", settings(image, ConfigResource.CLIENT_METRICS)),
                StatePart.quotas(image.quotas())));
        String rules = image.clusterConfigs().get(TOPIC_RULES);
        if (rules != null) {
            afterTopics.add(StatePart.settings("lists of topic rules", List.of(clusterSetting(TOPIC_RULES, rules))));
        }
    }

    private static Settings clusterSetting(String name, String value) {
        return new Settings(new ConfigResource(ConfigResource.BROKER, ""), Map.of(name, value));
    }

    private List<Settings> clusterSettings(MetadataImage image, MetadataImage current) {
        boolean hasOwnTopics = current.topics().stream()
                .anyMatch(topic -> !topic.internal()
                        && !topic.name().equals(TopicNames.SCHEMAS)
                        && current.restoreOf(topic.id()) == null);
        List<Settings> settings = new ArrayList<>();
        image.clusterConfigs().forEach((name, value) -> {
            boolean deletes = name.startsWith("log.retention.") || name.equals("log.cleanup.policy");
            if (deletes && hasOwnTopics && !current.clusterConfigs().containsKey(name)) {
                leftOut.add("the cluster setting %s=%s, because it could delete records of this cluster's own topics"
                        .formatted(name, value));
            } else if (!name.equals(TOPIC_RULES)) {
                settings.add(clusterSetting(name, value));
            }
        });
        return settings;
    }

    private static List<Settings> settings(MetadataImage image, byte type) {
        return ClusterState.settingsOf(image).entrySet().stream()
                .filter(entry -> entry.getKey().type() == type)
                .map(entry -> new Settings(entry.getKey(), entry.getValue()))
                .toList();
    }

    /** Restores the parts that the request asks for. Fails with {@link ApiException}. */
    public CompletableFuture<RestoreClusterResponse> run(MetadataLeader controller, RestoreClusterRequest request) {
        CompletableFuture<Void> done = completedFuture(null);
        for (StatePart<?> part : parts(request.beforeTopics(), request.afterTopics())) {
            for (var command : part.commands()) {
                done = done.thenCompose(nothing -> controller.run(command)).thenAccept(problems::addAll);
            }
        }
        return done.thenCompose(nothing -> controller.run(machine -> Outcome.read(machine.image())))
                .thenApply(this::respond);
    }

    List<StatePart<?>> parts(boolean before, boolean after) {
        List<StatePart<?>> parts = new ArrayList<>(before ? beforeTopics : List.of());
        parts.addAll(after ? afterTopics : List.of());
        return parts;
    }

    RestoreClusterResponse respond(MetadataImage image) {
        return RestoreClusterResponse.builder()
                .savedMs(saved.savedMs())
                .offsetsSavedMs(offsetsSavedMs)
                .parts(parts(true, true).stream().map(part -> part.count(image)).toList())
                .topics(saved.topics().stream().map(StateRestore::topic).toList())
                .leftOut(leftOut)
                .problems(List.copyOf(problems))
                .build();
    }

    private static RestoreClusterResponse.Topic topic(SavedCluster.Topic topic) {
        List<RestoreClusterResponse.Config> configs = topic.configs().stream()
                .map(config -> new RestoreClusterResponse.Config(config.name(), config.value()))
                .toList();
        return new RestoreClusterResponse.Topic(
                topic.name(), topic.topicId(), topic.partitions(), topic.replicationFactor(), configs, topic.saved());
    }
}
