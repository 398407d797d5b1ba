package io.flotilla.broker.security.acl;

import io.flotilla.broker.security.Principal;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the ACL that decides on one operation of one requester: the first denial, or else the first allowance. Not thread-safe. */
final class AclSearch {
    private static final Principal EVERY_USER = Principal.user(ResourcePattern.WILDCARD);

    private final Principal user;
    private final Set<Principal> groups;
    private final ClientHost address;
    private final Operation operation;
    private boolean covered;
    private @Nullable Acl deciding;

    AclSearch(Requester requester, Operation operation) {
        this.user = requester.principal();
        this.groups = requester.groups().principals();
        this.address = new ClientHost(requester.address());
        this.operation = operation;
    }

    /** Returns the principals whose ACLs apply to the requester. */
    List<Principal> principals() {
        return Stream.concat(Stream.of(user, EVERY_USER), groups.stream()).toList();
    }

    /** Whether an ACL of one of the {@link #principals} applies to the requester's address and the operation. */
    boolean applies(Acl acl) {
        return acl.decides(address, operation);
    }

    /** Reads the ACLs of a pattern that covers the resource. Walks the pattern's principals or the groups, whichever are fewer. */
    void visit(@Nullable Map<Principal, ? extends Set<Acl>> byPrincipal) {
        if (byPrincipal == null) {
            return;
        }
        covered = true;
        consider(byPrincipal.get(user));
        consider(byPrincipal.get(EVERY_USER));
        if (byPrincipal.size() < groups.size()) {
            for (var entry : byPrincipal.entrySet()) {
                if (groups.contains(entry.getKey())) {
                    consider(entry.getValue());
                }
            }
        } else if (!groups.isEmpty()) {
            for (Principal group : groups) {
                consider(byPrincipal.get(group));
            }
        }
    }

    /** Takes an ACL of any principal into account, and returns whether the requester is denied now. */
    boolean presume(Acl acl) {
        consider(Set.of(acl));
        return deciding != null && !deciding.allows();
    }

    private void consider(@Nullable Set<Acl> acls) {
        if (acls == null) {
            return;
        }
        for (Acl acl : acls) {
            boolean overrules = deciding == null || (deciding.allows() && !acl.allows());
            if (overrules && applies(acl)) {
                deciding = acl;
            }
        }
    }

    Decision decision(boolean allowsUnprotected) {
        if (deciding != null) {
            return new Decision(deciding.allows(), Decision.Reason.ACL, deciding.principal(), deciding);
        }
        return covered
                ? new Decision(false, Decision.Reason.NO_MATCH)
                : new Decision(allowsUnprotected, Decision.Reason.UNPROTECTED);
    }
}
