package io.flotilla.cli.apply;

import io.flotilla.broker.config.read.ConfigSource;
import io.flotilla.broker.metadata.TopicNames;
import io.flotilla.broker.security.acl.Acl;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.cli.options.CommandException;
import io.flotilla.client.ClientException;
import io.flotilla.client.admin.Acls;
import io.flotilla.client.admin.Configs;
import io.flotilla.client.admin.Quotas;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.AlterClientQuotasRequest.Entity;
import io.flotilla.wire.message.CreateAclsRequest.Creation;
import io.flotilla.wire.message.DeleteAclsRequest.Filter;
import io.flotilla.wire.message.DescribeClientQuotasResponse;
import io.flotilla.wire.message.DescribeClusterRequest;
import io.flotilla.wire.message.DescribeConfigsRequest;
import io.flotilla.wire.message.DescribeConfigsResponse;
import io.flotilla.wire.message.MetadataRequest;
import io.flotilla.wire.message.MetadataResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;

/** Reads what a cluster has now, as far as the user may see it. Failures are {@link ClientException}s. For one thread. */
final class LiveCluster {
    private static final byte ANY = 1;
    private static final byte TOPIC = 2;
    private static final int TOPICS_PER_REQUEST = 500;

    private final KafkaClient client;

    LiveCluster(KafkaClient client) {
        this.client = client;
    }

    /**
     * @param own what is set on the topic, without the throttles that Kafka's tools set during a move
     * @param explicit the names that brokers describe as set on the topic; the rest of {@code own} is no drift
     */
    record Settings(SortedMap<String, String> own, Set<String> explicit) {}

    /** Whether a topic belongs to the brokers or to a schema registry. */
    static boolean isInternal(MetadataResponse.Topic topic) {
        return topic.isInternal()
                || topic.name().startsWith("__")
                || topic.name().equals(TopicNames.SCHEMAS);
    }

    /** The smallest count, because a partition has extra replicas while it moves. */
    static int replicationFactor(MetadataResponse.Topic topic) {
        return topic.partitions().stream()
                .mapToInt(partition -> partition.replicaNodes().size())
                .min()
                .orElse(0);
    }

    SortedMap<String, MetadataResponse.Topic> topics() {
        return client.retrying(() -> {
            SortedMap<String, MetadataResponse.Topic> topics = new TreeMap<>();
            for (MetadataResponse.Topic topic : client.metadata(null, false).topics()) {
                if (topic.partitions().isEmpty()) {
                    client.checkTopic(topic.errorCode(), topic.name());
                }
                topics.put(topic.name(), topic);
            }
            return topics;
        });
    }

    /** Leaves out the topics whose settings the user may not read. */
    Map<String, Settings> settings(List<String> topics) {
        Map<String, Settings> settings = new HashMap<>();
        for (List<String> batch : batches(topics)) {
            DescribeConfigsRequest request = DescribeConfigsRequest.builder()
                    .includeSynonyms(true)
                    .resources(batch.stream()
                            .map(name -> new DescribeConfigsRequest.Resource(TOPIC, name, null))
                            .toList())
                    .build();
            client.retry(() -> {
                for (var result : client.call(request).results()) {
                    if (result.errorCode() != ErrorCode.TOPIC_AUTHORIZATION_FAILED.code()) {
                        ClientException.check(
                                result.errorCode(),
                                "reading the settings of topic " + result.resourceName(),
                                result.errorMessage());
                        settings.put(result.resourceName(), settingsOf(result));
                    }
                }
            });
        }
        return settings;
    }

    private static Settings settingsOf(DescribeConfigsResponse.Resource result) {
        Settings settings = new Settings(new TreeMap<>(), new HashSet<>());
        for (DescribeConfigsResponse.Config config : result.configs()) {
            if (config.value() != null) {
                if (config.configSource() == ConfigSource.DYNAMIC_TOPIC_CONFIG.code()) {
                    settings.explicit().add(config.name());
                }
                if (Configs.Resource.TOPIC.stores(config)
                        && !config.name().endsWith(".replication.throttled.replicas")) {
                    settings.own().put(config.name(), config.value());
                }
            }
        }
        return settings;
    }

    /** Returns nothing if the cluster has no authorizer. */
    Optional<SortedSet<Acl>> acls() {
        try {
            return Optional.of(new Acls(client)
                    .list(new Filter(ANY, null, ANY, null, null, ANY, ANY)).stream()
                            .map(LiveCluster::aclOf)
                            .collect(Collectors.toCollection(TreeSet::new)));
        } catch (ClientException e) {
            if (e.error() == ErrorCode.SECURITY_DISABLED) {
                return Optional.empty();
            }
            throw e;
        }
    }

    private static Acl aclOf(Creation acl) {
        try {
            return Acl.of(
                    acl.resourceType(),
                    acl.resourceName(),
                    acl.resourcePatternType(),
                    acl.principal(),
                    acl.host(),
                    acl.operation(),
                    acl.permissionType());
        } catch (IllegalArgumentException e) {
            throw new CommandException(
                    "cannot read the ACL of " + acl.principal() + " on " + acl.resourceName() + ": " + e.getMessage());
        }
    }

    SortedMap<QuotaTarget, SortedMap<String, Double>> quotas() {
        SortedMap<QuotaTarget, SortedMap<String, Double>> quotas = new TreeMap<>();
        for (DescribeClientQuotasResponse.Entry entry : new Quotas(client).list(List.of(), false)) {
            QuotaTarget target = new QuotaTarget(entry.entity().stream()
                    .map(part -> new Entity(part.entityType(), part.entityName()))
                    .toList());
            entry.values()
                    .forEach(limit -> quotas.computeIfAbsent(target, absent -> new TreeMap<>())
                            .put(limit.key(), limit.value()));
        }
        return quotas;
    }

    /**
     * Whether {@link #topics} certainly has every topic in a scope. Brokers silently leave out what the user may not describe, but
     * refuse such a name when asked for it. So this asks for each name and prefix that an ACL mentions, and for one that none does.
     */
    boolean seesAllTopics(Scope scope) {
        Optional<SortedSet<Acl>> acls;
        try {
            acls = acls();
        } catch (ClientException e) {
            if (e.isDenial()) {
                return false;
            }
            throw e;
        }
        if (acls.isEmpty()) {
            return true;
        }
        String unused = "probe-" + UUID.randomUUID();
        SortedSet<String> names = new TreeSet<>(List.of(unused));
        scope.prefixes().forEach(prefix -> names.add(prefix + unused));
        acls.get().stream()
                .map(Acl::pattern)
                .filter(pattern -> pattern.type() == ResourceType.TOPIC)
                .forEach(pattern -> names.add(pattern.name() + (pattern.prefixed() ? unused : "")));
        return batches(names.stream().filter(scope::covers).toList()).stream()
                .flatMap(batch -> client.retrying(() -> client.metadata(batch, false)).topics().stream())
                .noneMatch(topic -> topic.errorCode() == ErrorCode.TOPIC_AUTHORIZATION_FAILED.code());
    }

    /** For requests that brokers cannot validate without executing them. */
    boolean mayOnCluster(Operation operation) {
        DescribeClusterRequest request = DescribeClusterRequest.builder()
                .includeClusterAuthorizedOperations(true)
                .build();
        return has(client.retrying(() -> client.call(request)).clusterAuthorizedOperations(), operation);
    }

    boolean mayOnTopic(Operation operation, String topic) {
        MetadataRequest request = MetadataRequest.builder()
                .topics(List.of(MetadataRequest.Topic.builder().name(topic).build()))
                .allowAutoTopicCreation(false)
                .includeTopicAuthorizedOperations(true)
                .build();
        return has(client.retrying(() -> client.call(request)).topics().get(0).topicAuthorizedOperations(), operation);
    }

    private static boolean has(int operations, Operation operation) {
        return (operations & (1 << operation.code())) != 0;
    }

    private static List<List<String>> batches(List<String> names) {
        List<List<String>> batches = new ArrayList<>();
        for (int from = 0; from < names.size(); from += TOPICS_PER_REQUEST) {
            batches.add(names.subList(from, Math.min(names.size(), from + TOPICS_PER_REQUEST)));
        }
        return batches;
    }
}
