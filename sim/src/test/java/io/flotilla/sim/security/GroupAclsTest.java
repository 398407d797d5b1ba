package io.flotilla.sim.security;

import static io.flotilla.sim.security.AclCluster.EVERYTHING;
import static io.flotilla.sim.security.AclCluster.errors;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.security.acl.Operation;
import io.flotilla.log.fs.SmallFiles;
import io.flotilla.sim.Seeds;
import io.flotilla.sim.world.SimClient;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.ExplainAccessRequest;
import io.flotilla.wire.message.ExplainAccessResponse;
import io.flotilla.wire.message.FetchRequest;
import io.flotilla.wire.message.FetchResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The groups of a token, through whole brokers. */
final class GroupAclsTest {
    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    private static TokenIssuer issuer;
    private AclCluster cluster;

    @BeforeAll
    static void createIssuer(@TempDir Path directory) throws Exception {
        issuer = new TokenIssuer(directory);
    }

    @Test
    void aRenewedTokenKeepsTheFetchSessionAndReplacesTheGroups() {
        cluster = new AclCluster(Map.of(), issuer);
        var topic = new RequiredRights.Target("orders", cluster.topic("orders").id());
        SimClient reader = cluster.client(List.of(RequiredRights.topic(Operation.READ)), List.of());
        cluster.calm.run(2_000);
        int leader = cluster.calm.leaderOf("orders-0");
        var first = (FetchResponse) cluster.ask(
                reader, leader, RequiredRights.fetch(topic).sessionEpoch(0).build());
        assertThat(first.sessionId()).isNotZero();
        FetchRequest.Builder next = FetchRequest.builder().sessionId(first.sessionId());

        cluster.logIn(reader, leader, List.of(reader.name(), "another"));
        assertThat(errors(cluster.ask(reader, leader, next.sessionEpoch(1).build())))
                .isEmpty();

        cluster.calm.run(1_000);
        cluster.logIn(reader, leader, List.of());
        assertThat(errors(cluster.ask(reader, leader, next.sessionEpoch(2).build())))
                .containsExactly(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
    }

    @Test
    void oneDenialAmongFiveHundredGroupsReachesTheMetadataLeaderAndItsAuditLog() throws Exception {
        cluster = new AclCluster(Map.of(), issuer);
        SimClient staff = cluster.client(EVERYTHING, List.of());
        String interns = cluster.client(List.of(), EVERYTHING).name();
        List<String> groups = new ArrayList<>(List.of(staff.name()));
        IntStream.range(0, 498).forEach(i -> groups.add("CN=Team " + i + ",OU=Groups,DC=example,DC=com"));
        cluster.logIn(staff, cluster.follower(), groups);
        assertThat(createTopic(staff)).isEmpty();

        groups.add(interns);
        cluster.logIn(staff, cluster.follower(), groups);

        assertThat(createTopic(staff)).containsExactly(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
        cluster.calm.run(200);
        assertThat(SmallFiles.readText(
                                cluster.calm
                                        .broker(cluster.metadataLeader())
                                        .disk()
                                        .files(),
                                Path.of("/data/audit.jsonl"))
                        .lines())
                .anySatisfy(line ->
                        assertThat(line).contains("User:ann", "CreateTopics", "\"deniedGroup\":\"" + interns + '"'));
    }

    @Test
    void aGroupGivesItsRightsAndMayBeASuperUser() {
        cluster = new AclCluster(Map.of("super.users", "Group:ops"), issuer);
        SimClient member = cluster.client(EVERYTHING, List.of());
        SimClient operator = cluster.client(List.of(), EVERYTHING);
        cluster.logIn(operator, cluster.follower(), List.of(operator.name(), "ops"));
        assertThat(createTopic(member)).isEmpty();
        assertThat(createTopic(operator)).isEmpty();
        assertThat(self(member).groupsProblem()).isNull();
    }

    @Test
    void withoutTheSettingATokensGroupsOnlyDeny() {
        cluster = new AclCluster(Map.of("sasl.oauthbearer.groups.claim.name", ""), issuer);
        SimClient member = cluster.client(EVERYTHING, List.of());
        cluster.logIn(
                cluster.admin,
                cluster.follower(),
                List.of(cluster.client(List.of(), EVERYTHING).name()));

        assertThat(createTopic(member)).containsExactly(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
        assertThat(createTopic(cluster.admin)).containsExactly(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
        assertThat(self(member).groups()).isEmpty();
    }

    @Test
    void aTokenWithoutTheClaimGetsEveryGroupsDenialAlsoAtTheMetadataLeader() {
        cluster = new AclCluster(Map.of(), issuer);
        SimClient user = cluster.admin;
        cluster.client(EVERYTHING, List.of(RequiredRights.topic(Operation.READ)));
        cluster.logIn(user, cluster.follower(), null);
        assertThat(self(user).groupsUnknown()).isTrue();
        assertThat(createTopic(user)).as("which no group is denied").isEmpty();

        cluster.client(List.of(), EVERYTHING);
        assertThat(createTopic(user)).containsExactly(ErrorCode.TOPIC_AUTHORIZATION_FAILED);

        cluster.calm.run(1_000);
        cluster.logIn(user, cluster.follower(), List.of());
        assertThat(createTopic(user)).as("with an empty claim").isEmpty();
    }

    private ExplainAccessResponse self(SimClient client) {
        return cluster.ask(client, ExplainAccessRequest.builder().build(), ExplainAccessResponse.class);
    }

    /** A dry run, through a broker that must forward it. */
    private Set<ErrorCode> createTopic(SimClient client) {
        var topic = CreateTopicsRequest.Topic.builder()
                .name("new")
                .numPartitions(1)
                .replicationFactor((short) 1)
                .build();
        return errors(cluster.ask(
                client,
                CreateTopicsRequest.builder()
                        .topics(List.of(topic))
                        .validateOnly(true)
                        .build()));
    }
}
