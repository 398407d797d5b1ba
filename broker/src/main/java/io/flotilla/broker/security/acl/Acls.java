package io.flotilla.broker.security.acl;

import io.flotilla.broker.security.Principal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * All ACLs of a cluster, indexed by resource pattern and then by principal: a decision reads only the ACLs of the caller on the
 * resource, however many others there are. An {@link AclIndex} does the same for filters. Immutable; a change costs the logarithm of the size.
 */
public final class Acls {
    public static final Acls NONE =
            new Acls(TreePSet.empty(), HashTreePMap.empty(), TreePMap.empty(), AclIndex.EMPTY, 0);

    private final TreePSet<Acl> all;
    // The two maps together hold exactly the ACLs of `all`, and no empty map or set.
    private final PMap<ResourcePattern, PMap<Principal, TreePSet<Acl>>> literals;
    private final TreePMap<ResourcePattern, PMap<Principal, TreePSet<Acl>>> prefixes;
    /** Holds exactly the ACLs of {@link #all}. */
    private final AclIndex index;
    /** How many of {@link #all} deny a group. */
    private final int groupDenials;

    private Acls(
            TreePSet<Acl> all,
            PMap<ResourcePattern, PMap<Principal, TreePSet<Acl>>> literals,
            TreePMap<ResourcePattern, PMap<Principal, TreePSet<Acl>>> prefixes,
            AclIndex index,
            int groupDenials) {
        this.all = all;
        this.literals = literals;
        this.prefixes = prefixes;
        this.index = index;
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
        PMap<Principal, TreePSet<Acl>> byPrincipal = byPrincipal(pattern);
        TreePSet<Acl> own = byPrincipal.getOrDefault(acl.principal(), TreePSet.empty());
        own = present ? own.plus(acl) : own.minus(acl);
        byPrincipal = own.isEmpty() ? byPrincipal.minus(acl.principal()) : byPrincipal.plus(acl.principal(), own);
        TreePSet<Acl> next = present ? all.plus(acl) : all.minus(acl);
        int denials = groupDenials + (!acl.allows() && acl.principal().isGroup() ? next.size() - all.size() : 0);
        boolean gone = byPrincipal.isEmpty();
        AclIndex nextIndex = index.changed(acl, present);
        return pattern.prefixed()
                ? new Acls(
                        next,
                        literals,
                        gone ? prefixes.minus(pattern) : prefixes.plus(pattern, byPrincipal),
                        nextIndex,
                        denials)
                : new Acls(
                        next,
                        gone ? literals.minus(pattern) : literals.plus(pattern, byPrincipal),
                        prefixes,
                        nextIndex,
                        denials);
    }

    private PMap<Principal, TreePSet<Acl>> byPrincipal(ResourcePattern pattern) {
        return (pattern.prefixed() ? prefixes : literals).getOrDefault(pattern, HashTreePMap.empty());
    }

    /** Returns the ACLs that a filter matches, in the order of {@link #all}. */
    public List<Acl> select(AclFilter filter) {
        return select(filter, Integer.MAX_VALUE);
    }

    /** Like {@link #select(AclFilter)}, but stops when it has found {@code limit} ACLs, which must be positive. */
    public List<Acl> select(AclFilter filter, int limit) {
        List<Acl> found = new ArrayList<>();
        anyMatch(filter, acl -> found.add(acl) && found.size() == limit);
        Collections.sort(found);
        return found;
    }

    /** Tests the ACLs that a filter matches, and reads no others, until one passes. */
    boolean anyMatch(AclFilter filter, Predicate<Acl> test) {
        String name = filter.name();
        if (filter.principal() != null && !filter.principal().contains(":")) {
            return false;
        }
        Principal principal = filter.principal() == null ? null : Principal.parse(filter.principal());
        if (name == null || !filter.selectsCovering()) {
            return index.anyMatch(filter::matches, new AclIndex.Key(name, principal, filter.host()), test);
        }
        for (ResourceType type : ResourceType.values()) {
            for (ResourcePattern pattern : patternsCovering(type, name)) {
                Predicate<AclIndex.Kind> kinds =
                        kind -> kind.type() == type && kind.prefixed() == pattern.prefixed() && filter.matches(kind);
                if (index.anyMatch(kinds, new AclIndex.Key(pattern.name(), principal, filter.host()), test)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Returns the patterns that cover a resource and have ACLs. */
    private List<ResourcePattern> patternsCovering(ResourceType type, String name) {
        List<ResourcePattern> patterns = new ArrayList<>();
        Stream.of(name, ResourcePattern.WILDCARD)
                .distinct()
                .map(literal -> new ResourcePattern(type, false, literal))
                .filter(literals::containsKey)
                .forEach(patterns::add);
        forEachPrefix(type, name, (prefix, byPrincipal) -> patterns.add(prefix));
        return patterns;
    }

    /** Returns the ACLs with the resource pattern and the principal of this one. */
    public SortedSet<Acl> alike(Acl acl) {
        return byPrincipal(acl.pattern()).getOrDefault(acl.principal(), TreePSet.empty());
    }

    /** Returns the longest prefix of a name that has an ACL; empty if there is none. */
    public String longestPrefix(ResourceType type, String name) {
        List<String> longestFirst = new ArrayList<>();
        forEachPrefix(type, name, (prefix, byPrincipal) -> longestFirst.add(prefix.name()));
        return longestFirst.isEmpty() ? "" : longestFirst.get(0);
    }

    /** Shows the search each pattern that covers the resource. */
    void search(AclSearch search, ResourceType type, String name) {
        search.visit(literals.get(new ResourcePattern(type, false, name)));
        search.visit(literals.get(new ResourcePattern(type, false, ResourcePattern.WILDCARD)));
        forEachPrefix(type, name, (prefix, byPrincipal) -> search.visit(byPrincipal));
    }

    /** Tests the denials of groups that cover a resource, until one passes. */
    void findGroupDenial(ResourceType type, String name, Predicate<Acl> test) {
        for (ResourcePattern pattern : patternsCovering(type, name)) {
            if (anyGroupDenial(pattern, test)) {
                return;
            }
        }
    }

    private boolean anyGroupDenial(ResourcePattern pattern, Predicate<Acl> test) {
        return deniesGroups()
                && index.anyMatch(
                        kind -> kind.type() == pattern.type()
                                && kind.prefixed() == pattern.prefixed()
                                && !kind.allows(),
                        new AclIndex.Key(pattern.name(), null, null),
                        acl -> acl.principal().isGroup() && test.test(acl));
    }

    private void forEachPrefix(
            ResourceType type, String name, BiConsumer<ResourcePattern, PMap<Principal, TreePSet<Acl>>> action) {
        // Prefixes of a name sort before it. Walk down from the name, and jump over the patterns that branch off.
        var entry = prefixes.floorEntry(new ResourcePattern(type, true, name));
        while (entry != null && entry.getKey().type() == type) {
            ResourcePattern pattern = entry.getKey();
            if (pattern.covers(name)) {
                action.accept(pattern, entry.getValue());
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

    /**
     * Whether an ACL allows the operation on some resource of the type, and no denial covers all that it allows. Reads only the ACLs of
     * the principals, and stops at the first such allowance.
     *
     * @param inAnyGroup whether the denials of every group count too
     * @param applies whether an ACL of one of the principals applies to the request
     */
    boolean allowsAny(
            ResourceType type,
            Operation operation,
            List<Principal> principals,
            boolean inAnyGroup,
            Predicate<Acl> applies) {
        Predicate<ResourcePattern> denied = pattern -> principals.stream()
                        .flatMap(principal -> byPrincipal(pattern).getOrDefault(principal, TreePSet.empty()).stream())
                        .anyMatch(acl -> !acl.allows() && applies.test(acl))
                || (inAnyGroup && anyGroupDenial(pattern, applies));
        Predicate<AclIndex.Kind> allowances =
                kind -> kind.type() == type && kind.allows() && kind.operation().decides(operation, true);
        Predicate<Acl> effective = acl -> applies.test(acl) && !isOverruled(acl.pattern(), denied);
        return !denied.test(new ResourcePattern(type, false, ResourcePattern.WILDCARD))
                && principals.stream()
                        .anyMatch(principal ->
                                index.anyMatch(allowances, new AclIndex.Key(null, principal, null), effective));
    }

    private boolean isOverruled(ResourcePattern allowed, Predicate<ResourcePattern> denied) {
        return !allowed.isWildcard()
                && patternsCovering(allowed.type(), allowed.name()).stream()
                        .filter(pattern -> pattern.prefixed() || pattern.equals(allowed))
                        .anyMatch(denied);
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
