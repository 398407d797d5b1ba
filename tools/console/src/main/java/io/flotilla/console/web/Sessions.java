package io.flotilla.console.web;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;

/** The sessions of users who have logged in, by the token in their cookie. Thread-safe. */
final class Sessions {
    static final int MAX_PER_USER = 16;
    private static final int MAX_SESSIONS = 256;

    private final long lifetimeNanos;
    private final LongSupplier nanoClock;

    /** The oldest first. */
    private final Map<String, Open> open = new LinkedHashMap<>();

    private record Open(Session session, long sinceNanos) {}

    Sessions(Duration lifetime, LongSupplier nanoClock) {
        this.lifetimeNanos = lifetime.toNanos();
        this.nanoClock = nanoClock;
    }

    /** Returns the new session's token. At a limit it ends the oldest session, so that one user cannot push out all others. */
    synchronized String add(Session session) {
        List<String> ofUser = open.entrySet().stream()
                .filter(entry -> entry.getValue().session().user().equals(session.user()))
                .map(Map.Entry::getKey)
                .toList();
        if (ofUser.size() >= MAX_PER_USER) {
            open.remove(ofUser.get(0));
        } else if (open.size() >= MAX_SESSIONS) {
            open.remove(open.keySet().iterator().next());
        }
        String token = Tokens.next();
        open.put(token, new Open(session, nanoClock.getAsLong()));
        return token;
    }

    synchronized Optional<Session> find(String token) {
        long now = nanoClock.getAsLong();
        open.values().removeIf(entry -> now - entry.sinceNanos() >= lifetimeNanos);
        return Optional.ofNullable(open.get(token)).map(Open::session);
    }

    synchronized Optional<Session> remove(String token) {
        return Optional.ofNullable(open.remove(token)).map(Open::session);
    }
}
