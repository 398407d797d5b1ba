package io.flotilla.cli.mirror.check;

import io.flotilla.broker.config.properties.GroupKey;
import io.flotilla.broker.config.properties.GroupKeys;
import io.flotilla.broker.config.read.ConfigLayers;
import io.flotilla.broker.mirror.rules.GroupTopics;
import io.flotilla.broker.mirror.rules.MirroredTopics;
import io.flotilla.cli.mirror.check.Findings.Level;
import io.flotilla.client.ClientException;
import io.flotilla.client.connection.BrokerProbe;
import io.flotilla.client.groups.CommittedOffsets;
import io.flotilla.client.groups.ConfiguredGroups;
import io.flotilla.client.topics.TopicDirectory;
import io.flotilla.wire.acl.Right.Operation;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ListGroupsRequest;
import io.flotilla.wire.message.ListGroupsResponse;
import io.flotilla.wire.message.MetadataResponse;
import io.flotilla.wire.message.ReturnProgress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What a source's groups need besides their offsets: their topics and their settings. */
final class GroupChecks {
    private static final int GROUPS_PER_REQUEST = 100;
    private static final ConfigLayers DEFAULTS = new ConfigLayers(new TreeMap<>(), new TreeMap<>(), new TreeMap<>());

    private final Source source;
    private final Findings findings;
    private final SourceCheck.Selection selected;
    private final Set<String> ids = new HashSet<>();
    /** By selected group, the topics in which it has offsets. */
    private final Map<String, Set<String>> committed = new HashMap<>();

    private GroupChecks(Source source, SourceCheck.Selection selected) {
        this.source = source;
        this.findings = source.findings();
        this.selected = selected;
    }

    static void run(Source source, SourceCheck.Selection selected) {
        GroupChecks checks = new GroupChecks(source, selected);
        source.readBrokers("groups", Operation.DESCRIBE.onCluster(), GroupChecks::list)
                .forEach(checks::readGroups);
        checks.checkTopics();
        source.read(
                        "the settings of groups",
                        Operation.DESCRIBE_CONFIGS.onCluster(),
                        Source.CLUSTER,
                        () -> ConfiguredGroups.readAll(source.client(), selected.groups()))
                .ifPresent(checks::checkSettings);
    }

    private static ListGroupsResponse list(BrokerProbe probe) {
        ListGroupsResponse response =
                probe.askPatiently(ListGroupsRequest.builder().build());
        ClientException.check(response.errorCode(), "listing them", null);
        return response;
    }

    private void readGroups(int broker, ListGroupsResponse response) {
        List<String> consumers = new ArrayList<>();
        for (ListGroupsResponse.Group group : response.groups()) {
            String id = group.groupId();
            ids.add(id);
            if (ReturnProgress.isKeptIn(id)) {
                checkReturned(broker, id);
                continue;
            }
            if (!selected.groups().test(id)) {
                continue;
            }
            if (group.groupType().equalsIgnoreCase("share")
                    || group.protocolType().equals("share")) {
                findings.add(
                        Level.WARNING,
                        "share-group",
                        "From Kafka, a link copies only the start offsets of share groups, so they repeat the jobs that they finished after an unfinished one.",
                        "Let their workers acknowledge the jobs that they hold before you stop them.",
                        id);
            } else if (group.protocolType().equals("connect")) {
                findings.add(
                        Level.WARNING,
                        "connect-cluster",
                        "These Connect clusters keep their connectors and positions in topics that only their workers' properties name.",
                        "Include config.storage.topic, offset.storage.topic and status.storage.topic in --topics.",
                        id);
            } else {
                consumers.add(id);
            }
        }
        if (!topics().allMatch(selected.topics())) {
            try {
                readOffsets(broker, consumers);
            } catch (ClientException e) {
                source.unread("groups", Operation.DESCRIBE.onGroup("*"), "broker " + broker, e);
            }
        }
    }

    /** {@code mirror return} keeps offsets in this group for each topic that it has brought back. */
    private void checkReturned(int broker, String group) {
        TopicDirectory directory = new TopicDirectory(source.cluster().topics());
        source
                .read(
                        "groups",
                        Operation.DESCRIBE.onGroup("*"),
                        "broker " + broker,
                        () -> new CommittedOffsets(source.client(), broker).topics(List.of(group), directory))
                .stream()
                .flatMap(topics -> topics.getOrDefault(group, Set.of()).stream())
                .filter(selected.topics())
                .sorted()
                .forEach(topic -> findings.add(
                        Level.WARNING,
                        "returned-topic",
                        "These topics came back with `mirror return`. A link does not copy them while Flotilla still has them.",
                        "Once their applications run on the source, delete in Flotilla first the old link, and then these topics and their groups.",
                        topic));
    }

    private void readOffsets(int broker, List<String> groups) {
        TopicDirectory directory = new TopicDirectory(source.cluster().topics());
        for (int from = 0; from < groups.size(); from += GROUPS_PER_REQUEST) {
            List<String> some = groups.subList(from, Math.min(groups.size(), from + GROUPS_PER_REQUEST));
            committed.putAll(new CommittedOffsets(source.client(), broker).topics(some, directory));
        }
    }

    private Stream<String> topics() {
        return source.cluster().topics().stream()
                .filter(topic -> !MirroredTopics.isInternal(topic.name(), topic.isInternal()))
                .map(MetadataResponse.Topic::name);
    }

    private void checkTopics() {
        GroupTopics.LeftOut missing =
                new GroupTopics(committed, ids, topics().collect(Collectors.toSet())).leftOut(selected.topics());
        String advice = "Add them: `flotilla mirror create NAME " + missing.option(selected.topicPattern())
                + "`, with your --groups.";
        missing.describe()
                .forEach(name -> findings.add(
                        Level.WARNING,
                        "missing-topic",
                        "Groups need these topics, which --topics leaves out. They would lose their state or input.",
                        advice,
                        name));
    }

    private void checkSettings(ConfiguredGroups groups) {
        groups.denied()
                .forEach(id -> source.unread(
                        "the settings of groups, which a link needs too",
                        Operation.DESCRIBE_CONFIGS.onGroup("*"),
                        id,
                        ClientException.of(ErrorCode.GROUP_AUTHORIZATION_FAILED, "describing them", null)));
        groups.settings().forEach((id, settings) -> settings.forEach((name, value) -> checkSetting(id, name, value)));
    }

    private void checkSetting(String group, String name, String value) {
        GroupKey<?> key = GroupKeys.find(name);
        Optional<String> refusal = key == null ? Optional.of("Flotilla has no " + name) : key.problem(value, DEFAULTS);
        String setting = group + " (" + name + "=" + value + ")";
        if (refusal.isPresent()) {
            findings.add(
                    Level.WARNING,
                    "group-setting-refused",
                    "A link cannot copy this group setting: " + refusal.get() + ".",
                    "Change the setting at the source, or its bound in Flotilla's properties.",
                    setting);
        } else {
            findings.add(
                    Level.NOTE,
                    "group-setting-copied",
                    "A link copies the settings of these groups only on request.",
                    "Create the link with --groups.",
                    setting);
        }
    }
}
