package io.flotilla.broker.security.acl;

import java.util.Comparator;

/**
 * The resources that an ACL applies to.
 *
 * @param prefixed whether the name is a prefix; otherwise it is a whole name, or {@link #WILDCARD} for all
 */
public record ResourcePattern(ResourceType type, boolean prefixed, String name) implements Comparable<ResourcePattern> {
    /** As a literal name, a host or a user's name: all of them. */
    public static final String WILDCARD = "*";

    static final byte LITERAL = 3;
    static final byte PREFIXED = 4;

    private static final Comparator<ResourcePattern> ORDER = Comparator.comparing(ResourcePattern::type)
            .thenComparing(ResourcePattern::prefixed)
            .thenComparing(ResourcePattern::name);

    /** The number of the pattern type in Kafka's protocol. */
    public byte patternType() {
        return prefixed ? PREFIXED : LITERAL;
    }

    boolean isWildcard() {
        return !prefixed && name.equals(WILDCARD);
    }

    /** Whether the pattern covers the resource of its type that has this name. */
    public boolean covers(String resource) {
        return prefixed ? resource.startsWith(name) : name.equals(resource) || isWildcard();
    }

    @Override
    public int compareTo(ResourcePattern other) {
        return ORDER.compare(this, other);
    }
}
