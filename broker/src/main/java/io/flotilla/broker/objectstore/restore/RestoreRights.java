package io.flotilla.broker.objectstore.restore;

import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.request.ApiException;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.Permissions;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.wire.frame.ErrorCode;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;

/**
 * Decides what the sender of one request may restore. An administrator, who has ALTER on the cluster, may restore anything. Other users
 * may only undo deletions in this cluster: its ACLs say nothing about who owned a name in another one.
 *
 * <p>The {@code require} methods throw {@link ApiException}, and the audit log records the denial. Thread-safe.
 */
@NullMarked
public final class RestoreRights {
    private final Permissions permissions;
    private final boolean administrator;

    public RestoreRights(Permissions permissions) {
        this.permissions = permissions;
        this.administrator = permissions.hasOnCluster(Operation.ALTER);
    }

    public Permissions permissions() {
        return permissions;
    }

    /** Topic rules do not apply to an administrator's restore. */
    public boolean isAdministrator() {
        return administrator;
    }

    /** Lets only an administrator pass, unless the request is one that other users may send. */
    public void requireAdministratorUnless(boolean openToOthers) {
        if (!administrator && !openToOthers && !permissions.checkCluster(Operation.ALTER)) {
            throw new ApiException(
                    ErrorCode.CLUSTER_AUTHORIZATION_FAILED, ErrorCode.CLUSTER_AUTHORIZATION_FAILED.message());
        }
    }

    /** Checks that this cluster deleted the topic and still keeps its records. */
    public void requireDeletedHere(MetadataImage image, String clusterId, UUID topicId) {
        requireAdministratorUnless(clusterId.equals(image.clusterId()) && image.isKept(topicId));
    }

    /** READ alone would let a topic's readers bring back what its owner deleted on purpose. */
    public void requireSource(String topic) {
        require(Operation.READ, topic);
        require(Operation.DELETE, topic);
    }

    /** A restore creates a topic and puts records into it. */
    public void requireTarget(String topic) {
        if (!permissions.hasOnCluster(Operation.CREATE)) {
            require(Operation.CREATE, topic);
        }
        require(Operation.WRITE, topic);
    }

    /** Checks one right on a topic. */
    public void require(Operation operation, String topic) {
        if (!administrator && !permissions.check(operation, ResourceType.TOPIC, topic)) {
            throw denial(operation, topic);
        }
    }

    /** Like {@link #require}, for a name that the sender did not give and must not learn. */
    void requireDescribe(String topic) {
        requireDescribe(topic, ErrorCode.TOPIC_AUTHORIZATION_FAILED.message());
    }

    /** The same, with a message that does not name the topic. */
    void requireDescribe(String topic, String message) {
        if (!administrator && !permissions.check(Operation.DESCRIBE, ResourceType.TOPIC, topic)) {
            throw new ApiException(ErrorCode.TOPIC_AUTHORIZATION_FAILED, message);
        }
    }

    boolean mayDescribe(String topic) {
        return administrator || permissions.has(Operation.DESCRIBE, ResourceType.TOPIC, topic);
    }

    /** OffsetFetch needs the same right. */
    void requireDescribeGroup(String group) {
        if (!administrator && !permissions.check(Operation.DESCRIBE, ResourceType.GROUP, group)) {
            throw new ApiException(
                    ErrorCode.GROUP_AUTHORIZATION_FAILED, "This needs DESCRIBE on group '%s'".formatted(group));
        }
    }

    /** Whether the sender may commit, and so may see, a group's saved offsets. */
    boolean mayRestoreGroup(String group) {
        return administrator || permissions.has(Operation.READ, ResourceType.GROUP, group);
    }

    /** Whether a response's error is one of this class's, which the audit log already has as a denial. */
    public static boolean isDenial(short errorCode) {
        return errorCode == ErrorCode.TOPIC_AUTHORIZATION_FAILED.code()
                || errorCode == ErrorCode.CLUSTER_AUTHORIZATION_FAILED.code();
    }

    /** Flotilla's commands read the missing right from this message. */
    public static ApiException denial(Operation operation, String topic) {
        return new ApiException(
                ErrorCode.TOPIC_AUTHORIZATION_FAILED, "This needs %s on topic '%s'".formatted(operation, topic));
    }
}
