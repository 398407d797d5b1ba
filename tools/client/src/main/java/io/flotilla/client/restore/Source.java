package io.flotilla.client.restore;

import static io.flotilla.wire.message.Message.ZERO_UUID;

import io.flotilla.wire.message.ListSavedTopicsResponse;
import io.flotilla.wire.text.Uuids;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A cluster that has saved something in the store.
 *
 * @param backupId tells clusters of the same id apart; zero for a release that saved only tiered topics
 */
public record Source(String clusterId, UUID backupId) {
    public static Source of(ListSavedTopicsResponse.Topic topic) {
        return new Source(topic.clusterId(), topic.backupId());
    }

    /** Whether it saved its state and schemas too. */
    boolean hasState() {
        return !backupId.equals(ZERO_UUID);
    }

    /** Whether the user's choice, if there is any, is its cluster id or its backup id. */
    boolean matches(@Nullable String from) {
        return from == null || from.equals(clusterId) || from.equals(Uuids.text(backupId));
    }
}
