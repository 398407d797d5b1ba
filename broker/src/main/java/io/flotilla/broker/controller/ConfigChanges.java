package io.flotilla.broker.controller;

import io.flotilla.broker.config.ClosedTopic;
import io.flotilla.broker.config.DeletionProtection;
import io.flotilla.broker.config.properties.BrokerProperties;
import io.flotilla.broker.config.read.ConfigLayers;
import io.flotilla.broker.config.read.Property;
import io.flotilla.broker.config.read.ValueType;
import io.flotilla.broker.controller.budget.Growth;
import io.flotilla.broker.controller.rules.ConfigRules;
import io.flotilla.broker.controller.rules.CordonRules;
import io.flotilla.broker.controller.rules.DeadLetterRules;
import io.flotilla.broker.controller.rules.Duplicates;
import io.flotilla.broker.controller.rules.IcebergRules;
import io.flotilla.broker.controller.rules.NewSettings;
import io.flotilla.broker.controller.rules.OmittedSettings;
import io.flotilla.broker.controller.rules.Refusal;
import io.flotilla.broker.controller.rules.SubscriptionRules;
import io.flotilla.broker.controller.rules.TableClaims;
import io.flotilla.broker.controller.rules.TieringRules;
import io.flotilla.broker.controller.rules.TopicPolicy;
import io.flotilla.broker.controller.rules.ValidationRules;
import io.flotilla.broker.coordinator.MachineRecord;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.metadata.ConfigResource;
import io.flotilla.broker.metadata.DerivedSettings;
import io.flotilla.broker.metadata.MetadataState;
import io.flotilla.broker.metadata.RecordType;
import io.flotilla.broker.metadata.SchemasTopic;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.TopicKind;
import io.flotilla.broker.metadata.TopicNames;
import io.flotilla.broker.security.acl.Permissions;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.frame.ExplicitReset;
import io.flotilla.wire.message.AlterConfigsRequest;
import io.flotilla.wire.message.AlterConfigsResponse;
import io.flotilla.wire.message.ClusterConfigRecord;
import io.flotilla.wire.message.IncrementalAlterConfigsRequest;
import io.flotilla.wire.message.IncrementalAlterConfigsResponse;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Changes what is set on topics, groups and brokers: all of it at once (AlterConfigs) or value by value (KIP-339). Each resource
 * succeeds or fails as a whole. Made for one request.
 */
final class ConfigChanges {
    private static final byte SET = 0;
    private static final byte DELETE = 1;
    private static final byte APPEND = 2;
    private static final byte SUBTRACT = 3;

    /** A configuration outlives its group, so nothing else bounds their number. */
    private static final int MAX_CONFIGURED_GROUPS = 100_000;

    private final MetadataState state;
    private final ConfigLayers layers;
    private final Permissions sender;
    private final TopicPolicy policy;
    private final Growth growth;
    private final ConfigRules rules = new ConfigRules();
    private final SubscriptionRules subscriptions;
    private final TableClaims tables;
    private final DeadLetterRules deadLetters;
    private final List<MachineRecord> records = new ArrayList<>();
    private boolean verbatim;

    /** Null for settings that no user has just chosen, such as those of a backup. */
    private CordonRules cordons;

    /** @param sourceTopics see {@link DeadLetterRules} */
    ConfigChanges(
            MetadataState state,
            ConfigLayers layers,
            Permissions sender,
            Map<String, Set<UUID>> sourceTopics,
            TopicPolicy policy,
            Growth growth) {
        this.growth = growth;
        this.policy = policy;
        this.sender = sender;
        this.state = state;
        this.layers = layers;
        this.subscriptions = new SubscriptionRules(state);
        this.deadLetters = new DeadLetterRules(state, layers, sender, sourceTopics);
        this.tables = new TableClaims(state, layers);
    }

    /** Adds no default to the request, whose settings were chosen elsewhere. */
    ConfigChanges verbatim() {
        verbatim = true;
        return this;
    }

    ConfigChanges checking(CordonRules cordonRules) {
        cordons = cordonRules;
        return this;
    }

    /** Builds one resource's result in either API's response. */
    private interface ResultFactory<R> {
        R of(short errorCode, String errorMessage, byte resourceType, String resourceName);
    }

    Outcome<AlterConfigsResponse> replace(AlterConfigsRequest request) {
        return changeEach(
                request.resources(),
                request.validateOnly(),
                ConfigChanges::resource,
                this::replacement,
                AlterConfigsResponse.Resource::new,
                results -> new AlterConfigsResponse(0, results));
    }

    Outcome<IncrementalAlterConfigsResponse> change(IncrementalAlterConfigsRequest request) {
        return changeEach(
                request.resources(),
                request.validateOnly(),
                ConfigChanges::resource,
                this::changed,
                IncrementalAlterConfigsResponse.Resource::new,
                results -> new IncrementalAlterConfigsResponse(0, results));
    }

    /** Gives each resource the settings that {@code target} computes for it, and answers with one result for each. */
    private <T, R, A> Outcome<A> changeEach(
            List<T> requested,
            boolean validateOnly,
            Function<T, ConfigResource> resourceOf,
            Function<T, SortedMap<String, String>> target,
            ResultFactory<R> result,
            Function<List<R>, A> response) {
        Set<ConfigResource> repeated = Duplicates.in(requested, resourceOf);
        List<R> results = new ArrayList<>();
        for (T asked : requested) {
            ConfigResource resource = resourceOf.apply(asked);
            Refusal refusal = change(resource, repeated, validateOnly, () -> target.apply(asked));
            results.add(result.of(codeOf(refusal), messageOf(refusal), resource.type(), resource.name()));
        }
        return new Outcome<>(validateOnly ? List.of() : records, response.apply(results));
    }

    private static ConfigResource resource(AlterConfigsRequest.Resource asked) {
        return new ConfigResource(asked.resourceType(), asked.resourceName());
    }

    private static ConfigResource resource(IncrementalAlterConfigsRequest.Resource asked) {
        return new ConfigResource(asked.resourceType(), asked.resourceName());
    }

    /** A change for all brokers also meets each broker's own values. */
    private void checkHostLimits(ConfigResource resource, SortedMap<String, String> after) {
        if (resource.isAllBrokers()) {
            ConfigRules.checkHostLimits(new ConfigLayers(new TreeMap<>(), after, layers.file()));
            state.brokers
                    .keySet()
                    .forEach(broker -> ConfigRules.checkHostLimits(
                            new ConfigLayers(state.brokerConfigs(broker), after, layers.file())));
        } else {
            ConfigRules.checkHostLimits(new ConfigLayers(after, layers.cluster(), layers.file()));
        }
    }

    /** @return null when done */
    private Refusal change(
            ConfigResource resource,
            Set<ConfigResource> repeated,
            boolean validateOnly,
            Supplier<SortedMap<String, String>> wanted) {
        try {
            if (repeated.contains(resource)) {
                throw Duplicates.refusal("resource " + resource.name());
            }
            SortedMap<String, String> after = wanted.get();
            SortedMap<String, String> before = current(resource);
            switch (resource.type()) {
                case ConfigResource.TOPIC -> checkTopic(resource.name(), before, after);
                case ConfigResource.GROUP -> {
                    rules.checkGroup(after, layers);
                    if (!verbatim) {
                        deadLetters.copyByDefault(before, after);
                    }
                    deadLetters.check(resource.name(), before, after);
                    deadLetters.recordAuthor(before, after, verbatim);
                }
                case ConfigResource.CLIENT_METRICS -> subscriptions.check(resource.name(), after);
                default -> {
                    rules.checkBroker(before, after, verbatim);
                    if (cordons != null) {
                        cordons.check(resource, before, after);
                    }
                    if (!verbatim) {
                        checkHostLimits(resource, after);
                    }
                    TopicPolicy.checkRules(resource, after);
                    new TieringRules(layers).checkBrokers(before, after);
                }
            }
            NewSettings added = new NewSettings(resource, before, after);
            added.requireReadable(state.features);
            growth.admit(resource, before, after);
            if (resource.type() == ConfigResource.TOPIC) {
                TopicPolicy.Approval approval = policy.checkSettings(state.topicsByName.get(resource.name()), after);
                tables.take(resource.name(), before, after);
                approval.accept();
            }
            if (!validateOnly) {
                added.warnOfIgnored();
                added.warnOfUnknownRacks(state.brokers.values());
            }
            addDifference(resource, before, after);
            return null;
        } catch (Refusal refusal) {
            return refusal;
        }
    }

    private void checkTopic(String name, SortedMap<String, String> before, SortedMap<String, String> after) {
        rules.checkTopic(after, layers);
        if (!state.topicsByName.containsKey(name)) {
            throw new Refusal(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "Topic '" + name + "' does not exist");
        }
        if (TopicKind.of(name).followsSource()) {
            requireSameSettings(name, before, after);
            return;
        }
        checkSchemasTopic(name, before, after);
        new TieringRules(layers).check(name, before, after);
        ValidationRules validation = new ValidationRules(state, layers);
        validation.check(after);
        validation.requireRegistry(before, after);
        IcebergRules.authorize(sender, name, before, after);
        IcebergRules.requireSupport(state, name, before, after);
        policy.checkTable(name, before, after, layers);
    }

    /** A failover may still close and open the topic. */
    private static void requireSameSettings(String name, Map<String, String> before, Map<String, String> after) {
        Set<String> names = new HashSet<>(before.keySet());
        names.addAll(after.keySet());
        names.remove(ClosedTopic.NAME);
        if (names.stream().anyMatch(each -> !Objects.equals(before.get(each), after.get(each)))) {
            throw new Refusal(ErrorCode.INVALID_CONFIG, DerivedSettings.refusal(name));
        }
    }

    private void checkSchemasTopic(String name, SortedMap<String, String> before, SortedMap<String, String> after) {
        if (SchemasTopic.isReserved(name, state.featureSupport.values())
                && SchemasTopic.isCompacted(before)
                && !SchemasTopic.isCompacted(after)) {
            throw new Refusal(
                    ErrorCode.INVALID_CONFIG, SchemasTopic.RESERVED + ", and must keep cleanup.policy=compact");
        }
    }

    private SortedMap<String, String> current(ConfigResource resource) {
        if (resource.type() == ConfigResource.TOPIC) {
            String problem = TopicNames.problem(resource.name());
            if (problem != null) {
                throw new Refusal(
                        resource.name().isEmpty() ? ErrorCode.INVALID_REQUEST : ErrorCode.INVALID_TOPIC_EXCEPTION,
                        problem);
            }
            // As in Kafka, wrong values are reported before a missing topic.
            TopicInfo topic = state.topicsByName.get(resource.name());
            return topic == null ? new TreeMap<>() : topic.configs();
        }
        if (resource.type() == ConfigResource.GROUP) {
            return currentOfGroup(resource.name());
        }
        if (resource.type() == ConfigResource.CLIENT_METRICS) {
            return subscriptions.current(resource.name());
        }
        if (resource.type() != ConfigResource.BROKER) {
            throw new Refusal(ErrorCode.INVALID_REQUEST, resource.refusal());
        }
        if (resource.isAllBrokers()) {
            return state.clusterConfigs;
        }
        int broker = resource.brokerId();
        if (broker < 0) {
            throw new Refusal(ErrorCode.INVALID_REQUEST, "'" + resource.name() + "' is not the id of a broker");
        }
        if (!state.brokers.containsKey(broker)) {
            throw new Refusal(ErrorCode.BROKER_ID_NOT_REGISTERED, "No broker has the id " + broker);
        }
        return state.brokerConfigs(broker);
    }

    private SortedMap<String, String> currentOfGroup(String groupId) {
        if (groupId.isEmpty()) {
            throw new Refusal(ErrorCode.INVALID_REQUEST, "The group id must not be empty");
        }
        SortedMap<String, String> configs = state.groupConfigs.get(groupId);
        if (configs == null && state.groupConfigs.size() >= MAX_CONFIGURED_GROUPS) {
            throw new Refusal(
                    ErrorCode.POLICY_VIOLATION,
                    "At most %d groups may have a configuration; delete those of groups that are gone"
                            .formatted(MAX_CONFIGURED_GROUPS));
        }
        return configs == null ? new TreeMap<>() : configs;
    }

    private SortedMap<String, String> replacement(AlterConfigsRequest.Resource asked) {
        Set<String> repeated = Duplicates.in(asked.configs(), AlterConfigsRequest.Config::name);
        if (!repeated.isEmpty()) {
            throw Duplicates.refusal("configuration " + repeated);
        }
        SortedMap<String, String> wanted = new TreeMap<>();
        for (AlterConfigsRequest.Config entry : asked.configs()) {
            wanted.put(entry.name(), given(entry.name(), entry.value()));
        }
        ConfigResource resource = resource(asked);
        OmittedSettings.keep(resource, current(resource), wanted, new HashSet<>(wanted.keySet()));
        return wanted;
    }

    private SortedMap<String, String> changed(IncrementalAlterConfigsRequest.Resource asked) {
        Set<String> repeated = Duplicates.in(asked.configs(), IncrementalAlterConfigsRequest.Config::name);
        if (!repeated.isEmpty()) {
            throw Duplicates.refusal("configuration " + repeated);
        }
        for (IncrementalAlterConfigsRequest.Config entry : asked.configs()) {
            if (entry.configOperation() != DELETE) {
                given(entry.name(), entry.value());
            }
        }
        ConfigResource resource = resource(asked);
        SortedMap<String, String> wanted = new TreeMap<>(current(resource));
        Set<String> decided = new HashSet<>();
        for (IncrementalAlterConfigsRequest.Config entry : asked.configs()) {
            String name = entry.name();
            if (!fallsBackToProtection(entry)) {
                decided.add(name);
            }
            switch (entry.configOperation()) {
                case SET -> wanted.put(name, entry.value());
                case DELETE -> wanted.remove(name);
                case APPEND -> wanted.put(name, appended(items(resource, name, wanted), entry.value()));
                case SUBTRACT -> wanted.put(name, without(items(resource, name, wanted), entry.value()));
                default ->
                    throw new Refusal(
                            ErrorCode.INVALID_REQUEST,
                            "Unknown operation %d on configuration %s".formatted(entry.configOperation(), name));
            }
        }
        OmittedSettings.keep(resource, current(resource), wanted, decided);
        return wanted;
    }

    /** Older releases stored the default protection as the topic's own setting, which reconcilers delete. */
    private boolean fallsBackToProtection(IncrementalAlterConfigsRequest.Config entry) {
        return entry.configOperation() == DELETE
                && entry.name().equals(DeletionProtection.NAME)
                && !ExplicitReset.VALUE.equals(entry.value())
                && layers.value(BrokerProperties.DEFAULT_DELETION_PROTECTION);
    }

    private static String given(String name, String value) {
        if (value == null) {
            throw new Refusal(ErrorCode.INVALID_REQUEST, "Configuration " + name + " has no value");
        }
        return value;
    }

    /** The items of a list in effect before this request. */
    private Set<String> items(ConfigResource resource, String name, SortedMap<String, String> set) {
        boolean topic = resource.type() == ConfigResource.TOPIC;
        Property<?> property = rules.property(resource.type(), name);
        if (property.type() != ValueType.LIST) {
            throw new Refusal(
                    ErrorCode.INVALID_CONFIG,
                    "Configuration %s is not a list: it can be set and deleted only".formatted(name));
        }
        String value = set.get(name);
        if (value == null) {
            value = topic ? rules.topicProperty(name).effective(set, layers).value() : property.defaultText();
        }
        return split(value == null ? "" : value);
    }

    private static String appended(Set<String> items, String more) {
        items.addAll(split(more));
        return String.join(",", items);
    }

    private static String without(Set<String> items, String less) {
        items.removeAll(split(less));
        return String.join(",", items);
    }

    private static Set<String> split(String list) {
        Set<String> items = new LinkedHashSet<>(
                Arrays.stream(list.split(",")).map(String::trim).toList());
        items.remove("");
        return items;
    }

    private void addDifference(
            ConfigResource resource, SortedMap<String, String> before, SortedMap<String, String> after) {
        SortedSet<String> names = new TreeSet<>(before.keySet());
        names.addAll(after.keySet());
        for (String name : names) {
            if (!Objects.equals(before.get(name), after.get(name))) {
                records.add(RecordType.encode(
                        new ClusterConfigRecord(resource.type(), resource.name(), name, after.get(name))));
            }
        }
    }

    private static short codeOf(Refusal refusal) {
        return refusal == null ? ErrorCode.NONE.code() : refusal.code();
    }

    private static String messageOf(Refusal refusal) {
        return refusal == null ? null : refusal.getMessage();
    }
}
