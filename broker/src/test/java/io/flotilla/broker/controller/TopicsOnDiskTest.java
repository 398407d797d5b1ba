package io.flotilla.broker.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.group.GroupCoordinators;
import io.flotilla.broker.metadata.MetadataState;
import io.flotilla.broker.metadata.TestLiveness;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.log.model.LogId;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.record.Record;
import io.netty.buffer.Unpooled;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Metadata begins anew on broker 1, which has logs of the cluster that lost it. */
class TopicsOnDiskTest {
    private static final String CLUSTER = "J8qXRwI-Qyi2G0guFTiuYw";
    private static final UUID ORDERS = new UUID(7, 1);
    private static final UUID OFFSETS = new UUID(7, 2);

    private final MetadataState state = new MetadataState();

    private ErrorCode register(int broker, LogId... logs) {
        return register(Map.of("node.id", "1"), broker, logs);
    }

    private ErrorCode register(Map<String, String> properties, int broker, LogId... logs) {
        BrokerConfig config = BrokerConfig.of(properties);
        var outcome = new BrokerRegistration(
                        state,
                        new TestLiveness(1, 5),
                        config,
                        new TopicDefaults(state, config, List.of(GroupCoordinators.topic(config))),
                        new SplittableRandom(1),
                        null,
                        () -> List.of(logs))
                .register(Controllers.heldAtFloor()
                        .brokerId(broker)
                        .incarnation(5)
                        .clusterId(CLUSTER)
                        .host("h")
                        .port(1)
                        .build());
        outcome.records()
                .forEach(record -> state.replay(new Record(
                        state.offset + 1,
                        0,
                        Unpooled.wrappedBuffer(record.key()),
                        Unpooled.wrappedBuffer(record.value()),
                        List.of())));
        return ErrorCode.of(outcome.response().errorCode());
    }

    @Test
    void topicsHaveTheirIdsAndAsManyPartitionsAsThereWere() {
        assertThat(register(1, new LogId("orders", ORDERS, 0), new LogId("orders", ORDERS, 10)))
                .isEqualTo(ErrorCode.NONE);
        assertThat(state.clusterId).isEqualTo(CLUSTER);
        TopicInfo orders = state.topicsByName.get("orders");
        assertThat(orders.id()).isEqualTo(ORDERS);
        assertThat(orders.partitions()).isEqualTo(11);
        assertThat(orders.configs()).containsEntry("retention.ms", "-1").containsEntry("cleanup.policy", "delete");
    }

    /** One whose log is on a disk that is away had records: made anew it must not lead as if it never had any. */
    @Test
    void partitionsWithoutALogAreNotTakenForNewOnes() {
        register(1, new LogId("orders", ORDERS, 1));
        long made = state.topicsByName.get("orders").assignments().get(0).offset();
        assertThat(state.image().diskLostAt(1)).isGreaterThan(made);
    }

    /** Groups would else look for their offsets in other partitions. */
    @Test
    void offsetsOfGroupsStayWhereTheyAre() {
        register(1, new LogId("__consumer_offsets", OFFSETS, 3));
        TopicInfo offsets = state.topicsByName.get("__consumer_offsets");
        assertThat(offsets.partitions()).isEqualTo(50);
        assertThat(offsets.configs()).containsEntry("cleanup.policy", "compact");
    }

    @Test
    void anotherBrokerBeginsNothing() {
        assertThat(register(2, new LogId("orders", ORDERS, 0))).isEqualTo(ErrorCode.INCONSISTENT_CLUSTER_ID);
        assertThat(state.topicsByName).isEmpty();
    }

    /** The others may have logs that it has not. */
    @Test
    void oneOfSeveralVotersBeginsNothing() {
        Map<String, String> properties =
                Map.of("node.id", "1", "controller.quorum.voters", "1@127.0.0.1:9092,2@b:1,3@c:1");
        assertThat(register(properties, 1, new LogId("orders", ORDERS, 0)))
                .isEqualTo(ErrorCode.INCONSISTENT_CLUSTER_ID);
        assertThat(state.topicsByName).isEmpty();
    }
}
