package io.flotilla.broker.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.coordinator.TestLoop;
import io.flotilla.broker.dispatch.Dispatcher;
import io.flotilla.broker.dispatch.DispatcherFixture;
import io.flotilla.broker.dispatch.RequestLimits;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.memory.MemoryPlan;
import io.flotilla.broker.metrics.Metrics;
import io.flotilla.broker.security.Principal;
import io.flotilla.broker.security.acl.Acls;
import io.flotilla.broker.security.acl.Authorizer;
import io.flotilla.broker.security.audit.AuditLog;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.frame.FrameEncoder;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.DeleteTopicsRequest;
import io.flotilla.wire.message.DeleteTopicsResponse;
import io.flotilla.wire.message.ForwardRequest;
import io.flotilla.wire.message.ForwardResponse;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Principals, and handlers that declare nothing. */
class GatekeeperTest {
    private static final Principal ALICE = Principal.user("alice");
    private static final Principal ADMIN = Principal.user("admin");

    private final TestLoop loop = new TestLoop();
    private final TestHandler<DeleteTopicsRequest, DeleteTopicsResponse> undeclared = new TestHandler<>(
            ApiKey.DELETE_TOPICS,
            error -> new DeleteTopicsResponse(
                    0,
                    List.of(DeleteTopicsResponse.Topic.builder()
                            .name("t")
                            .errorCode(error.code())
                            .build())));
    private Acls acls = Acls.NONE;
    private final HandlerTable table = new HandlerTable(
            List.of(undeclared),
            new Gatekeeper(new Authorizer(Set.of(ADMIN), true, () -> acls), AuditLog.OFF),
            BrokerIdentity.UNKNOWN,
            Optional::empty,
            loop,
            new Metrics());

    @Test
    void aHandlerThatDeclaresNothingIsListedAndServesOnlySuperUsers() {
        assertThat(table.undeclared()).containsExactly(ApiKey.DELETE_TOPICS);

        assertThat(errorOf(forward(ALICE.toString()).join())).isEqualTo(ErrorCode.CLUSTER_AUTHORIZATION_FAILED);
        assertThat(undeclared.asked).isEmpty();

        assertThat(forward(ADMIN.toString())).isNotDone();
        assertThat(undeclared.asked(0).context().principal()).isEqualTo(ADMIN);
    }

    @Test
    void aRequestThatAnOldBrokerForwardsIsAnonymousAndNotThePeers() {
        assertThat(errorOf(forward(null).join())).isEqualTo(ErrorCode.CLUSTER_AUTHORIZATION_FAILED);
    }

    @Test
    void aLeaderWithoutAclsHasTheForwarderRetry() {
        acls = null;
        assertThat(forward(ALICE.toString())
                        .handle((response, thrown) -> ((ApiException) Futures.cause(thrown)).error())
                        .join())
                .isEqualTo(ErrorCode.NOT_CONTROLLER);
    }

    @Test
    void aClientCannotForwardUnderAnotherName() {
        Dispatcher dispatcher = DispatcherFixture.newDispatcher(
                table, RequestLimits.of(MemoryPlan.fixed(() -> 0)), null, loop, loop, new Metrics());
        TestConnection client = new TestConnection(loop, dispatcher.client("PLAINTEXT"));
        client.request(envelope(ADMIN.toString()), 0, 1);
        assertThat(client.isClosed()).isTrue();
        assertThat(undeclared.asked).isEmpty();
    }

    @Test
    void aclsNameIpv6AddressesWithoutBrackets() {
        assertThat(new RequestContext(loop, (short) 0, "c", "[0:0:0:0:0:0:0:1]", 1, 0, false).host())
                .isEqualTo("0:0:0:0:0:0:0:1");
    }

    private CompletableFuture<ApiMessage> forward(String principal) {
        RequestContext peer =
                new RequestContext(loop, (short) 0, "broker", "10.0.0.2", 1, 0, false).from(Principal.BROKER);
        return table.route(ApiKey.FORWARD.number()).orElseThrow().handle(peer, envelope(principal));
    }

    private static ForwardRequest envelope(String principal) {
        ByteBuf body = FrameEncoder.body(
                new UnpooledByteBufAllocator(false, true),
                DeleteTopicsRequest.builder().build(),
                (short) 6);
        return ForwardRequest.builder()
                .clientAddress("10.0.0.7")
                .requestApiKey(ApiKey.DELETE_TOPICS.number())
                .requestVersion((short) 6)
                .body(body)
                .principal(principal)
                .build();
    }

    private static ErrorCode errorOf(ApiMessage forwarded) {
        return ErrorCode.of(DeleteTopicsResponse.read(((ForwardResponse) forwarded).body(), (short) 6)
                .responses()
                .get(0)
                .errorCode());
    }
}
