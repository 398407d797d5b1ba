package io.flotilla.broker.features.partitions;

import io.flotilla.broker.component.Component;
import io.flotilla.broker.core.BrokerParts;
import io.flotilla.broker.env.PeriodicTask;
import io.flotilla.broker.lifecycle.CatchUp;
import io.flotilla.broker.lifecycle.SpaceShortage;
import io.flotilla.log.dir.LogDirectory;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the broker from being ready until its replicas have caught up, and again while some have fallen behind or lack free space.
 */
@NullMarked
public final class InSyncComponent implements Component {
    private static final Logger LOG = LoggerFactory.getLogger(InSyncComponent.class);

    private static final long POLL_MS = 20;

    /** Between two checks once the replicas have caught up. */
    private static final long WATCH_MS = 1_000;

    /** A check takes time from the replicas that it waits for, so the pause after it grows with their number. */
    private static final int REPLICAS_PER_PAUSE_MS = 10;

    private static final int MAX_NAMES = 5;
    private static final String CATCHING_UP = "replicas are catching up";

    private final BrokerParts parts;
    private final CatchUp catchUp;
    private final SpaceShortage shortage;
    private final PeriodicTask poll;
    private volatile @Nullable String problem = CATCHING_UP;
    private volatile @Nullable String spaceProblem;
    private boolean hasCaughtUp;
    private List<LogDirectory> full = List.of();

    public InSyncComponent(BrokerParts parts) {
        this.parts = parts;
        this.catchUp = new CatchUp(
                parts.config().nodeId(),
                parts.replicas(),
                parts.leaders(),
                parts.view(),
                parts.environment().clock());
        this.shortage = new SpaceShortage(parts.config().nodeId(), parts.replicas(), parts.metadata(), parts.fitness());
        this.poll = PeriodicTask.adaptive(parts.metadataLoop(), POLL_MS, this::check);
        // A condition of its own, so that a broker with a full disk still completes its start.
        parts.health().require("space", () -> spaceProblem);
    }

    @Override
    public void metadataLoaded() {
        poll.start(0);
    }

    private void checkSpace() {
        List<LogDirectory> before = full;
        full = parts.directories()
                .working()
                .filter(LogDirectory::isShortOfSpace)
                .toList();
        if (!full.containsAll(before)) {
            // The replicas that waited for space lack what was written meanwhile.
            catchUp.restart();
            hasCaughtUp = false;
            problem = CATCHING_UP;
        }
        String found = !full.isEmpty() && shortage.makesUnready(full)
                ? "replicas take no records, because log directories are short of space: "
                        + names(full.stream()
                                .map(directory -> directory.path().toString())
                                .toList())
                : null;
        if (found != null && spaceProblem == null) {
            LOG.warn("Broker {} is not ready: {}", parts.config().nodeId(), found);
        }
        spaceProblem = found;
    }

    private CompletionStage<Long> check() {
        checkSpace();
        if (hasCaughtUp) {
            return catchUp.fallenBehind().thenApplyAsync(this::concludeWatch, parts.metadataLoop());
        }
        if (!parts.replicas().allOpened()) {
            return CompletableFuture.completedFuture(POLL_MS);
        }
        return catchUp.behind().thenApplyAsync(this::conclude, parts.metadataLoop());
    }

    /** Returns the milliseconds until the next check. */
    private long conclude(List<String> behind) {
        if (!behind.isEmpty()) {
            problem = "replicas are not in sync yet: " + names(behind);
        } else if (parts.replicas().allOpened()) {
            problem = null;
            hasCaughtUp = true;
        }
        return POLL_MS + behind.size() / REPLICAS_PER_PAUSE_MS;
    }

    /** Returns the milliseconds until the next check. */
    private long concludeWatch(List<String> behind) {
        String found = null;
        if (!behind.isEmpty()) {
            found = (catchUp.isInMinority() ? "most brokers are out of reach, and " : "") + "replicas are out of sync: "
                    + names(behind);
        }
        if (found != null && problem == null) {
            LOG.warn("Broker {} is no longer ready: {}", parts.config().nodeId(), found);
        } else if (found == null && problem != null) {
            LOG.info(
                    "The replicas of broker {} are in sync again",
                    parts.config().nodeId());
        }
        problem = found;
        return WATCH_MS + parts.replicas().count() / REPLICAS_PER_PAUSE_MS;
    }

    private static String names(List<String> replicas) {
        return String.join(", ", replicas.subList(0, Math.min(replicas.size(), MAX_NAMES)))
                + (replicas.size() > MAX_NAMES ? " and " + (replicas.size() - MAX_NAMES) + " more" : "");
    }

    @Override
    public @Nullable String readinessProblem() {
        return problem;
    }

    @Override
    public List<PeriodicTask> tasks() {
        return List.of(poll);
    }
}
