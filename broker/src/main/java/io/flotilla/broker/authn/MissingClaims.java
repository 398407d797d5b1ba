package io.flotilla.broker.authn;

import io.flotilla.broker.config.listeners.SaslProperties;
import io.flotilla.broker.security.acl.Acls;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns once of each user whose token lacks the groups claim while an ACL denies a group. The user gets that denial without being
 * a known member, which the audit log alone would not explain. Thread-safe.
 */
final class MissingClaims {
    private static final Logger LOG = LoggerFactory.getLogger(MissingClaims.class);
    private static final int MAX_USERS = 1_000;

    private final Supplier<Acls> acls;
    private final Set<String> warned = ConcurrentHashMap.newKeySet();

    MissingClaims(Supplier<Acls> acls) {
        this.acls = acls;
    }

    /** Takes the configured claim, if any, and the claims that the user's token has instead. */
    void report(String user, @Nullable String claim, Set<String> present) {
        String name = TokenValidator.quote(user);
        if (acls.get().deniesGroups() && warned.size() < MAX_USERS && warned.add(name)) {
            LOG.warn(
                    "Every group's denial applies to user {}: {} is {}, and the token has only the claims {}. Check the name, or have the issuer send the claim, if only as an empty list",
                    name,
                    SaslProperties.GROUPS_CLAIM,
                    claim == null ? "unset" : claim,
                    TokenValidator.quote(String.join(",", new TreeSet<>(present))));
        }
    }
}
