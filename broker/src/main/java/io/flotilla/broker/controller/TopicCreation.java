package io.flotilla.broker.controller;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.ImplicitSettings;
import io.flotilla.broker.config.properties.TopicProperties;
import io.flotilla.broker.config.read.ConfigLayers;
import io.flotilla.broker.config.read.Setting;
import io.flotilla.broker.controller.budget.Growth;
import io.flotilla.broker.controller.budget.ReplicaCapacity;
import io.flotilla.broker.controller.rules.ConfigRules;
import io.flotilla.broker.controller.rules.Duplicates;
import io.flotilla.broker.controller.rules.EvenFactorPolicy;
import io.flotilla.broker.controller.rules.IcebergRules;
import io.flotilla.broker.controller.rules.NewSettings;
import io.flotilla.broker.controller.rules.ProtectionRules;
import io.flotilla.broker.controller.rules.Refusal;
import io.flotilla.broker.controller.rules.TableClaims;
import io.flotilla.broker.controller.rules.TieringRules;
import io.flotilla.broker.controller.rules.TopicPolicy;
import io.flotilla.broker.controller.rules.ValidationRules;
import io.flotilla.broker.coordinator.MachineRecord;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.metadata.ConfigResource;
import io.flotilla.broker.metadata.DerivedSettings;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.MetadataState;
import io.flotilla.broker.metadata.RecordType;
import io.flotilla.broker.metadata.SchemasTopic;
import io.flotilla.broker.metadata.TopicKind;
import io.flotilla.broker.metadata.TopicNames;
import io.flotilla.broker.metadata.leaders.Liveness;
import io.flotilla.broker.model.Identifiers;
import io.flotilla.broker.quota.MutationQuota;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ClusterConfigRecord;
import io.flotilla.wire.message.ClusterRemoteDeletionRecord;
import io.flotilla.wire.message.ClusterRestoreRecord;
import io.flotilla.wire.message.ClusterTopicRecord;
import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.CreateTopicsResponse;
import io.flotilla.wire.message.Message;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/** Creates topics. Made for one request. */
final class TopicCreation {
    private static final int DEFAULT = -1;

    /** Counting more would hold up the controller, and random ids spread so many partitions well enough. */
    private static final int MAX_COUNTED_PARTITIONS = 5_000;

    private final MetadataState state;
    private final TopicDefaults defaults;
    private final ConfigLayers layers;
    private final RandomGenerator random;
    private final boolean disksIgnoreCase;
    private final int loops;
    private final Growth growth;
    private final ReplicaCapacity capacity;
    private final PartitionPlanner planner;
    private final EvenFactorPolicy evenFactors;
    private final ConfigRules rules = new ConfigRules();
    private final TableClaims tables;
    private final List<MachineRecord> records = new ArrayList<>();
    /** The names this request creates, by their metric forms. */
    private final Map<String, String> created = new HashMap<>();

    /** A restore must not wait for the schema registry or an Iceberg catalog: consumers need neither. */
    private boolean restoring;

    private boolean replacing;

    /** Whether the topic copies one of a backup or of another cluster. */
    private boolean copying;

    /** Null until the first id is chosen. */
    private LoopLoads loopLoads;

    TopicCreation(
            MetadataState state,
            BrokerConfig config,
            TopicDefaults defaults,
            ConfigLayers layers,
            Liveness liveness,
            RandomGenerator random,
            boolean disksIgnoreCase,
            int loops,
            Growth growth) {
        this.growth = growth;
        this.loops = loops;
        this.state = state;
        this.defaults = defaults;
        this.layers = layers;
        this.random = random;
        this.disksIgnoreCase = disksIgnoreCase;
        this.evenFactors = EvenFactorPolicy.of(config);
        this.tables = new TableClaims(state, layers);
        this.capacity = new ReplicaCapacity(state, config, growth);
        this.planner = new PartitionPlanner(state, config, layers, liveness);
    }

    Outcome<CreateTopicsResponse> create(CreateTopicsRequest request, MutationQuota quota, TopicPolicy policy) {
        Set<String> repeated = Duplicates.in(request.topics(), CreateTopicsRequest.Topic::name);
        List<CreateTopicsResponse.Topic> results = new ArrayList<>();
        for (CreateTopicsRequest.Topic topic : request.topics()) {
            if (!repeated.contains(topic.name())) {
                results.add(createOrRefuse(topic, this::chooseId, request.validateOnly(), quota, policy));
            }
        }
        for (String name : repeated) {
            results.add(refused(name, Duplicates.refusal("topic " + name)));
        }
        return new Outcome<>(
                request.validateOnly() ? List.of() : records,
                CreateTopicsResponse.builder()
                        .throttleTimeMs(quota.throttleTimeMs())
                        .topics(results)
                        .build());
    }

    /** Creates a topic with the id of a restore. The restore's record comes first, so no image has the topic without it. */
    Outcome<CreateTopicsResponse.Topic> restore(
            CreateTopicsRequest.Topic topic, ClusterRestoreRecord restore, boolean validateOnly, TopicPolicy policy) {
        restoring = true;
        UUID source = restore.sourceTopicId();
        MetadataImage image = state.image();
        if (image.isKept(source) && image.heirOf(source) == null) {
            // In the topic's own batch, so that the waiting time cannot end in between.
            records.add(RecordType.encode(new ClusterRemoteDeletionRecord(source, false, true, restore.topicId())));
        } else if (image.isDeleted(source)) {
            String why = image.isKept(source) ? "was restored already" : "is past its waiting time";
            return Outcome.read(refused(
                    topic.name(),
                    new Refusal(ErrorCode.INVALID_REQUEST, "The deleted topic '" + topic.name() + "' " + why)));
        }
        return createAfter(restore, restore.topicId(), topic, validateOnly, policy);
    }

    /** Lets the new topic take the name of one that the caller deletes earlier in the same batch. */
    TopicCreation replacing() {
        replacing = true;
        return this;
    }

    /** Creates a topic in one batch behind a record about its id. It copies an existing topic, so no topic rule applies. */
    Outcome<CreateTopicsResponse.Topic> createAfter(
            Message first, UUID id, CreateTopicsRequest.Topic topic, boolean validateOnly) {
        return createAfter(first, id, topic, validateOnly, TopicPolicy.NONE);
    }

    private Outcome<CreateTopicsResponse.Topic> createAfter(
            Message first, UUID id, CreateTopicsRequest.Topic topic, boolean validateOnly, TopicPolicy policy) {
        copying = true;
        records.add(RecordType.encode(first));
        CreateTopicsResponse.Topic result =
                createOrRefuse(topic, replicas -> id, validateOnly, MutationQuota.unlimited(), policy);
        return validateOnly || result.errorCode() != ErrorCode.NONE.code()
                ? Outcome.read(result)
                : new Outcome<>(records, result);
    }

    private CreateTopicsResponse.Topic createOrRefuse(
            CreateTopicsRequest.Topic topic,
            Function<List<List<Integer>>, UUID> ids,
            boolean validateOnly,
            MutationQuota quota,
            TopicPolicy policy) {
        try {
            if (!replacing) {
                checkName(topic.name());
            }
            // Before the settings, whose checks would take seconds for the rest of a very long request.
            planner.checkRequestLimit(1);
            SortedMap<String, String> configs = configs(topic);
            ConfigResource resource = new ConfigResource(ConfigResource.TOPIC, topic.name());
            NewSettings settings = new NewSettings(resource, Map.of(), configs);
            settings.requireReadable(state.features);
            growth.admit(resource, Map.of(), configs);
            List<List<Integer>> replicas = topic.assignments().isEmpty() ? placed(topic, configs) : assigned(topic);
            // Otherwise a consumer that asks for the topic too early could create one that the registry cannot use.
            if (SchemasTopic.isReserved(topic.name(), state.featureSupport.values())
                    && (replicas.size() != 1 || !SchemasTopic.isCompacted(configs))) {
                throw new Refusal(
                        ErrorCode.POLICY_VIOLATION,
                        SchemasTopic.RESERVED + ", and needs one partition and cleanup.policy=compact");
            }
            if (!TopicNames.isInternal(topic.name()) && !replacing && growth != Growth.UNLIMITED) {
                capacity.admit(replicas);
            }
            TopicPolicy.Approval approval = policy.checkNew(topic.name(), replicas, configs);
            policy.checkTable(topic.name(), Map.of(), configs, layers);
            // A taken name must not keep records from coming back. The table still serves only the topic whose id it
            // has.
            if (!restoring) {
                tables.take(topic.name(), Map.of(), configs);
            }
            if (!validateOnly) {
                Refusal.unlessWithin(quota, replicas.size());
            }
            approval.accept();
            UUID id = ids.apply(replicas);
            add(topic.name(), id, replicas, configs);
            records.addAll(Pins.pin(state, id, 0, topic.assignments().size()));
            if (!validateOnly) {
                settings.warnOfIgnored();
                settings.warnOfUnknownRacks(state.brokers.values());
                EvenFactorPolicy.warnOfTwo(
                        "Topic " + topic.name(), replicas.get(0).size());
            }
            return result(topic.name(), replicas, configs)
                    .topicId(validateOnly ? Message.ZERO_UUID : id)
                    .build();
        } catch (Refusal refusal) {
            return refused(topic.name(), refusal);
        }
    }

    private void checkName(String name) {
        if (name.equals(TopicNames.CLUSTER_METADATA)) {
            throw new Refusal(ErrorCode.INVALID_REQUEST, "Topic " + name + " is reserved for the cluster's metadata");
        }
        String problem = TopicNames.problem(name);
        if (problem != null) {
            throw new Refusal(ErrorCode.INVALID_TOPIC_EXCEPTION, problem);
        }
        if (state.topicsByName.containsKey(name)) {
            throw new Refusal(ErrorCode.TOPIC_ALREADY_EXISTS, "Topic '" + name + "' already exists");
        }
        String form = TopicNames.metricForm(name);
        String other = state.namesByMetricForm.get(form);
        // Any two group ids must get their built-in dead-letter topics.
        if ((other != null || created.containsKey(form)) && !TopicKind.of(name).followsSource()) {
            throw new Refusal(
                    ErrorCode.INVALID_TOPIC_EXCEPTION,
                    "Topic '%s' and topic '%s' would differ in '.' and '_' only, which metrics cannot tell apart"
                            .formatted(name, other == null ? "another of this request" : other));
        }
        if (disksIgnoreCase) {
            checkCase(name, List.of(TopicNames.CLUSTER_METADATA));
            checkCase(name, state.topicsByName.keySet());
            checkCase(name, created.values());
        }
    }

    private static void checkCase(String name, Iterable<String> others) {
        for (String other : others) {
            if (other.equalsIgnoreCase(name)) {
                throw new Refusal(
                        ErrorCode.INVALID_TOPIC_EXCEPTION,
                        "Topic '%s' collides with topic '%s', because the brokers' disks ignore case; choose another name"
                                .formatted(name, other));
            }
        }
    }

    private SortedMap<String, String> configs(CreateTopicsRequest.Topic topic) {

        SortedMap<String, String> configs = new TreeMap<>(defaults.configs(topic.name()));
        if (TopicKind.of(topic.name()).followsSource()) {
            if (!copying && !topic.configs().isEmpty()) {
                throw new Refusal(ErrorCode.INVALID_CONFIG, DerivedSettings.refusal(topic.name()));
            }
            if (restoring) {
                // It counts only until the source is restored.
                configs.put(TopicProperties.BACKUP.name(), "true");
            }
            return configs;
        }
        for (CreateTopicsRequest.Config entry : topic.configs()) {
            if (entry.value() == null) {
                throw new Refusal(ErrorCode.INVALID_CONFIG, "Configuration " + entry.name() + " has no value");
            }
            configs.put(entry.name(), entry.value());
        }
        rules.checkTopic(configs, layers);
        ProtectionRules.addDefault(topic.name(), configs, layers);
        new TieringRules(layers).check(topic.name(), Map.of(), configs);
        ValidationRules validation = new ValidationRules(state, layers);
        validation.check(configs);
        if (!restoring) {
            validation.requireRegistry(Map.of(), configs);
            IcebergRules.requireSupport(state, topic.name(), Map.of(), configs);
        }
        return configs;
    }

    private List<List<Integer>> placed(CreateTopicsRequest.Topic topic, Map<String, String> configs) {
        int partitions = topic.numPartitions() == DEFAULT ? defaults.partitions(topic.name()) : topic.numPartitions();
        int factor = topic.replicationFactor() == DEFAULT
                ? defaults.replicationFactor(topic.name())
                : topic.replicationFactor();
        boolean internal = TopicNames.isInternal(topic.name());
        int replicas = evenFactors.factor(factor, internal, planner.brokers());
        if (!internal) {
            planner.requireUncordoned(replicas);
        }
        return planner.place(List.of(), partitions, replicas, configs);
    }

    private List<List<Integer>> assigned(CreateTopicsRequest.Topic topic) {
        if (topic.numPartitions() != DEFAULT) {
            throw new Refusal(
                    ErrorCode.INVALID_REQUEST, "With a replica assignment, the number of partitions must be -1");
        }
        if (topic.replicationFactor() != DEFAULT) {
            throw new Refusal(
                    ErrorCode.INVALID_REQUEST, "With a replica assignment, the replication factor must be -1");
        }
        int count = topic.assignments().size();
        List<List<Integer>> replicas = new ArrayList<>(Collections.nCopies(count, null));
        for (CreateTopicsRequest.Assignment assignment : topic.assignments()) {
            int partition = assignment.partitionIndex();
            if (partition < 0 || partition >= count || replicas.set(partition, assignment.brokerIds()) != null) {
                throw new Refusal(
                        ErrorCode.INVALID_REPLICA_ASSIGNMENT,
                        "The replica assignment of %d partitions must have 0 to %d once each, not %d"
                                .formatted(count, count - 1, partition));
            }
        }
        evenFactors.check(replicas.get(0).size(), TopicNames.isInternal(topic.name()));
        return planner.assign(List.of(), replicas);
    }

    private void add(String name, UUID id, List<List<Integer>> replicas, SortedMap<String, String> configs) {
        created.put(TopicNames.metricForm(name), name);
        records.add(RecordType.encode(new ClusterTopicRecord(
                name,
                id,
                replicas.stream().map(ClusterTopicRecord.Partition::new).toList())));
        configs.forEach((key, value) ->
                records.add(RecordType.encode(new ClusterConfigRecord(ConfigResource.TOPIC, name, key, value))));
    }

    private UUID chooseId(List<List<Integer>> replicas) {
        if (loops == 1 || state.partitionCount > MAX_COUNTED_PARTITIONS) {
            return newId();
        }
        if (loopLoads == null) {
            loopLoads = new LoopLoads(loops, state.topicsById.values());
        }
        return loopLoads.chooseId(replicas, this::newId);
    }

    UUID newId() {
        UUID id = Identifiers.random(random);
        while (state.topicsById.containsKey(id)) {
            id = Identifiers.random(random);
        }
        return id;
    }

    private CreateTopicsResponse.Topic.Builder result(
            String name, List<List<Integer>> replicas, SortedMap<String, String> configs) {
        List<CreateTopicsResponse.Config> described = new ArrayList<>();
        TopicProperties.describing(configs).forEach(property -> {
            Setting setting = ImplicitSettings.describe(property, configs, layers);
            described.add(CreateTopicsResponse.Config.builder()
                    .name(setting.name())
                    .value(setting.value())
                    .configSource(setting.source().code())
                    .build());
        });
        return CreateTopicsResponse.Topic.builder()
                .name(name)
                .errorMessage(null)
                .numPartitions(replicas.size())
                .replicationFactor((short) replicas.get(0).size())
                .configs(described);
    }

    private static CreateTopicsResponse.Topic refused(String name, Refusal refusal) {
        return CreateTopicsResponse.Topic.builder()
                .name(name)
                .errorCode(refusal.code())
                .errorMessage(refusal.getMessage())
                .build();
    }
}
