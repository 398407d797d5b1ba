package io.flotilla.broker.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.metadata.ConfigResource;
import io.flotilla.wire.message.AlterConfigsRequest;
import io.flotilla.wire.message.ClusterRestoreRecord;
import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.DeleteTopicsRequest;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TableClaimsTest extends SettingRequests {
    private static final String MODE = "iceberg.mode";
    private static final String TABLE = "iceberg.table";
    private static final String RAW = MODE + "=raw";
    private static final String TAKEN = "Another topic has the Iceberg table";
    private static final String RULES = "[{\"match\": \"sales.*\", \"iceberg-table\": \"sales[.].*\"}]";

    @BeforeEach
    void createOwner() {
        assertThat(create("pay.Events", RAW)).isNull();
        assertThat(create("sales")).isNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {"pay_events", "flotilla.pay_events", "Flotilla.PAY_events"})
    void everyWayToATakenNameIsRefused(String table) {
        assertThat(List.of(
                        create("new", RAW, TABLE + "=" + table),
                        replace("sales", RAW, TABLE + "=" + table),
                        alter("sales", SET, TABLE, table)))
                .allSatisfy(refusal -> assertThat(refusal).startsWith(TAKEN).doesNotContain("pay.Events"));
        assertThat(alter("pay.Events", SET, TABLE, table)).isNull();
        assertThat(replace("sales", RAW, TABLE + "=other.pay_events")).isNull();
    }

    @Test
    void aDefaultNameCountsOnceTheModeIsOn() {
        assertThat(create("pay-events", RAW)).startsWith(TAKEN);
        assertThat(create("pay-events", MODE + "=off")).isNull();
        assertThat(alter("pay-events", SET, MODE, "raw")).startsWith(TAKEN);
        assertThat(replace("pay-events", RAW, TABLE + "=mine")).isNull();
        assertThat(alter("pay-events", DELETE, TABLE, null)).startsWith(TAKEN);
    }

    @Test
    void aClaimEndsWithBothSettingsOrWithTheTopic() {
        assertThat(replace("pay.Events", MODE + "=off", TABLE + "=pay_events")).isNull();
        assertThat(alter("sales", SET, TABLE, "pay_events")).startsWith(TAKEN);
        assertThat(alter("pay.Events", DELETE, TABLE, null)).isNull();
        assertThat(alter("sales", SET, TABLE, "pay_events")).isNull();

        var deletion =
                DeleteTopicsRequest.builder().topicNames(List.of("sales")).build();
        controller.run(machine -> machine.deleteTopics(deletion));
        assertThat(alter("pay.Events", SET, MODE, "raw")).isNull();
    }

    @Test
    void oneRequestCannotClaimATableTwice() {
        var creation = new CreateTopicsRequest(List.of(topic("a.b", 1, 3, RAW), topic("a-b", 1, 3, RAW)), 0, false);
        assertThat(controller.run(machine -> machine.createTopics(creation)).topics())
                .extracting(result -> result.errorMessage() == null)
                .containsExactly(true, false);

        var change = new AlterConfigsRequest(
                Stream.of("sales", "a.b")
                        .map(name -> new AlterConfigsRequest.Resource(
                                ConfigResource.TOPIC, name, List.of(new AlterConfigsRequest.Config(TABLE, "same"))))
                        .toList(),
                false);
        assertThat(controller.run(machine -> machine.alterConfigs(change)).responses())
                .extracting(result -> result.errorMessage() == null)
                .containsExactly(true, false);
    }

    @Test
    void aRestorePassesAndItsDuplicateBlocksNoOtherChange() {
        var restore = new ClusterRestoreRecord(new UUID(1, 1), new UUID(2, 2), 1, List.of(), new UUID(0, 0), 0);
        assertThat(controller
                        .run(machine -> machine.restoreTopic(topic("pay-events", 1, 3, RAW), restore, false))
                        .errorMessage())
                .isNull();

        for (String topic : List.of("pay.Events", "pay-events")) {
            assertThat(replace(topic, MODE + "=schema", "retention.ms=5")).isNull();
        }
        assertThat(alter("pay-events", SET, TABLE, "mine")).isNull();
    }

    @Test
    void aRuleLimitsNewClaims() {
        assertThat(create("sales.old", RAW)).isNull();
        assertThat(alter(CLUSTER, SET, "topic.rules", RULES.replace("[.]", "(")))
                .contains("rule 1: iceberg-table");
        assertThat(alter(CLUSTER, SET, "topic.rules", RULES)).isNull();

        assertThat(create("sales.a", RAW)).contains("must match 'sales[.].*', not flotilla.sales_a");
        assertThat(alter("sales", SET, TABLE, "pay.sales.a")).contains("not pay.sales.a");
        assertThat(create("sales.a", RAW, TABLE + "=sales.a")).isNull();
        assertThat(alter("sales.a", DELETE, TABLE, null)).contains("not flotilla.sales_a");
        assertThat(create("sales.plain")).isNull();
        assertThat(alter("sales.old", SET, "retention.ms", "5")).isNull();
    }
}
