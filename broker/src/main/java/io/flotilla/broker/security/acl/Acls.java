package io.flotilla.broker.security.acl;

import io.flotilla.broker.security.Principal;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * All ACLs of a cluster, indexed by resource pattern and then by principal: a decision reads only the ACLs of the caller on the
 * resource, however many others there are. Immutable; a change costs the logarithm of the size.
 */
public final class Acls {
    public static final Acls NONE = new Acls(TreePSet.empty(), HashTreePMap.empty(), TreePMap.empty(), 0);

    private final TreePSet<Acl> all;
    // The two indexes hold exactly the ACLs of `all`, and no empty map or set.
    private final PMap<ResourcePattern, PMap<Principal, TreePSet<Acl>>> literals;
    private final TreePMap<ResourcePattern, PMap<Principal, TreePSet<Acl>>> prefixes;
    /** How many of {@link #all} deny a group. */
    private final int groupDenials;

    private Acls(
            TreePSet<Acl> all,
            PMap<ResourcePattern, PMap<Principal, TreePSet<Acl>>> literals,
            TreePMap<ResourcePattern, PMap<Principal, TreePSet<Acl>>> prefixes,
            int groupDenials) {
        this.all = all;
        this.literals = literals;
        this.prefixes = prefixes;
        this.groupDenials = groupDenials;
    }

    /** All ACLs, ordered by resource pattern. */
    public SortedSet<Acl> all() {
        return all;
    }

    /** Whether any ACL denies something to a group of users. */
    public boolean deniesGroups() {
        return groupDenials > 0;
    }

    /** Returns these ACLs with one more. */
    public Acls plus(Acl acl) {
        return changed(acl, true);
    }

    /** Returns these ACLs without one. */
    public Acls minus(Acl acl) {
        return changed(acl, false);
    }

    private Acls changed(Acl acl, boolean present) {
        ResourcePattern pattern = acl.pattern();
        PMap<Principal, TreePSet<Acl>> byPrincipal =
                (pattern.prefixed() ? prefixes : literals).getOrDefault(pattern, HashTreePMap.empty());
        TreePSet<Acl> own = byPrincipal.getOrDefault(acl.principal(), TreePSet.empty());
        own = present ? own.plus(acl) : own.minus(acl);
        byPrincipal = own.isEmpty() ? byPrincipal.minus(acl.principal()) : byPrincipal.plus(acl.principal(), own);
        TreePSet<Acl> next = present ? all.plus(acl) : all.minus(acl);
        int denials = groupDenials + (!acl.allows() && acl.principal().isGroup() ? next.size() - all.size() : 0);
        boolean gone = byPrincipal.isEmpty();
        return pattern.prefixed()
                ? new Acls(
                        next, literals, gone ? prefixes.minus(pattern) : prefixes.plus(pattern, byPrincipal), denials)
                : new Acls(
                        next, gone ? literals.minus(pattern) : literals.plus(pattern, byPrincipal), prefixes, denials);
    }

    /** Shows the search each pattern that covers the resource. */
    void search(AclSearch search, ResourceType type, String name) {
        search.visit(literals.get(new ResourcePattern(type, false, name)));
        search.visit(literals.get(new ResourcePattern(type, false, ResourcePattern.WILDCARD)));
        // Prefixes of a name sort before it. Walk down from the name, and jump over the patterns that branch off.
        var entry = prefixes.floorEntry(new ResourcePattern(type, true, name));
        while (entry != null && entry.getKey().type() == type) {
            ResourcePattern pattern = entry.getKey();
            if (pattern.covers(name)) {
                search.visit(entry.getValue());
                entry = prefixes.lowerEntry(pattern);
            } else {
                entry = prefixes.floorEntry(new ResourcePattern(type, true, commonPrefix(name, pattern.name())));
            }
        }
    }

    private static String commonPrefix(String a, String b) {
        int length = 0;
        while (length < a.length() && length < b.length() && a.charAt(length) == b.charAt(length)) {
            length++;
        }
        return a.substring(0, length);
    }

    /** Whether an ACL allows the operation on some resource of the type, and no denial covers all that it allows. Scans all ACLs. */
    boolean allowsAny(AclSearch search, ResourceType type) {
        List<Acl> own = all.stream()
                .filter(acl -> acl.pattern().type() == type && search.matches(acl))
                .toList();
        Set<ResourcePattern> denied = new HashSet<>();
        own.stream().filter(acl -> !acl.allows()).forEach(acl -> denied.add(acl.pattern()));
        return !denied.contains(new ResourcePattern(type, false, ResourcePattern.WILDCARD))
                && own.stream().anyMatch(acl -> acl.allows() && !isOverruled(acl.pattern(), denied));
    }

    private static boolean isOverruled(ResourcePattern allowed, Set<ResourcePattern> denied) {
        return !allowed.isWildcard()
                && (denied.contains(allowed)
                        || denied.stream().anyMatch(denial -> denial.prefixed() && denial.covers(allowed.name())));
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Acls acls && all.equals(acls.all);
    }

    @Override
    public int hashCode() {
        return all.hashCode();
    }

    @Override
    public String toString() {
        return all.toString();
    }
}
