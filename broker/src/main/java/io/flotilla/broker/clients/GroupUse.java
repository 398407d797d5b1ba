package io.flotilla.broker.clients;

import io.flotilla.broker.security.Principal;
import io.flotilla.wire.frame.ApiKey;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Tells {@link FetchPositions} that a connection's client uses a group, at most once a minute. Not thread-safe. */
public final class GroupUse {
    private static final long INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final Set<ApiKey> GROUP_APIS = EnumSet.of(
            ApiKey.JOIN_GROUP,
            ApiKey.HEARTBEAT,
            ApiKey.CONSUMER_GROUP_HEARTBEAT,
            ApiKey.STREAMS_GROUP_HEARTBEAT,
            ApiKey.OFFSET_COMMIT);

    private boolean noted;
    private long notedNanos;

    /** Takes any request of the connection. */
    public void requested(TopicUsage all, ApiKey api, Principal sender, @Nullable String clientId) {
        if (GROUP_APIS.contains(api) && (!noted || all.nanoTime() - notedNanos >= INTERVAL_NANOS)) {
            noted = true;
            notedNanos = all.nanoTime();
            all.positions().usedGroup(Application.of(sender.name(), clientId), 0);
        }
    }
}
