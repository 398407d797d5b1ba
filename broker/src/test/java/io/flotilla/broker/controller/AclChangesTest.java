package io.flotilla.broker.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.metadata.Feature;
import io.flotilla.broker.metadata.FeatureLevels;
import io.flotilla.broker.metadata.RecordType;
import io.flotilla.broker.security.acl.Acl;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ClusterAclRecord;
import io.flotilla.wire.message.CreateAclsRequest;
import io.flotilla.wire.message.CreateAclsResponse;
import io.flotilla.wire.message.DeleteAclsRequest;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AclChangesTest {
    private static final byte TOPIC = 2;
    private static final byte LITERAL = 3;
    private static final byte READ = 3;
    private static final byte DENY = 2;

    @ParameterizedTest
    @ValueSource(strings = {"app.example", "10.0.0.0/33", ""})
    void aHostThatCannotMatchIsRefusedButAStoredOneLoadsAndCanBeDeleted(String host) {
        Controllers controller = Controllers.withBrokers(1);
        var levels = FeatureLevels.INITIAL.with(Map.of(Feature.FORMAT, 4)).toRecord();
        var stored = new ClusterAclRecord(false, TOPIC, "old", LITERAL, "User:bob", host, READ, DENY, null);
        controller.run(machine -> new Outcome<>(List.of(RecordType.encode(levels), RecordType.encode(stored)), 0));
        var create = new CreateAclsRequest(List.of(creation(host), creation("::1")));

        List<CreateAclsResponse.Result> results =
                controller.run(machine -> machine.acls().create(create)).results();

        assertThat(results)
                .extracting(result -> ErrorCode.of(result.errorCode()))
                .containsExactly(ErrorCode.INVALID_REQUEST, ErrorCode.NONE);
        assertThat(results.get(0).errorMessage()).contains("'" + host + "'");
        assertThat(controller.image().acls().all()).extracting(Acl::host).containsExactly("::1", host);

        var delete = new DeleteAclsRequest(
                List.of(new DeleteAclsRequest.Filter(TOPIC, null, LITERAL, null, host, READ, DENY)));
        controller.run(machine -> machine.acls().delete(delete));

        assertThat(controller.image().acls().all()).extracting(Acl::host).containsExactly("::1");
    }

    private static CreateAclsRequest.Creation creation(String host) {
        return new CreateAclsRequest.Creation(TOPIC, "new", LITERAL, "User:bob", host, READ, DENY);
    }
}
