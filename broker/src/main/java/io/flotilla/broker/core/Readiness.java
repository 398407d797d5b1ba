package io.flotilla.broker.core;

import io.flotilla.broker.component.Component;
import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.PeriodicTask;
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
public final class Readiness {
    private static final Logger LOG = LoggerFactory.getLogger(Readiness.class);

    private static final long LOOK_MS = 20;

    /** How often to say how far opening the replicas has come. */
    private static final long PROGRESS_NANOS = 1_000_000_000;

    /** The same once they are open: catching up can take hours. */
    private static final long CATCH_UP_PROGRESS_NANOS = 10 * PROGRESS_NANOS;

    private final BrokerConfig config;
    private final BrokerParts parts;
    private final Clock clock;
    private final long startNanos;
    private final Component components;
    private final Health health;
    private final CompletableFuture<Void> ready = new CompletableFuture<>();
    private volatile boolean registered;
    private volatile boolean current;
    private volatile boolean opened;
    private final PeriodicTask poll;
    private long progressNanos;

    public Readiness(BrokerConfig config, BrokerParts parts, Component components, Clock clock) {
        this.config = config;
        this.parts = parts;
        this.components = components;
        this.health = parts.health();
        this.clock = clock;
        this.startNanos = clock.nanoTime();
        this.progressNanos = startNanos;
        this.poll = PeriodicTask.every(parts.metadataLoop(), LOOK_MS, this::look);
        health.require("metadata", this::lackOfMetadata);
        health.require("replicas", () -> opened ? components.readinessProblem() : "replicas are being opened");
        health.require("voters", () -> current ? null : unreachedVoters());
    }

    private String lackOfMetadata() {
        if (current) {
            return null;
        }
        String founding = parts.metadataBirth().waitReason();
        if (founding != null) {
            return founding;
        }
        return registered
                ? "waiting for the cluster metadata; if this lasts, this broker and the metadata leader cannot"
                        + " reach each other: check controller.quorum.voters of both, and advertised.listeners here"
                : "not registered with the cluster yet";
    }

    /** One that is down is no reason not to be ready, but may be the reason why there is no metadata. */
    private String unreachedVoters() {
        List<String> unreached = config.voters().entrySet().stream()
                .filter(voter ->
                        voter.getKey() != config.nodeId() && !parts.peers().isConnected(voter.getKey()))
                .map(voter -> "broker " + voter.getKey() + " at " + voter.getValue())
                .toList();
        return unreached.isEmpty() ? null : "cannot reach these metadata voters: " + String.join(", ", unreached);
    }

    /** What is missing, and why, for people. */
    public Health health() {
        return health;
    }

    /** Completes when the broker is ready for the first time. */
    public CompletableFuture<Void> ready() {
        return ready;
    }

    /** The cluster knows this broker. */
    public void registered() {
        registered = true;
    }

    public boolean isRegistered() {
        return registered;
    }

    /** The broker has metadata that is newer than its start, and what is in its log directories is held against that. */
    public void current() {
        current = true;
        poll.start(0);
    }

    public boolean isCurrent() {
        return current;
    }

    /** The broker stops: if it is not ready, it never will be. */
    public void stop() {
        poll.stop();
    }

    /** Polls until all replicas are open and all components are ready. */
    private void look() {
        opened |= parts.replicas().allOpened();
        String problem = opened ? components.readinessProblem() : "Replicas are being opened";
        if (problem == null) {
            poll.stop();
            report("Broker " + config.nodeId() + " is ready");
            ready.complete(null);
        } else if (clock.nanoTime() - progressNanos >= (opened ? CATCH_UP_PROGRESS_NANOS : PROGRESS_NANOS)) {
            progressNanos = clock.nanoTime();
            report(problem);
        }
    }

    private void report(String what) {
        OpeningProgress opening = parts.replicas().opening();
        LOG.info(
                "{}: {} of {} replicas opened, {} MiB of logs checked, {} ms after the start",
                what,
                opening.asked() - opening.waiting(),
                opening.asked(),
                opening.scannedBytes() >> 20,
                (clock.nanoTime() - startNanos) / 1_000_000);
    }
}
