package io.flotilla.broker.objectstore.api;

import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.Permissions;
import io.flotilla.broker.security.acl.ResourceType;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;

/**
 * The topics whose sizes and backups a sender may see. Asking leaves no denial in the audit log.
 *
 * @param all whether the sender may describe the cluster. Only then may it see the store's errors, which can name the bucket
 */
@NullMarked
record VisibleTopics(Permissions permissions, MetadataImage image, boolean all) {
    VisibleTopics(Permissions permissions, MetadataImage image) {
        this(permissions, image, permissions.hasOnCluster(Operation.DESCRIBE));
    }

    boolean contains(String name) {
        return all || permissions.has(Operation.DESCRIBE, ResourceType.TOPIC, name);
    }

    boolean contains(UUID id) {
        TopicInfo topic = image.topic(id);
        return topic == null ? all : contains(topic.name());
    }
}
