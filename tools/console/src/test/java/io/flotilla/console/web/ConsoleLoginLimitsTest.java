package io.flotilla.console.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.client.connection.ClientSecurity;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ConsoleLoginLimitsTest {
    private final AtomicLong nanos = new AtomicLong();
    private final Sessions sessions = new Sessions(Duration.ofHours(1), nanos::get);
    private final LoginAttempts attempts = new LoginAttempts(nanos::get);

    private String logIn(String user) {
        Clients unused = new Clients((login, address) -> {
            throw new AssertionError("connected");
        });
        return sessions.add(new Session(unused, new ClientSecurity.Login("PLAIN", user, "secret")));
    }

    @Test
    void aSessionExpiresEvenWhileItIsUsed() {
        String token = logIn("alice");

        nanos.set(Duration.ofMinutes(59).toNanos());
        assertThat(sessions.find(token)).isPresent();
        nanos.set(Duration.ofMinutes(60).toNanos());
        assertThat(sessions.find(token)).isEmpty();
    }

    @Test
    void aUserWithTooManySessionsLosesOnlyTheirOwn() {
        String bob = logIn("bob");
        List<String> alice = Stream.generate(() -> logIn("alice")).limit(1_000).toList();

        assertThat(sessions.find(bob)).isPresent();
        assertThat(alice).filteredOn(token -> sessions.find(token).isPresent()).hasSize(Sessions.MAX_PER_USER);
    }

    @Test
    void failuresBlockAUserFromEveryAddressForAWhile() {
        IntStream.range(0, LoginAttempts.MAX_PER_USER).forEach(i -> attempts.begin("alice", "address " + i));

        assertThatThrownBy(() -> attempts.begin("alice", "another")).hasMessageContaining("Too many");
        nanos.set(LoginAttempts.WINDOW.toNanos());
        assertThat(attempts.begin("alice", "another")).isNotNull();
    }

    @Test
    void failuresBlockAnAddressForEveryUserButSuccessesDoNot() {
        IntStream.range(0, 100).forEach(i -> attempts.succeeded(attempts.begin("alice", "here")));
        IntStream.range(0, LoginAttempts.MAX_PER_ADDRESS).forEach(i -> attempts.begin("user " + i, "here"));

        assertThatThrownBy(() -> attempts.begin("alice", "here")).hasMessageContaining("Too many");
        assertThat(attempts.begin("alice", "elsewhere")).isNotNull();
    }
}
