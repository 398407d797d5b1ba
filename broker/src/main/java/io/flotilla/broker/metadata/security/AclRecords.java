package io.flotilla.broker.metadata.security;

import io.flotilla.broker.security.acl.Acl;
import io.flotilla.wire.message.ClusterAclRecord;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Converts ACLs to metadata records and back. */
@NullMarked
public final class AclRecords {
    private AclRecords() {}

    /** Returns the record that adds or removes an ACL. */
    public static ClusterAclRecord of(Acl acl, boolean removed) {
        return of(acl, removed, null);
    }

    /** Returns the record that adds an ACL for a mirror link, or for the operator if that is null. */
    public static ClusterAclRecord added(Acl acl, @Nullable String mirrorLink) {
        return of(acl, false, mirrorLink);
    }

    private static ClusterAclRecord of(Acl acl, boolean removed, @Nullable String mirrorLink) {
        return new ClusterAclRecord(
                removed,
                acl.pattern().type().code(),
                acl.pattern().name(),
                acl.pattern().patternType(),
                acl.principal().toString(),
                acl.host(),
                acl.operation().code(),
                acl.permissionType(),
                mirrorLink);
    }

    public static Acl aclOf(ClusterAclRecord record) {
        return Acl.of(
                record.resourceType(),
                record.resourceName(),
                record.patternType(),
                record.principal(),
                record.host(),
                record.operation(),
                record.permissionType());
    }
}
