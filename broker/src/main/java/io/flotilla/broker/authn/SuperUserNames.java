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

/** Keeps one listener's issuer from naming a super user who logs in another way. Thread-safe. */
@NullMarked
final class SuperUserNames {
    private final BrokerConfig config;
    private final ListenerSettings listener;
    private final Supplier<Optional<ScramUsers>> users;

    /** Empty without ACLs, and if an empty prefix says that equal names are the same people. */
    private final Set<Principal> guarded;

    SuperUserNames(BrokerConfig config, ListenerSettings listener, Supplier<Optional<ScramUsers>> users) {
        this.config = config;
        this.listener = listener;
        this.users = users;
        boolean sharesNames = "".equals(listener.get(SaslProperties.OAUTHBEARER, SaslProperties.USER_PREFIX));
        this.guarded = sharesNames || !AuthorizerConfig.isOn(config) ? Set.of() : AuthorizerConfig.superUsers(config);
    }

    /** Returns a token's login, or why it must not have its name. */
    SaslStep check(SaslStep.Success login) {
        String name = login.user();
        if (!guarded.contains(Principal.user(name))) {
            return login;
        }
        if (Principal.user(name).equals(Principal.ANONYMOUS)
                || NameCollisions.mayBelongToAnother(config.listeners(), listener, name)) {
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

    private boolean isInitialUser(String name) {
        return Objects.requireNonNullElse(config.get(SaslProperties.INITIAL_USERS), Map.of())
                .containsKey(name);
    }

    private static SaslStep refuse(String name) {
        return SaslStep.Failure.of(
                name,
                "the token names a super user of another kind of login; give the issuer its own "
                        + SaslProperties.USER_PREFIX + ", or an empty one if equal names are the same people");
    }
}
