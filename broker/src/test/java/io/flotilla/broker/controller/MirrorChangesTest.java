package io.flotilla.broker.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.config.ImplicitSettings;
import io.flotilla.broker.config.read.ConfigSource;
import io.flotilla.broker.controller.MirrorUpdates.SourceTopic;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.metadata.ConfigResource;
import io.flotilla.broker.metadata.RecordType;
import io.flotilla.broker.metadata.mirror.MirrorLink;
import io.flotilla.broker.metadata.mirror.MirrorStage;
import io.flotilla.broker.metadata.mirror.MirrorTopic;
import io.flotilla.broker.metadata.mirror.MirroredAcls;
import io.flotilla.broker.metadata.mirror.MirroredSettings;
import io.flotilla.broker.metadata.security.AclRecords;
import io.flotilla.broker.security.Groups;
import io.flotilla.broker.security.Principal;
import io.flotilla.broker.security.acl.Acl;
import io.flotilla.broker.security.acl.Acls;
import io.flotilla.broker.security.acl.Authorizer;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.Permissions;
import io.flotilla.broker.security.acl.Requester;
import io.flotilla.broker.security.acl.ResourcePattern;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.wire.message.AlterMirrorRequest;
import io.flotilla.wire.message.AlterMirrorResponse;
import io.flotilla.wire.message.ClusterConfigRecord;
import io.flotilla.wire.message.ClusterTopicRemovalRecord;
import io.flotilla.wire.message.CreatePartitionsRequest;
import io.flotilla.wire.message.DescribeAclsResponse;
import io.flotilla.wire.message.DescribeConfigsResponse;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class MirrorChangesTest {
    private static final MirroredSettings NO_SETTINGS = MirroredSettings.of(List.of());

    private final Controllers controller = Controllers.withBrokers(
            3,
            Map.of(
                    "controller.quorum.voters",
                    "0@127.0.0.1:9092,1@b:1,2@c:1",
                    "allow.everyone.if.no.acl.found",
                    "true"));

    @BeforeEach
    void createLink() {
        assertThat(create("old", "source").errorCode()).isZero();
    }

    @Test
    void creatingALinkIsRepeatableAndRefusesThisClusterAndAnotherSource() {
        int records = controller.log.size();

        assertThat(create("old", "source").errorCode()).isZero();
        assertThat(create("old", "other").errorMessage()).contains("exists with other settings");
        assertThat(create("self", controller.image().clusterId()).errorMessage())
                .contains("leads to this cluster");
        assertThat(controller.log).hasSize(records);
    }

    @Test
    void aHoldStopsARoundUnderWayAndYieldsToAFailover() {
        mirror("old", "orders");
        act(MirrorAction.PROMOTE);
        List<MirrorTopic> drained = List.of(orders());

        act(MirrorAction.HOLD_PROMOTION);
        controller.run(machine -> machine.mirrorUpdates().advance(drained));
        assertThat(orders().held()).isTrue();

        act(MirrorAction.FAILOVER);
        assertThat(orders().stage()).isEqualTo(MirrorStage.OPENING);
    }

    @Test
    void aMirrorGetsAnOddFactorAndPartitionsOnlyFromItsSource() {
        mirror("old", "orders");
        var grow = CreatePartitionsRequest.builder()
                .topics(List.of(new CreatePartitionsRequest.Topic("orders", 5, null)))
                .build();

        assertThat(controller
                        .run(machine -> machine.createPartitions(grow))
                        .results()
                        .get(0)
                        .errorMessage())
                .contains("is a mirror");
        controller.run(machine -> machine.mirrorUpdates().addPartitions(link("old"), orders(), 4));

        assertThat(controller.image().topic("orders").replicas()).hasSize(4).allMatch(replicas -> replicas.size() == 3);
        assertThat(orders().partitions()).isEqualTo(4);
    }

    @Test
    void aMirrorPassesTheTopicRulesAndTheSourcesDefaultsAreNoDrift() {
        var rules = new ClusterConfigRecord(ConfigResource.BROKER, "", "topic.rules", """
                [{"match": ".*", "partitions": 1, "settings": {"retention.ms": 1}}]""");
        controller.run(machine -> new Outcome<>(List.of(RecordType.encode(rules)), 0));
        var settings = MirroredSettings.of(List.of(
                setting("retention.ms", "-1", ConfigSource.STATIC_BROKER_CONFIG),
                setting("deletion.protection", "true", ConfigSource.DEFAULT_CONFIG),
                setting("retention.bytes", "9", ConfigSource.DYNAMIC_TOPIC_CONFIG)));

        assertThat(mirror("old", "orders")).isEmpty();
        controller.run(machine -> machine.mirrorUpdates().followSettings(link("old"), orders(), settings));

        var stored = controller.image().topic("orders").configs();
        assertThat(stored).containsEntry("retention.ms", "-1").isEqualTo(settings.appliedTo(stored));
        assertThat(ImplicitSettings.of(stored)).containsExactly("deletion.protection", "retention.ms");
    }

    @Test
    void twoLinksNeverClaimOneTopic() {
        mirror("old", "orders");
        create("second", "source");

        assertThat(mirror("second", "orders")).hasValue("Topic 'orders' already exists");
        assertThat(controller.image().mirrors().topicsOf("second")).isEmpty();
    }

    @Test
    void aDeletedMirrorIsCopiedAgainButADeletedPromotedTopicIsNot() {
        mirror("old", "orders");
        deleteOrders();
        mirror("old", "orders");
        act(MirrorAction.FAILOVER);
        deleteOrders();
        mirror("old", "orders");

        assertThat(controller.image().topic("orders")).isNull();
    }

    @Test
    void aCancelledPromotionDoesNotOpenAndAFailoverNeedsNoLink() {
        mirror("old", "orders");
        act(MirrorAction.PROMOTE);
        MirrorTopic ready = orders();
        act(MirrorAction.CANCEL);
        controller.run(machine -> machine.mirrorUpdates().advance(List.of(ready)));
        assertThat(orders().stage()).isEqualTo(MirrorStage.MIRRORING);

        act(MirrorAction.DELETE);
        assertThat(act(MirrorAction.PROMOTE).errorMessage()).contains("no link old any more");
        assertThat(act(MirrorAction.FAILOVER).topics()).containsExactly("orders");
        assertThat(act(MirrorAction.CANCEL).errorMessage()).contains("too late");
        assertThat(orders().stage()).isEqualTo(MirrorStage.OPENING);
    }

    @Test
    void settingsFollowTheSourceAndLeaveTheOperatorsOwn() {
        var before = Map.of(
                "retention.ms", "5", "compression.type", "lz4", "local.retention.ms", "1", "segment.bytes", "20000");
        var settings = MirroredSettings.of(List.of(
                setting("retention.ms", "9", ConfigSource.DEFAULT_CONFIG),
                setting("segment.ms", "7", ConfigSource.DEFAULT_CONFIG),
                setting("remote.storage.enable", "true", ConfigSource.DYNAMIC_TOPIC_CONFIG),
                setting("vendor.format", "2.8", ConfigSource.DYNAMIC_TOPIC_CONFIG)));

        assertThat(settings.appliedTo(before))
                .isEqualTo(Map.of("retention.ms", "9", "local.retention.ms", "1", "segment.bytes", "20000"));
        assertThat(settings.refused())
                .extracting(MirroredSettings.Skipped::name)
                .containsExactly("vendor.format");
    }

    @Test
    void otherVendorsSettingsAreRefusedOnlyIfAnApplicationCouldMissThem() {
        var settings = MirroredSettings.of(List.of(
                setting("delete.retention.ms", "-1", ConfigSource.DEFAULT_CONFIG),
                setting("segment.ms", "-1", ConfigSource.DYNAMIC_TOPIC_CONFIG),
                setting("compression.type", "none", ConfigSource.DYNAMIC_TOPIC_CONFIG),
                setting("redpanda.remote.write", "true", ConfigSource.DYNAMIC_TOPIC_CONFIG),
                setting("retention.local.target.ms", "5", ConfigSource.DYNAMIC_TOPIC_CONFIG),
                setting("remote.log.msk.disable.policy", "Delete", ConfigSource.DYNAMIC_TOPIC_CONFIG),
                setting("confluent.tier.enable", "true", ConfigSource.DYNAMIC_TOPIC_CONFIG),
                setting("redpanda.iceberg.mode", "key_value", ConfigSource.DYNAMIC_TOPIC_CONFIG)));

        String never = Long.toString(Long.MAX_VALUE);
        assertThat(settings.copied())
                .isEqualTo(Map.of("delete.retention.ms", never, "segment.ms", never, "compression.type", "producer"));
        assertThat(settings.refused())
                .extracting(MirroredSettings.Skipped::name)
                .containsExactly("redpanda.iceberg.mode");
    }

    @Test
    void aLinkRemovesOnlyItsOwnAclsAndNeverTheLastThatGuardsAResource() {
        Acl operators = acl("orders", "carol", true);
        controller.run(machine -> new Outcome<>(List.of(RecordType.encode(AclRecords.of(operators, false))), 0));
        followAcls(operators, acl("orders", "alice", true), acl("payments", "bob", true));

        assertThat(followAcls()).hasSize(1);
        assertThat(controller.image().acls().all()).containsExactly(operators, acl("payments", "bob", true));
    }

    @Test
    void aDenialAtTheSourceAfterAPromotionIsNotCopied() {
        mirror("old", "orders");
        act(MirrorAction.PROMOTE);

        assertThat(followAcls(acl("orders", "alice", false))).hasSize(1);
        assertThat(controller.image().acls().all()).isEmpty();
    }

    @Test
    void aPromotionOfSomeTopicsFreezesOnlyWhatTheirApplicationsUse() {
        mirror("old", "orders");
        Acl shop = acl("orders", "shop", true);
        followAcls(shop, groupAcl("shop", true), groupAcl("leaver", true));
        act(MirrorAction.PROMOTE);
        mirror("old", "payments");
        Acl newcomer = acl("payments", "newcomer", true);

        assertThat(followAcls(
                        groupAcl("shop", false), acl("*", "clerk", false), acl("payments", "clerk", true), newcomer))
                .hasSize(5);
        assertThat(controller.image().acls().all()).containsExactlyInAnyOrder(shop, groupAcl("shop", true), newcomer);
    }

    private static Acl groupAcl(String user, boolean allows) {
        return new Acl(
                new ResourcePattern(ResourceType.GROUP, false, "billing"),
                Principal.user(user),
                "*",
                Operation.READ,
                allows);
    }

    @Test
    void aRecopyKeepsTheReplicationFactorAndRetiresNoName() {
        mirror("old", "orders");
        act(MirrorAction.FAILOVER);
        var local = controller.image().topic("orders");
        var source = new SourceTopic("orders", new UUID(2, 2), 2, 1);

        controller.run(
                machine -> machine.mirrorUpdates().recopy(link("old"), local, source, NO_SETTINGS, Permissions.ALL));
        assertThat(orders().stage()).isEqualTo(MirrorStage.MIRRORING);
        assertThat(controller.image().topic("orders").replicas()).allMatch(replicas -> replicas.size() == 3);
        assertThat(link("old").retiredTopics()).isEmpty();
    }

    @Test
    void aRecopyNeedsTheRightToDeleteTheTopic() {
        mirror("old", "orders");
        act(MirrorAction.FAILOVER);
        var local = controller.image().topic("orders");

        recopyWith(Operation.ALTER);
        assertThat(controller.image().topic("orders")).isEqualTo(local);

        recopyWith(Operation.DELETE);
        assertThat(controller.image().topic("orders").id()).isNotEqualTo(local.id());
    }

    private void recopyWith(Operation right) {
        Principal user = Principal.user("operator");
        Acls acls = controller
                .image()
                .acls()
                .plus(new Acl(new ResourcePattern(ResourceType.TOPIC, false, "orders"), user, "*", right, true));
        Permissions permissions = new Permissions(
                new Authorizer(Set.of(), false, () -> acls),
                new Requester(user, Groups.NONE, "127.0.0.1"),
                (operation, type, name, group) -> {});
        var local = controller.image().topic("orders");
        var source = new SourceTopic("orders", new UUID(2, 2), 2, 1);
        controller.run(machine -> machine.mirrorUpdates().recopy(link("old"), local, source, NO_SETTINGS, permissions));
    }

    @Test
    void aDenialThatCannotBeCopiedHoldsBackTheAllowancesThatItRestricts() {
        byte topic = ResourceType.TOPIC.code();
        byte write = Operation.WRITE.code();
        var alice = new DescribeAclsResponse.Acl("User:alice", "*", write, (byte) 3);
        var bob = new DescribeAclsResponse.Acl("User:bob", "*", write, (byte) 3);
        var denial = new DescribeAclsResponse.Acl("User:alice", "app.example", write, (byte) 2);

        MirroredAcls acls = MirroredAcls.of(
                List.of(
                        new DescribeAclsResponse.Resource(topic, "ord", (byte) 4, List.of(denial)),
                        new DescribeAclsResponse.Resource(topic, "orders", (byte) 3, List.of(alice, bob)),
                        new DescribeAclsResponse.Resource(topic, "payments", (byte) 3, List.of(alice)),
                        new DescribeAclsResponse.Resource(
                                ResourceType.CLUSTER.code(), "kafka-cluster", (byte) 3, List.of(bob))),
                false);

        assertThat(acls.copied()).containsExactly(acl("orders", "bob", true), acl("payments", "alice", true));
        assertThat(acls.refused()).hasSize(2);
        assertThat(acls.ignored()).hasSize(1);
    }

    @Test
    void aGroupsDenialIsCopiedOnlyWhereItWouldDeny() {
        assertThat(withDenialFor("Group:interns", true).copied()).hasSize(2);
        assertThat(withDenialFor("Group:interns", false).copied()).isEmpty();
        assertThat(withDenialFor("Group:*", true).copied()).isEmpty();
        assertThat(withDenialFor("Role:interns", true).copied()).isEmpty();
    }

    private static MirroredAcls withDenialFor(String principal, boolean groupsCount) {
        var allowance = new DescribeAclsResponse.Acl("Group:staff", "*", Operation.READ.code(), (byte) 3);
        var denial = new DescribeAclsResponse.Acl(principal, "*", Operation.READ.code(), (byte) 2);
        return MirroredAcls.of(
                List.of(new DescribeAclsResponse.Resource(
                        ResourceType.TOPIC.code(), "orders", (byte) 3, List.of(allowance, denial))),
                groupsCount);
    }

    private static DescribeConfigsResponse.Config setting(String name, String value, ConfigSource source) {
        return DescribeConfigsResponse.Config.builder()
                .name(name)
                .value(value)
                .configSource(source.code())
                .build();
    }

    private static Acl acl(String topic, String user, boolean allows) {
        return new Acl(
                new ResourcePattern(ResourceType.TOPIC, false, topic),
                Principal.user(user),
                "*",
                Operation.WRITE,
                allows);
    }

    private List<MirroredAcls.Skipped> followAcls(Acl... acls) {
        return controller.run(machine -> machine.mirrorUpdates().followAcls(link("old"), new TreeSet<>(List.of(acls))));
    }

    private AlterMirrorResponse create(String name, String source) {
        var request = AlterMirrorRequest.builder().link(name).topics(".*").build();
        return controller.run(machine -> machine.mirrorLinks().save(request, source, List.of()));
    }

    private AlterMirrorResponse act(MirrorAction action) {
        var request =
                AlterMirrorRequest.builder().link("old").action(action.code()).build();
        return controller.run(machine -> machine.mirrorLinks().apply(action, request, name -> true));
    }

    private Optional<String> mirror(String link, String name) {
        return controller.run(machine -> machine.mirrorUpdates()
                .create(link(link), new SourceTopic(name, new UUID(1, 1), 2, 2), NO_SETTINGS, null));
    }

    private void deleteOrders() {
        var removal = new ClusterTopicRemovalRecord(orders().topicId());
        controller.run(machine -> new Outcome<>(List.of(RecordType.encode(removal)), 0));
    }

    private MirrorLink link(String name) {
        return controller.image().mirrors().link(name);
    }

    private MirrorTopic orders() {
        return controller
                .image()
                .mirrors()
                .topic(controller.image().topic("orders").id());
    }
}
