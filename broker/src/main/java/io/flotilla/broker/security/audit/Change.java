package io.flotilla.broker.security.audit;

import io.flotilla.broker.security.acl.ResourceType;

/**
 * An administrative change, as a handler reports it to the audit log.
 *
 * @param resourceType in upper case, such as {@code TOPIC}, {@code USER} or {@code BROKER}
 * @param resource its name
 * @param detail what the request asked for, or empty; never a secret
 * @param errorCode the outcome in the response
 */
public record Change(String resourceType, String resource, String detail, short errorCode) {
    /** Returns a change of a topic. */
    public static Change ofTopic(String topic, String detail, short errorCode) {
        return new Change(ResourceType.TOPIC.name(), topic, detail, errorCode);
    }

    /** Returns a change of the cluster as a whole. */
    public static Change ofCluster(String detail, short errorCode) {
        return new Change(ResourceType.CLUSTER.name(), ResourceType.CLUSTER_NAME, detail, errorCode);
    }
}
