package io.flotilla.broker.config;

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

    /** Returns the file of the audit log, or null if the broker keeps none. */
    public static @Nullable Path auditFile(BrokerConfig config) {
        String file = config.get(AuthorizerProperties.AUDIT_FILE);
        if (file != null) {
            return Path.of(file);
        }
        return isOn(config) ? config.logDirs().get(0).resolve("audit.jsonl") : null;
    }
}
