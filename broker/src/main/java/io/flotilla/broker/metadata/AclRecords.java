package io.flotilla.broker.metadata;

import io.flotilla.broker.security.acl.Acl;
import io.flotilla.broker.security.acl.Acls;
import io.flotilla.wire.message.ClusterAclRecord;
import org.jspecify.annotations.NullMarked;

/** Converts ACLs to metadata records and back. */
@NullMarked
public final class AclRecords {
    private AclRecords() {}

    /** Returns the record that adds or removes an ACL. */
    public static ClusterAclRecord of(Acl acl, boolean removed) {
        return new ClusterAclRecord(
                removed,
                acl.pattern().type().code(),
                acl.pattern().name(),
                acl.pattern().patternType(),
                acl.principal().toString(),
                acl.host(),
                acl.operation().code(),
                acl.permissionType());
    }

    static Acls apply(Acls acls, ClusterAclRecord record) {
        Acl acl = Acl.of(
                record.resourceType(),
                record.resourceName(),
                record.patternType(),
                record.principal(),
                record.host(),
                record.operation(),
                record.permissionType());
        return record.removed() ? acls.minus(acl) : acls.plus(acl);
    }
}
