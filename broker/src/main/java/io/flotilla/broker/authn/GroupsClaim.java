package io.flotilla.broker.authn;

import com.github.benmanes.caffeine.cache.Interner;
import io.flotilla.broker.config.listeners.SaslProperties;
import io.flotilla.broker.security.Groups;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads a user's groups from a verified token. A user without one of their groups would escape its denials, so a claim that is only
 * partly readable refuses the login, and a missing one gives {@link Groups#UNKNOWN}. Thread-safe.
 */
final class GroupsClaim {
    static final int MAX_GROUPS = 500;
    static final int MAX_NAME_CHARS = 4_096;

    /** A user's connections share one copy, since 500 groups take about 75 KB. */
    private final Interner<Groups> shared = Interner.newWeakInterner();

    private final @Nullable String name;

    /** The keys that lead from the token's root to the claim; none if no claim is configured. */
    private final List<String> path;

    private final boolean required;
    private final MissingClaims missing;

    /**
     * @param name a top-level name, a JSON pointer (RFC 6901) through objects, or null to read no groups
     * @param required whether a token without the claim is refused, instead of reported
     */
    GroupsClaim(@Nullable String name, boolean required, MissingClaims missing) {
        this.required = required;
        this.missing = missing;
        this.name = name;
        this.path = name == null ? List.of() : pathOf(name);
    }

    private static List<String> pathOf(String name) {
        if (!name.startsWith("/")) {
            return List.of(name);
        }
        return Arrays.stream(name.substring(1).split("/", -1))
                .map(key -> key.replace("~1", "/").replace("~0", "~"))
                .toList();
    }

    /** Returns the login with its groups, or a failure. */
    SaslStep addTo(SaslStep.Success login, Map<String, Object> claims) {
        if (path.isEmpty()) {
            return withoutClaim(login, claims);
        }
        if (isLeftOut(claims)) {
            return refuse(
                    login,
                    "was left out by the issuer, as happens with too many groups; have it send only those that ACLs name");
        }
        Object value = claims;
        for (String key : path) {
            if (!(value instanceof Map<?, ?> object)) {
                return refuse(login, "is not inside a JSON object");
            }
            value = object.get(key);
            if (value == null) {
                return withoutClaim(login, claims);
            }
        }
        return withGroups(login, value instanceof List<?> list ? list : List.of(value));
    }

    private SaslStep withoutClaim(SaslStep.Success login, Map<String, Object> claims) {
        if (required) {
            return SaslStep.Failure.of(
                    login.user(),
                    "the token lacks the required groups claim; have the issuer send it, or correct "
                            + SaslProperties.GROUPS_CLAIM);
        }
        missing.report(login.user(), name, claims.keySet());
        return new SaslStep.Success(login.user(), login.token(), login.lifetimeMs(), Groups.UNKNOWN);
    }

    /** OpenID Connect lists the claims that are stored elsewhere in _claim_names. Entra ID may send hasgroups instead. */
    private boolean isLeftOut(Map<String, Object> claims) {
        String root = path.get(0);
        return (claims.get("_claim_names") instanceof Map<?, ?> elsewhere && elsewhere.containsKey(root))
                || (root.equals("groups")
                        && claims.get(root) == null
                        && String.valueOf(claims.get("hasgroups")).equals("true"));
    }

    private SaslStep withGroups(SaslStep.Success login, List<?> items) {
        if (items.size() > MAX_GROUPS) {
            return refuse(
                    login,
                    "has " + items.size() + " groups, more than " + MAX_GROUPS
                            + "; have the issuer send only those that ACLs name");
        }
        if (!items.stream().allMatch(String.class::isInstance)) {
            return refuse(login, "must be a text or a list of texts");
        }
        List<String> names = items.stream().map(String.class::cast).toList();
        if (names.stream().anyMatch(group -> group.length() > MAX_NAME_CHARS)) {
            return refuse(login, "has a name of more than " + MAX_NAME_CHARS + " characters");
        }
        return new SaslStep.Success(login.user(), login.token(), login.lifetimeMs(), shared.intern(Groups.of(names)));
    }

    private SaslStep refuse(SaslStep.Success login, String problem) {
        return SaslStep.Failure.of(login.user(), "the token's claim " + name + " " + problem);
    }
}
