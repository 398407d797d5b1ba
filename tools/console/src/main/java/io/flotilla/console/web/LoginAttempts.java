package io.flotilla.console.web;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Function;
import java.util.function.LongSupplier;

/** Limits failed logins for each user name and each address. An attempt counts from its start, so parallel ones gain nothing. Thread-safe. */
final class LoginAttempts {
    static final int MAX_PER_USER = 5;
    static final int MAX_PER_ADDRESS = 20;
    static final Duration WINDOW = Duration.ofMinutes(1);
    private static final int MAX_IN_ALL = 1_000;

    private final LongSupplier nanoClock;

    /** Those of the last {@link #WINDOW} that have not succeeded. */
    private final Deque<Attempt> attempts = new ArrayDeque<>();

    record Attempt(String user, String address, long nanos) {}

    LoginAttempts(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    /** Counts an attempt, or throws a {@link Refusal} if there were too many. */
    synchronized Attempt begin(String user, String address) {
        long now = nanoClock.getAsLong();
        attempts.removeIf(attempt -> now - attempt.nanos() >= WINDOW.toNanos());
        if (attempts.size() >= MAX_IN_ALL
                || count(Attempt::user, user) >= MAX_PER_USER
                || count(Attempt::address, address) >= MAX_PER_ADDRESS) {
            throw new Refusal(429, "Too many failed logins. Wait a minute and try again.");
        }
        Attempt attempt = new Attempt(user, address, now);
        attempts.add(attempt);
        return attempt;
    }

    synchronized void succeeded(Attempt attempt) {
        attempts.remove(attempt);
    }

    private long count(Function<Attempt, String> field, String value) {
        return attempts.stream().map(field).filter(value::equals).count();
    }
}
