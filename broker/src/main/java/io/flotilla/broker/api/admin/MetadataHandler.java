package io.flotilla.broker.api.admin;

import io.flotilla.broker.metadata.BrokerInfo;
import io.flotilla.broker.metadata.ControllerChannel;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.TopicNames;
import io.flotilla.broker.metadata.client.TopicCreator;
import io.flotilla.broker.metadata.leaders.ClusterView;
import io.flotilla.broker.metadata.leaders.ClusterView.PartitionView;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.ApiException;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.Permissions;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.broker.security.audit.AuditEvent;
import io.flotilla.broker.security.audit.AuditLog;
import io.flotilla.broker.security.audit.Change;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.Message;
import io.flotilla.wire.message.MetadataRequest;
import io.flotilla.wire.message.MetadataResponse;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Metadata. In v0 no topics means all of them, from v1 on null does. v4 says whether topics may be created, v7 has leader
 * epochs, v10 topic ids, v12 asks by them. A topic made by asking is usually without leader in the first answer, which clients
 * take as a reason to ask again.
 *
 * <p>A broker that has no metadata knows nothing of topics that may well exist. It names no brokers then, itself included: in every version that is
 * what makes clients ask again, another broker if they know one.
 */
public final class MetadataHandler implements Handler<MetadataRequest, MetadataResponse> {
    /** From this version on a response may leave a topic's name null. */
    private static final short NULLABLE_NAMES = 12;

    /** From this version on clients know LISTENER_NOT_FOUND. */
    private static final short LISTENER_ERRORS = 6;

    /** The metadata leader creates no more for one request. The others stay unknown until the client asks again. */
    private static final int MAX_CREATED_TOPICS = 10_000;

    private final ClusterView cluster;
    private final TopicCreator creator;
    private final Function<RequestContext, ControllerChannel> channels;
    private final boolean autoCreate;
    private final AuditLog audit;

    /**
     * @param channels gives the channel that charges a client for its topics
     * @param autoCreate whether topics are created for clients that allow it ({@code auto.create.topics.enable})
     */
    public MetadataHandler(
            ClusterView cluster,
            TopicCreator creator,
            Function<RequestContext, ControllerChannel> channels,
            boolean autoCreate,
            AuditLog audit) {
        this.channels = channels;
        this.audit = audit;
        this.cluster = cluster;
        this.creator = creator;
        this.autoCreate = autoCreate;
    }

    @Override
    public CompletableFuture<MetadataResponse> handle(RequestContext context, MetadataRequest request) {
        if (cluster.image().isEmpty()) {
            return CompletableFuture.failedFuture(
                    new ApiException(ErrorCode.LEADER_NOT_AVAILABLE, "this broker has no cluster metadata yet"));
        }
        if (context.apiVersion() < NULLABLE_NAMES
                && request.topics() != null
                && request.topics().stream().anyMatch(topic -> byId(topic) || topic.name() == null)) {
            return CompletableFuture.failedFuture(new ApiException(
                    ErrorCode.INVALID_REQUEST, "asking by topic id needs Metadata version " + NULLABLE_NAMES));
        }
        Map<String, ErrorCode> outcomes = new TreeMap<>();
        List<String> missing = new ArrayList<>();
        if (autoCreate && request.allowAutoTopicCreation()) {
            for (String name : missing(request, context.permissions())) {
                if (context.permissions().checkCreateTopic(name)) {
                    missing.add(name);
                } else {
                    outcomes.put(name, ErrorCode.TOPIC_AUTHORIZATION_FAILED);
                }
            }
        }
        if (missing.isEmpty()) {
            return CompletableFuture.completedFuture(answer(context, request, outcomes));
        }
        return creator.create(missing.stream().map(TopicCreator::withDefaults).toList(), channels.apply(context))
                .thenApply(created -> {
                    created.forEach((name, error) -> audit.record(new AuditEvent.Changed(
                            context.caller(api()), Change.ofAutomaticTopic(name, "automatic creation", error))));
                    outcomes.putAll(created);
                    return answer(context, request, outcomes);
                });
    }

    @Override
    public Access<MetadataRequest, MetadataResponse> access() {
        return Access.checkedByHandler();
    }

    @Override
    public MetadataResponse error(RequestContext context, MetadataRequest request, ErrorCode error, String message) {
        List<MetadataResponse.Topic> topics = new ArrayList<>();
        if (request.topics() != null) {
            request.topics()
                    .forEach(topic -> topics.add(failed(context, topic, error).build()));
        }
        return MetadataResponse.builder().topics(topics).errorCode(error.code()).build();
    }

    /** Whether topics are asked for that are not known here, or all there are: then what this broker knows may be too old. */
    public boolean asksForMore(RequestContext context, MetadataRequest request) {
        if (asksForAll(context, request)) {
            return true;
        }
        MetadataImage image = cluster.image();
        for (MetadataRequest.Topic asked : request.topics()) {
            if ((byId(asked) ? image.topic(asked.topicId()) : named(image, asked.name())) == null) {
                return true;
            }
        }
        return false;
    }

    private List<String> missing(MetadataRequest request, Permissions permissions) {
        if (request.topics() == null) {
            return List.of();
        }
        MetadataImage image = cluster.image();
        return asked(request).stream()
                .filter(topic -> !byId(topic) && topic.name() != null)
                .map(MetadataRequest.Topic::name)
                .filter(name -> image.topic(name) == null && TopicNames.problem(name) == null)
                .filter(name -> permissions.has(Operation.DESCRIBE, ResourceType.TOPIC, name))
                .distinct()
                .limit(MAX_CREATED_TOPICS)
                .toList();
    }

    /** @param created what became of the topics that were missing */
    private MetadataResponse answer(RequestContext context, MetadataRequest request, Map<String, ErrorCode> created) {
        MetadataImage image = cluster.image();
        List<MetadataResponse.Topic> topics = new ArrayList<>();
        if (asksForAll(context, request)) {
            // Some clients match their patterns against internal topics too, and would get failed jobs a second time.
            image.topics().stream()
                    .filter(topic ->
                            request.includeDeadLetters() || !topic.kind().followsSource())
                    .filter(topic -> context.permissions().has(Operation.DESCRIBE, ResourceType.TOPIC, topic.name()))
                    .forEach(topic -> topics.add(described(context, request, topic)));
        } else {
            for (MetadataRequest.Topic asked : asked(request)) {
                TopicInfo topic = byId(asked) ? image.topic(asked.topicId()) : named(image, asked.name());
                String name = topic != null ? topic.name() : byId(asked) ? null : asked.name();
                if (name != null && !context.permissions().check(Operation.DESCRIBE, ResourceType.TOPIC, name)) {
                    topics.add(failed(context, asked, ErrorCode.TOPIC_AUTHORIZATION_FAILED)
                            .build());
                    continue;
                }
                topics.add(
                        topic != null
                                ? described(context, request, topic)
                                : withOperations(
                                        context, request, name, failed(context, asked, reason(asked, created))));
            }
        }
        MetadataResponse.Builder answer = MetadataResponse.builder();
        if (request.includeClusterAuthorizedOperations()) {
            answer.clusterAuthorizedOperations(context.permissions().clusterOperations());
        }
        return answer.brokers(BrokerInfo.reachedThrough(context.listener(), cluster.aliveBrokers(image)).stream()
                        .map(broker ->
                                new MetadataResponse.Broker(broker.id(), broker.host(), broker.port(), broker.rack()))
                        .toList())
                .clusterId(image.clusterId())
                .controllerId(cluster.controller())
                .topics(topics)
                .build();
    }

    private static boolean asksForAll(RequestContext context, MetadataRequest request) {
        return request.topics() == null
                || context.apiVersion() == 0 && request.topics().isEmpty();
    }

    /** The distinct topics of a request. As in Kafka, one id makes it ignore all names. */
    private static List<MetadataRequest.Topic> asked(MetadataRequest request) {
        List<MetadataRequest.Topic> ids = request.topics().stream()
                .filter(MetadataHandler::byId)
                .map(topic -> new MetadataRequest.Topic(topic.topicId(), null))
                .toList();
        return List.copyOf(new LinkedHashSet<>(ids.isEmpty() ? request.topics() : ids));
    }

    private static boolean byId(MetadataRequest.Topic asked) {
        return !asked.topicId().equals(Message.ZERO_UUID);
    }

    private static TopicInfo named(MetadataImage image, String name) {
        return name == null ? null : image.topic(name);
    }

    private static ErrorCode reason(MetadataRequest.Topic asked, Map<String, ErrorCode> created) {
        if (byId(asked)) {
            return ErrorCode.UNKNOWN_TOPIC_ID;
        }
        if (asked.name() == null || TopicNames.problem(asked.name()) != null) {
            return ErrorCode.INVALID_TOPIC_EXCEPTION;
        }
        ErrorCode creation = created.getOrDefault(asked.name(), ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
        return switch (creation) {
            case NONE -> ErrorCode.LEADER_NOT_AVAILABLE;
            // As in Kafka. Clients expect no quota error here, and ask again for an unknown topic.
            case THROTTLING_QUOTA_EXCEEDED -> ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
            default -> creation;
        };
    }

    private MetadataResponse.Topic described(RequestContext context, MetadataRequest request, TopicInfo topic) {
        List<MetadataResponse.Partition> partitions = new ArrayList<>(topic.partitions());
        for (int i = 0; i < topic.partitions(); i++) {
            PartitionView view = cluster.partition(topic, i);
            ErrorCode error = leaderError(context, view);
            partitions.add(new MetadataResponse.Partition(
                    error.code(),
                    i,
                    error == ErrorCode.NONE ? view.leader() : -1,
                    view.leaderEpoch(),
                    view.replicas(),
                    view.inSync(),
                    view.offline()));
        }
        return withOperations(
                context,
                request,
                topic.name(),
                MetadataResponse.Topic.builder()
                        .name(topic.name())
                        .topicId(topic.id())
                        .isInternal(topic.flaggedInternal())
                        .partitions(partitions));
    }

    /** A leader without the listener that the client uses is no leader for that client. */
    private ErrorCode leaderError(RequestContext context, PartitionView view) {
        if (!view.hasLeader()) {
            return ErrorCode.LEADER_NOT_AVAILABLE;
        }
        BrokerInfo leader = cluster.image().brokers().get(view.leader());
        if (leader == null || leader.address(context.listener()) != null) {
            return ErrorCode.NONE;
        }
        return context.apiVersion() >= LISTENER_ERRORS ? ErrorCode.LISTENER_NOT_FOUND : ErrorCode.LEADER_NOT_AVAILABLE;
    }

    private static MetadataResponse.Topic.Builder failed(
            RequestContext context, MetadataRequest.Topic asked, ErrorCode error) {
        boolean nullable = context.apiVersion() >= NULLABLE_NAMES;
        return MetadataResponse.Topic.builder()
                .errorCode(error.code())
                .name(asked.name() == null && !nullable ? "" : asked.name())
                .topicId(asked.topicId());
    }

    /** With what is allowed, if asked for; on missing topics too, as in Kafka: clients read it before the error. */
    private static MetadataResponse.Topic withOperations(
            RequestContext context, MetadataRequest request, String name, MetadataResponse.Topic.Builder topic) {
        if (request.includeTopicAuthorizedOperations() && name != null) {
            topic.topicAuthorizedOperations(context.permissions().operations(ResourceType.TOPIC, name));
        }
        return topic.build();
    }
}
