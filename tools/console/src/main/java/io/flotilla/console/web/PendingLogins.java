package io.flotilla.console.web;

import io.flotilla.console.oidc.Issuer;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;

/** The logins whose browsers are at the issuer. Each can end once, and only in the browser that started it. Thread-safe. */
final class PendingLogins {
    static final int MAX = 1_000;
    static final Duration LIFETIME = Duration.ofMinutes(10);

    private final LongSupplier nanoClock;

    /** By state; the oldest first. */
    private final Map<String, Pending> pending = new LinkedHashMap<>();

    /** The browser is named by the token in its cookie; {@code next} is the page to show after the login. */
    record Pending(Issuer.Challenge challenge, String browser, String next, long sinceNanos) {}

    PendingLogins(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    /** At the limit, it forgets the oldest. */
    synchronized void add(Issuer.Challenge challenge, String browser, String next) {
        pending.put(challenge.state(), new Pending(challenge, browser, next, nanoClock.getAsLong()));
        if (pending.size() > MAX) {
            pending.remove(pending.keySet().iterator().next());
        }
    }

    synchronized Optional<Pending> take(String state, String browser) {
        long now = nanoClock.getAsLong();
        pending.values().removeIf(login -> now - login.sinceNanos() >= LIFETIME.toNanos());
        Pending login = pending.get(state);
        if (login == null || !Tokens.equal(login.browser(), browser)) {
            return Optional.empty();
        }
        pending.remove(state);
        return Optional.of(login);
    }
}
