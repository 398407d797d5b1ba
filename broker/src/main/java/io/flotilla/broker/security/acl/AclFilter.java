package io.flotilla.broker.security.acl;

import org.jspecify.annotations.Nullable;

/**
 * Selects ACLs, with the fields of DescribeAcls and DeleteAcls. A null text and the number 1 (ANY) match everything. The pattern type 2
 * (MATCH) selects all ACLs that affect the named resource, prefixes and wildcards included.
 *
 * <p>The constructor throws {@link IllegalArgumentException}, with a message for the client, for a number that Kafka does not define.
 */
public record AclFilter(
        byte resourceType,
        @Nullable String name,
        byte patternType,
        @Nullable String principal,
        @Nullable String host,
        byte operation,
        byte permissionType) {
    private static final byte ANY = 1;
    private static final byte MATCH = 2;

    public AclFilter {
        require("resource type", resourceType, ResourceType.USER.code());
        require("pattern type", patternType, ResourcePattern.PREFIXED);
        require("operation", operation, Operation.TWO_PHASE_COMMIT.code());
        require("permission type", permissionType, Acl.ALLOW);
    }

    /** Returns the filter for all ACLs that affect a resource. */
    public static AclFilter covering(ResourceType type, String name) {
        return new AclFilter(type.code(), name, MATCH, null, null, ANY, ANY);
    }

    private static void require(String field, byte value, byte max) {
        if (value < ANY || value > max) {
            throw new IllegalArgumentException(
                    "Invalid " + field + " " + value + ": a filter needs one from 1 (ANY) to " + max);
        }
    }

    /** Whether the filter selects an ACL. */
    public boolean matches(Acl acl) {
        return matches(acl.pattern())
                && (principal == null || principal.equals(acl.principal().toString()))
                && (host == null || host.equals(acl.host()))
                && (operation == ANY || operation == acl.operation().code())
                && (permissionType == ANY || permissionType == acl.permissionType());
    }

    /** Whether the filter can select ACLs of this kind. */
    boolean matches(AclIndex.Kind kind) {
        return (resourceType == ANY || resourceType == kind.type().code())
                && patternType != (kind.prefixed() ? ResourcePattern.LITERAL : ResourcePattern.PREFIXED)
                && (operation == ANY || operation == kind.operation().code())
                && permissionType != (kind.allows() ? Acl.DENY : Acl.ALLOW);
    }

    /** Whether the name stands for a resource, and selects the prefixes and wildcards that cover it too. */
    boolean selectsCovering() {
        return patternType == MATCH;
    }

    private boolean matches(ResourcePattern pattern) {
        if (resourceType != ANY && resourceType != pattern.type().code()) {
            return false;
        }
        if (patternType == MATCH) {
            return name == null || pattern.covers(name);
        }
        return (patternType == ANY || patternType == pattern.patternType())
                && (name == null || name.equals(pattern.name()));
    }
}
