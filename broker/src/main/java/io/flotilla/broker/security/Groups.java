package io.flotilla.broker.security;

import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The groups that an identity provider gives a user. They are no part of the {@link Principal}, because they change with each token,
 * and sessions and quotas must still recognize the user. Immutable.
 */
public final class Groups {
    public static final Groups NONE = of(List.of());

    /** For a token that does not list its groups. Its user may be in any, and so gets every group's denials and no group's rights. */
    public static final Groups UNKNOWN = new Groups(Set.of(), true);

    private final Set<Principal> principals;
    private final boolean unknown;

    private Groups(Set<Principal> principals, boolean unknown) {
        this.unknown = unknown;
        this.principals = Collections.unmodifiableSet(principals);
    }

    public static Groups of(Collection<String> names) {
        return new Groups(
                new LinkedHashSet<>(
                        names.stream().sorted().map(Principal::group).toList()),
                false);
    }

    /** The groups as ACLs name them, ordered by name. */
    public Set<Principal> principals() {
        return principals;
    }

    public List<String> names() {
        return principals.stream().map(Principal::name).toList();
    }

    public boolean isUnknown() {
        return unknown;
    }

    /** Whether no group is known; also true for {@link #UNKNOWN}. */
    public boolean isEmpty() {
        return principals.isEmpty();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Groups groups && unknown == groups.unknown && principals.equals(groups.principals);
    }

    @Override
    public int hashCode() {
        return principals.hashCode();
    }

    @Override
    public String toString() {
        return unknown ? "unknown" : principals.toString();
    }
}
