package io.flotilla.testkit;

import io.flotilla.broker.config.ConfigException;
import io.flotilla.client.admin.OwnRegistry;
import io.flotilla.testkit.internal.Cluster;
import io.flotilla.testkit.internal.Disk;
import io.flotilla.testkit.internal.Machine;
import io.flotilla.testkit.internal.Port;
import io.flotilla.wire.message.CreateTopicsRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Real brokers in this JVM, on free loopback ports, with faults on request.
 *
 * <pre>{@code
 * try (FlotillaCluster cluster = FlotillaCluster.builder().brokers(3).topic("orders", 1).start()) {
 *     // connect to cluster.bootstrapServers()
 *     cluster.kill(cluster.leader("orders", 0));
 * }
 * }</pre>
 *
 * <p>Broker ids start at 1. A broker keeps its port and its data across restarts. A fault is in force when its method returns; undoing a
 * fault that is not in force does nothing.
 *
 * <p>Thread-safe. Methods throw {@link IllegalArgumentException} for a broker, partition or user that does not exist. They throw
 * {@link IllegalStateException} if they have waited 60 seconds in vain or are interrupted, and those that act on brokers also once the
 * cluster is closed.
 */
public final class FlotillaCluster implements AutoCloseable {
    private final Cluster cluster;
    private final Partitions partitions;
    private final String bootstrapServers;
    private final List<Port> registryPorts;
    private final @Nullable Security security;
    private final Random powerLosses = new Random(0);
    private volatile boolean closed;

    private FlotillaCluster(Cluster cluster, List<Port> ports, List<Port> registryPorts, @Nullable Security security) {
        this.registryPorts = registryPorts;
        this.cluster = cluster;
        this.partitions = new Partitions(cluster);
        this.bootstrapServers = ports.stream().map(Port::address).collect(Collectors.joining(","));
        this.security = security;
    }

    /** Returns a builder for one broker with its disk in memory, no topics and no security. */
    public static Builder builder() {
        return new Builder();
    }

    /** Returns the value for a client's {@code bootstrap.servers}: every broker's {@code host:port}, by id, separated by commas. */
    public String bootstrapServers() {
        return bootstrapServers;
    }

    /**
     * Returns the value for a serializer's {@code schema.registry.url}: every broker's URL, by id, separated by commas. In a secured
     * cluster they take HTTPS and the users' passwords.
     *
     * @throws IllegalStateException unless the {@linkplain Builder#schemaRegistry schema registry} is on
     */
    public String schemaRegistryUrl() {
        if (registryPorts.isEmpty()) {
            throw new IllegalStateException("This cluster has no schema registry; turn it on with schemaRegistry");
        }
        String scheme = security == null ? "http://" : "https://";
        return registryPorts.stream().map(port -> scheme + port.address()).collect(Collectors.joining(","));
    }

    /**
     * Returns what a Java client needs to connect, as a new map that the caller may change. All values are strings. In a
     * {@linkplain Builder#secure secured} cluster the client logs in as the super user {@code admin}.
     */
    public Map<String, Object> clientProperties() {
        return security == null ? withAddresses(Map.of()) : clientProperties(Security.ADMIN);
    }

    /** Like {@link #clientProperties()}, for a user that was named in {@link Builder#secure}. */
    public Map<String, Object> clientProperties(String user) {
        if (security == null) {
            throw new IllegalArgumentException("There is no user '" + user + "': this cluster is not secured");
        }
        return withAddresses(security.clientProperties(user));
    }

    private Map<String, Object> withAddresses(Map<String, String> login) {
        Map<String, Object> properties = new HashMap<>(login);
        properties.put("bootstrap.servers", bootstrapServers);
        if (!registryPorts.isEmpty()) {
            properties.put("schema.registry.url", schemaRegistryUrl());
            properties.putAll(security == null ? Map.of() : security.serializerProperties());
        }
        return properties;
    }

    /** Returns the ids of all brokers, running or not, in ascending order. */
    public List<Integer> brokerIds() {
        return cluster.machines().stream().map(Machine::id).toList();
    }

    /**
     * Returns the id of a partition's leader. Waits until a broker leads that is neither down, paused nor cut off, and all other such
     * brokers name it; so after a fault this waits for the failover.
     *
     * @throws IllegalStateException if every broker is down, paused or cut off
     */
    public int leader(String topic, int partition) {
        checkOpen();
        return partitions.leader(topic, partition).id();
    }

    /**
     * Makes a broker the leader of a partition, by an orderly transfer. Returns when {@link #leader} would name it.
     *
     * @throws IllegalArgumentException if the broker has no replica of the partition
     * @throws IllegalStateException if the broker is down, paused or cut off
     */
    public void moveLeader(String topic, int partition, int broker) {
        partitions.moveLeader(topic, partition, machine(broker));
    }

    /** Ends a broker as SIGKILL does: its connections break, its port refuses new ones, and it hands nothing over. */
    public void kill(int broker) {
        machine(broker).kill();
    }

    /** Ends a broker as SIGTERM does: it first hands its partitions over to the others. */
    public void stop(int broker) {
        machine(broker).stop();
    }

    /**
     * Starts a broker again; if it runs, {@linkplain #stop stops} it first. Waits until it is ready and its replicas have caught up.
     * It cannot become ready while it is cut off, or while half of the brokers or more are down, paused or cut off; then this does not wait.
     *
     * @throws IllegalStateException if the broker cannot start
     */
    public void restart(int broker) {
        Machine machine = machine(broker);
        machine.stop();
        machine.start();
        cluster.awaitReady();
    }

    /** Starts every broker that is down, as after {@link #losePower}, and waits as {@link #restart} does. */
    public void startAll() {
        checkOpen();
        cluster.machines().forEach(Machine::start);
        cluster.awaitReady();
    }

    /**
     * Freezes a broker until {@link #resume}, as SIGSTOP or a long garbage collection does. Its connections stay open but it answers
     * nothing, so clients notice only by their timeouts. The other brokers take over after {@code raft.election.timeout.ms}.
     *
     * @throws IllegalStateException if the broker is down
     */
    public void pause(int broker) {
        machine(broker).pause();
    }

    /** Lets a paused broker go on. It then handles what was sent to it meanwhile. */
    public void resume(int broker) {
        machine(broker).resume();
    }

    /**
     * Cuts a broker off from clients and other brokers until {@link #heal}, even across restarts. It keeps running, but its connections
     * break and new ones end at once. The other brokers take over after {@code raft.election.timeout.ms}.
     */
    public void cutOff(int broker) {
        machine(broker).cutOff();
    }

    /** Gives a broker its network back. Does not wait until it has caught up. */
    public void heal(int broker) {
        machine(broker).heal();
    }

    /**
     * Takes the power from all brokers at one instant. What a disk had not synced is kept, lost or torn at random. The brokers stay
     * down until {@link #startAll} or {@link #restart}.
     *
     * @throws IllegalStateException unless the disks are {@link Disks#MEMORY}
     */
    public void losePower() {
        if (!machine(1).disk().isInMemory()) {
            throw new IllegalStateException(
                    "Only disks in memory can lose power; use Disks.MEMORY, or kill the brokers");
        }
        cluster.losePower(powerLosses);
    }

    /**
     * Fills a broker's disk until {@link #freeDisk}: no file can grow. Partitions move to brokers with space where they can. Once a
     * majority of a partition's replicas is full, its producers get retriable errors or time out; consumers go on.
     */
    public void fillDisk(int broker) {
        fillDisk(broker, 0);
    }

    /**
     * Like {@link #fillDisk(int)}, but leaves some space. Within a second of having less than {@code log.dir.min.free.bytes}, a broker
     * takes no new records, as a leader or as a follower.
     *
     * @param freeBytes by how many bytes its files may still grow, 0 or more; deleting files gives none back
     */
    public void fillDisk(int broker, long freeBytes) {
        if (freeBytes < 0) {
            throw new IllegalArgumentException("freeBytes must be 0 or more, not " + freeBytes);
        }
        machine(broker).disk().fill(freeBytes);
    }

    /** Gives a broker its disk space back. The broker notices within a second. */
    public void freeDisk(int broker) {
        machine(broker).disk().free();
    }

    /** Kills all brokers, ends their threads, frees their ports and deletes their data. Does nothing the second time. */
    @Override
    public void close() {
        closed = true;
        cluster.close();
    }

    /** Returns a description for people, with the brokers' addresses. */
    @Override
    public String toString() {
        return "Flotilla at " + bootstrapServers;
    }

    private Machine machine(int broker) {
        checkOpen();
        List<Machine> machines = cluster.machines();
        if (broker < 1 || broker > machines.size()) {
            throw new IllegalArgumentException("There is no broker " + broker + "; the brokers are " + brokerIds());
        }
        return machines.get(broker - 1);
    }

    private void checkOpen() {
        if (closed) {
            throw new IllegalStateException("The cluster is closed");
        }
    }

    /**
     * Describes a cluster, and can start any number of them. Not thread-safe. Methods throw {@link IllegalArgumentException} for a value
     * outside what they allow.
     */
    public static final class Builder {
        private static final int MAX_BROKERS = 15;

        private final Map<String, String> properties = new TreeMap<>();
        private final TreeMap<Integer, Map<String, String>> brokerProperties = new TreeMap<>();
        private final Map<String, CreateTopicsRequest.Topic> topics = new LinkedHashMap<>();
        private final Set<String> users = new LinkedHashSet<>();
        private int brokers = 1;
        private Disks disks = Disks.MEMORY;
        private boolean secure;
        private boolean schemaRegistry;

        private Builder() {}

        /** Sets the number of brokers, 1 to 15. It takes three to survive the loss of one. */
        public Builder brokers(int count) {
            if (count < 1 || count > MAX_BROKERS) {
                throw new IllegalArgumentException("A cluster has 1 to " + MAX_BROKERS + " brokers, not " + count);
            }
            brokers = count;
            return this;
        }

        /** Sets where the brokers keep their data. */
        public Builder disks(Disks kind) {
            disks = Objects.requireNonNull(kind, "kind");
            return this;
        }

        /**
         * Sets a broker property on all brokers; {@link #start} checks it. Any property is allowed except those that the kit manages:
         * {@code node.id}, {@code broker.id}, {@code listeners}, {@code controller.quorum.voters}, {@code log.dir} and {@code log.dirs}.
         */
        public Builder property(String name, String value) {
            properties.put(settable(name), Objects.requireNonNull(value, name));
            return this;
        }

        /** Sets a property on one broker, such as its {@code broker.rack}. It overrides {@link #property(String, String)}. */
        public Builder property(int broker, String name, String value) {
            brokerProperties
                    .computeIfAbsent(broker, id -> new TreeMap<>())
                    .put(settable(name), Objects.requireNonNull(value, name));
            return this;
        }

        private static String settable(String name) {
            if (BrokerDefaults.RESERVED.contains(name)) {
                throw new IllegalArgumentException("The test kit manages " + name + "; a test cannot set it");
            }
            return name;
        }

        /**
         * Adds a topic with 1 or more partitions. It has {@code default.replication.factor} replicas: one on each broker, but at most three.
         */
        public Builder topic(String name, int partitions) {
            return topic(name, partitions, Map.of());
        }

        /** Like {@link #topic(String, int)}, with topic settings such as {@code cleanup.policy}; {@link #start} checks them. */
        public Builder topic(String name, int partitions, Map<String, String> settings) {
            if (partitions < 1) {
                throw new IllegalArgumentException(
                        "Topic '" + name + "' needs 1 or more partitions, not " + partitions);
            }
            List<CreateTopicsRequest.Config> configs = new ArrayList<>();
            settings.forEach((key, value) -> configs.add(
                    CreateTopicsRequest.Config.builder().name(key).value(value).build()));
            topics.put(
                    Objects.requireNonNull(name, "name"),
                    CreateTopicsRequest.Topic.builder()
                            .name(name)
                            .numPartitions(partitions)
                            .replicationFactor((short) -1)
                            .configs(configs)
                            .build());
            return this;
        }

        /**
         * Turns on TLS, login by SCRAM and ACLs, and creates the super user {@code admin}. The first secured cluster of a JVM takes
         * about a second longer, in which the JDK's {@code keytool} creates a certificate.
         *
         * @param userNames further users, named with ASCII letters, digits and {@code . _ - @}. They may do nothing until
         *     {@code admin} grants it by an ACL.
         */
        public Builder secure(String... userNames) {
            for (String user : userNames) {
                if (!user.matches("[\\w.@-]+")) {
                    throw new IllegalArgumentException(
                            "'" + user + "' is no user name; use ASCII letters, digits and . _ - @");
                }
            }
            secure = true;
            users.addAll(List.of(userNames));
            return this;
        }

        /** Turns on the schema registry, and adds what its serializers need to {@link FlotillaCluster#clientProperties()}. */
        public Builder schemaRegistry() {
            schemaRegistry = true;
            return this;
        }

        /**
         * Starts a cluster, which the caller must close. Returns when every broker is ready and every partition has a leader. After an
         * exception nothing is left running.
         *
         * @throws IllegalArgumentException if a property or a topic is wrong; the message says what is allowed
         * @throws IllegalStateException if a broker cannot start
         * @throws java.io.UncheckedIOException if no port, temporary directory or certificate can be had
         */
        public FlotillaCluster start() {
            for (int broker : brokerProperties.keySet()) {
                if (broker < 1 || broker > brokers) {
                    throw new IllegalArgumentException(
                            "A property is set for broker " + broker + ", but the ids go from 1 to " + brokers);
                }
            }
            Cluster cluster = new Cluster();
            try {
                return start(cluster, secure ? new Security(users) : null);
            } catch (RuntimeException | Error e) {
                cluster.close();
                throw e;
            }
        }

        private FlotillaCluster start(Cluster cluster, @Nullable Security security) {
            List<Port> ports =
                    Stream.generate(cluster::reservePort).limit(brokers).toList();
            List<Port> registryPorts = Stream.generate(cluster::reservePort)
                    .limit(schemaRegistry ? brokers : 0)
                    .toList();
            for (int id = 1; id <= brokers; id++) {
                Disk disk = disks == Disks.MEMORY ? Disk.inMemory() : Disk.temporary();
                Map<String, String> all = BrokerDefaults.of(id, ports, disk, security);
                all.putAll(properties);
                all.putAll(brokerProperties.getOrDefault(id, Map.of()));
                if (schemaRegistry) {
                    all.put(OwnRegistry.LISTENER, registryPorts.get(id - 1).address());
                }
                try {
                    cluster.add(disk, all);
                } catch (ConfigException e) {
                    throw new IllegalArgumentException(e.getMessage(), e);
                }
            }
            FlotillaCluster started = new FlotillaCluster(cluster, ports, registryPorts, security);
            started.startAll();
            started.partitions.create(List.copyOf(topics.values()));
            return started;
        }
    }
}
