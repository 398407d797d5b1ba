package io.flotilla.testkit.internal;

import io.flotilla.broker.Broker;
import io.flotilla.broker.BrokerTestHooks;
import io.flotilla.broker.StartException;
import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.properties.BrokerProperties;
import io.flotilla.broker.env.Environment;
import io.flotilla.broker.env.Scheduler;
import io.flotilla.broker.metrics.Metrics;
import io.flotilla.broker.net.RealEnvironment;
import io.flotilla.log.remote.ObjectStoreException;
import java.util.concurrent.CompletableFuture;

/** One run of a broker, from its start to its end: what a process is outside a test. Its {@link Machine} serializes the calls that change it. */
final class BrokerRun {
    private final int id;
    private final RealEnvironment real;
    private final MountedDisk disk;
    private final BreakableNetwork network;
    private final Broker broker;
    /** Done unless the broker is paused. */
    private volatile CompletableFuture<Void> resumed = CompletableFuture.completedFuture(null);

    /** Starts the broker; returns when it listens. If it fails, nothing is left running. */
    BrokerRun(BrokerConfig config, Disk data, boolean cutOff) throws StartException, ObjectStoreException {
        Metrics metrics = new Metrics();
        id = config.nodeId();
        disk = new MountedDisk(data);
        real = RealEnvironment.open(config, disk, metrics);
        Environment ports = real.environment();
        network = new BreakableNetwork(ports.network());
        if (cutOff) {
            network.cut();
        }
        Environment environment = new Environment(
                ports.clock(),
                ports.scheduler(),
                network,
                ports.files(),
                ports.random(),
                ports.allocator(),
                ports.objectStore(),
                ports.memory());
        try {
            boolean http = config.explicit(BrokerProperties.METRICS_LISTENER) != null;
            broker = BrokerTestHooks.startWithModules(config, environment, metrics, http);
        } catch (StartException | RuntimeException e) {
            real.close();
            throw e;
        }
    }

    Broker broker() {
        return broker;
    }

    boolean isPaused() {
        return !resumed.isDone();
    }

    /** Blocks every event loop. As under SIGSTOP, the operating system still accepts connections and buffers their bytes. */
    void pause() {
        if (isPaused()) {
            return;
        }
        CompletableFuture<Void> gate = new CompletableFuture<>();
        resumed = gate;
        Scheduler scheduler = real.environment().scheduler();
        for (int loop = 0; loop < scheduler.loops(); loop++) {
            CompletableFuture<Void> blocked = new CompletableFuture<>();
            scheduler.loop(loop).execute(() -> {
                blocked.complete(null);
                gate.join();
            });
            Waits.uninterruptibly("broker " + id + " to pause", blocked);
        }
    }

    void resume() {
        resumed.complete(null);
    }

    void cutOff() {
        network.cut();
        network.closeConnections();
    }

    void heal() {
        network.heal();
    }

    /** The instant of a crash: nothing leaves the broker or reaches its disk afterwards. Does not block. */
    void crash() {
        // In this order, or the broker could acknowledge a write that the disk has discarded.
        network.cut();
        disk.freeze();
    }

    /** Crashes the broker, and releases its sockets and threads. */
    void kill() {
        crash();
        // Listeners first: other brokers conclude from a refused connection that the process is gone.
        network.closeListeners();
        network.closeConnections();
        end(BrokerTestHooks.stopAtOnce(broker));
    }

    /** Stops the broker in good order, and releases its sockets and threads. */
    void stop() {
        end(broker.stop());
    }

    private void end(CompletableFuture<Void> closed) {
        resume();
        try {
            Waits.uninterruptibly("broker " + id + " to stop", closed);
        } finally {
            // An interrupt would cut the closing short and leave the threads running.
            boolean interrupted = Thread.interrupted();
            real.close();
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
