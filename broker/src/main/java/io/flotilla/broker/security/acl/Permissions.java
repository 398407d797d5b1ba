package io.flotilla.broker.security.acl;

import io.flotilla.broker.security.Groups;
import io.flotilla.broker.security.Principal;
import org.jspecify.annotations.Nullable;

/** What the sender of one request may do. Thread-safe. */
public final class Permissions {
    /** For brokers, super users, and everyone while authorization is off. */
    public static final Permissions ALL = new Permissions(
            null, new Requester(Principal.BROKER, Groups.NONE, ""), (operation, type, name, group) -> {});

    /** Receives the denials of a request, on any thread. */
    @FunctionalInterface
    public interface Denials {
        /** Records that the request lacked a right. The group is null unless its denial was the cause. */
        void denied(Operation operation, ResourceType type, String name, @Nullable String group);
    }

    private final @Nullable Authorizer authorizer;
    private final Requester requester;
    private final Denials denials;

    /** Creates the permissions of a requester; a null authorizer allows everything. */
    public Permissions(@Nullable Authorizer authorizer, Requester requester, Denials denials) {
        this.authorizer = authorizer;
        this.requester = requester;
        this.denials = denials;
    }

    /** Whose rights these are. A super user appears as a broker. */
    public Requester requester() {
        return requester;
    }

    /** Whether every check passes, so that nobody needs to find out what to check. */
    public boolean isUnlimited() {
        return authorizer == null;
    }

    /** Checks a right that the client asked to use; a denial goes to the audit log. */
    public boolean check(Operation operation, ResourceType type, String name) {
        if (authorizer == null) {
            return true;
        }
        Decision decision = authorizer.decide(requester, operation, type, name);
        if (!decision.allowed()) {
            denials.denied(operation, type, name, decision.group());
        }
        return decision.allowed();
    }

    /** Checks a right on the cluster; a denial goes to the audit log. */
    public boolean checkCluster(Operation operation) {
        return check(operation, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME);
    }

    /** Checks the right to create a topic, which an ACL on the cluster or on the topic gives; a denial goes to the audit log. */
    public boolean checkCreateTopic(String topic) {
        return hasOnCluster(Operation.CREATE) || check(Operation.CREATE, ResourceType.TOPIC, topic);
    }

    /** Whether the sender has a right. Not audited: use it to filter listings and to try alternatives. */
    public boolean has(Operation operation, ResourceType type, String name) {
        return authorizer == null
                || authorizer.decide(requester, operation, type, name).allowed();
    }

    /** Whether an ACL allows a right, as opposed to a default or {@code super.users}. Not audited. */
    public boolean isAllowedByAcl(Operation operation, ResourceType type, String name) {
        Acl acl = decidingAcl(operation, type, name);
        return acl != null && acl.allows();
    }

    /** Whether an ACL denies a right, as opposed to no ACL allowing it. Not audited. */
    public boolean isDeniedByAcl(Operation operation, ResourceType type, String name) {
        Acl acl = decidingAcl(operation, type, name);
        return acl != null && !acl.allows();
    }

    private @Nullable Acl decidingAcl(Operation operation, ResourceType type, String name) {
        return authorizer == null
                ? null
                : authorizer.decide(requester, operation, type, name).acl();
    }

    /** Whether the sender has a right on the cluster. Not audited. */
    public boolean hasOnCluster(Operation operation) {
        return has(operation, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME);
    }

    /** Whether the sender has a right on at least one resource of a type. Not audited. */
    public boolean hasOnAny(Operation operation, ResourceType type) {
        return authorizer == null || authorizer.allowsAny(requester, operation, type);
    }

    /** The authorized operations on the cluster; none for a sender that may not describe it. Not audited: asking is no attempt. */
    public int clusterOperations() {
        return hasOnCluster(Operation.DESCRIBE) ? operations(ResourceType.CLUSTER, ResourceType.CLUSTER_NAME) : 0;
    }

    /** The authorized operations on a resource, as the bit field of Kafka's responses (KIP-430). */
    public int operations(ResourceType type, String name) {
        int bits = 0;
        for (Operation operation : type.operations()) {
            if (has(operation, type, name)) {
                bits |= 1 << operation.code();
            }
        }
        return bits;
    }
}
