package io.flotilla.broker.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.controller.budget.MetadataBudget;
import io.flotilla.broker.controller.rules.CordonRules;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.memory.FullPools;
import io.flotilla.broker.memory.MemoryPlan;
import io.flotilla.broker.memory.Pool;
import io.flotilla.broker.metadata.ConfigResource;
import io.flotilla.broker.metadata.Feature;
import io.flotilla.broker.metadata.FeatureLevels;
import io.flotilla.broker.metadata.FeatureSupport;
import io.flotilla.broker.metadata.RecordType;
import io.flotilla.broker.metadata.mirror.MirrorLink;
import io.flotilla.broker.metadata.security.AclRecords;
import io.flotilla.broker.security.Groups;
import io.flotilla.broker.security.Principal;
import io.flotilla.broker.security.acl.Acl;
import io.flotilla.broker.security.acl.Authorizer;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.Permissions;
import io.flotilla.broker.security.acl.Requester;
import io.flotilla.broker.security.acl.ResourcePattern;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.wire.message.AlterClientQuotasRequest;
import io.flotilla.wire.message.AlterUserScramCredentialsRequest;
import io.flotilla.wire.message.ClusterConfigRecord;
import io.flotilla.wire.message.ClusterRestoreRecord;
import io.flotilla.wire.message.ClusterTopicRecord;
import io.flotilla.wire.message.CreateAclsRequest;
import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.DescribeMemoryResponse.Problem;
import io.flotilla.wire.message.IncrementalAlterConfigsRequest;
import io.flotilla.wire.message.Message;
import io.flotilla.wire.message.RegisterBrokerRequest;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pcollections.TreePSet;

/** The metadata's budget, on a leader whose heap of 32 MiB gives it 15 MiB. */
class MetadataBudgetTest {
    private static final long MIB = 1 << 20;
    private static final long LIMIT = 15 * MIB;
    private static final String FULL = "The cluster metadata has no capacity";
    private static final String LONG = "x".repeat(20_000);
    private static final String RESET = "share.auto.offset.reset";
    private static final String THROTTLED = "leader.replication.throttled.replicas";
    private static final String MANY_REPLICAS = "0:1,".repeat(5_000) + "0:1";

    private final MemoryPlan memory = new MemoryPlan(32 * MIB, 32 * MIB, () -> 0);
    private Controllers controller = start(Map.of());

    @ParameterizedTest
    @ValueSource(strings = {"groups", "topics", "topic settings", "ACLs", "users", "quotas"})
    void eachKindStopsAtFourFifthsAndNamesItsHolder(String kind) {
        String refusal = fill(
                switch (kind) {
                    case "groups" -> i -> setGroup("sales." + i + LONG, "earliest", Permissions.ALL);
                    case "topics" -> i -> create("sales." + i, THROTTLED, MANY_REPLICAS);
                    case "topic settings" ->
                        i -> {
                            assertThat(create("sales." + i, "retention.ms", "1"))
                                    .isNull();
                            return set(ConfigResource.TOPIC, "sales." + i, THROTTLED, MANY_REPLICAS, Permissions.ALL);
                        };
                    case "ACLs" -> i -> createAcl(i + LONG);
                    case "users" -> i -> setPassword(i + "x".repeat(200), 8);
                    default -> i -> setQuota(i + LONG);
                });

        assertThat(usedBytes()).isBetween(LIMIT * 79 / 100, LIMIT * 81 / 100);
        assertThat(refusal)
                .startsWith(FULL)
                .contains("Largest: "
                        + switch (kind) {
                            case "groups" -> "group settings sales.* (";
                            case "topics", "topic settings" -> "topics sales.* (";
                            default -> kind + " (";
                        });
    }

    @Test
    void oneRequestCannotOvershoot() {
        var config = new IncrementalAlterConfigsRequest.Config(RESET, (byte) 0, "earliest");
        var resources = IntStream.range(0, 1_000)
                .mapToObj(i ->
                        new IncrementalAlterConfigsRequest.Resource(ConfigResource.GROUP, i + LONG, List.of(config)))
                .toList();
        controller.run(machine -> machine.alterConfigs(new IncrementalAlterConfigsRequest(resources, false)));
        assertThat(usedBytes()).isBetween(LIMIT * 79 / 100, LIMIT * 4 / 5);
    }

    @Test
    void aTeamWithSeveralPrefixesLeavesCapacityForOthersWhoDoNotSeeItsNames() {
        Permissions sales = team("sales", "sales-", "shop-");
        Permissions support = team("support", "support-");
        // Another team's right to read must not split the holder.
        write(AclRecords.of(acl("support", "sales-a", Operation.READ), false));

        String refusal = fill(
                i -> setGroup(List.of("sales-a", "sales-b", "shop-").get(i % 3) + i + "." + LONG, "earliest", sales));
        assertThat(usedBytes()).isLessThan(LIMIT * 81 / 100);
        assertThat(refusal).contains("shop-*", "sales-*");

        assertThat(createAcl("orders")).isNull();
        assertThat(fill(i -> setGroup("support-" + i + LONG, "earliest", support)))
                .contains("other users' group settings (")
                .doesNotContain("shop", "sales-*");
        assertThat(usedBytes()).isBetween(LIMIT * 94 / 100, LIMIT);
    }

    @Test
    void aClusterAboveItsBudgetLoadsShrinksAndKeepsWorking() {
        assertThat(setPassword("alice", 8)).isNull();
        overfill();

        assertThat(setGroup("other", "earliest", Permissions.ALL)).startsWith(FULL);
        assertThat(setGroup("old.0" + LONG, "latest", Permissions.ALL)).isNull();
        assertThat(setGroup("old.1" + LONG, null, Permissions.ALL)).isNull();
        assertThat(create("orders", "retention.ms", "1000")).isNull();
        assertThat(create("__consumer_offsets", "segment.ms", "100000")).isNull();
        assertThat(setPassword("alice", 32)).isNull();
        assertThat(createAcl("orders")).isNull();
        assertThat(set(ConfigResource.BROKER, "", "log.retention.ms", "1000", Permissions.ALL))
                .isNull();
        register(1, 32 * MIB);
        assertThat(controller.image().brokers()).containsKey(1);

        IntStream.range(0, 300).forEach(i -> setGroup("old." + i + LONG, null, Permissions.ALL));
        assertThat(setGroup("other", "earliest", Permissions.ALL)).isNull();
    }

    @Test
    void onlyAnAdministratorsRestoreMayExceedTheBudget() {
        Permissions sales = team("sales", "sales.");
        overfill();
        var topic = SettingRequests.topic("sales.orders", 1, 1, THROTTLED + "=" + MANY_REPLICAS);
        var restore = new ClusterRestoreRecord(new UUID(1, 1), new UUID(2, 2), 1, List.of(), new UUID(0, 0), 0);

        assertThat(controller
                        .run(machine -> machine.restoreTopic(topic, restore, false, sales))
                        .errorMessage())
                .startsWith(FULL);
        controller.run(machine -> machine.restoreTopic(topic, restore, false));
        controller.run(machine -> machine.restoreConfigs(request(ConfigResource.GROUP, "saved", RESET, "earliest")));

        assertThat(controller.image().topic("sales.orders")).isNotNull();
        assertThat(controller.image().groupConfigs("saved")).isNotEmpty();
    }

    @Test
    void aMirrorWhoseAclsDoNotFitOnlyRevokes() {
        MirrorLink link =
                new MirrorLink("old", "source", ".*", null, true, -1, false, TreePSet.empty(), null, TreePSet.empty());
        Acl allowance = acl("alice", "a", Operation.READ);
        Acl denial = new Acl(allowance.pattern(), Principal.user("bob"), "*", Operation.READ, false);
        write(link.toRecord());
        controller.run(machine -> machine.mirrorUpdates().followAcls(link, Set.of(allowance, denial)));
        Set<Acl> large = Set.copyOf(IntStream.range(0, 400)
                .mapToObj(i -> acl("alice", i + LONG, Operation.READ))
                .toList());

        var skipped = controller.run(machine -> machine.mirrorUpdates().followAcls(link, large));

        assertThat(skipped).singleElement().asString().contains("do not fit");
        assertThat(controller.image().acls().all()).containsExactly(denial);
    }

    @Test
    void theSmallestHeapSetsTheLimitUnlessAnOperatorDoes() {
        register(1, 16 * MIB);
        register(2, 64L << 30);
        assertThat(fillGroups()).contains("of 7.5 MiB on broker 1");

        controller = start(Map.of("memory.metadata.max.bytes", "20971520"));
        memory.pool(Pool.METADATA).setLimit(20 * MIB);
        register(1, 16 * MIB);
        assertThat(fillGroups()).contains("of 20.0 MiB,");
    }

    @Test
    void otherPoolsLeaveTheGuaranteeBesideTheTopics() {
        FullPools.exhaust(memory.pool(Pool.REPLICAS));
        FullPools.exhaust(memory.pool(Pool.GROUPS));
        write(new ClusterTopicRecord(
                "wide", new UUID(1, 1), Collections.nCopies(8_192, new ClusterTopicRecord.Partition(List.of(0)))));
        long before = usedBytes();

        fillGroups();

        assertThat(usedBytes() - before).isBetween(MIB * 3 / 2, 2 * MIB);
    }

    @Test
    void aBrokerGetsNoMoreReplicasThanItsHeapHoldsBesideTheMetadata() {
        register(0, 64 * MIB);
        IntFunction<String> create = i -> create("sales." + i, "retention.ms", "1");
        assertThat(fill(create)).contains("Broker 0", "cluster.max.partitions");
        assertThat(controller.image().topics()).hasSizeBetween(1_900, 2_100);
        assertThat(create("__consumer_offsets", "segment.ms", "100000")).isNull();

        controller = start(Map.of("cluster.max.partitions", "3000"));
        register(0, 64 * MIB);
        assertThat(fill(create)).contains("cluster.max.partitions=3000");
    }

    @Test
    void replicasLeaveTheHeapThatGroupsHold() {
        register(0, 64 * MIB);
        memory.pool(Pool.GROUPS).add(13 * MIB);

        assertThat(fill(i -> create("sales." + i, "retention.ms", "1"))).contains("Delete topics or groups");
        assertThat(controller.image().topics()).hasSizeBetween(900, 1_100);
    }

    @Test
    void healthWarnsBeforeTheFirstRefusal() {
        MetadataBudget budget = new MetadataBudget(memory, BrokerConfig.of(Map.of("node.id", "0")));
        Optional<Problem> problem = Optional.empty();
        for (int i = 0; problem.isEmpty(); i++) {
            assertThat(setGroup("sales." + i + LONG, "earliest", Permissions.ALL))
                    .isNull();
            problem = budget.problem(0, controller.image(), Permissions.ALL);
        }
        assertThat(usedBytes()).isGreaterThan(LIMIT * 2 / 3);
        assertThat(problem.get().refusing()).isFalse();
        assertThat(problem.get().message()).contains("nearly full", "group settings sales.*");

        fill(i -> setGroup("sales.more" + i + LONG, "earliest", Permissions.ALL));
        Problem full = budget.problem(0, controller.image(), team("support", "support."))
                .orElseThrow();
        assertThat(full.refusing()).isTrue();
        assertThat(full.message()).doesNotContain("sales");
    }

    private Controllers start(Map<String, String> properties) {
        Controllers started = new Controllers(1, properties, memory);
        started.join(0);
        var levels = FeatureLevels.INITIAL.with(Map.of(Feature.FORMAT, Feature.FORMAT.highest()));
        started.run(machine -> new Outcome<>(List.of(RecordType.encode(levels.toRecord())), 0));
        return started;
    }

    private void register(int id, long heapBytes) {
        controller.live.connected(id, 100);
        var request = RegisterBrokerRequest.builder()
                .brokerId(id)
                .incarnation(100)
                .clusterId(null)
                .host("host-" + id)
                .port(9092)
                .features(FeatureSupport.ofThisRelease(false)
                        .withHeap(heapBytes)
                        .toList(RegisterBrokerRequest.Feature::new))
                .build();
        controller.run(machine -> machine.registerBroker(request));
    }

    private void write(Message record) {
        controller.run(machine -> new Outcome<>(List.of(RecordType.encode(record)), 0));
    }

    /** Stores what an earlier release admitted. */
    private void overfill() {
        for (int i = 0; usedBytes() < LIMIT * 5 / 4; i++) {
            write(new ClusterConfigRecord(ConfigResource.GROUP, "old." + i + LONG, RESET, "earliest"));
        }
    }

    private long usedBytes() {
        return controller.image().size().bytes();
    }

    private String fillGroups() {
        return fill(i -> setGroup("sales." + i + LONG, "earliest", Permissions.ALL));
    }

    /** Repeats a change until it is refused, and returns why. */
    private static String fill(IntFunction<String> change) {
        for (int i = 0; i < 20_000; i++) {
            String refusal = change.apply(i);
            if (refusal != null) {
                return refusal;
            }
        }
        throw new AssertionError("nothing was refused");
    }

    private Permissions team(String user, String... prefixes) {
        for (String prefix : prefixes) {
            write(AclRecords.of(acl(user, prefix, Operation.ALL), false));
        }
        return new Permissions(
                new Authorizer(Set.of(), false, () -> controller.image().acls()),
                new Requester(Principal.user(user), Groups.NONE, "127.0.0.1"),
                (operation, type, name, group) -> {});
    }

    private static Acl acl(String user, String groupPrefix, Operation operation) {
        return new Acl(
                new ResourcePattern(ResourceType.GROUP, true, groupPrefix), Principal.user(user), "*", operation, true);
    }

    private String setGroup(String id, String value, Permissions sender) {
        return set(ConfigResource.GROUP, id, RESET, value, sender);
    }

    private String set(byte type, String name, String key, String value, Permissions sender) {
        return controller
                .run(machine -> machine.alterConfigs(
                        request(type, name, key, value), sender, Map.of(), new CordonRules(Map.of())))
                .responses()
                .get(0)
                .errorMessage();
    }

    private static IncrementalAlterConfigsRequest request(byte type, String name, String key, String value) {
        var config = new IncrementalAlterConfigsRequest.Config(key, (byte) (value == null ? 1 : 0), value);
        return new IncrementalAlterConfigsRequest(
                List.of(new IncrementalAlterConfigsRequest.Resource(type, name, List.of(config))), false);
    }

    private String create(String topic, String key, String value) {
        var request = new CreateTopicsRequest(List.of(SettingRequests.topic(topic, 1, 1, key + "=" + value)), 0, false);
        return controller
                .run(machine -> machine.createTopics(request))
                .topics()
                .get(0)
                .errorMessage();
    }

    private String createAcl(String topic) {
        var creation = new CreateAclsRequest.Creation((byte) 2, topic, (byte) 3, "User:bob", "*", (byte) 3, (byte) 2);
        var result = controller
                .run(machine -> machine.acls(Permissions.ALL).create(new CreateAclsRequest(List.of(creation))))
                .results()
                .get(0);
        return result.errorCode() == 0 ? null : result.errorMessage();
    }

    private String setPassword(String user, int saltBytes) {
        var upsertion = new AlterUserScramCredentialsRequest.Upsertion(
                user, (byte) 1, 4096, new byte[saltBytes], new byte[0], new byte[32], new byte[32], false);
        var request = new AlterUserScramCredentialsRequest(List.of(), List.of(upsertion));
        return controller
                .run(machine -> machine.alterUsers(request, new byte[32], Permissions.ALL))
                .results()
                .get(0)
                .errorMessage();
    }

    private String setQuota(String clientId) {
        var entry = new AlterClientQuotasRequest.Entry(
                List.of(new AlterClientQuotasRequest.Entity("client-id", clientId)),
                List.of(new AlterClientQuotasRequest.Op("producer_byte_rate", 1000, false)));
        var request = new AlterClientQuotasRequest(List.of(entry), false);
        return controller
                .run(machine -> machine.alterClientQuotas(request, Permissions.ALL))
                .entries()
                .get(0)
                .errorMessage();
    }
}
