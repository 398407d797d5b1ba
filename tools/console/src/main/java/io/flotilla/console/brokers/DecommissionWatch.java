package io.flotilla.console.brokers;

import io.flotilla.client.admin.Balancing;
import io.flotilla.client.admin.DecommissionProgress;
import io.flotilla.wire.message.BrokerState;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Follows one broker's decommission over the refreshes of its page. Thread-safe. */
final class DecommissionWatch {
    private @Nullable DecommissionProgress progress;
    private long startNanos;

    /** Returns the progress since the first call that saw this decommission; null if the broker is not being decommissioned. */
    synchronized @Nullable DecommissionProgress update(Balancing.Broker broker, long nowNanos) {
        if (broker.state() != BrokerState.DECOMMISSIONING) {
            progress = null;
        } else if (progress == null) {
            start(broker, nowNanos);
        } else {
            progress = progress.next(broker, Duration.ofNanos(nowNanos - startNanos));
        }
        return progress;
    }

    synchronized void start(Balancing.Broker broker, long nowNanos) {
        progress = DecommissionProgress.of(broker);
        startNanos = nowNanos;
    }

    /** Whether the broker was being decommissioned when it was last seen. */
    synchronized boolean hasSeenDecommission() {
        return progress != null;
    }
}
