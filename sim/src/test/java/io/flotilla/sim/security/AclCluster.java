package io.flotilla.sim.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.config.properties.AuthorizerProperties;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.sim.CalmCluster;
import io.flotilla.sim.world.SimClient;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.CreateAclsRequest;
import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.FindCoordinatorRequest;
import io.flotilla.wire.message.FindCoordinatorResponse;
import io.flotilla.wire.message.OffsetCommitRequest;
import io.flotilla.wire.message.SaslHandshakeRequest;
import java.lang.reflect.RecordComponent;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Three simulated brokers with ACLs. All clients are anonymous, so ACLs tell them apart by their addresses. With a {@link TokenIssuer}, all
 * are one user without ACLs, and each has its rights through a group of its own name.
 */
public final class AclCluster {
    public static final String TOPIC = "orders";

    /** An operation on all resources of a type. */
    public record Right(Operation operation, ResourceType type) {}

    public static final List<Right> EVERYTHING = Stream.of(
                    ResourceType.TOPIC, ResourceType.GROUP, ResourceType.CLUSTER, ResourceType.TRANSACTIONAL_ID)
            .map(type -> new Right(Operation.ALL, type))
            .toList();

    public final CalmCluster calm;
    public final SimClient admin;
    private final TokenIssuer issuer;
    private final Set<Map.Entry<SimClient, Integer>> loggedIn = new HashSet<>();
    private int clients;

    public AclCluster(Map<String, String> overrides) {
        this(overrides, null);
    }

    AclCluster(Map<String, String> overrides, TokenIssuer issuer) {
        this.issuer = issuer;
        Map<String, String> properties = new TreeMap<>(issuer == null ? Map.of() : issuer.brokerProperties());
        properties.putAll(overrides);
        properties.put("authorizer.class.name", AuthorizerProperties.STANDARD);
        properties.put("inter.broker.secret", "known-to-the-brokers-only");
        // Lets the administrator create the first ACLs, which then cover all resources.
        properties.put("allow.everyone.if.no.acl.found", "true");
        properties.put("offsets.topic.num.partitions", "1");
        properties.put("transaction.state.log.num.partitions", "1");
        calm = new CalmCluster(properties);
        calm.start(3);
        admin = newClient();
        calm.runUntil(() -> calm.image(1).features().areHighest());
        create(EVERYTHING.stream().map(right -> creation(admin, right, true)).toList());
    }

    /** Logs in on the client's connection to a broker, for the first time or again. */
    void logIn(SimClient client, int broker, List<String> groups) {
        loggedIn.add(Map.entry(client, broker));
        assertThat(errors(ask(client, broker, new SaslHandshakeRequest("OAUTHBEARER"))))
                .isEmpty();
        assertThat(errors(ask(client, broker, issuer.login(groups)))).isEmpty();
    }

    /** Returns a client with these ACLs. */
    public SimClient client(List<Right> allowed, List<Right> denied) {
        SimClient client = newClient();
        create(Stream.concat(
                        allowed.stream().map(right -> creation(client, right, true)),
                        denied.stream().map(right -> creation(client, right, false)))
                .toList());
        return client;
    }

    /** A client's name is its address. */
    private SimClient newClient() {
        String host = "10.1." + clients / 200 + "." + (1 + clients++ % 200);
        return new SimClient(host, host, calm.network.world(), calm.network);
    }

    public static CreateAclsRequest.Creation creation(SimClient client, Right right, boolean allows) {
        return creation(client, right, right.type() == ResourceType.CLUSTER ? ResourceType.CLUSTER_NAME : "*", allows);
    }

    public static CreateAclsRequest.Creation creation(SimClient client, Right right, String resource, boolean allows) {
        return new CreateAclsRequest.Creation(
                right.type().code(),
                resource,
                (byte) 3,
                "User:ANONYMOUS",
                client.name(),
                right.operation().code(),
                (byte) (allows ? 3 : 2));
    }

    /** Creates ACLs and waits until all running brokers have them. */
    public void create(List<CreateAclsRequest.Creation> creations) {
        assertThat(errors(ask(
                        admin,
                        new CreateAclsRequest(
                                creations.stream().map(this::forLogin).toList()))))
                .isEmpty();
        awaitImages();
    }

    /** The administrator's rights stay with its address, so that it can act while groups do not count. */
    private CreateAclsRequest.Creation forLogin(CreateAclsRequest.Creation acl) {
        if (issuer == null) {
            return acl;
        }
        boolean ofAdmin = acl.host().equals(admin.name());
        return new CreateAclsRequest.Creation(
                acl.resourceType(),
                acl.resourceName(),
                acl.resourcePatternType(),
                ofAdmin ? "User:*" : "Group:" + acl.host(),
                ofAdmin ? acl.host() : "*",
                acl.operation(),
                acl.permissionType());
    }

    /** Returns a topic, which this creates if it is missing. */
    public TopicInfo topic(String name) {
        if (calm.image(follower()).topic(name) == null) {
            assertThat(errors(ask(
                            admin,
                            CreateTopicsRequest.builder()
                                    .topics(List.of(CreateTopicsRequest.Topic.builder()
                                            .name(name)
                                            .numPartitions(1)
                                            .replicationFactor((short) 3)
                                            .build()))
                                    .build())))
                    .isEmpty();
            awaitImages();
        }
        return calm.image(follower()).topic(name);
    }

    /** Commits an offset, which creates the group; returns its coordinator. */
    public int commit(String group, TopicInfo topic) {
        FindCoordinatorRequest find =
                FindCoordinatorRequest.builder().coordinatorKeys(List.of(group)).build();
        calm.runUntil(() -> errors(ask(admin, find)).isEmpty());
        int coordinator = ask(admin, find, FindCoordinatorResponse.class)
                .coordinators()
                .get(0)
                .nodeId();
        OffsetCommitRequest commit = OffsetCommitRequest.builder()
                .groupId(group)
                .topics(List.of(OffsetCommitRequest.Topic.builder()
                        .topicId(topic.id())
                        .partitions(
                                List.of(OffsetCommitRequest.Partition.builder().build()))
                        .build()))
                .build();
        calm.runUntil(() -> errors(ask(admin, coordinator, commit)).isEmpty());
        return coordinator;
    }

    public void awaitImages() {
        long offset = running().mapToLong(id -> calm.image(id).offset()).max().orElseThrow();
        calm.runUntil(() -> running().allMatch(id -> calm.image(id).offset() >= offset));
    }

    public int metadataLeader() {
        return running()
                .filter(id -> calm.broker(id).broker().replicas().metadata().isLeading())
                .findFirst()
                .orElse(0);
    }

    /** A broker that must forward requests for the metadata leader. */
    int follower() {
        return running().filter(id -> id != metadataLeader()).findFirst().orElseThrow();
    }

    private Stream<Integer> running() {
        return Stream.of(1, 2, 3).filter(id -> calm.broker(id).isRunning());
    }

    public <R extends ApiMessage> R ask(SimClient client, ApiMessage request, Class<R> type) {
        return type.cast(ask(client, request));
    }

    public ApiMessage ask(SimClient client, ApiMessage request) {
        return ask(client, follower(), request);
    }

    public ApiMessage ask(SimClient client, int broker, ApiMessage request) {
        return ask(
                client,
                broker,
                request,
                ApiKey.of(request.apiKey()).orElseThrow().highestVersion());
    }

    /** Returns the response, or null if the broker closed the connection. */
    ApiMessage ask(SimClient client, int broker, ApiMessage request, int version) {
        if (issuer != null && !loggedIn.contains(Map.entry(client, broker))) {
            logIn(client, broker, List.of(client.name()));
        }
        CompletableFuture<ApiMessage> answer = new CompletableFuture<>();
        client.after(
                0, () -> client.call(broker, request, (short) version, ApiMessage.class, 20_000, answer::complete));
        return calm.await(answer);
    }

    /** Returns the errors anywhere in a response. */
    public static Set<ErrorCode> errors(Object part) {
        assertThat(part).as("a response").isNotNull();
        Set<ErrorCode> errors = new TreeSet<>();
        if (part instanceof List<?> list) {
            list.forEach(item -> errors.addAll(errors(item)));
        } else if (part.getClass().isRecord()) {
            for (RecordComponent component : part.getClass().getRecordComponents()) {
                Object value = read(component, part);
                if (component.getName().equals("errorCode")
                        || component.getName().equals("partitionErrorCode")) {
                    errors.add(ErrorCode.of((Short) value));
                } else if (value != null) {
                    errors.addAll(errors(value));
                }
            }
        }
        errors.remove(ErrorCode.NONE);
        return errors;
    }

    private static Object read(RecordComponent component, Object record) {
        try {
            return component.getAccessor().invoke(record);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(e.getMessage(), e);
        }
    }
}
