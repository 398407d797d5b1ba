package io.flotilla.broker;

import io.flotilla.broker.component.Component;
import io.flotilla.broker.env.PeriodicTask;
import io.flotilla.broker.lifecycle.CatchUp;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Reports in-sync replicas to the other brokers once they can read such reports, and keeps a starting broker from being ready until its
 * replicas have caught up. A broker that was ready stays ready: a replica that lags later must not take the others out of service.
 */
@NullMarked
final class InSyncComponent implements Component {
    private static final long POLL_MS = 20;

    /** A check takes time from the replicas that it waits for, so the pause after it grows with their number. */
    private static final int REPLICAS_PER_PAUSE_MS = 10;

    private static final int MAX_NAMES = 5;

    private final BrokerParts parts;
    private final CatchUp catchUp;
    private final PeriodicTask poll;
    private volatile @Nullable String problem = "replicas are catching up";

    InSyncComponent(BrokerParts parts) {
        this.parts = parts;
        this.catchUp = new CatchUp(
                parts.config().nodeId(),
                parts.replicas(),
                parts.leaders(),
                parts.view(),
                parts.environment().clock());
        this.poll = PeriodicTask.adaptive(parts.metadataLoop(), POLL_MS, this::check);
    }

    @Override
    public void start() {
        // Not in metadataChanged: the metadata partition has a leader before this broker is registered.
        parts.metadata().subscribe(image -> {
            if (image.features().formatVersion() >= 2) {
                parts.shards().enableReports();
            }
        });
    }

    @Override
    public void metadataLoaded() {
        poll.start(0);
    }

    private CompletionStage<Long> check() {
        if (!parts.replicas().allOpened()) {
            return CompletableFuture.completedFuture(POLL_MS);
        }
        return catchUp.behind().thenApplyAsync(this::conclude, parts.metadataLoop());
    }

    /** Returns the milliseconds until the next check. */
    private long conclude(List<String> behind) {
        if (!behind.isEmpty()) {
            problem = "replicas are not in sync yet: "
                    + String.join(", ", behind.subList(0, Math.min(behind.size(), MAX_NAMES)))
                    + (behind.size() > MAX_NAMES ? " and " + (behind.size() - MAX_NAMES) + " more" : "");
        } else if (parts.replicas().allOpened()) {
            problem = null;
            poll.stop();
        }
        return POLL_MS + behind.size() / REPLICAS_PER_PAUSE_MS;
    }

    @Override
    public @Nullable String readinessProblem() {
        return problem;
    }

    @Override
    public CompletableFuture<Void> stop() {
        poll.stop();
        return CompletableFuture.completedFuture(null);
    }
}
