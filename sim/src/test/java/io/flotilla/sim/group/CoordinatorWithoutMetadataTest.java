package io.flotilla.sim.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.sim.CalmCluster;
import io.flotilla.sim.Seeds;
import io.flotilla.sim.security.RequiredRights;
import io.flotilla.sim.security.RequiredRights.Row;
import io.flotilla.sim.security.RequiredRights.Target;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.CreateTopicsResponse;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A broker whose metadata is missing or stale sends the clients of coordinators elsewhere, in every version of every request. */
class CoordinatorWithoutMetadataTest {
    private static final Set<ErrorCode> LOOK_AGAIN =
            Set.of(ErrorCode.NOT_COORDINATOR, ErrorCode.COORDINATOR_NOT_AVAILABLE);

    /** They need a right on a group or a transactional id, but go to other brokers than its coordinator. */
    private static final String OTHERS =
            "PRODUCE|SHARE_FETCH|SHARE_ACKNOWLEDGE|DESCRIBE_EXPIRED|HAS_OTHER_READERS|.*CONFIG.*";

    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    private final CalmCluster cluster = new CalmCluster();

    @Test
    void aBrokerThatStartsAloneOnAnEmptyDisk() {
        cluster.start(3);
        Target topic = createTopic();
        List.of(1, 2, 3).forEach(id -> cluster.broker(id).kill());
        cluster.broker(1).disk().replace();
        cluster.broker(1).start();
        cluster.run(1_000);
        assertThat(wrongAnswers(topic)).isEmpty();
    }

    @Test
    void aBrokerThatWasCutOffBeforeTheTopicWasCreated() {
        cluster.start(3);
        for (int other : List.of(2, 3)) {
            cluster.network.block(SimBroker.host(1), SimBroker.host(other));
            cluster.network.block(SimBroker.host(other), SimBroker.host(1));
        }
        cluster.run(5_000);
        assertThat(wrongAnswers(createTopic())).isEmpty();
    }

    private Target createTopic() {
        CreateTopicsRequest create = CreateTopicsRequest.builder()
                .topics(List.of(CreateTopicsRequest.Topic.builder()
                        .name("t")
                        .numPartitions(1)
                        .replicationFactor((short) 2)
                        .build()))
                .timeoutMs(5_000)
                .build();
        cluster.ask(
                create,
                CreateTopicsResponse.class,
                answer -> answer.topics().get(0).errorCode());
        return new Target("t", cluster.image(3).topic("t").id());
    }

    private Map<String, Set<ErrorCode>> wrongAnswers(Target topic) {
        List<Row> rows = RequiredRights.all().stream()
                .filter(row -> !row.api().name().matches(OTHERS))
                .filter(row -> row.rights().stream()
                        .anyMatch(right ->
                                right.type() == ResourceType.GROUP || right.type() == ResourceType.TRANSACTIONAL_ID))
                .toList();
        assertThat(rows).hasSizeGreaterThan(20);
        Map<String, Set<ErrorCode>> wrong = new TreeMap<>();
        for (Row row : rows) {
            for (int version : row.versions()) {
                Set<ErrorCode> errors = new TreeSet<>();
                cluster.await(cluster.call(1, row.request().apply(topic, version), version, ApiMessage.class, r -> r))
                        .forEachError(code -> errors.add(ErrorCode.of((short) code)));
                if (errors.isEmpty() || !LOOK_AGAIN.containsAll(errors)) {
                    wrong.put(row.title() + " v" + version, errors);
                }
            }
        }
        return wrong;
    }
}
