package io.flotilla.broker;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.lifecycle.OpeningProgress;
import io.flotilla.broker.metrics.Health;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How far a broker has come with its start: first the cluster knows it, then it knows the cluster's metadata, then its replicas are
 * opened. The steps are taken on the metadata partition's loop; any thread may ask.
 */
final class Readiness {
    private static final Logger LOG = LoggerFactory.getLogger(Readiness.class);

    private static final long LOOK_MS = 20;

    /** How often to say how far opening the replicas has come. */
    private static final long PROGRESS_NANOS = 1_000_000_000;

    private final BrokerConfig config;
    private final BrokerParts parts;
    private final Clock clock;
    private final long startNanos;
    private final Health health = new Health();
    private final CompletableFuture<Void> ready = new CompletableFuture<>();
    private volatile boolean registered;
    private volatile boolean current;
    private long progressNanos;
    private boolean stopping;

    Readiness(BrokerConfig config, BrokerParts parts, Clock clock) {
        this.config = config;
        this.parts = parts;
        this.clock = clock;
        this.startNanos = clock.nanoTime();
        this.progressNanos = startNanos;
        health.require("metadata", this::lackOfMetadata);
        health.require("replicas", () -> ready.isDone() ? null : "replicas are being opened");
        health.require("voters", () -> current ? null : unreachedVoters());
    }

    private String lackOfMetadata() {
        if (current) {
            return null;
        }
        return registered
                ? "without the cluster's metadata yet; if that lasts, this broker and the one that leads the metadata do not reach each"
                        + " other: see controller.quorum.voters of both, and advertised.listeners here"
                : "not registered with the cluster yet";
    }

    /** One that is down is no reason not to be ready, but may be the reason why there is no metadata. */
    private String unreachedVoters() {
        List<String> unreached = config.voters().entrySet().stream()
                .filter(voter ->
                        voter.getKey() != config.nodeId() && !parts.peers().isConnected(voter.getKey()))
                .map(voter -> "broker " + voter.getKey() + " at " + voter.getValue())
                .toList();
        return unreached.isEmpty() ? null : "not reached from here: " + String.join(", ", unreached);
    }

    /** What is missing, and why, for people. */
    Health health() {
        return health;
    }

    /** Completes when the broker is ready for the first time. */
    CompletableFuture<Void> ready() {
        return ready;
    }

    /** The cluster knows this broker. */
    void registered() {
        registered = true;
    }

    boolean isRegistered() {
        return registered;
    }

    /** The broker has metadata that is newer than its start, and what is in its log directories is held against that. */
    void current() {
        current = true;
    }

    boolean isCurrent() {
        return current;
    }

    /** The broker stops: if it is not ready, it never will be. */
    void stop() {
        stopping = true;
    }

    /** Looks whether all replicas are opened, until they are. */
    void look() {
        if (ready.isDone() || stopping) {
            return;
        }
        if (parts.replicas().allOpened()) {
            report("Broker " + config.nodeId() + " is ready");
            ready.complete(null);
            return;
        }
        if (clock.nanoTime() - progressNanos >= PROGRESS_NANOS) {
            progressNanos = clock.nanoTime();
            report("Replicas are being opened");
        }
        parts.metadataLoop().schedule(this::look, LOOK_MS);
    }

    private void report(String what) {
        OpeningProgress opening = parts.replicas().opening();
        LOG.info(
                "{}: {} of {} replicas opened, {} MB of logs checked, {} ms after the start",
                what,
                opening.asked() - opening.waiting(),
                opening.asked(),
                opening.scannedBytes() >> 20,
                (clock.nanoTime() - startNanos) / 1_000_000);
    }
}
