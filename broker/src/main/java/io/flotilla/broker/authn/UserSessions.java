package io.flotilla.broker.authn;

import io.flotilla.broker.metadata.security.ScramUsers;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The connections that logged in as one of the cluster's stored users, so that deleting a user can close them. Thread-safe. */
final class UserSessions {
    private static final Logger LOG = LoggerFactory.getLogger(UserSessions.class);

    private final Supplier<Optional<ScramUsers>> users;

    /** What closes each connection, by user. No set is empty. */
    private final Map<String, Set<Runnable>> open = new ConcurrentHashMap<>();

    UserSessions(Supplier<Optional<ScramUsers>> users) {
        this.users = users;
    }

    /** Runs {@code close} on any thread once the user is deleted, which may have happened since the login checked the password. */
    void add(String user, Runnable close) {
        open.compute(user, (same, known) -> {
            Set<Runnable> all = known == null ? ConcurrentHashMap.newKeySet() : known;
            all.add(close);
            return all;
        });
        closeIfDeleted(user);
    }

    void remove(String user, Runnable close) {
        open.computeIfPresent(user, (same, all) -> {
            all.remove(close);
            return all.isEmpty() ? null : all;
        });
    }

    void closeDeleted() {
        open.keySet().forEach(this::closeIfDeleted);
    }

    private void closeIfDeleted(String user) {
        // Metadata that is still loading, or that never had a user, shows no deletion.
        boolean deleted = users.get()
                .filter(known ->
                        known.isInitialized() && known.credentials(user).isEmpty())
                .isPresent();
        Set<Runnable> connections = deleted ? open.remove(user) : null;
        if (connections != null) {
            LOG.info("Closing {} connections of a deleted user", connections.size());
            connections.forEach(Runnable::run);
        }
    }
}
