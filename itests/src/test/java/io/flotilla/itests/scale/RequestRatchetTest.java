package io.flotilla.itests.scale;

import static io.flotilla.itests.scale.SmallRequests.NAME;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.flotilla.broker.Broker;
import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.RawConnection;
import io.flotilla.itests.harness.TestCertificates;
import io.flotilla.itests.harness.TestDirectory;
import io.flotilla.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * What a small request costs the event loop of a real broker. A secured client uses SASL_SSL and passes the ACLs; the other one is a super
 * user on a plaintext listener.
 */
@Tag("full")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class RequestRatchetTest {
    private static final String PASSWORD = "s3cret";
    private static final int REQUESTS = 20;

    /** One of these rounds must keep the bound, because the loop also loads classes and runs timers. */
    private static final int ROUNDS = 30;

    private final int[] ports = FreePorts.find(2);
    private Broker broker;
    private SmallRequests plainClient;
    private SmallRequests securedClient;
    private LoopCosts costs;

    @BeforeAll
    void start() throws Exception {
        Map<String, String> properties = new HashMap<>();
        properties.put("node.id", "1");
        properties.put("num.network.threads", "1");
        properties.put("listeners", "PLAINTEXT://127.0.0.1:%d,SASL_SSL://127.0.0.1:%d".formatted(ports[0], ports[1]));
        properties.put("metrics.listener", "127.0.0.1:0");
        properties.put("log.dirs", TestDirectory.empty("request-ratchet").toString());
        properties.put("offsets.topic.num.partitions", "1");
        properties.put("group.consumer.session.timeout.ms", "600000");
        properties.put("group.consumer.max.session.timeout.ms", "600000");
        properties.put("ssl.keystore.location", TestCertificates.BROKER_FILE.toString());
        properties.put("sasl.enabled.mechanisms", "PLAIN");
        properties.put("sasl.scram.initial.users", NAME + "=" + PASSWORD);
        properties.put("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
        properties.put("super.users", "User:ANONYMOUS");
        broker = Broker.start(BrokerConfig.of(properties));
        broker.ready().get(60, TimeUnit.SECONDS);
        Uuid topicId;
        try (Admin admin = new Clients("127.0.0.1:" + ports[0]).admin()) {
            topicId = Clients.get(admin.createTopics(List.of(new NewTopic(NAME, 1, (short) 1)))
                    .topicId(NAME));
            Clients.get(admin.createAcls(acls()).all());
        }
        costs = new LoopCosts(broker.replicas().all().iterator().next().loop());
        plainClient = new SmallRequests(new RawConnection(ports[0]), topicId, NAME + "-1");
        plainClient.start();
        securedClient =
                new SmallRequests(new RawConnection(ports[1], TestCertificates.sockets()), topicId, NAME + "-2");
        securedClient.logIn(PASSWORD);
        securedClient.start();
    }

    /** Each service owns the topics and groups that start with its name. */
    private static List<AclBinding> acls() {
        List<AclBinding> acls = new ArrayList<>();
        for (String service : List.of("billing", "offers", NAME, "search")) {
            var right = new AccessControlEntry("User:" + service, "*", AclOperation.ALL, AclPermissionType.ALLOW);
            for (ResourceType type : List.of(ResourceType.TOPIC, ResourceType.GROUP)) {
                acls.add(new AclBinding(new ResourcePattern(type, service, PatternType.PREFIXED), right));
            }
        }
        return acls;
    }

    @AfterAll
    void stop() throws IOException {
        broker.shutdown();
        plainClient.close();
        securedClient.close();
    }

    @ParameterizedTest
    @CsvSource({
        "PRODUCE, false, 3500",
        "PRODUCE, true, 4600",
        "FETCH, false, 3400",
        "FETCH, true, 4300",
        "OFFSET_COMMIT, false, 7400",
        "OFFSET_COMMIT, true, 8650",
        "CONSUMER_GROUP_HEARTBEAT, false, 3400",
        "CONSUMER_GROUP_HEARTBEAT, true, 4300"
    })
    void heapBytesPerRequest(ApiKeys api, boolean secured, long maxBytes) throws Exception {
        SmallRequests client = secured ? securedClient : plainClient;
        long least = Long.MAX_VALUE;
        for (int round = 0; round < ROUNDS && least / REQUESTS > maxBytes; round++) {
            client.produce();
            least = Math.min(least, costs.allocatedBytes(() -> client.send(api, REQUESTS)));
        }

        assertThat(least / REQUESTS).isLessThanOrEqualTo(maxBytes);
    }

    /** A wait, a read and a write; a request that appends waits once more, for its sync. */
    @ParameterizedTest
    @CsvSource({"PRODUCE, 4", "FETCH, 3", "OFFSET_COMMIT, 4", "CONSUMER_GROUP_HEARTBEAT, 3"})
    void systemCallsPerRequest(ApiKeys api, int maxCalls, @TempDir Path directory) throws Exception {
        assumeTrue(Command.of("strace", "--version").works(), "needs strace");
        for (SmallRequests client : List.of(plainClient, securedClient)) {
            long least = Long.MAX_VALUE;
            for (int round = 0; round < ROUNDS && least / REQUESTS > maxCalls; round++) {
                client.produce();
                least = Math.min(
                        least, costs.systemCalls(directory.resolve("trace"), () -> client.send(api, REQUESTS)));
            }

            assertThat(least / REQUESTS).isBetween(2L, (long) maxCalls);
        }
    }
}
