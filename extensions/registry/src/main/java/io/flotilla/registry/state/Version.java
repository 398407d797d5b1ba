package io.flotilla.registry.state;

import java.util.List;
import java.util.UUID;

/**
 * One version of a subject. Immutable.
 *
 * @param id unique in the subject's context
 * @param deleted whether it is soft-deleted; its id still resolves then
 * @param timestamp of its record, in milliseconds since the epoch
 */
public record Version(VersionKey key, int id, UUID guid, Content content, boolean deleted, long timestamp) {
    public Subject subject() {
        return key.subject();
    }

    public int number() {
        return key.version();
    }

    /** The versions that it refers to directly. */
    public List<VersionKey> targets() {
        return content.references().stream()
                .map(reference -> reference.target(subject().context()))
                .toList();
    }

    public Version softDeleted() {
        return new Version(key, id, guid, content, true, timestamp);
    }
}
