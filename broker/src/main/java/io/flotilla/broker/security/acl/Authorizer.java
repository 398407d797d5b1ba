package io.flotilla.broker.security.acl;

import io.flotilla.broker.security.Principal;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Decides as Kafka's StandardAuthorizer does: super users may do everything, and a denial beats an allowance. Thread-safe. */
public final class Authorizer {
    private final Set<Principal> superUsers;
    private final boolean allowsUnprotected;
    private final Supplier<@Nullable Acls> acls;

    /**
     * Creates an authorizer.
     *
     * @param allowsUnprotected whether everyone may use a resource that no ACL covers
     * @param acls the current ACLs, or null until they are loaded; called on any thread
     */
    public Authorizer(Set<Principal> superUsers, boolean allowsUnprotected, Supplier<@Nullable Acls> acls) {
        this.superUsers = Set.copyOf(superUsers);
        this.allowsUnprotected = allowsUnprotected;
        this.acls = acls;
    }

    /** Whether the principal may do everything, even before the ACLs are loaded. */
    public boolean isSuperUser(Principal principal) {
        return principal.equals(Principal.BROKER) || superUsers.contains(principal);
    }

    /** Whether the ACLs are loaded. Until then, all but super users are denied everything. */
    public boolean isLoaded() {
        return acls.get() != null;
    }

    /** Whether the principal, connected from this IP address, may perform the operation on the resource. */
    public boolean allows(Principal principal, String address, Operation operation, ResourceType type, String name) {
        if (isSuperUser(principal)) {
            return true;
        }
        Acls current = acls.get();
        return current != null
                && switch (current.decide(principal, new ClientHost(address), operation, type, name)) {
                    case ALLOWED -> true;
                    case UNPROTECTED -> allowsUnprotected;
                    case NO_MATCH, DENIED -> false;
                };
    }

    /** Whether the principal may perform the operation on at least one resource of the type. */
    public boolean allowsAny(Principal principal, String address, Operation operation, ResourceType type) {
        // Only wildcards cover the empty name, so it stands for a resource that has no ACLs of its own.
        if (allows(principal, address, operation, type, "")) {
            return true;
        }
        Acls current = acls.get();
        return current != null && current.allowsAny(principal, new ClientHost(address), operation, type);
    }
}
