package io.flotilla.broker.authn;

import io.flotilla.broker.metadata.security.ScramUsers;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connections that logged in as one of the cluster's stored users. Closes them when the user is deleted, or its login epoch rises.
 * Thread-safe.
 */
final class UserSessions {
    private static final Logger LOG = LoggerFactory.getLogger(UserSessions.class);

    private final Supplier<Optional<ScramUsers>> users;

    /** By user, what closes each connection, with the epoch of its login. No inner map is empty. */
    private final Map<String, Map<Runnable, Integer>> open = new ConcurrentHashMap<>();

    UserSessions(Supplier<Optional<ScramUsers>> users) {
        this.users = users;
    }

    /** Returns the users as this broker knows them now; none while it loads them. */
    ScramUsers users() {
        return users.get().orElse(ScramUsers.NONE);
    }

    /**
     * Runs {@code close} on any thread once the login has ended, which may have happened since it checked the password.
     *
     * @param epoch the user's login epoch from before that check
     */
    void add(String user, int epoch, Runnable close) {
        open.compute(user, (same, known) -> {
            Map<Runnable, Integer> all = known == null ? new ConcurrentHashMap<>() : known;
            all.put(close, epoch);
            return all;
        });
        closeBelow(lowestEpoch(user), user, Map.of(close, epoch));
    }

    void remove(String user, Runnable close) {
        open.computeIfPresent(user, (same, all) -> {
            all.remove(close);
            return all.isEmpty() ? null : all;
        });
    }

    void closeEnded() {
        open.forEach((user, connections) -> closeBelow(lowestEpoch(user), user, connections));
    }

    private long lowestEpoch(String user) {
        ScramUsers known = users();
        // Metadata that is still loading, or that never had a user, shows no deletion.
        return known.isInitialized() && known.credentials(user).isEmpty() ? Long.MAX_VALUE : known.loginEpoch(user);
    }

    private void closeBelow(long lowestEpoch, String user, Map<Runnable, Integer> connections) {
        int closed = 0;
        for (Map.Entry<Runnable, Integer> connection : connections.entrySet()) {
            if (connection.getValue() < lowestEpoch) {
                remove(user, connection.getKey());
                connection.getKey().run();
                closed++;
            }
        }
        if (closed > 0) {
            LOG.info("Closing {} connections of a deleted user or a replaced password", closed);
        }
    }
}
