package io.flotilla.console.web;

import io.flotilla.broker.security.acl.Operation;
import io.flotilla.client.ClientException;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.acl.Right;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ConsumerGroupDescribeRequest;
import io.flotilla.wire.message.DescribeClusterRequest;
import io.flotilla.wire.message.DescribeGroupsRequest;
import io.flotilla.wire.message.DescribeTransactionsRequest;
import io.flotilla.wire.message.MetadataRequest;
import io.flotilla.wire.message.MetadataResponse;
import io.flotilla.wire.message.ShareGroupDescribeRequest;
import io.flotilla.wire.message.StreamsGroupDescribeRequest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the user may do, from the authorized operations that brokers report (KIP-430). Pages ask before they offer or load something, so
 * that browsing writes no denial into the audit log. This guards nothing: the broker decides every request, so a right that the cluster
 * cannot report now counts as given. For one thread.
 */
public final class Rights {
    private static final Duration MAX_AGE = Duration.ofSeconds(10);

    /** The protocol's value for operations that the broker did not report. */
    private static final int UNKNOWN = Integer.MIN_VALUE;

    private final Visit visit;

    /** The operations on each topic that the user may describe; null if the cluster did not answer. */
    private record Topics(@Nullable Map<String, Integer> operations) {}

    Rights(Visit visit) {
        this.visit = visit;
    }

    /** Brokers report no right on the cluster to a user who may not describe it. */
    public boolean onCluster(Operation operation) {
        return allows(operations("cluster", () -> clusterOperations(visit.client())), operation);
    }

    /** For the rare guard that no broker backs: asks now, and throws {@link ClientException} instead of guessing. */
    public boolean confirmedOnCluster(Operation operation) {
        int operations = visit.client().retrying(() -> clusterOperations(visit.client()));
        return operations != UNKNOWN && allows(operations, operation);
    }

    /** Costs one request, and a denial if the user may not describe the topic; for many or unknown topics use {@link #onListedTopic}. */
    public boolean onTopic(Operation operation, String topic) {
        List<MetadataRequest.Topic> asked =
                List.of(MetadataRequest.Topic.builder().name(topic).build());
        return allows(
                operations("topic " + topic, () -> operationsOf(topics(asked).get(0))), operation);
    }

    /** Looks the topic up in the list of all topics, which is loaded once. False for a topic that does not exist. */
    public boolean onListedTopic(Operation operation, String topic) {
        Map<String, Integer> all = allTopics();
        return all == null || allows(all.getOrDefault(topic, 0), operation);
    }

    /** Like {@link #onListedTopic}, for a topic that a broker has just named to the user. One newer than the list counts as allowed. */
    public boolean onReportedTopic(Operation operation, String topic) {
        Map<String, Integer> all = allTopics();
        return all == null || allows(all.getOrDefault(topic, UNKNOWN), operation);
    }

    /** Whether the user has the right on at least one existing topic. */
    public boolean onAnyTopic(Operation operation) {
        Map<String, Integer> all = allTopics();
        return all == null || all.values().stream().anyMatch(operations -> allows(operations, operation));
    }

    /** Costs up to five requests, and a denial if the user may not describe the group. */
    public boolean onGroup(Operation operation, String group) {
        return allows(operations("group " + group, () -> groupOperations(visit.client(), group)), operation);
    }

    /** Like {@link #onGroup}, for a transactional id that its coordinator knows. */
    public boolean onTransactionalId(Operation operation, String id) {
        return allows(operations("transactional id " + id, () -> transactionOperations(visit.client(), id)), operation);
    }

    /** The protocol cannot ask about names that nobody has chosen yet, so the right on an existing topic stands for its prefix. */
    public boolean createTopics() {
        return onCluster(Operation.CREATE) || onAnyTopic(Operation.CREATE);
    }

    /** Ends the request, without asking the broker for what it would deny, unless the user has this right on the cluster. */
    public void requireOnCluster(Operation operation) {
        require(onCluster(operation), named(operation).onCluster());
    }

    /** Like {@link #requireOnCluster}, for a topic. */
    public void requireOnTopic(Operation operation, String topic) {
        require(onTopic(operation, topic), named(operation).onTopic(topic));
    }

    /** Loads a part of a page only if the user has this right on the cluster. */
    public <T> Part<T> loadWithCluster(Operation operation, Supplier<T> loader) {
        return onCluster(operation)
                ? Part.load(loader)
                : new Part<>(null, lack(named(operation).onCluster()), true);
    }

    /** Like {@link #loadWithCluster}, for a topic. */
    public <T> Part<T> loadWithTopic(Operation operation, String topic, Supplier<T> loader) {
        return onTopic(operation, topic)
                ? Part.load(loader)
                : new Part<>(null, lack(named(operation).onTopic(topic)), true);
    }

    private void require(boolean given, Right right) {
        if (!given) {
            throw Refusal.denied(lack(right));
        }
    }

    /** Says in a sentence that the user lacks a right, and which command grants it. */
    public String lack(Right right) {
        return Formats.sentence(
                right.lackedBy(visit.user().isEmpty() ? visit.client().user() : visit.user()));
    }

    private static Right.Operation named(Operation operation) {
        return Right.Operation.valueOf(operation.name());
    }

    private static boolean allows(int operations, Operation operation) {
        return operations == UNKNOWN || (operations & (1 << operation.code())) != 0;
    }

    private int operations(String resource, Supplier<Integer> query) {
        return visit.memory().cached("rights on " + resource, Integer.class, MAX_AGE, () -> {
            try {
                return query.get();
            } catch (ClientException e) {
                return e.isDenial() ? 0 : UNKNOWN;
            }
        });
    }

    private @Nullable Map<String, Integer> allTopics() {
        Supplier<Topics> query = () -> {
            try {
                return new Topics(topics(null).stream()
                        .collect(Collectors.toUnmodifiableMap(
                                MetadataResponse.Topic::name, MetadataResponse.Topic::topicAuthorizedOperations)));
            } catch (ClientException e) {
                return new Topics(null);
            }
        };
        return visit.memory()
                .cached("rights on topics", Topics.class, MAX_AGE, query)
                .operations();
    }

    private List<MetadataResponse.Topic> topics(@Nullable List<MetadataRequest.Topic> asked) {
        MetadataRequest request = MetadataRequest.builder()
                .topics(asked)
                .includeDeadLetters(asked == null)
                .allowAutoTopicCreation(false)
                .includeTopicAuthorizedOperations(true)
                .build();
        return visit.client().call(request).topics();
    }

    private static int operationsOf(MetadataResponse.Topic topic) {
        return topic.errorCode() == ErrorCode.TOPIC_AUTHORIZATION_FAILED.code() ? 0 : topic.topicAuthorizedOperations();
    }

    private static int clusterOperations(KafkaClient client) {
        DescribeClusterRequest request = DescribeClusterRequest.builder()
                .includeClusterAuthorizedOperations(true)
                .build();
        return client.call(request).clusterAuthorizedOperations();
    }

    private static int transactionOperations(KafkaClient client, String id) {
        DescribeTransactionsRequest request = new DescribeTransactionsRequest(List.of(id), true);
        return client.call(client.transactionCoordinator(id), request)
                .transactionStates()
                .get(0)
                .authorizedOperations();
    }

    /** Only the request for the group's type reports them. */
    private static int groupOperations(KafkaClient client, String group) {
        int coordinator = client.coordinator(group);
        List<String> ids = List.of(group);
        return Stream.<IntSupplier>of(
                        () -> client.call(coordinator, new DescribeGroupsRequest(ids, true))
                                .groups()
                                .get(0)
                                .authorizedOperations(),
                        () -> client.call(coordinator, new ConsumerGroupDescribeRequest(ids, true))
                                .groups()
                                .get(0)
                                .authorizedOperations(),
                        () -> client.call(coordinator, new ShareGroupDescribeRequest(ids, true))
                                .groups()
                                .get(0)
                                .authorizedOperations(),
                        () -> client.call(coordinator, new StreamsGroupDescribeRequest(ids, true, false))
                                .groups()
                                .get(0)
                                .authorizedOperations())
                .mapToInt(IntSupplier::getAsInt)
                .filter(operations -> operations != UNKNOWN)
                .findFirst()
                .orElse(UNKNOWN);
    }
}
