package io.flotilla.broker.security.acl;

import io.flotilla.broker.security.Groups;
import io.flotilla.broker.security.Principal;
import io.flotilla.wire.message.BuiltInDeadLetterTopic;
import io.flotilla.wire.message.RedriveGroups;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides as Kafka's StandardAuthorizer does: super users may do everything, and a denial beats an allowance. Unlike there, a requester
 * also matches as each of its groups. Thread-safe.
 */
public final class Authorizer {
    private final Set<Principal> superUsers;
    private final List<Principal> superGroups;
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
        this.superGroups = superUsers.stream()
                .filter(Principal::isGroup)
                .sorted(Comparator.comparing(Principal::name))
                .toList();
        this.allowsUnprotected = allowsUnprotected;
        this.acls = acls;
    }

    /** Whether the principal may do everything, even before the ACLs are loaded. */
    public boolean isSuperUser(Principal principal, Groups groups) {
        return superUser(principal, groups) != null;
    }

    private @Nullable Principal superUser(Principal principal, Groups groups) {
        if (principal.equals(Principal.BROKER) || superUsers.contains(principal)) {
            return principal;
        }
        if (!groups.isEmpty()) {
            for (Principal group : superGroups) {
                if (groups.principals().contains(group)) {
                    return group;
                }
            }
        }
        return null;
    }

    /** Whether the ACLs are loaded. Until then, all but super users are denied everything. */
    public boolean isLoaded() {
        return acls.get() != null;
    }

    /** Decides whether the requester may perform the operation on the resource. */
    public Decision decide(Requester requester, Operation operation, ResourceType type, String name) {
        Principal superUser = superUser(requester.principal(), requester.groups());
        if (superUser != null) {
            return new Decision(true, Decision.Reason.SUPER_USER, superUser, null);
        }
        Acls current = acls.get();
        if (current == null) {
            return new Decision(false, Decision.Reason.NOT_LOADED);
        }
        Optional<BuiltInDeadLetterTopic> builtIn =
                type == ResourceType.TOPIC ? BuiltInDeadLetterTopic.parse(name) : Optional.empty();
        if (builtIn.isPresent()) {
            return decide(requester, operation, builtIn.get());
        }
        AclSearch search = new AclSearch(requester, operation);
        current.search(search, type, name);
        if (requester.groups().isUnknown()) {
            current.findGroupDenial(type, name, search::presume);
        }
        return search.decision(allowsUnprotected);
    }

    /**
     * A built-in dead-letter topic holds its source's records and names its group, so their ACLs decide instead of its own. Only brokers
     * write to it, and whoever may move the redrive's position past letters may also trim them. So may whoever may delete
     * the source's records, since their letters would otherwise block that.
     */
    private Decision decide(Requester requester, Operation operation, BuiltInDeadLetterTopic topic) {
        if (operation == Operation.WRITE || operation == Operation.CREATE) {
            return new Decision(false, Decision.Reason.NO_MATCH);
        }
        boolean deletes = operation == Operation.DELETE;
        if (deletes || operation == Operation.DESCRIBE) {
            Decision asOwner = decide(requester, Operation.DELETE, ResourceType.TOPIC, topic.source());
            if (asOwner.allowed()) {
                return asOwner;
            }
        }
        Decision onGroup = deletes
                ? decide(requester, Operation.READ, ResourceType.GROUP, RedriveGroups.of(topic.group()))
                : decideSeeing(requester, topic.group());
        return onGroup.allowed()
                ? decide(requester, deletes ? Operation.READ : operation, ResourceType.TOPIC, topic.source())
                : onGroup;
    }

    /** DESCRIBE on the cluster lists every group. */
    private Decision decideSeeing(Requester requester, String group) {
        Decision onCluster = decide(requester, Operation.DESCRIBE, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME);
        return onCluster.allowed() ? onCluster : decide(requester, Operation.DESCRIBE, ResourceType.GROUP, group);
    }

    /** Whether the requester may perform the operation on at least one resource of the type. */
    public boolean allowsAny(Requester requester, Operation operation, ResourceType type) {
        // Only wildcards cover the empty name, so it stands for a resource that has no ACLs of its own.
        if (decide(requester, operation, type, "").allowed()) {
            return true;
        }
        Acls current = acls.get();
        AclSearch search = new AclSearch(requester, operation);
        return current != null
                && current.allowsAny(
                        type, operation, search.principals(), requester.groups().isUnknown(), search::applies);
    }

    /**
     * Names a principal that may read a copy of a topic but perhaps not the original, or returns null. Brokers do not know the members of
     * groups, so this compares the ACLs themselves, and errs towards naming one.
     */
    public @Nullable String furtherReader(String original, String copy) {
        List<Acl> before = aclsOf(original);
        List<Acl> after = aclsOf(copy);
        if (allowsUnprotected && (before.isEmpty() || after.isEmpty())) {
            return before.isEmpty() ? null : "everyone";
        } else if (after.stream().noneMatch(acl -> acl.allows() && isAboutReading(acl))) {
            return null;
        }
        return Stream.concat(
                        after.stream().filter(acl -> acl.allows() && lacks(before, acl)),
                        before.stream().filter(acl -> !acl.allows() && lacks(after, acl)))
                .filter(Authorizer::isAboutReading)
                .map(acl -> acl.principal().toString())
                .findFirst()
                .orElse(null);
    }

    private List<Acl> aclsOf(String topic) {
        return Objects.requireNonNullElse(acls.get(), Acls.NONE)
                .select(AclFilter.covering(ResourceType.TOPIC, BuiltInDeadLetterTopic.sourceOrSelf(topic)));
    }

    private static boolean lacks(List<Acl> acls, Acl wanted) {
        return acls.stream()
                .noneMatch(acl -> isAboutReading(acl)
                        && acl.allows() == wanted.allows()
                        && acl.principal().equals(wanted.principal())
                        && acl.host().equals(wanted.host()));
    }

    private static boolean isAboutReading(Acl acl) {
        return acl.operation() == Operation.READ || acl.operation() == Operation.ALL;
    }
}
