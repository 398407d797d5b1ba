package io.flotilla.broker.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.coordinator.TestLoop;
import io.flotilla.broker.quota.MutationQuota;
import io.flotilla.broker.quota.QuotaEntity;
import io.flotilla.broker.quota.QuotaKey;
import io.flotilla.broker.quota.QuotaTable;
import io.flotilla.broker.quota.TestQuotas;
import io.flotilla.broker.security.Principal;
import io.flotilla.broker.security.acl.Permissions;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.AlterClientQuotasRequest;
import io.flotilla.wire.message.AlterClientQuotasRequest.Entity;
import io.flotilla.wire.message.AlterClientQuotasRequest.Entry;
import io.flotilla.wire.message.AlterClientQuotasRequest.Op;
import io.flotilla.wire.message.AlterClientQuotasResponse;
import io.flotilla.wire.message.CreatePartitionsRequest;
import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.CreateTopicsResponse;
import io.flotilla.wire.message.DeleteTopicsRequest;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How the controller changes quotas, and how it charges mutations. */
class QuotaChangesTest {
    private static final List<Entity> DEFAULT_USER = List.of(new Entity("user", null));
    private static final Op SET = new Op("producer_byte_rate", 1000, false);

    private final Controllers controller = Controllers.withBrokers(1);
    private final TestLoop loop = new TestLoop();
    private final TestQuotas test = new TestQuotas(loop);

    private List<AlterClientQuotasResponse.Entry> alter(boolean validateOnly, Entry... entries) {
        var request = new AlterClientQuotasRequest(List.of(entries), validateOnly);
        return controller
                .run(machine -> machine.alterClientQuotas(request, Permissions.ALL))
                .entries();
    }

    private ErrorCode alter(List<Entity> entity, Op... ops) {
        return ErrorCode.of(alter(false, new Entry(entity, List.of(ops))).get(0).errorCode());
    }

    @Test
    void aDefaultIsSetAndRemoved() {
        assertThat(alter(DEFAULT_USER, SET)).isEqualTo(ErrorCode.NONE);
        assertThat(controller.image().quotas().of(new QuotaEntity(QuotaEntity.DEFAULT, null, null)))
                .isEqualTo(Map.of(QuotaKey.PRODUCE, 1000.0));
        assertThat(alter(DEFAULT_USER, new Op(SET.key(), 0, true))).isEqualTo(ErrorCode.NONE);
        assertThat(controller.image().quotas()).isEqualTo(QuotaTable.EMPTY);
    }

    @Test
    void validationAndPartlyInvalidEntriesChangeNothing() {
        assertThat(alter(true, new Entry(DEFAULT_USER, List.of(SET))).get(0).errorCode())
                .isZero();
        assertThat(alter(DEFAULT_USER, SET, new Op("consumer_byte_rate", -1, false)))
                .isEqualTo(ErrorCode.INVALID_REQUEST);
        assertThat(alter(DEFAULT_USER, SET, SET)).isEqualTo(ErrorCode.INVALID_REQUEST);
        assertThat(alter(List.of(), SET)).isEqualTo(ErrorCode.INVALID_REQUEST);
        assertThat(alter(List.of(new Entity("user", "a"), new Entity("ip", null)), SET))
                .isEqualTo(ErrorCode.INVALID_REQUEST);
        assertThat(controller.image().quotas()).isEqualTo(QuotaTable.EMPTY);
    }

    @ParameterizedTest
    @CsvSource({
        "user, '', producer_byte_rate, 1, cannot be empty",
        "group, a, producer_byte_rate, 1, Unknown entity type",
        "user, a, byte_rate, 1, can have",
        "user, a, connection_creation_rate, 1, can have",
        "user, a, producer_byte_rate, 0, greater than 0",
        "user, a, request_percentage, NaN, greater than 0",
        "user, a, request_percentage, Infinity, at most",
        "user, a, producer_byte_rate, 1.5, whole number",
        "ip, localhost, connection_creation_rate, 1, not a valid IP",
        "ip, 1:2, connection_creation_rate, 1, not a valid IP",
        "ip, 127.0.0.1, producer_byte_rate, 1, can have"
    })
    void badInputIsExplained(String type, String name, String key, double value, String explanation) {
        var result = alter(false, new Entry(List.of(new Entity(type, name)), List.of(new Op(key, value, false))));
        assertThat(result.get(0).errorCode()).isEqualTo(ErrorCode.INVALID_REQUEST.code());
        assertThat(result.get(0).errorMessage()).contains(explanation);
    }

    private MutationQuota mutations(boolean strict) {
        test.set(new QuotaEntity("alice", null, null), QuotaKey.MUTATION, 1);
        return test.quotas.mutations(Principal.user("alice"), "app", strict);
    }

    private CreateTopicsResponse create(MutationQuota quota, boolean validateOnly, String... names) {
        var request = CreateTopicsRequest.builder()
                .validateOnly(validateOnly)
                .topics(Arrays.stream(names)
                        .map(name -> CreateTopicsRequest.Topic.builder()
                                .name(name)
                                .numPartitions(20)
                                .replicationFactor((short) 1)
                                .build())
                        .toList())
                .build();
        return controller.run(machine -> machine.createTopics(request, Permissions.ALL, quota));
    }

    @Test
    void mutationsAreRefusedWhileTheClientIsInDebt() {
        short exceeded = ErrorCode.THROTTLING_QUOTA_EXCEEDED.code();
        assertThat(create(mutations(true), true, "a", "b").throttleTimeMs()).isZero();
        CreateTopicsResponse created = create(mutations(true), false, "a", "b");
        assertThat(created.topics())
                .extracting(CreateTopicsResponse.Topic::errorCode)
                .containsExactly((short) 0, exceeded);
        // 20 partitions, of which the burst paid for 11.
        assertThat(created.throttleTimeMs()).isEqualTo(9_000);
        assertThat(controller.image().topic("b")).isNull();

        var grow = CreatePartitionsRequest.builder()
                .topics(List.of(new CreatePartitionsRequest.Topic("a", 21, null)))
                .build();
        var grown = controller.run(machine -> machine.createPartitions(grow, mutations(true)));
        assertThat(grown.results().get(0).errorCode()).isEqualTo(exceeded);
        var delete = DeleteTopicsRequest.builder().topicNames(List.of("a")).build();
        var deleted = controller.run(machine -> machine.deleteTopics(delete, Permissions.ALL, mutations(true)));
        assertThat(deleted.responses().get(0).errorCode()).isEqualTo(exceeded);

        loop.advance(9_000);
        controller.run(machine -> machine.deleteTopics(delete, Permissions.ALL, mutations(true)));
        assertThat(controller.image().topic("a")).isNull();
    }

    @Test
    void oldClientsOnlyGetTheThrottleTime() {
        CreateTopicsResponse created = create(mutations(false), false, "a", "b");
        assertThat(created.topics()).allMatch(topic -> topic.errorCode() == 0);
        assertThat(created.throttleTimeMs()).isEqualTo(29_000);
    }
}
