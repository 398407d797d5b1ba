package io.flotilla.cli.apply;

import io.flotilla.broker.security.acl.Acl;
import io.flotilla.broker.security.acl.ResourceType;
import java.util.List;

/** Prefixes of the names of topics, groups, ACL resources, users and client ids. Without any, it covers everything. */
record Scope(List<String> prefixes) {
    boolean covers(String name) {
        return prefixes.isEmpty() || prefixes.stream().anyMatch(name::startsWith);
    }

    /** The cluster's own ACLs belong to no prefix. */
    boolean covers(Acl acl) {
        return prefixes.isEmpty()
                || (acl.pattern().type() != ResourceType.CLUSTER
                        && covers(acl.pattern().name()));
    }

    /** A user's quota goes by the user's name, also when it names a client id. Defaults belong to no prefix. */
    boolean covers(QuotaTarget target) {
        String name = target.parts().get(0).entityName();
        return prefixes.isEmpty() || (name != null && covers(name));
    }
}
