package io.flotilla.sim.security;

import static io.flotilla.sim.security.AclCluster.EVERYTHING;
import static io.flotilla.sim.security.AclCluster.errors;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.request.Access;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.sim.Seeds;
import io.flotilla.sim.security.AclCluster.Right;
import io.flotilla.sim.security.RequiredRights.Row;
import io.flotilla.sim.security.RequiredRights.Target;
import io.flotilla.sim.world.SimClient;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ApiVersionsRequest;
import io.flotilla.wire.message.ApiVersionsResponse;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Every version of every API against each right that it needs, through whole brokers. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class AuthorizationMatrixTest {
    /** They need no right, or list only what the sender may describe, which {@link AclsTest} checks. */
    private static final Set<ApiKey> NEVER_DENIED = Set.of(
            ApiKey.API_VERSIONS,
            ApiKey.SASL_HANDSHAKE,
            ApiKey.SASL_AUTHENTICATE,
            ApiKey.DESCRIBE_CLUSTER,
            ApiKey.GET_TELEMETRY_SUBSCRIPTIONS,
            ApiKey.PUSH_TELEMETRY,
            ApiKey.LIST_BLOCKED_QUEUES,
            ApiKey.LIST_GROUPS,
            ApiKey.LIST_IDLE_GROUPS,
            ApiKey.LIST_TRANSACTIONS);

    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    private final Map<List<List<Right>>, SimClient> clients = new HashMap<>();
    private AclCluster cluster;
    private int coordinator;

    AclCluster newCluster(Path directory) throws Exception {
        return new AclCluster(Map.of());
    }

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        cluster = newCluster(directory);
        coordinator = cluster.commit(RequiredRights.KEPT_GROUP, cluster.topic("kept"));
    }

    @ParameterizedTest
    @MethodSource("io.flotilla.sim.security.RequiredRights#all")
    void eachRightIsNeededAndTogetherTheySuffice(Row row) {
        Target topic =
                new Target(AclCluster.TOPIC, cluster.topic(AclCluster.TOPIC).id());
        for (Right missing : row.rights()) {
            SimClient client = client(EVERYTHING, Access.concat(row.alternatives(), List.of(missing)));
            for (int version : row.versions()) {
                assertThat(ask(client, row, topic, version))
                        .as("v%d without %s", version, missing)
                        .containsExactly(missing.type().denial());
            }
        }
        for (List<Right> enough : Stream.concat(
                        Stream.of(row.rights()), row.alternatives().stream().map(List::of))
                .toList()) {
            for (int version : row.versions()) {
                assertThat(ask(client(enough, List.of()), row, topic, version))
                        .as("v%d with %s", version, enough)
                        .noneMatch(error -> error.name().endsWith("AUTHORIZATION_FAILED")
                                || error == ErrorCode.UNKNOWN_SERVER_ERROR);
            }
        }
        cluster.awaitImages();
    }

    @Test
    void noErrorTellsWhetherATopicExists() {
        UUID id = cluster.topic(AclCluster.TOPIC).id();
        // Only a permitted request creates the share group whose offsets a later row deletes.
        RequiredRights.all().stream()
                .filter(row -> row.toString().equals("AlterShareGroupOffsets"))
                .forEach(row -> ask(client(row.rights(), List.of()), row, new Target(AclCluster.TOPIC, id), 0));
        SimClient client = client(
                List.of(
                        RequiredRights.group(Operation.ALL),
                        RequiredRights.transaction(Operation.ALL),
                        new Right(Operation.ALTER, ResourceType.CLUSTER)),
                List.of());
        for (Row row : RequiredRights.all()) {
            // ALTER includes DESCRIBE.
            boolean allowed = row.alternatives().contains(RequiredRights.cluster(Operation.ALTER))
                    || row.alternatives().contains(RequiredRights.cluster(Operation.DESCRIBE));
            if (!allowed && row.rights().stream().anyMatch(right -> right.type() == ResourceType.TOPIC)) {
                for (int version : row.versions()) {
                    assertThat(ask(client, row, new Target("absent", id), version))
                            .as("%s v%d", row, version)
                            .isEqualTo(ask(client, row, new Target(AclCluster.TOPIC, id), version))
                            .containsExactly(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
                }
            }
        }
        assertThat(cluster.calm.image(cluster.metadataLeader()).topic("absent")).isNull();
    }

    @Test
    void theMatrixCoversEveryApiThatAClientCanCall() {
        Set<ApiKey> covered = new TreeSet<>(NEVER_DENIED);
        RequiredRights.all().forEach(row -> covered.add(row.api()));
        ApiVersionsResponse announced = cluster.ask(
                client(List.of(), List.of()), new ApiVersionsRequest("test", "1", null, -1), ApiVersionsResponse.class);
        assertThat(covered)
                .containsAll(announced.apiKeys().stream()
                        .map(api -> ApiKey.of(api.apiKey()).orElseThrow())
                        .toList());
    }

    private Set<ErrorCode> ask(SimClient client, Row row, Target topic, int version) {
        boolean ofGroup = row.rights().stream().anyMatch(right -> right.type() == ResourceType.GROUP);
        return errors(cluster.ask(
                client,
                ofGroup ? coordinator : cluster.follower(),
                row.request().apply(topic, version),
                version));
    }

    private SimClient client(List<Right> allowed, List<Right> denied) {
        return clients.computeIfAbsent(List.of(allowed, denied), key -> cluster.client(allowed, denied));
    }
}
