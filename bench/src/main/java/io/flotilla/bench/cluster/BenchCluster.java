package io.flotilla.bench.cluster;

import io.flotilla.cli.options.CommandException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;

/** Three brokers of one system on free ports of 127.0.0.1, with empty disks at first. Closing kills them and deletes their data. */
public final class BenchCluster implements AutoCloseable {
    private static final int BROKERS = Launcher.BROKERS;
    private static final String READY_TOPIC = "bench-ready";
    private static final int READY_SECONDS = 300;
    private static final int STOP_SECONDS = 90;
    private static final int CALL_SECONDS = 120;
    private static final int POLL_MS = 100;
    private static final int ACLS_PER_REQUEST = 1_000;

    private final SystemUnderTest system;
    private final OwnProcesses processes;
    private final Programs programs;
    private final Launcher launcher;
    private final List<Process> brokers = new ArrayList<>();
    private Admin admin;

    private BenchCluster(SystemUnderTest system, Programs programs, String heap) throws IOException {
        this.system = system;
        this.processes = programs.processes();
        this.programs = programs;
        this.launcher = new Launcher(system, programs, heap);
    }

    /**
     * Starts a new cluster and returns when it serves.
     *
     * @param heap of each broker, as JVMs take it: {@code 1g}
     * @param moreProperties lines for the {@code server.properties} of each, of properties that all systems know; {@code {broker}} stands for its id
     * @param modelled whether the brokers run on {@link ModelledHardware}
     */
    public static BenchCluster start(
            SystemUnderTest system, Programs programs, String heap, String moreProperties, boolean modelled)
            throws IOException {
        PropertiesEditor append =
                (id, properties, sparePorts) -> properties + moreProperties.replace("{broker}", Integer.toString(id));
        return start(system, programs, heap, append, modelled);
    }

    /** The same with any change of the brokers' properties. */
    public static BenchCluster start(
            SystemUnderTest system, Programs programs, String heap, PropertiesEditor editor, boolean modelled)
            throws IOException {
        BenchCluster cluster = new BenchCluster(system, programs, heap);
        try {
            cluster.launcher.prepare(editor, modelled);
            cluster.startBrokers();
            return cluster;
        } catch (IOException | RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    public SystemUnderTest system() {
        return system;
    }

    /** For clients' {@code bootstrap.servers}. */
    public String bootstrap() {
        return launcher.clientPorts().stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
    }

    /** The ports in {@link #bootstrap}, of brokers 1, 2 and 3. */
    public List<Integer> clientPorts() {
        return launcher.clientPorts();
    }

    /** Where brokers 1, 2 and 3 serve metrics; empty unless they are Flotilla's. */
    public List<Integer> metricsPorts() {
        return launcher.metricsPorts();
    }

    /** The ports that the {@link PropertiesEditor} got for this broker. */
    public List<Integer> sparePorts(int id) {
        return launcher.sparePorts(id);
    }

    /** The file with a broker's output, until the cluster is closed. */
    public Path log(int id) {
        return launcher.log(id);
    }

    /** Process ids of brokers 1, 2 and 3. */
    public List<Long> pids() {
        return brokers.stream().map(Process::pid).toList();
    }

    /** Only for a cluster that was started on it. */
    public ModelledHardware hardware() {
        return launcher.hardware();
    }

    /** Starts all brokers on what they have stored; returns when they serve. */
    public void startBrokers() throws IOException {
        int programsNeeded = system.isStandIn() ? 1 : BROKERS;
        for (int id = 1; id <= programsNeeded; id++) {
            brokers.add(launcher.start(id));
        }
        Properties settings = ClientSettings.read(programs.security().adminFile());
        settings.putAll(Map.of(
                "bootstrap.servers",
                bootstrap(),
                // Who waits for brokers to start is to notice soon.
                "reconnect.backoff.max.ms",
                "100",
                "retry.backoff.max.ms",
                "100",
                // A retried creation would find its own topic.
                "request.timeout.ms",
                Integer.toString(CALL_SECONDS * 1_000),
                "default.api.timeout.ms",
                Integer.toString(CALL_SECONDS * 1_000)));
        admin = Admin.create(settings);
        awaitServing();
    }

    /** Starts new processes for the brokers that were killed, and does not wait for them. */
    public void launchDeadBrokers() throws IOException {
        for (int i = 0; i < brokers.size(); i++) {
            if (!brokers.get(i).isAlive()) {
                processes.forget(brokers.set(i, launcher.start(i + 1)));
            }
        }
    }

    /** Waits until all brokers serve and have caught up. */
    public void awaitCaughtUp() throws IOException {
        awaitServing();
        leaders().awaitInSync(READY_TOPIC);
    }

    private void awaitServing() throws IOException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(READY_SECONDS);
        while (!allBrokersServe()) {
            for (int i = 0; i < brokers.size(); i++) {
                if (!brokers.get(i).isAlive()) {
                    throw new CommandException("broker " + (i + 1) + " of " + system.option() + " has ended; "
                            + "the end of its log:\n" + launcher.logTail(i + 1));
                }
            }
            if (System.nanoTime() > deadline) {
                throw new CommandException(system.option() + " does not serve after " + READY_SECONDS
                        + " s; the end of broker 1's log:\n" + launcher.logTail(1));
            }
            pause();
        }
    }

    /** Brokers may be seen before topics can be placed on them, so there has to be a topic that all of them have a replica of. */
    private boolean allBrokersServe() {
        try {
            boolean seen =
                    admin.describeCluster().nodes().get(5, TimeUnit.SECONDS).size() == BROKERS;
            return seen && hasTopicOnAll();
        } catch (ExecutionException | TimeoutException e) {
            return false;
        } catch (InterruptedException e) {
            throw interrupted();
        }
    }

    private boolean hasTopicOnAll() throws InterruptedException, TimeoutException {
        try {
            NewTopic topic = new NewTopic(READY_TOPIC, 1, (short) BROKERS);
            admin.createTopics(List.of(topic)).all().get(CALL_SECONDS, TimeUnit.SECONDS);
            return true;
        } catch (ExecutionException e) {
            return e.getCause() instanceof TopicExistsException;
        }
    }

    /** Makes a topic with three replicas of each partition; returns once every partition has a leader. */
    public void createTopic(String name, int partitions) {
        requestTopic(name, partitions);
        leaders().await(name);
    }

    /** Makes a topic with three replicas of each partition; returns once the cluster says that it is made. */
    public void requestTopic(String name, int partitions) {
        request(new NewTopic(name, partitions, (short) BROKERS));
    }

    /** The same with one replica of each partition, on the last broker. */
    public void requestTopicOnLastBroker(String name, int partitions) {
        request(new NewTopic(
                name,
                IntStream.range(0, partitions)
                        .boxed()
                        .collect(Collectors.toMap(partition -> partition, partition -> List.of(BROKERS)))));
    }

    private void request(NewTopic topic) {
        result(
                "creating topic " + topic.name(),
                admin.createTopics(List.of(topic)).all());
    }

    public void deleteTopic(String name) {
        result("deleting topic " + name, admin.deleteTopics(List.of(name)).all());
    }

    public boolean allBrokersRun() {
        return !brokers.isEmpty() && brokers.stream().allMatch(Process::isAlive);
    }

    public Leaders leaders() {
        return new Leaders(admin);
    }

    /** Runs programs with this cluster's credentials. */
    public Programs programs() {
        return programs;
    }

    /** Creates the ACLs that loads need and {@code unrelated} more, if the benchmark is secured. */
    public void createAcls(int unrelated) {
        List<AclBinding> acls = programs.security().acls(unrelated);
        for (int from = 0; from < acls.size(); from += ACLS_PER_REQUEST) {
            List<AclBinding> some = acls.subList(from, Math.min(acls.size(), from + ACLS_PER_REQUEST));
            result("creating ACLs", admin.createAcls(some).all());
        }
    }

    /** Changes one setting of a group. */
    public void configureGroup(String group, String name, String value) {
        AlterConfigOp set = new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET);
        ConfigResource resource = new ConfigResource(ConfigResource.Type.GROUP, group);
        result(
                "configuring group " + group,
                admin.incrementalAlterConfigs(Map.of(resource, List.of(set))).all());
    }

    /** Limits what a client id may produce to each broker. */
    public void setProduceQuota(String clientId, double bytesPerSecond) {
        ClientQuotaAlteration quota = new ClientQuotaAlteration(
                new ClientQuotaEntity(Map.of(ClientQuotaEntity.CLIENT_ID, clientId)),
                List.of(new ClientQuotaAlteration.Op("producer_byte_rate", bytesPerSecond)));
        result("setting a quota", admin.alterClientQuotas(List.of(quota)).all());
    }

    public boolean hasTopic(String topic) {
        return topics().contains(topic);
    }

    /** The topics that workloads have created. */
    public List<String> topics() {
        return result("listing topics", admin.listTopics().names()).stream()
                .filter(topic -> topic.startsWith("bench-") && !topic.equals(READY_TOPIC))
                .toList();
    }

    private static <T> T result(String what, KafkaFuture<T> future) {
        try {
            return future.get(CALL_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new CommandException(what + ": " + e);
        } catch (InterruptedException e) {
            throw interrupted();
        }
    }

    /** Kills the last broker with SIGKILL, waits for its end, and returns its id. */
    public int killLastBroker() {
        brokers.get(BROKERS - 1).destroyForcibly().onExit().join();
        return BROKERS;
    }

    /**
     * Stops all brokers cleanly, and returns how many it had to kill instead. Kafka's last broker may wait minutes for controllers that
     * have stopped.
     */
    public int stopBrokers() {
        admin.close(Duration.ofSeconds(5));
        brokers.forEach(Process::destroy);
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(STOP_SECONDS);
        int killed = 0;
        try {
            for (Process broker : brokers) {
                if (!broker.waitFor(deadline - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                    broker.destroyForcibly().waitFor();
                    killed++;
                }
                processes.forget(broker);
            }
        } catch (InterruptedException e) {
            throw interrupted();
        }
        brokers.clear();
        return killed;
    }

    /** CPU seconds that all brokers together have taken so far. */
    public double cpuSeconds() {
        return pids().stream().mapToDouble(ProcessFigures::cpuSeconds).sum();
    }

    /** Bytes that all brokers together have given their disks to write so far. */
    public long writtenBytes() {
        return pids().stream().mapToLong(ProcessFigures::writtenBytes).sum();
    }

    /** Bytes that all brokers together have had their disks read so far: what was not in the page cache. */
    public long readBytes() {
        return pids().stream().mapToLong(ProcessFigures::readBytes).sum();
    }

    /** Bytes of a topic's segments that are in the page cache, on all brokers together. */
    public long cachedBytes(String topic) throws IOException {
        long bytes = 0;
        for (int id = 1; id <= BROKERS; id++) {
            bytes += PageCache.cachedBytes(launcher.data(id), topic);
        }
        return bytes;
    }

    /** How often threads of all brokers have been woken so far. */
    public long wakeUps() {
        return pids().stream().mapToLong(ProcessFigures::wakeUps).sum();
    }

    /** Memory in RAM of a broker, in MiB: the mean over those that run. */
    public double residentMbPerBroker() {
        return brokers.stream()
                .filter(Process::isAlive)
                .mapToDouble(broker -> ProcessFigures.residentMb(broker.pid()))
                .average()
                .orElse(0);
    }

    public int size() {
        return BROKERS;
    }

    private static void pause() {
        try {
            Thread.sleep(POLL_MS);
        } catch (InterruptedException e) {
            throw interrupted();
        }
    }

    private static CommandException interrupted() {
        Thread.currentThread().interrupt();
        return new CommandException("interrupted");
    }

    @Override
    public void close() {
        if (admin != null) {
            admin.close(Duration.ofSeconds(5));
        }
        try {
            for (Process broker : brokers) {
                broker.destroyForcibly().waitFor();
                processes.forget(broker);
            }
            launcher.delete();
        } catch (InterruptedException e) {
            throw interrupted();
        }
    }
}
