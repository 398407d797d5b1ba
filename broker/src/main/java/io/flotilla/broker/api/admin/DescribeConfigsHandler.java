package io.flotilla.broker.api.admin;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.BrokerSettings;
import io.flotilla.broker.config.iceberg.IcebergProperties;
import io.flotilla.broker.config.properties.BalanceProperties;
import io.flotilla.broker.config.properties.GroupKeys;
import io.flotilla.broker.config.properties.TopicProperties;
import io.flotilla.broker.config.read.ConfigLayers;
import io.flotilla.broker.config.read.Property;
import io.flotilla.broker.metadata.ConfigResource;
import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.TopicNames;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.ApiException;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.telemetry.subscription.Subscription;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DescribeConfigsRequest;
import io.flotilla.wire.message.DescribeConfigsRequest.Resource;
import io.flotilla.wire.message.DescribeConfigsResponse;
import io.flotilla.wire.message.DescribeConfigsResponse.Config;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * DescribeConfigs. Topics and groups are described by any broker, a broker by itself, because its properties file is known to nobody else;
 * with an empty name, what is set for all brokers. v3 has types and documentation (KIP-569).
 */
public final class DescribeConfigsHandler implements Handler<DescribeConfigsRequest, DescribeConfigsResponse> {
    /**
     * Any name is a group with default settings, so a few bytes ask for kilobytes. The first mention of a topic or a
     * configured group does not count: tools describe them all in one request, and the cluster bounds their number.
     */
    private static final int MAX_RESOURCES = 10_000;

    /** Without synonyms and documentation, this many groups with default settings do not count either. */
    private static final int MAX_FREE_GROUPS = 50_000;

    /** A broker has about as many settings as this many groups. */
    private static final int BROKER_WEIGHT = 25;

    private static final String TOO_MANY = "Over " + MAX_RESOURCES + " resources; ask again for the rest";

    private final BrokerConfig config;
    private final MetadataCache metadata;
    private final BrokerLoggers loggers;

    public DescribeConfigsHandler(BrokerConfig config, MetadataCache metadata, BrokerLoggers loggers) {
        this.config = config;
        this.metadata = metadata;
        this.loggers = loggers;
    }

    @Override
    public CompletableFuture<DescribeConfigsResponse> handle(RequestContext context, DescribeConfigsRequest request) {
        MetadataImage image = metadata.image();
        ConfigLayers layers =
                new ConfigLayers(image.brokerConfigs(config.nodeId()), image.clusterConfigs(), config.explicit());
        ConfigDescriber describer = new ConfigDescriber(layers, config.shown(), derivedDefaults(image), request);
        List<DescribeConfigsResponse.Resource> results = new ArrayList<>();
        Set<String> topics = new HashSet<>();
        Set<String> groups = new HashSet<>();
        int left = MAX_RESOURCES;
        int freeGroups = request.includeSynonyms() || request.includeDocumentation() ? 0 : MAX_FREE_GROUPS;
        for (Resource resource : request.resources()) {
            int weight = weight(image, resource, topics, groups, freeGroups);
            if (weight > left) {
                results.add(failed(resource, ErrorCode.POLICY_VIOLATION, TOO_MANY));
                continue;
            }
            try {
                results.add(result(resource)
                        .configs(describe(image, describer, resource))
                        .build());
                left -= weight;
            } catch (ApiException refused) {
                results.add(failed(resource, refused.error(), refused.getMessage()));
            }
        }
        return CompletableFuture.completedFuture(
                DescribeConfigsResponse.builder().results(results).build());
    }

    private SortedMap<String, String> derivedDefaults(MetadataImage image) {
        SortedMap<String, String> derived = new TreeMap<>(config.derivedDefaults());
        int moves = BalanceProperties.defaultMoves(image.brokers().size());
        derived.put(BalanceProperties.REBALANCE_MOVES.name(), Integer.toString(moves));
        return derived;
    }

    @Override
    public Access<DescribeConfigsRequest, DescribeConfigsResponse> access() {
        return Access.each(
                DescribeConfigsRequest::resources,
                (permissions, resource) -> ConfigAccess.check(
                        permissions, Operation.DESCRIBE_CONFIGS, resource.resourceType(), resource.resourceName()),
                (request, part) ->
                        new DescribeConfigsRequest(part, request.includeSynonyms(), request.includeDocumentation()),
                (a, b) -> new DescribeConfigsResponse(0, Access.concat(a.results(), b.results())));
    }

    @Override
    public DescribeConfigsResponse error(
            RequestContext context, DescribeConfigsRequest request, ErrorCode error, String message) {
        return DescribeConfigsResponse.builder()
                .results(request.resources().stream()
                        .map(resource -> failed(resource, error, message))
                        .toList())
                .build();
    }

    /** Returns what a resource counts towards {@link #MAX_RESOURCES}, and adds it to the topics or groups seen so far. */
    private static int weight(
            MetadataImage image, Resource resource, Set<String> topics, Set<String> groups, int freeGroups) {
        String name = resource.resourceName();
        return switch (resource.resourceType()) {
            case ConfigResource.TOPIC -> topics.add(name) ? 0 : 1;
            case ConfigResource.GROUP ->
                (groups.size() < freeGroups || !image.groupConfigs(name).isEmpty()) && groups.add(name) ? 0 : 1;
            case ConfigResource.BROKER, ConfigResource.BROKER_LOGGER -> BROKER_WEIGHT;
            default -> 1;
        };
    }

    private List<Config> describe(MetadataImage image, ConfigDescriber describer, Resource asked) {
        ConfigResource resource = new ConfigResource(asked.resourceType(), asked.resourceName());
        List<String> keys = asked.configurationKeys();
        Predicate<String> wanted = keys == null || keys.isEmpty() ? name -> true : new HashSet<>(keys)::contains;
        if (resource.type() == ConfigResource.BROKER_LOGGER) {
            return loggers.describe(resource, wanted);
        }
        List<Config> configs = new ArrayList<>();
        if (resource.type() == ConfigResource.TOPIC) {
            TopicInfo topic = topic(image, resource.name());
            TopicProperties.describing(topic.configs()).forEach(property -> {
                if (wanted.test(property.name())) {
                    configs.add(describer.topic(property, topic.configs()));
                }
            });
        } else if (resource.type() == ConfigResource.GROUP) {
            if (resource.name().isEmpty()) {
                throw new ApiException(ErrorCode.INVALID_REQUEST, "The group id must not be empty");
            }
            GroupKeys.all().forEach((name, key) -> {
                if (wanted.test(name)) {
                    configs.add(describer.group(key, image.groupConfigs(resource.name())));
                }
            });
        } else if (resource.type() == ConfigResource.CLIENT_METRICS) {
            configs.addAll(subscription(image, describer, resource.name(), wanted));
        } else if (resource.isAllBrokers()) {
            image.clusterConfigs().forEach((name, value) -> {
                Property<?> property = BrokerSettings.find(name);
                if (property != null && wanted.test(name)) {
                    configs.add(describer.allBrokers(property, value));
                }
            });
        } else {
            checkThisBroker(resource);
            SortedMap<String, Property<?>> properties = new TreeMap<>(BrokerSettings.described());
            // Per-listener settings have no fixed names.
            Stream.of(image.brokerConfigs(config.nodeId()), image.clusterConfigs())
                    .flatMap(stored -> stored.keySet().stream())
                    .forEach(name -> properties.computeIfAbsent(name, BrokerSettings::find));
            config.explicit().keySet().stream()
                    .filter(name -> name.startsWith("listener.name.")
                            || name.startsWith("mirror.link.")
                            || name.startsWith(IcebergProperties.CATALOG_PREFIX))
                    .forEach(name -> properties.computeIfAbsent(name, BrokerSettings::find));
            properties.forEach((name, property) -> {
                if (wanted.test(name)) {
                    configs.add(describer.broker(property));
                }
            });
        }
        return configs;
    }

    private static List<Config> subscription(
            MetadataImage image, ConfigDescriber describer, String name, Predicate<String> wanted) {
        if (name.isEmpty()) {
            throw new ApiException(ErrorCode.INVALID_REQUEST, "The name of a subscription must not be empty");
        }
        SortedMap<String, String> set = image.clientMetrics().get(name);
        return Subscription.PROPERTIES.stream()
                .filter(property -> wanted.test(property.name()))
                .map(property -> describer.subscription(property, set == null ? null : set.get(property.name())))
                .toList();
    }

    private static TopicInfo topic(MetadataImage image, String name) {
        String problem = TopicNames.problem(name);
        if (problem != null) {
            throw new ApiException(ErrorCode.INVALID_TOPIC_EXCEPTION, problem);
        }
        TopicInfo topic = image.topic(name);
        if (topic == null) {
            throw new ApiException(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "Topic '" + name + "' does not exist");
        }
        return topic;
    }

    private void checkThisBroker(ConfigResource resource) {
        if (resource.type() != ConfigResource.BROKER) {
            throw new ApiException(ErrorCode.INVALID_REQUEST, resource.refusal());
        }
        if (resource.brokerId() != config.nodeId()) {
            throw new ApiException(
                    ErrorCode.INVALID_REQUEST,
                    "This is broker %d; ask broker '%s' for its own configuration"
                            .formatted(config.nodeId(), resource.name()));
        }
    }

    private static DescribeConfigsResponse.Resource.Builder result(Resource resource) {
        return DescribeConfigsResponse.Resource.builder()
                .resourceType(resource.resourceType())
                .resourceName(resource.resourceName());
    }

    private static DescribeConfigsResponse.Resource failed(Resource resource, ErrorCode error, String message) {
        return result(resource).errorCode(error.code()).errorMessage(message).build();
    }
}
