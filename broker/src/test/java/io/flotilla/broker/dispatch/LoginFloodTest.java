package io.flotilla.broker.dispatch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.authn.Authenticator;
import io.flotilla.broker.authn.Authenticators;
import io.flotilla.broker.authn.LoginEvents;
import io.flotilla.broker.authn.SaslSession;
import io.flotilla.broker.authn.SaslStep;
import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.controller.ScramChangesTest;
import io.flotilla.broker.coordinator.OneLoop;
import io.flotilla.broker.env.Processors;
import io.flotilla.broker.env.SystemRandom;
import io.flotilla.broker.metadata.security.ScramUsers;
import io.flotilla.broker.request.TestConnection;
import io.flotilla.broker.security.acl.Acls;
import io.flotilla.wire.message.SaslAuthenticateRequest;
import io.flotilla.wire.message.SaslHandshakeRequest;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Anyone can make a broker derive keys. That must cost the clients who have logged in nothing. */
class LoginFloodTest extends DispatcherFixture {
    private static final ScramUsers ALICE = ScramChangesTest.usersWith("alice", "pencil");

    /** The tasks that hold a blocking thread; they run only when the test says so. */
    private final Queue<Runnable> blocking = new ArrayDeque<>();

    private final Authenticator authenticator = new Authenticators(
                    BrokerConfig.of(Map.of("node.id", "1")),
                    () -> Optional.of(ALICE),
                    () -> Acls.NONE,
                    new LoginEvents(() -> event -> {}, metrics, loop),
                    new OneLoop(loop, blocking::add, Processors.FREE),
                    loop,
                    new SystemRandom())
            .open(BrokerConfig.of(Map.of(
                            "node.id", "1",
                            "listeners", "SASL_PLAINTEXT://127.0.0.1:9092",
                            "sasl.enabled.mechanisms", "PLAIN"))
                    .listeners()
                    .interBroker()
                    .settings());

    @Test
    void aFloodTakesOneThreadAndABoundedQueueAndNoRequestMemory() {
        TestConnection bystander = startLogin("pencil");
        blocking.remove().run();
        loop.run();

        List<TestConnection> flood =
                IntStream.range(0, 600).mapToObj(i -> startLogin("guess")).toList();
        loop.advance(1_000);
        assertThat(blocking).hasSize(1);
        assertThat(flood).filteredOn(TestConnection::isClosed).hasSize(600 - 512);
        assertThat(dispatcher.budget().used()).isZero();

        bystander.request(produce(5_000), VERSION, 3);
        assertThat(produces.asked).hasSize(1);
    }

    @Test
    void aLoginFromAnotherAddressPassesAFlood() {
        List<CompletableFuture<SaslStep>> flood = IntStream.range(0, 600)
                .mapToObj(i -> login("127.0.0.2", "guess"))
                .toList();
        CompletableFuture<SaslStep> bystander = login("127.0.0.3", "pencil");
        assertThat(flood).filteredOn(CompletableFuture::isDone).hasSize(600 - 511);
        assertThat(login("127.0.0.2", "guess").getNow(null)).isInstanceOf(SaslStep.Unavailable.class);

        for (int turn = 0; turn < 3; turn++) {
            blocking.remove().run();
        }
        assertThat(bystander.getNow(null)).isInstanceOf(SaslStep.Success.class);
    }

    private CompletableFuture<SaslStep> login(String address, String password) {
        SaslSession session = authenticator.newSession(address, () -> {});
        session.begin("PLAIN");
        return session.evaluate(("\0alice\0" + password).getBytes(UTF_8), Runnable::run);
    }

    private TestConnection startLogin(String password) {
        TestConnection connection = new TestConnection(
                loop, dispatcher.client(authenticator, new AddressTickets(1, null, new SystemRandom())));
        connections.add(connection);
        connection.request(new SaslHandshakeRequest("PLAIN"), 1, 1);
        connection.request(new SaslAuthenticateRequest(("\0alice\0" + password).getBytes(UTF_8)), 2, 2);
        return connection;
    }
}
