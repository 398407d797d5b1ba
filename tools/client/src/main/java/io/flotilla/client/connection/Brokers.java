package io.flotilla.client.connection;

import io.flotilla.client.ClientException;
import io.flotilla.client.TopicPartition;
import io.flotilla.wire.acl.Right;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.frame.HostPort;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.DescribeClusterRequest;
import io.flotilla.wire.message.DescribeClusterResponse;
import io.flotilla.wire.message.MetadataResponse;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.IntSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * Routes a client's questions: to every broker, to the leaders of partitions, or to a coordinator. Failures are {@link ClientException}s.
 * For the client's thread.
 */
@NullMarked
public final class Brokers {
    /** The time to read a response that is already there, after a silent leader has used up the rest. */
    private static final int MIN_READ_MS = 1_000;

    private final KafkaClient client;

    /** By name, the topics whose leader passed the last {@link #askLeader}. */
    private final Map<String, MetadataResponse.Topic> routes = new HashMap<>();

    private Consumer<String> warnings = warning -> {};

    Brokers(KafkaClient client) {
        this.client = client;
    }

    /** Sets who learns that an answer lacks a broker's part. A warning names the broker, starts in lower case and may repeat. */
    public void onMissingPart(Consumer<String> warnings) {
        this.warnings = warnings;
    }

    /**
     * Warns that an answer lacks a broker's part.
     *
     * @param what the answer, as {@code the list of groups}
     */
    public void warn(int broker, ClientException failure, String what) {
        warn(broker, failure.isOlderRelease() ? "runs a release that cannot answer" : "did not answer", what);
    }

    /** The same for a reason that follows the broker's name, as {@code is down}. */
    public void warn(int broker, String reason, String what) {
        warnings.accept("broker " + broker + " " + reason + ", so " + what + " may be incomplete");
    }

    /**
     * Asks every broker that is up once, in parallel.
     *
     * @param question runs on another thread, and must send its requests through the probe
     */
    public <T> BrokerSurvey<T> askAll(Function<BrokerProbe, T> question) {
        return askAll(client.retrying(() -> client.metadata(List.of(), false)), question);
    }

    /** Like {@link #askAll(Function)}, for a caller that has the metadata. */
    public <T> BrokerSurvey<T> askAll(MetadataResponse cluster, Function<BrokerProbe, T> question) {
        List<Integer> up =
                cluster.brokers().stream().map(MetadataResponse.Broker::nodeId).toList();
        List<Integer> down =
                registered().stream().filter(id -> !up.contains(id)).toList();
        List<BrokerProbe> probes = cluster.brokers().stream()
                .map(broker ->
                        new BrokerProbe(client, broker.nodeId(), new HostPort(broker.host(), broker.port()), false))
                .toList();
        return new BrokerSurvey<T>(this, down).ask(probes, client.timeoutMs(), question);
    }

    /** Metadata leaves out the brokers that are down. Kafka before 4.0 cannot name them. */
    private List<Integer> registered() {
        var request =
                DescribeClusterRequest.builder().includeFencedBrokers(true).build();
        return client.retrying(
                () -> client.offersVersion(ApiKey.DESCRIBE_CLUSTER, MinorityExit.FIRST_VERSION_WITH_FENCED_BROKERS)
                        ? client.call(request).brokers().stream()
                                .map(DescribeClusterResponse.Broker::brokerId)
                                .toList()
                        : List.of());
    }

    /**
     * Sends each leader one request, and only then waits for the responses. It never repeats a request, and sends none after it has
     * returned, so the requests may be writes.
     *
     * @param request builds a leader's request from its partitions, on the caller's thread
     */
    public <R extends ApiMessage> BrokerSurvey<R> askLeaders(
            Map<Integer, List<TopicPartition>> byLeader,
            int maxVersion,
            Function<List<TopicPartition>, ApiMessage> request,
            Class<R> responseType) {
        BrokerSurvey<R> survey = new BrokerSurvey<>(this, List.of());
        survey.failures().putAll(connect(byLeader.keySet()).failures());
        Map<Integer, IntFunction<R>> pending = new TreeMap<>();
        byLeader.forEach((leader, led) -> {
            try {
                if (!survey.failures().containsKey(leader)) {
                    BrokerConnection connection = client.connection(leader);
                    BrokerConnection.Sent sent =
                            connection.sendUpTo(maxVersion, request.apply(led), client.timeoutMs());
                    pending.put(leader, waitMs -> connection.receive(sent, responseType, waitMs));
                }
            } catch (ClientException e) {
                survey.failures().put(leader, e);
            }
        });
        long sentNanos = System.nanoTime();
        pending.forEach((leader, response) -> {
            int leftMs = client.timeoutMs() - (int) TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - sentNanos);
            try {
                survey.answers().put(leader, response.apply(Math.max(leftMs, MIN_READ_MS)));
            } catch (ClientException e) {
                survey.failures().put(leader, e);
            }
        });
        return survey;
    }

    /**
     * Makes one attempt at the leader of one partition. Looks the leader up again only after a failure.
     *
     * @param needed the right on the topic that a denial names
     * @param attempt gets the leader and the topic's id
     */
    public <T> T askLeader(TopicPartition partition, Right.Operation needed, BiFunction<Integer, UUID, T> attempt) {
        String name = partition.topic();
        MetadataResponse.Topic known = routes.remove(name);
        MetadataResponse.Topic topic =
                known == null ? client.metadata(List.of(name), false).topics().get(0) : known;
        client.check(topic.errorCode(), "looking for topic " + name, null, needed.onTopic(name));
        int leader = topic.partitions().stream()
                .filter(each -> each.partitionIndex() == partition.partition() && each.leaderId() >= 0)
                .findFirst()
                .orElseThrow(() -> ClientException.of(
                        ErrorCode.LEADER_NOT_AVAILABLE, "looking for the leader of " + partition, "it has none"))
                .leaderId();
        T result = attempt.apply(leader, topic.topicId());
        routes.put(name, topic);
        return result;
    }

    /** Repeats an attempt, which gets the group's current coordinator, as {@link KafkaClient#retrying} does. */
    public <T> T askCoordinator(String group, IntFunction<T> attempt) {
        return follow(() -> client.coordinator(group), attempt);
    }

    /** Like {@link #askCoordinator}, for a transactional id. */
    public <T> T askTransactionCoordinator(String id, IntFunction<T> attempt) {
        return follow(() -> client.transactionCoordinator(id), attempt);
    }

    private <T> T follow(IntSupplier lookUp, IntFunction<T> attempt) {
        return client.retrying(() -> {
            int coordinator = lookUp.getAsInt();
            connect(List.of(coordinator)).requireAll();
            return attempt.apply(coordinator);
        });
    }

    /** Opens the missing connections in parallel. It waits only briefly, which leaves time to find a silent broker's successor. */
    private BrokerSurvey<BrokerConnection> connect(Collection<Integer> ids) {
        List<BrokerProbe> probes = ids.stream()
                .flatMap(id ->
                        client.unconnected(id).map(address -> new BrokerProbe(client, id, address, false)).stream())
                .toList();
        return new BrokerSurvey<BrokerConnection>(this, List.of())
                .ask(probes, client.timeoutMs(), BrokerProbe::connection);
    }
}
