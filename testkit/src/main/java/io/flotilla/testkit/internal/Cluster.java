package io.flotilla.testkit.internal;

import io.flotilla.broker.Broker;
import io.flotilla.broker.config.BrokerConfig;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The machines of one test. Owns their ports and disks. Every broker votes on the metadata. Thread-safe once the machines are added. */
public final class Cluster implements AutoCloseable {
    private final List<Machine> machines = new CopyOnWriteArrayList<>();
    /** What closing must do, the latest first. */
    private final Deque<Runnable> cleanUps = new ConcurrentLinkedDeque<>();

    /** Reserves a port until the cluster is closed. */
    public Port reservePort() {
        Port port = Port.reserve();
        cleanUps.push(port::close);
        return port;
    }

    /**
     * Adds a machine whose broker is down.
     *
     * @throws io.flotilla.broker.config.ConfigException if a property is wrong
     */
    public Machine add(Disk disk, Map<String, String> properties) {
        cleanUps.push(disk::close);
        Machine machine = new Machine(BrokerConfig.of(properties), disk);
        machines.add(machine);
        cleanUps.push(machine::retire);
        return machine;
    }

    /** Returns the machines in the order in which they were added. */
    public List<Machine> machines() {
        return List.copyOf(machines);
    }

    /** Returns the brokers that are neither down, paused nor cut off. */
    public List<Broker> reachable() {
        return machines.stream()
                .flatMap(machine -> machine.reachable().stream())
                .toList();
    }

    /** Waits until all reachable brokers are ready. Does not wait while they are no majority, for then they cannot be. */
    public void awaitReady() {
        Waits.until(
                () -> "the brokers to be ready: " + problems(),
                () -> !hasMajority() || machines.stream().allMatch(Cluster::isReadyOrUnreachable));
        // The last registration raises the feature levels, which a broker that was ready earlier may not know yet.
        awaitMetadata();
    }

    /** Waits until every ready, reachable broker has applied the newest metadata that any of them has now. */
    public void awaitMetadata() {
        long newest = ready().mapToLong(broker -> broker.image().offset()).max().orElse(-1);
        Waits.until(
                () -> "all brokers to apply metadata offset " + newest,
                () -> !hasMajority()
                        || ready().allMatch(broker -> broker.image().offset() >= newest));
    }

    private Stream<Broker> ready() {
        return reachable().stream().filter(broker -> broker.ready().isDone());
    }

    private boolean hasMajority() {
        return 2 * reachable().size() > machines.size();
    }

    private static boolean isReadyOrUnreachable(Machine machine) {
        Broker broker = machine.reachable().orElse(null);
        if (broker == null || broker.ready().isDone()) {
            return true;
        }
        if (broker.closed().isDone()) {
            throw new IllegalStateException(
                    "Broker " + machine.id() + " gave up before it was ready; its log says why");
        }
        return false;
    }

    private String problems() {
        return machines.stream()
                .flatMap(machine -> machine.reachable().stream()
                        .flatMap(broker -> broker.health().problems().stream())
                        .map(problem -> "broker " + machine.id() + ": " + problem))
                .collect(Collectors.joining("; "));
    }

    /** Crashes all brokers at one instant; their disks, which must be in memory, may lose what was not synced. */
    public void losePower(RandomGenerator random) {
        machines.forEach(Machine::crash);
        for (Machine machine : machines) {
            machine.kill();
            machine.disk().losePower(random);
        }
    }

    /** Kills all brokers, deletes their files and frees their ports. Goes on after a failure, and throws it at the end. */
    @Override
    public void close() {
        machines.forEach(Machine::crash);
        RuntimeException failure = null;
        for (Runnable cleanUp = cleanUps.poll(); cleanUp != null; cleanUp = cleanUps.poll()) {
            try {
                cleanUp.run();
            } catch (RuntimeException e) {
                if (failure == null) {
                    failure = e;
                } else {
                    failure.addSuppressed(e);
                }
            }
        }
        if (failure != null) {
            throw failure;
        }
    }
}
