package io.flotilla.client.connection;

import static io.flotilla.wire.acl.Right.Operation.CREATE;
import static io.flotilla.wire.acl.Right.Operation.DESCRIBE;
import static io.flotilla.wire.acl.Right.Operation.WRITE;

import io.flotilla.client.ClientException;
import io.flotilla.wire.acl.Right;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.frame.HostPort;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.ApiRequest;
import io.flotilla.wire.message.FindCoordinatorRequest;
import io.flotilla.wire.message.FindCoordinatorResponse;
import io.flotilla.wire.message.MetadataRequest;
import io.flotilla.wire.message.MetadataResponse;
import io.flotilla.wire.message.RefusalPhrases;
import io.flotilla.wire.text.Amounts;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Connections to the brokers of one cluster, and who is asked for what. For one thread. */
public final class KafkaClient implements AutoCloseable {
    private static final long BACKOFF_MS = 100;
    /** A topic that was just made may be unknown to some brokers for a moment, not longer. */
    private static final long UNKNOWN_TOPIC_PATIENCE_MS = 3_000;

    private static final String QUOTES = "\"'\u2018\u2019\u201c\u201d";

    private static final byte GROUP_KEY = 0;
    private static final byte TRANSACTION_KEY = 1;
    private static final int FIRST_VERSION_WITH_MANY_KEYS = 4;

    private final List<HostPort> bootstrap;
    private final ClientProfile profile;
    private final Predicate<ClientException> patience;
    private final Map<Integer, HostPort> addresses = new TreeMap<>();
    private final Map<Integer, BrokerConnection> connections = new TreeMap<>();
    private final Brokers brokers = new Brokers(this);
    private long timeoutMs;
    private BrokerConnection any;
    private int switches;

    private KafkaClient(
            List<HostPort> bootstrap, ClientProfile profile, long timeoutMs, Predicate<ClientException> patience) {
        this.profile = profile;
        this.bootstrap = bootstrap;
        this.timeoutMs = timeoutMs;
        this.patience = patience;
    }

    /** Connects to the first broker that answers, and waits for none. */
    public static KafkaClient connect(String bootstrap, long timeoutMs) {
        return connect(bootstrap, timeoutMs, failure -> false);
    }

    /** Connects without TLS and SASL. */
    public static KafkaClient connect(String bootstrap, long timeoutMs, Predicate<ClientException> patience) {
        return connect(bootstrap, ClientSecurity.PLAINTEXT, timeoutMs, patience);
    }

    /**
     * Connects to the first broker that answers.
     *
     * @param bootstrap comma-separated {@code host:port}, or {@code PLAINTEXT://host:port} as in a broker's properties
     * @param timeoutMs how long each operation may take, with everything that is tried again
     * @param patience is asked when no broker can be connected to, and when the time of an operation is over, whether to try on
     * @throws ClientException when none answers, or at once when authentication fails
     * @throws IllegalArgumentException when an address is malformed
     */
    public static KafkaClient connect(
            String bootstrap, ClientSecurity security, long timeoutMs, Predicate<ClientException> patience) {
        List<HostPort> addresses = parseAddresses(bootstrap, !security.equals(ClientSecurity.PLAINTEXT));
        KafkaClient client = new KafkaClient(addresses, ClientProfile.ofCommands(security), timeoutMs, patience);
        while (true) {
            try {
                client.anyConnection();
                return client;
            } catch (ClientException e) {
                if (e.isAuthenticationFailure()) {
                    throw e;
                }
                ClientException failure = ClientException.fatal(
                        e.getMessage()
                                + "\nis the cluster running? start one with `flotilla cluster start`, or name another with --bootstrap");
                if (!patience.test(failure)) {
                    throw failure;
                }
                pause(BACKOFF_MS);
            }
        }
    }

    /** Connects to one broker, in one attempt. Throws {@link ClientException} if that fails. */
    public static KafkaClient connect(HostPort broker, ClientProfile profile, long timeoutMs) {
        KafkaClient client = new KafkaClient(List.of(broker), profile, timeoutMs, failure -> false);
        client.anyConnection();
        return client;
    }

    /** Returns a second client with the same login and another client id. It connects when it is first used. */
    public KafkaClient connectAs(String clientId, long operationTimeoutMs) {
        var renamed = new ClientProfile(clientId, profile.maxResponseBytes(), profile.security(), profile.relay());
        return new KafkaClient(bootstrap, renamed, operationTimeoutMs, failure -> false);
    }

    /** The most memory that one response, or one record in it, may take. */
    public int maxResponseBytes() {
        return profile.maxResponseBytes();
    }

    /** Changes how long each later operation may take, with all its retries. */
    public void setTimeoutMs(long timeoutMs) {
        this.timeoutMs = timeoutMs;
    }

    /**
     * Reads the addresses that {@link #connect(String, ClientSecurity, long, Predicate)} takes.
     *
     * @param isSecured whether the client has TLS or SASL
     * @throws IllegalArgumentException when one is malformed
     */
    public static List<HostPort> parseAddresses(String bootstrap, boolean isSecured) {
        List<HostPort> addresses = new ArrayList<>();
        for (String address : bootstrap.split(",", -1)) {
            if (address.chars().anyMatch(c -> QUOTES.indexOf(c) >= 0)) {
                throw new IllegalArgumentException(bootstrap + " has quotes in it; remove them. A properties file or"
                        + " an environment file keeps quotes as part of the value");
            }
            addresses.add(HostPort.parse(withoutListenerName(address.trim(), isSecured)));
        }
        return addresses;
    }

    private static String withoutListenerName(String address, boolean isSecured) {
        String[] parts = address.split("://", 2);
        if (parts.length == 2 && parts[0].matches("(?i)https?")) {
            throw new IllegalArgumentException(
                    "'" + address + "': " + parts[0] + " is not supported; write host:port or PLAINTEXT://host:port");
        }
        boolean secured = parts.length == 2 && parts[0].matches("(?i)SSL|SASL_SSL|SASL_PLAINTEXT");
        if (secured && !isSecured) {
            throw new IllegalArgumentException(
                    "'" + address + "': " + parts[0] + " needs --command-config with security.protocol");
        }
        return parts[parts.length - 1];
    }

    /** The user that brokers take this client for, or null if only they know, as with a certificate. */
    public String user() {
        ClientSecurity security = profile.security();
        if (security.login() != null) {
            return security.login().user().isEmpty() ? null : security.login().user();
        }
        return security.tls() == null && profile.relay() == null ? "ANONYMOUS" : null;
    }

    /**
     * Like {@link ClientException#check}, but a denial names the missing right.
     *
     * @param needed the rights that the request needs, at most one for each type of resource
     */
    public void check(short code, String doing, String detail, Right... needed) {
        for (Right right : needed) {
            if (right.denial().code() == code) {
                boolean exports = detail != null && detail.startsWith(RefusalPhrases.TABLE_NEEDS_READ);
                throw exports
                        ? ClientException.denied(
                                doing + " with an Iceberg table", user(), Right.Operation.READ.onTopic(right.name()))
                        : ClientException.denied(doing, user(), right);
            }
        }
        ClientException.check(code, doing, detail);
    }

    /** Checks the answer to InitProducerId without a transactional id, which brokers deny to a user who may write to no topic. */
    public void checkProducerId(short code, String topic) {
        if (code == ErrorCode.CLUSTER_AUTHORIZATION_FAILED.code()) {
            throw ClientException.denied("writing to " + topic, user(), WRITE.onTopic(topic));
        }
        ClientException.check(code, "asking for a producer id", null);
    }

    /** Opens a connection that the caller owns. */
    public BrokerConnection open(HostPort address, int openTimeoutMs) {
        return BrokerConnection.open(address, profile, openTimeoutMs);
    }

    /** How long an operation may take, in milliseconds. */
    public int timeoutMs() {
        return (int) timeoutMs;
    }

    /** Repeats an attempt while it fails in a way that may pass, until the time is over. */
    public <T> T retrying(Supplier<T> attempt) {
        long start = System.nanoTime();
        long checked = start;
        while (true) {
            try {
                return attempt.get();
            } catch (ClientException e) {
                boolean unknownTopic =
                        e.error() == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION || e.error() == ErrorCode.UNKNOWN_TOPIC_ID;
                long limitMs = unknownTopic ? Math.min(timeoutMs, UNKNOWN_TOPIC_PATIENCE_MS) : timeoutMs;
                boolean over = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start) > limitMs;
                if (!e.retriable() || over && (unknownTopic || !patience.test(e))) {
                    throw e;
                }
                if (any != null
                        && any.isOpen()
                        && TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - checked) > MinorityExit.INTERVAL_MS) {
                    any = MinorityExit.leave(any, profile);
                    checked = System.nanoTime();
                }
                pause(BACKOFF_MS);
            }
        }
    }

    /** Like {@link #retrying}, for an attempt without a result. */
    public void retry(Runnable attempt) {
        retrying(() -> {
            attempt.run();
            return null;
        });
    }

    /** Whether a broker offers an API in a version that is known here. */
    public boolean offers(int brokerId, ApiKey api) {
        return connection(brokerId).offers(api);
    }

    /** Whether the broker that {@link #call(ApiMessage, Class)} asks offers an API in this version or a later one. */
    public boolean offersVersion(ApiKey api, int version) {
        BrokerConnection broker = anyConnection();
        return broker.offers(api) && broker.versionOf(api) >= version;
    }

    /** Asks all brokers, the leaders of partitions, or a coordinator. */
    public Brokers brokers() {
        return brokers;
    }

    public static void pause(long millis) {
        try {
            Thread.sleep(millis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw ClientException.fatal("interrupted");
        }
    }

    /** Asks any broker. */
    public <R extends ApiMessage> R call(ApiRequest<R> request) {
        return anyConnection().call(request, timeoutMs());
    }

    public <R extends ApiMessage> R call(ApiMessage request, Class<R> responseType) {
        return anyConnection().call(request, responseType, timeoutMs());
    }

    /** Asks one broker, which metadata must have named before. */
    public <R extends ApiMessage> R call(int brokerId, ApiRequest<R> request, int responseTimeoutMs) {
        return connection(brokerId).call(request, responseTimeoutMs);
    }

    public <R extends ApiMessage> R call(int brokerId, ApiRequest<R> request) {
        return call(brokerId, request, timeoutMs());
    }

    public <R extends ApiMessage> R call(int brokerId, ApiMessage request, Class<R> responseType) {
        return connection(brokerId).call(request, responseType, timeoutMs());
    }

    /** Asks one broker, and reads a response of more than {@code maxBytes} as a {@link ClippedFrame}. */
    public <R extends ApiMessage> R callClipped(int brokerId, ApiMessage request, Class<R> responseType, int maxBytes) {
        return connection(brokerId).callClipped(request, responseType, timeoutMs(), maxBytes);
    }

    /** Returns the address of a known broker to which no connection is open. */
    Optional<HostPort> unconnected(int brokerId) {
        BrokerConnection connection = connections.get(brokerId);
        return connection != null && connection.isOpen()
                ? Optional.empty()
                : Optional.ofNullable(addresses.get(brokerId));
    }

    /** Gives up the connection to a broker. Returns null if there is none. */
    BrokerConnection lend(int brokerId) {
        return connections.remove(brokerId);
    }

    void takeBack(int brokerId, HostPort address, BrokerConnection connection) {
        addresses.put(brokerId, address);
        connections.put(brokerId, connection);
    }

    /**
     * The cluster as one broker sees it.
     *
     * @param topics names, or null for all
     * @param create whether topics that are not there may be made
     */
    public MetadataResponse metadata(List<String> topics, boolean create) {
        List<MetadataRequest.Topic> asked = topics == null
                ? null
                : topics.stream()
                        .map(name -> MetadataRequest.Topic.builder().name(name).build())
                        .toList();
        MetadataResponse response = call(
                MetadataRequest.builder()
                        .topics(asked)
                        .includeDeadLetters(asked == null)
                        .allowAutoTopicCreation(create)
                        .build(),
                MetadataResponse.class);
        if (response.brokers().isEmpty()) {
            throw ClientException.of(
                    ErrorCode.LEADER_NOT_AVAILABLE,
                    "looking at the cluster",
                    "the broker has no cluster metadata; `flotilla partition explain __cluster_metadata-0` says why");
        }
        for (MetadataResponse.Broker broker : response.brokers()) {
            addresses.put(broker.nodeId(), new HostPort(broker.host(), broker.port()));
        }
        return response;
    }

    /** One topic, once it exists and each of its partitions has a leader. */
    public MetadataResponse.Topic topic(String name, boolean create) {
        return retrying(() -> {
            MetadataResponse.Topic topic =
                    metadata(List.of(name), create).topics().get(0);
            if (create && topic.errorCode() == ErrorCode.TOPIC_AUTHORIZATION_FAILED.code()) {
                throw deniedToProducer(name);
            }
            checkTopic(topic.errorCode(), name);
            for (MetadataResponse.Partition partition : topic.partitions()) {
                if (partition.leaderId() < 0) {
                    throw ClientException.of(
                            ErrorCode.LEADER_NOT_AVAILABLE,
                            "looking for topic " + name,
                            "partition %1$d has no leader at the moment; `flotilla partition explain %2$s-%1$d` says why"
                                    .formatted(partition.partitionIndex(), name));
                }
            }
            return topic;
        });
    }

    /** Only a user who may describe a topic learns that it is missing. */
    private ClientException deniedToProducer(String topic) {
        boolean isMissing = metadata(List.of(topic), false).topics().get(0).errorCode()
                == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code();
        return isMissing
                ? ClientException.denied("creating topic " + topic, user(), CREATE.onTopic(topic))
                : ClientException.denied("writing to " + topic, user(), WRITE.onTopic(topic));
    }

    /** Fails when the code that came for a topic says so, with what to do where it is not there. */
    public void checkTopic(short code, String name) {
        boolean unknown = code == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code();
        String detail = unknown ? "there is none; `flotilla topic list` shows those there are" : null;
        check(code, "looking for topic " + name, detail, DESCRIBE.onTopic(name));
    }

    /** The broker that coordinates a consumer group. Fails, retriably, while there is none. */
    public int coordinator(String group) {
        return coordinator(GROUP_KEY, group, "group " + group);
    }

    /** The broker that coordinates a transactional id. Fails, retriably, while there is none. */
    public int transactionCoordinator(String id) {
        return coordinator(TRANSACTION_KEY, id, "transactional id " + id);
    }

    private int coordinator(byte keyType, String key, String name) {
        BrokerConnection broker = anyConnection();
        boolean takesList = broker.versionOf(ApiKey.FIND_COORDINATOR) >= FIRST_VERSION_WITH_MANY_KEYS;
        var request = new FindCoordinatorRequest(takesList ? "" : key, keyType, takesList ? List.of(key) : List.of());
        FindCoordinatorResponse response = broker.call(request, timeoutMs());
        FindCoordinatorResponse.Coordinator found = takesList
                ? response.coordinators().get(0)
                : new FindCoordinatorResponse.Coordinator(
                        key,
                        response.nodeId(),
                        response.host(),
                        response.port(),
                        response.errorCode(),
                        response.errorMessage());
        check(
                found.errorCode(),
                "looking for the coordinator of " + name,
                found.errorMessage(),
                DESCRIBE.onGroup(key),
                DESCRIBE.onTransactionalId(key));
        addresses.put(found.nodeId(), new HostPort(found.host(), found.port()));
        return found.nodeId();
    }

    /** Waits until every broker knows of as many brokers as there should be. */
    public void awaitBrokers(int count) {
        retrying(() -> {
            metadata(List.of(), false);
            for (int id : addresses.keySet().toArray(Integer[]::new)) {
                MetadataResponse seen =
                        call(id, MetadataRequest.builder().topics(List.of()).build(), MetadataResponse.class);
                if (seen.brokers().size() < count) {
                    throw ClientException.network("broker " + id + " knows of "
                            + Amounts.count(seen.brokers().size(), "broker") + ", not " + count);
                }
            }
            if (addresses.size() < count) {
                throw ClientException.network("only " + addresses.size() + " of " + count + " brokers are registered");
            }
            return null;
        });
    }

    /** Sends the next request for any broker to another one, since this one may have stale metadata. */
    public void switchBroker() {
        if (any != null) {
            any.close();
        }
        switches++;
    }

    BrokerConnection anyConnection() {
        if (any != null && any.isOpen()) {
            return any;
        }
        List<HostPort> candidates = new ArrayList<>(bootstrap);
        candidates.addAll(addresses.values());
        Collections.rotate(candidates, -switches);
        Set<String> failures = new LinkedHashSet<>();
        for (HostPort address : candidates) {
            try {
                any = open(address, timeoutMs());
                return any;
            } catch (ClientException e) {
                if (e.isAuthenticationFailure()) {
                    throw e;
                }
                failures.add(e.getMessage());
            }
        }
        throw ClientException.network(String.join("\n", failures));
    }

    /** The connection that {@link #call(int, ApiMessage, Class)} uses too, so read every response before the next call. */
    public BrokerConnection connection(int brokerId) {
        BrokerConnection connection = connections.get(brokerId);
        if (connection == null || !connection.isOpen()) {
            HostPort address = addresses.get(brokerId);
            if (address == null) {
                throw ClientException.network("broker " + brokerId + " is not known");
            }
            connection = open(address, timeoutMs());
            connections.put(brokerId, connection);
        }
        return connection;
    }

    @Override
    public void close() {
        connections.values().forEach(BrokerConnection::close);
        if (any != null) {
            any.close();
        }
    }
}
