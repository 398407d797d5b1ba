package io.flotilla.broker.authn;

import io.flotilla.broker.config.AuthorizerConfig;
import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.listeners.ListenerSettings;
import io.flotilla.broker.config.listeners.NameCollisions;
import io.flotilla.broker.config.listeners.SaslProperties;
import io.flotilla.broker.metadata.security.ScramUsers;
import io.flotilla.broker.security.Principal;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** Keeps one listener's issuer from naming a user who has a password, or a super user who may log in another way. Thread-safe. */
@NullMarked
final class ReservedNames {
    private final BrokerConfig config;
    private final ListenerSettings listener;
    private final Supplier<Optional<ScramUsers>> users;

    /** False without ACLs, and if an empty prefix says that equal names are the same people. */
    private final boolean isOn;

    private final Set<Principal> superUsers;

    ReservedNames(BrokerConfig config, ListenerSettings listener, Supplier<Optional<ScramUsers>> users) {
        this.config = config;
        this.listener = listener;
        this.users = users;
        boolean sharesNames = "".equals(listener.get(SaslProperties.OAUTHBEARER, SaslProperties.USER_PREFIX));
        this.isOn = !sharesNames && AuthorizerConfig.isOn(config);
        this.superUsers = AuthorizerConfig.superUsers(config);
    }

    /** Returns a token's login, or why it must not have its name. */
    SaslStep check(SaslStep.Success login) {
        String name = login.user();
        if (!isOn) {
            return login;
        }
        if (isOtherSuperUser(name) || NameCollisions.isInPasswordTable(config.listeners(), name)) {
            return refuse(name);
        }
        if (!NameCollisions.takesPasswords(config.listeners())) {
            return login;
        }
        Optional<ScramUsers> stored = users.get();
        if (stored.isEmpty()) {
            return new SaslStep.Unavailable("this broker has not loaded the users yet");
        }
        boolean hasPassword =
                stored.get().isInitialized() ? !stored.get().credentials(name).isEmpty() : isInitialUser(name);
        return hasPassword ? refuse(name) : login;
    }

    /** Where a login's names are unknown, any name may be its. Refusing them all would refuse every token. */
    private boolean isOtherSuperUser(String name) {
        Principal user = Principal.user(name);
        return superUsers.contains(user)
                && (user.equals(Principal.ANONYMOUS)
                        || NameCollisions.mayBelongToAnother(config.listeners(), listener, name));
    }

    private boolean isInitialUser(String name) {
        return Objects.requireNonNullElse(config.get(SaslProperties.INITIAL_USERS), Map.of())
                .containsKey(name);
    }

    private static SaslStep refuse(String name) {
        return SaslStep.Failure.of(
                name,
                "the token would get the rights of a user of another kind of login; give the issuer its own "
                        + SaslProperties.USER_PREFIX + ", or an empty one if equal names are the same people");
    }
}
