package io.flotilla.broker.config;

import io.flotilla.broker.config.listeners.ListenerConfig;
import io.flotilla.broker.config.listeners.SaslProperties;
import io.flotilla.broker.config.properties.AuthorizerProperties;
import io.flotilla.broker.security.Principal;
import java.nio.file.Path;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** What a broker's {@link AuthorizerProperties} amount to. */
@NullMarked
public final class AuthorizerConfig {
    private AuthorizerConfig() {}

    /** Whether the broker enforces ACLs. */
    public static boolean isOn(BrokerConfig config) {
        return config.get(AuthorizerProperties.AUTHORIZER) != null;
    }

    /** Returns the configured super users. */
    public static Set<Principal> superUsers(BrokerConfig config) {
        String text = config.get(AuthorizerProperties.SUPER_USERS);
        return text == null ? Set.of() : AuthorizerProperties.principals(text);
    }

    /** Whether a listener of this broker reads groups from tokens. */
    public static boolean readsGroups(BrokerConfig config) {
        return config.listeners().all().stream()
                .filter(listener ->
                        listener.servesClients() && listener.protocol().usesSasl())
                .map(ListenerConfig::settings)
                .anyMatch(settings -> settings.get(SaslProperties.MECHANISMS).contains(SaslProperties.OAUTHBEARER)
                        && settings.get(SaslProperties.OAUTHBEARER, SaslProperties.GROUPS_CLAIM) != null);
    }

    /** Returns why ACLs for groups have no effect on this broker's clients, or null if they have. */
    public static @Nullable String groupsProblem(BrokerConfig config) {
        return readsGroups(config)
                ? null
                : "no listener with OAUTHBEARER has " + SaslProperties.GROUPS_CLAIM
                        + ", and a group's denial applies to every token until one has";
    }

    /** Returns the file of the audit log, or null if the broker keeps none. */
    public static @Nullable Path auditFile(BrokerConfig config) {
        String file = config.get(AuthorizerProperties.AUDIT_FILE);
        if (file != null) {
            return Path.of(file);
        }
        return isOn(config) ? config.logDirs().get(0).resolve("audit.jsonl") : null;
    }
}
