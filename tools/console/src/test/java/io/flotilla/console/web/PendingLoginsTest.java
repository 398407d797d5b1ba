package io.flotilla.console.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.console.oidc.Issuer;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class PendingLoginsTest {
    private final AtomicLong nanos = new AtomicLong();
    private final PendingLogins logins = new PendingLogins(nanos::get);

    private void start(String state) {
        logins.add(new Issuer.Challenge(state, "nonce", "verifier", "uri"), "browser", "/");
    }

    @Test
    void aLoginEndsOnceAndOnlyInItsBrowser() {
        start("state");

        assertThat(logins.take("state", "")).isEmpty();
        assertThat(logins.take("state", "other")).isEmpty();
        assertThat(logins.take("state", "browser")).isPresent();
        assertThat(logins.take("state", "browser")).isEmpty();
    }

    @Test
    void loginsAreLimitedInNumberAndAge() {
        for (int i = 0; i <= PendingLogins.MAX; i++) {
            start("state" + i);
        }
        assertThat(logins.take("state0", "browser")).isEmpty();
        assertThat(logins.take("state1", "browser")).isPresent();

        nanos.set(PendingLogins.LIFETIME.toNanos());
        assertThat(logins.take("state2", "browser")).isEmpty();
    }
}
