package io.flotilla.broker.share.deadletter;

import io.flotilla.broker.config.properties.GroupKeys;
import io.flotilla.broker.security.acl.Authorizer;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.Requester;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.broker.security.acl.StoredRequester;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether brokers may still copy a topic's jobs to the dead-letter topic that a group names. They act for the user who asked for
 * the copies, so that user must still have the rights to do it by hand. Thread-safe.
 *
 * @param authorizer null while ACLs are off
 */
public record CopyRights(@Nullable Authorizer authorizer) {
    /** Returns why they may not, or null. */
    @Nullable
    String problem(String groupId, Map<String, String> groupSettings, String source, String target) {
        if (authorizer == null) {
            return null;
        }
        String stored = groupSettings.get(GroupKeys.DEAD_LETTER_AUTHOR.name());
        if (stored == null) {
            // An older release, a mirror link or a cluster without ACLs stored the setting.
            String reader = authorizer.furtherReader(source, target);
            return reader == null ? null : reader + " may read it, but perhaps not " + source;
        }
        Requester author;
        try {
            author = StoredRequester.parse(stored);
        } catch (IllegalArgumentException e) {
            return e.getMessage();
        }
        boolean allowed = authorizer
                        .decide(author, Operation.READ, ResourceType.TOPIC, source)
                        .allowed()
                && authorizer
                        .decide(author, Operation.READ, ResourceType.GROUP, groupId)
                        .allowed()
                && authorizer
                        .decide(author, Operation.WRITE, ResourceType.TOPIC, target)
                        .allowed();
        return allowed
                ? null
                : author.principal() + " asked for them, and needs WRITE on it, and READ on the group and on " + source;
    }
}
