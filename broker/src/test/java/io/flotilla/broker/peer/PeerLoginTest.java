package io.flotilla.broker.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.config.read.Secret;
import io.flotilla.broker.env.Connection;
import io.flotilla.broker.env.SystemRandom;
import io.flotilla.broker.request.TestConnection;
import io.flotilla.wire.message.PeerHelloRequest;
import io.flotilla.wire.message.PeerHelloResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The shared secret. Certificates need real TLS, and are tested with real brokers. */
class PeerLoginTest extends PeerLinksFixture {
    private final List<String> refusals = new ArrayList<>();

    /** Takes secrets joined by +; "none" has none, and a leading ? makes authentication optional. */
    private PeerSecurity security(String secrets) {
        if (secrets.equals("none")) {
            return PeerSecurity.NONE;
        }
        List<Secret> all = Stream.of(secrets.replace("?", "").split("\\+", -1))
                .filter(secret -> !secret.equals("alone"))
                .map(Secret::new)
                .toList();
        return new PeerSecurity(
                !secrets.startsWith("?"), all, List.of(), nodeId -> null, (address, why) -> refusals.add(why));
    }

    private Broker secured(int nodeId, String secrets, int other) {
        Broker broker = new Broker(nodeId, nodeId);
        broker.links.secure(security(secrets));
        return broker.listening().knowing(other);
    }

    @ParameterizedTest
    @CsvSource({
        "a, a, true",
        "a, b, false",
        "a, none, false",
        "?a, none, true",
        "?a, a, true",
        "?a, ?b, false",
        "a+b, a, true",
        "a+b, b+a, true",
        "alone, none, false",
        "alone, a, false"
    })
    void brokersLinkOnlyIfEachAcceptsTheOthersProof(String first, String second, boolean linked) {
        Broker one = secured(1, first, 2);
        Broker two = secured(2, second, 1);
        loop.advance(5_000);

        assertThat(one.links.isConnected(2)).isEqualTo(linked);
        assertThat(two.links.isConnected(1)).isEqualTo(linked);
        assertThat(one.links.callers().contains(2)).isEqualTo(linked);
        assertThat(refusals.isEmpty()).isEqualTo(linked);
    }

    private PeerLogin login() {
        Connection connection = new TestConnection(loop, new Broker(9, 9).new Echo());
        return new PeerLogin(security("secret"), connection, new SystemRandom());
    }

    private static PeerHelloRequest hello(PeerLogin caller, int calledId) {
        return caller.addTo(PeerHelloRequest.builder())
                .nodeId(1)
                .calledId(calledId)
                .build();
    }

    private static PeerHelloResponse answer(PeerLogin called, PeerHelloRequest hello) {
        PeerHelloResponse.Builder response = PeerHelloResponse.builder();
        called.onHello(hello, response);
        return response.build();
    }

    @Test
    void aRecordedLoginDoesNotWorkAgainAndEarnsNoProof() {
        PeerLogin caller = login();
        PeerLogin called = login();
        PeerHelloRequest first = hello(caller, 2);
        caller.onResponse(answer(called, first), 1, 2);
        PeerHelloRequest second = hello(caller, 2);
        assertThat(caller.onResponse(answer(called, second), 1, 2)).isEqualTo(PeerLogin.State.TRUSTED);

        PeerLogin again = login();
        assertThat(answer(again, first).proof()).isEmpty();
        assertThat(answer(again, second).proof()).isEmpty();
        assertThat(again.state()).isEqualTo(PeerLogin.State.FAILED);
    }

    @Test
    void aCallerDoesNotAcceptItsOwnProofBack() {
        PeerLogin caller = login();
        caller.onResponse(answer(login(), hello(caller, 2)), 1, 2);
        PeerHelloResponse echo =
                PeerHelloResponse.builder().proof(hello(caller, 2).proof()).build();

        assertThat(caller.onResponse(echo, 1, 2)).isEqualTo(PeerLogin.State.FAILED);
    }

    @Test
    void aProofForOneBrokerDoesNotWorkOnAnother() {
        PeerLogin caller = login();
        PeerLogin third = login();
        caller.onResponse(answer(third, hello(caller, 3)), 1, 2);
        answer(third, hello(caller, 3));

        assertThat(third.state()).isEqualTo(PeerLogin.State.FAILED);
    }
}
