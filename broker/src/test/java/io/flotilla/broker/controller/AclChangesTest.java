package io.flotilla.broker.controller;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.metadata.RecordType;
import io.flotilla.broker.security.acl.Acl;
import io.flotilla.broker.security.acl.Permissions;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ClusterAclRecord;
import io.flotilla.wire.message.CreateAclsRequest;
import io.flotilla.wire.message.CreateAclsResponse;
import io.flotilla.wire.message.DeleteAclsRequest;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AclChangesTest {
    private static final byte ANY = 1;
    private static final byte TOPIC = 2;
    private static final byte LITERAL = 3;
    private static final byte READ = 3;
    private static final byte DENY = 2;

    @ParameterizedTest
    @ValueSource(strings = {"app.example", "10.0.0.0/33", ""})
    void aHostThatCannotMatchIsRefusedButAStoredOneLoadsAndCanBeDeleted(String host) {
        Controllers controller = Controllers.withBrokers(1);
        var stored = new ClusterAclRecord(false, TOPIC, "old", LITERAL, "User:bob", host, READ, DENY, null);
        controller.run(machine -> new Outcome<>(List.of(RecordType.encode(stored)), 0));
        var create = new CreateAclsRequest(List.of(creation(host), creation("::1")));

        List<CreateAclsResponse.Result> results = controller
                .run(machine -> machine.acls(Permissions.ALL).create(create))
                .results();

        assertThat(results)
                .extracting(result -> ErrorCode.of(result.errorCode()))
                .containsExactly(ErrorCode.INVALID_REQUEST, ErrorCode.NONE);
        assertThat(results.get(0).errorMessage()).contains("'" + host + "'");
        assertThat(controller.image().acls().all()).extracting(Acl::host).containsExactly("::1", host);

        var delete = new DeleteAclsRequest(
                List.of(new DeleteAclsRequest.Filter(TOPIC, null, LITERAL, null, host, READ, DENY)));
        controller.run(machine -> machine.acls(Permissions.ALL).delete(delete));

        assertThat(controller.image().acls().all()).extracting(Acl::host).containsExactly("::1");
    }

    /** A scan allocates the text of each ACL's principal to compare it, and a copy of all ACLs allocates too. */
    @Test
    void deletingAUsersAclsCostsTheSameAmongManyOthers() {
        long amongFew = bytesToDelete(withAclsOfUsers(100), deletionOfUsers(50));
        long amongMany = bytesToDelete(withAclsOfUsers(10_000), deletionOfUsers(50));

        assertThat(amongMany).isLessThan(3 * amongFew);
    }

    @Test
    void aRequestDeletesUpToTheLimitHoweverManyFiltersItHas() {
        Controllers controller = withAclsOfUsers(AclChanges.MAX_CHANGES + 1);
        var everything =
                new DeleteAclsRequest(List.of(new DeleteAclsRequest.Filter(ANY, null, ANY, null, null, ANY, ANY)));

        assertThat(controller
                        .run(machine -> machine.acls(Permissions.ALL).delete(everything))
                        .filterResults())
                .singleElement()
                .satisfies(result -> assertThat(result.errorMessage()).contains("at most 10000 ACLs"));
        assertThat(controller.image().acls().all()).hasSize(AclChanges.MAX_CHANGES + 1);

        controller.run(machine -> machine.acls(Permissions.ALL).delete(deletionOfUsers(AclChanges.MAX_CHANGES)));

        assertThat(controller.image().acls().all()).hasSize(1);
    }

    private static Controllers withAclsOfUsers(int users) {
        Controllers controller = Controllers.withBrokers(1);
        var records = IntStream.range(0, users)
                .mapToObj(n -> new ClusterAclRecord(false, TOPIC, "t" + n, LITERAL, "User:" + n, "*", READ, DENY, null))
                .map(RecordType::encode)
                .toList();
        controller.run(machine -> new Outcome<>(records, 0));
        return controller;
    }

    private static DeleteAclsRequest deletionOfUsers(int users) {
        return new DeleteAclsRequest(IntStream.range(0, users)
                .mapToObj(n -> new DeleteAclsRequest.Filter(ANY, null, ANY, "User:" + n, null, ANY, ANY))
                .toList());
    }

    /** Returns the bytes that the controller allocates to decide, after a first run has loaded the classes. */
    private static long bytesToDelete(Controllers controller, DeleteAclsRequest request) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        return controller.run(machine -> {
            assertThat(machine.acls(Permissions.ALL).delete(request).records()).hasSameSizeAs(request.filters());
            long before = threads.getCurrentThreadAllocatedBytes();
            machine.acls(Permissions.ALL).delete(request);
            return Outcome.read(threads.getCurrentThreadAllocatedBytes() - before);
        });
    }

    private static CreateAclsRequest.Creation creation(String host) {
        return new CreateAclsRequest.Creation(TOPIC, "new", LITERAL, "User:bob", host, READ, DENY);
    }
}
