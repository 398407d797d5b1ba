package io.flotilla.broker.objectstore.cluster;

import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.env.PeriodicTask;
import io.flotilla.broker.objectstore.write.BackupAlert;
import io.flotilla.broker.objectstore.write.TierServices;
import io.flotilla.broker.objectstore.write.TieredPartitions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Runs one broker's spot checks for lost objects, and collects its alerts. Runs on the metadata loop. */
public final class BackupMonitor {
    /** A status must also answer while the store hangs. */
    private static final long MAX_WAIT_MS = 1_000;

    private final EventLoop loop;
    private final TierServices services;
    private final TieredPartitions partitions;
    private final StateBackups state;
    private final PeriodicTask spotChecks;
    private final CredentialWatch credential;
    private final PeriodicTask credentialLog;
    private CompletableFuture<?> running = CompletableFuture.completedFuture(null);

    public BackupMonitor(EventLoop loop, TierServices services, TieredPartitions partitions, StateBackups state) {
        this.loop = loop;
        this.services = services;
        this.partitions = partitions;
        this.state = state;
        this.spotChecks = PeriodicTask.everyAsync(loop, services.settings().spotCheckMs(), this::spotCheck);
        this.credential = new CredentialWatch(
                services.store()::credentialExpiry, services.environment().clock()::millis);
        this.credentialLog = PeriodicTask.every(loop, CredentialWatch.LOG_INTERVAL_MS, credential::log);
    }

    public void start() {
        spotChecks.start();
        credentialLog.start(0);
    }

    public void stop() {
        spotChecks.stop();
        credentialLog.stop();
    }

    /** Starts a spot check unless one is running. Completes on any thread within a second, and never fails. */
    public CompletableFuture<Object> spotCheck() {
        if (running.isDone()) {
            // The store's health reports failed calls.
            running = CompletableFuture.allOf(partitions.spotCheck(), state.spotCheck())
                    .exceptionally(failure -> null);
        }
        return CompletableFuture.anyOf(running, loop.delay(MAX_WAIT_MS));
    }

    public List<BackupAlert> alerts() {
        List<BackupAlert> alerts = new ArrayList<>(partitions.alerts());
        alerts.addAll(state.alerts());
        credential.alert().ifPresent(alerts::add);
        services.losses()
                .describe(services.elapsedMs())
                .ifPresent(losses -> alerts.add(new BackupAlert(BackupAlert.Kind.STORE_LOST_OBJECTS, "", losses)));
        services.refusals()
                .describe(services.elapsedMs())
                .or(services.folders()::leftovers)
                .ifPresent(why -> alerts.add(new BackupAlert(BackupAlert.Kind.STORE_REFUSES_DELETIONS, "", why)));
        return alerts;
    }
}
