package io.flotilla.broker.security.audit;

import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.wire.frame.ErrorCode;

/**
 * An administrative change, as a handler reports it to the audit log.
 *
 * @param resourceType in upper case, such as {@code TOPIC}, {@code USER} or {@code BROKER}
 * @param resource its name
 * @param detail what the request asked for, or empty; never a secret
 * @param errorCode the outcome in the response
 * @param mayRepeat whether an application may cause it without end; the log then counts the repeats for the resource
 */
public record Change(String resourceType, String resource, String detail, short errorCode, boolean mayRepeat) {
    /** Creates a change that always gets its own line. */
    public Change(String resourceType, String resource, String detail, short errorCode) {
        this(resourceType, resource, detail, errorCode, false);
    }

    /** Returns a topic that a client's use of its name created. Clients retry a refused creation without end. */
    public static Change ofAutomaticTopic(String topic, String detail, ErrorCode error) {
        return new Change(ResourceType.TOPIC.name(), topic, detail, error.code(), error != ErrorCode.NONE);
    }

    /** Returns a change of a topic. */
    public static Change ofTopic(String topic, String detail, short errorCode) {
        return new Change(ResourceType.TOPIC.name(), topic, detail, errorCode);
    }

    /** Returns a change of the cluster as a whole. */
    public static Change ofCluster(String detail, short errorCode) {
        return new Change(ResourceType.CLUSTER.name(), ResourceType.CLUSTER_NAME, detail, errorCode);
    }
}
