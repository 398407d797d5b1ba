package io.flotilla.broker.net;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.Machine;
import io.flotilla.broker.config.properties.BrokerProperties;
import io.flotilla.broker.config.properties.RemoteStorageProperties;
import io.flotilla.broker.env.Environment;
import io.flotilla.broker.env.SystemClock;
import io.flotilla.broker.env.SystemRandom;
import io.flotilla.broker.memory.MemoryPlan;
import io.flotilla.broker.metrics.Metrics;
import io.flotilla.broker.objectstore.ObjectStores;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.ObjectStoreException;
import io.netty.buffer.PooledByteBufAllocator;

/** The world of a broker that runs in a process of its own: this machine's clock, network and randomness, and a disk. */
public final class RealEnvironment implements AutoCloseable {
    private final NettyScheduler scheduler;
    private final Environment environment;

    private RealEnvironment(NettyScheduler scheduler, Environment environment) {
        this.scheduler = scheduler;
        this.environment = environment;
    }

    /**
     * Opens the object store, if tiered storage is on, and starts the broker's threads.
     *
     * @throws ObjectStoreException if the store's properties or credentials are wrong
     */
    public static RealEnvironment open(BrokerConfig given, FileSystem files, Metrics metrics)
            throws ObjectStoreException {
        SystemClock clock = new SystemClock();
        MemoryPlan memory = MemoryPlan.ofJvm(clock::nanoTime);
        BrokerConfig config =
                given.on(Machine.of(Runtime.getRuntime().availableProcessors(), memory, files.maxOpenFiles()));
        ObjectStore store = config.get(RemoteStorageProperties.ENABLE) ? ObjectStores.open(config, files) : null;
        NettyScheduler scheduler = new NettyScheduler(config.eventLoops(), config.get(BrokerProperties.NUM_IO_THREADS));
        scheduler.monitor(metrics);
        NetworkLimits limits = new NetworkLimits(
                config.get(BrokerProperties.MAX_CONNECTIONS),
                config.get(BrokerProperties.MAX_CONNECTIONS_PER_IP),
                config.get(BrokerProperties.CONNECTIONS_MAX_IDLE_MS),
                NetworkLimits.DEFAULT.backlog(),
                config.get(BrokerProperties.SOCKET_SEND_BUFFER),
                config.get(BrokerProperties.SOCKET_RECEIVE_BUFFER));
        return new RealEnvironment(
                scheduler,
                new Environment(
                        clock,
                        scheduler,
                        new NettyNetwork(scheduler, limits, metrics, memory),
                        new TimedSyncs(files, config.logDirs(), clock, metrics),
                        new SystemRandom(),
                        memory.direct().watch(PooledByteBufAllocator.DEFAULT),
                        store,
                        memory));
    }

    public Environment environment() {
        return environment;
    }

    /** Ends all threads, after what is queued; not to be called on a loop. */
    @Override
    public void close() {
        scheduler.close();
        if (environment.objectStore() != null) {
            environment.objectStore().close();
        }
    }
}
