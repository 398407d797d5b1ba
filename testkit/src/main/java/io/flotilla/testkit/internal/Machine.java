package io.flotilla.testkit.internal;

import io.flotilla.broker.Broker;
import io.flotilla.broker.StartException;
import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.log.remote.ObjectStoreException;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One broker with its properties, disk and network, across restarts. Thread-safe. */
public final class Machine {
    private final BrokerConfig config;
    private final Disk disk;
    /** Null while the broker is down. */
    private volatile @Nullable BrokerRun run;

    private volatile boolean cutOff;
    private boolean retired;

    /** @param disk holds the log directories of {@code config} */
    public Machine(BrokerConfig config, Disk disk) {
        this.config = config;
        this.disk = disk;
    }

    public int id() {
        return config.nodeId();
    }

    public BrokerConfig config() {
        return config;
    }

    public Disk disk() {
        return disk;
    }

    /** Returns the broker unless it is down. */
    public Optional<Broker> running() {
        return Optional.ofNullable(run).map(BrokerRun::broker);
    }

    /** Returns the broker unless it is down, paused or cut off. */
    public Optional<Broker> reachable() {
        return Optional.ofNullable(run)
                .filter(current -> !cutOff && !current.isPaused())
                .map(BrokerRun::broker);
    }

    /** Starts the broker unless it runs. Does not wait until it is ready. */
    public synchronized void start() {
        if (retired) {
            throw new IllegalStateException("The cluster is closed");
        }
        try {
            if (run == null) {
                run = new BrokerRun(config, disk, cutOff);
            }
        } catch (StartException | ObjectStoreException e) {
            throw new IllegalStateException("Broker " + id() + " cannot start: " + e.getMessage(), e);
        }
    }

    /** Stops the broker in good order, if it runs. */
    public synchronized void stop() {
        end(BrokerRun::stop);
    }

    /** Kills the broker, if it runs. */
    public synchronized void kill() {
        end(BrokerRun::kill);
    }

    /** Begins a {@link #kill} without blocking, so that several brokers can crash at one instant. */
    void crash() {
        Optional.ofNullable(run).ifPresent(BrokerRun::crash);
    }

    /** Kills the broker for good. */
    synchronized void retire() {
        retired = true;
        kill();
    }

    private void end(Consumer<BrokerRun> how) {
        BrokerRun ending = run;
        run = null;
        if (ending != null) {
            how.accept(ending);
        }
    }

    public synchronized void pause() {
        if (run == null) {
            throw new IllegalStateException("Broker " + id() + " is down; only a running broker can be paused");
        }
        run.pause();
    }

    public synchronized void resume() {
        Optional.ofNullable(run).ifPresent(BrokerRun::resume);
    }

    public synchronized void cutOff() {
        cutOff = true;
        Optional.ofNullable(run).ifPresent(BrokerRun::cutOff);
    }

    public synchronized void heal() {
        cutOff = false;
        Optional.ofNullable(run).ifPresent(BrokerRun::heal);
    }
}
