package io.flotilla.cli.apply;

import io.flotilla.broker.config.DeletionProtection;
import io.flotilla.broker.config.StickySettings;
import io.flotilla.broker.metadata.TopicNames;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.cli.apply.Change.Detail;
import io.flotilla.cli.apply.Change.Step;
import io.flotilla.cli.options.TimeArgument;
import io.flotilla.client.ClientException;
import io.flotilla.client.admin.Configs;
import io.flotilla.client.admin.RetentionChange;
import io.flotilla.client.admin.RetentionLoss;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.deletion.TopicDeletion;
import io.flotilla.client.growth.KeySplit;
import io.flotilla.client.preview.Preview;
import io.flotilla.client.topics.Topics;
import io.flotilla.wire.acl.Right;
import io.flotilla.wire.message.CreatePartitionsRequest;
import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.CreateTopicsResponse;
import io.flotilla.wire.message.MetadataResponse;
import io.flotilla.wire.message.RefusalPhrases;
import io.flotilla.wire.names.StateTopics;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Adds the changes of topics to a plan. */
final class TopicDifference {
    private final Planner planner;
    private final KafkaClient client;
    private final Plan plan;
    private final SortedMap<String, List<Detail>> altered = new TreeMap<>();
    private final SortedMap<String, KeySplit.Growth> grown = new TreeMap<>();
    private final List<String> deleted = new ArrayList<>();
    private final List<CreateTopicsRequest.Topic> created = new ArrayList<>();

    /** The applications that own live topics, by topic. Their topics are not the file's to prune. */
    private Map<String, String> owners = Map.of();

    TopicDifference(Planner planner) {
        this.planner = planner;
        this.client = planner.client;
        this.plan = planner.plan;
    }

    void add() {
        SortedMap<String, Definitions.Topic> wanted = planner.file.topics();
        SortedMap<String, MetadataResponse.Topic> live = planner.cluster.topics();
        if (planner.prunes(Kind.TOPICS) && !planner.seesAllTopics()) {
            plan.problems.add(
                    "--prune topics: this user's list of topics may be incomplete; it needs DESCRIBE on the cluster and on every topic in the scope");
        }
        owners = StateTopics.owners(live.keySet());
        List<String> compared = live.values().stream()
                .filter(topic -> wanted.containsKey(topic.name()) || mayPrune(Kind.TOPICS, topic))
                .map(MetadataResponse.Topic::name)
                .toList();
        Map<String, LiveCluster.Settings> settings = planner.cluster.settings(compared);
        for (String name : compared) {
            LiveCluster.Settings now = settings.get(name);
            Definitions.Topic topic = wanted.get(name);
            if (topic == null && owners.containsKey(name)) {
                plan.kept.add(
                        "topic %s is not in the file, and stays because %s keeps its state there; `flotilla topic delete` deletes it"
                                .formatted(name, owners.get(name)));
            } else if (now == null) {
                plan.problems.add("topic " + name + ": reading its settings needs DESCRIBE_CONFIGS on it");
            } else if (topic == null) {
                delete(name, now);
            } else {
                MetadataResponse.Topic current = Objects.requireNonNull(live.get(name));
                compareSettings(current, now, topic.settings());
                compareShape(current, topic);
            }
        }
        alterSettings();
        grow();
        plan.preview = plan.preview.and(TopicDeletion.preview(client, deleted));
        // Brokers validate each new topic alone, so they would find such a pair only halfway through.
        Map<String, String> byMetricForm = new HashMap<>();
        wanted.forEach((name, topic) -> {
            if (!live.containsKey(name)) {
                create(name, topic);
                String twin = byMetricForm.put(TopicNames.metricForm(name), name);
                if (twin != null) {
                    plan.problems.add("topics " + twin + " and " + name + " differ only in '.' and '_'; rename one");
                }
            }
        });
    }

    /** New topics that each fit a rule's totals may exceed them together. Other limits of one request do not bind the plan. */
    void checkTotals() {
        if (created.size() < 2) {
            return;
        }
        var request = new CreateTopicsRequest(created, client.timeoutMs(), true);
        client.retrying(() -> client.call(request, CreateTopicsResponse.class)).topics().stream()
                .map(topic -> String.valueOf(topic.errorMessage()))
                .filter(error ->
                        error.contains(RefusalPhrases.TOTAL_PARTITIONS) || error.contains(RefusalPhrases.TOTAL_SIZE))
                .findFirst()
                .ifPresent(error -> plan.problems.add("the file's new topics do not fit together: " + error));
    }

    private boolean mayPrune(Kind kind, MetadataResponse.Topic topic) {
        return !LiveCluster.isInternal(topic) && planner.mayPrune(kind, scope -> scope.covers(topic.name()));
    }

    private void create(String name, Definitions.Topic topic) {
        List<Detail> details = new ArrayList<>();
        if (topic.partitions() != null) {
            details.add(new Detail("partitions", null, topic.partitions().toString()));
        }
        if (topic.replicationFactor() != null) {
            details.add(new Detail(
                    "replication-factor", null, topic.replicationFactor().toString()));
        }
        topic.settings().forEach((key, value) -> details.add(new Detail(key, null, value)));
        created.add(Topics.definition(name, topic.partitions(), topic.replicationFactor(), topic.settings()));
        plan.changes.add(new Change(
                Step.CREATE_TOPIC,
                name,
                details,
                List.of(),
                validateOnly -> new Topics(client)
                        .create(name, topic.partitions(), topic.replicationFactor(), topic.settings(), validateOnly)));
    }

    private void compareSettings(MetadataResponse.Topic topic, LiveCluster.Settings now, Map<String, String> wanted) {
        List<Detail> details = new ArrayList<>();
        for (Detail detail : SettingValues.difference(
                now.own(), wanted, key -> now.explicit().contains(key) && mayPrune(Kind.SETTINGS, topic))) {
            if (detail.to() == null && detail.from() != null && StickySettings.sticks(detail.name(), detail.from())) {
                plan.kept.add("topic %s keeps %s=%s until the file gives it another value"
                        .formatted(topic.name(), detail.name(), detail.from()));
            } else if (detail.to() == null && owners.containsKey(topic.name())) {
                plan.kept.add("topic %s keeps %s=%s, because it belongs to %s"
                        .formatted(topic.name(), detail.name(), detail.from(), owners.get(topic.name())));
            } else {
                details.add(detail);
            }
        }
        if (!details.isEmpty()) {
            altered.put(topic.name(), details);
        }
    }

    private void alterSettings() {
        Map<String, Configs.Change> changes = new HashMap<>();
        altered.forEach((topic, details) -> changes.put(topic, SettingValues.change(details)));
        RetentionLoss loss = new RetentionLoss(client, TimeArgument.LOCAL);
        Map<String, RetentionChange> retention = loss.changes(changes);
        altered.forEach((topic, details) -> {
            List<String> warnings = Stream.concat(
                            Stream.ofNullable(retention.get(topic)).flatMap(change -> change.risks().stream()),
                            details.stream().flatMap(detail -> SettingValues.lostGuard(detail).stream()))
                    .toList();
            plan.changes.add(new Change(
                    Step.ALTER_SETTINGS,
                    topic,
                    details,
                    warnings,
                    validateOnly -> new Configs(client)
                            .alter(Configs.Resource.TOPIC, topic, SettingValues.change(details), validateOnly)));
        });
        plan.preview = plan.preview.and(loss.ofTopics(changes));
    }

    private void compareShape(MetadataResponse.Topic topic, Definitions.Topic wanted) {
        String name = topic.name();
        int before = topic.partitions().size();
        int after = Objects.requireNonNullElse(wanted.partitions(), before);
        if (after < before) {
            plan.problems.add("topic %s has %d partitions and cannot shrink to %d; correct the file, or use a new topic"
                    .formatted(name, before, after));
        } else if (after > before) {
            grown.put(name, new KeySplit.Growth(after, wanted.settings()));
        }
        int factor = LiveCluster.replicationFactor(topic);
        if (wanted.replicationFactor() != null && wanted.replicationFactor() != factor) {
            plan.manual.add(
                    "topic %s has replication factor %d, and apply moves no data; run `flotilla topic alter %s --replication-factor %d`"
                            .formatted(name, factor, name, wanted.replicationFactor()));
        }
    }

    private void grow() {
        Map<String, Preview> splits = KeySplit.of(client, grown);
        plan.splitsKeys.addAll(splits.keySet());
        grown.forEach((name, growth) -> {
            int before = Objects.requireNonNull(planner.cluster.topics().get(name))
                    .partitions()
                    .size();
            Preview split = splits.get(name);
            plan.changes.add(new Change(
                    Step.ADD_PARTITIONS,
                    name,
                    List.of(new Detail("partitions", String.valueOf(before), String.valueOf(growth.partitions()))),
                    split == null
                            ? List.of()
                            : List.of(String.join(" ", split.details()) + " This change needs --allow-key-split."),
                    validateOnly -> addPartitions(name, growth.partitions(), validateOnly)));
        });
    }

    private void addPartitions(String topic, int total, boolean validateOnly) {
        CreatePartitionsRequest request = new CreatePartitionsRequest(
                List.of(new CreatePartitionsRequest.Topic(topic, total, null)), client.timeoutMs(), validateOnly);
        client.retry(() -> {
            var result = client.call(request).results().get(0);
            client.check(
                    result.errorCode(),
                    "adding partitions to topic " + topic,
                    result.errorMessage(),
                    Right.Operation.ALTER.onTopic(topic));
        });
    }

    private void delete(String name, LiveCluster.Settings settings) {
        if (DeletionProtection.isOn(settings.own())) {
            plan.kept.add("topic " + name + " is not in the file, and stays because it is protected");
            return;
        }
        deleted.add(name);
        plan.changes.add(new Change(
                Step.DELETE_TOPIC, name, List.of(), List.of("all its records are deleted"), validateOnly -> {
                    if (!validateOnly) {
                        new Topics(client).delete(name);
                    } else if (!planner.cluster.mayOnTopic(Operation.DELETE, name)) {
                        throw ClientException.fatal("topic " + name + ": deleting it needs DELETE on it");
                    }
                }));
    }
}
