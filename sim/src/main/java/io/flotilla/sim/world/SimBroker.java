package io.flotilla.sim.world;

import io.flotilla.broker.Broker;
import io.flotilla.broker.BrokerTestHooks;
import io.flotilla.broker.StartException;
import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.metrics.Metrics;
import io.flotilla.broker.replica.Rules;
import io.flotilla.log.dir.LogDirectory;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** A machine with a disk, and the broker that runs on it, most of the time. */
public final class SimBroker {
    /** In the failure of a log whose broker took a failed read for a bad sector. */
    private static final String UNREADABLE_END = "the end of its last segment cannot be read";

    private final Subnet subnet;
    private final int id;
    private final SimWorld world;
    private final SimNetwork network;
    private final Map<String, String> properties;
    private final Metrics metrics;
    private final SimDisk disk;
    private final int loops;
    private final Variant variant;
    private BrokerConfig config;
    private SimObjectStore objectStore;
    private SimProcess process;
    private Broker broker;
    private boolean stopping;
    private boolean startable = true;
    /** How often the disk had failed when the process started. */
    private int failuresBefore;

    private int failedReadsBefore;

    /** The same of its shortages, apart from one that was not over. */
    private int shortagesBefore;

    private long diskDelay = 100_000;
    private long clockErrorMs;
    private Runnable observer = () -> {};
    private Runnable beforeStart = () -> {};
    private BooleanSupplier decommissioned = () -> false;
    private Runnable afterDecommission = () -> {};
    private final Set<StopReason> expectedStops = EnumSet.noneOf(StopReason.class);
    private boolean stepsTakeTime;

    public SimBroker(
            int id,
            SimWorld world,
            SimNetwork network,
            Metrics metrics,
            int loops,
            Map<String, String> properties,
            Variant variant) {
        this(Subnet.PRIMARY, id, world, network, metrics, loops, properties, variant);
    }

    public SimBroker(
            Subnet subnet,
            int id,
            SimWorld world,
            SimNetwork network,
            Metrics metrics,
            int loops,
            Map<String, String> properties,
            Variant variant) {
        this.subnet = subnet;
        this.id = id;
        this.world = world;
        this.network = network;
        this.metrics = metrics;
        this.loops = loops;
        this.variant = variant;
        this.properties = new TreeMap<>(properties);
        this.config = BrokerConfig.of(properties);
        this.disk = new SimDisk(world, config.logDirs());
        if (variant.onWindows()) {
            disk.imitateWindows();
        }
    }

    public int id() {
        return id;
    }

    public static String host(int id) {
        return Subnet.PRIMARY.host(id);
    }

    public String host() {
        return subnet.host(id);
    }

    public String name() {
        return subnet.brokerName(id);
    }

    public Metrics metrics() {
        return metrics;
    }

    public SimDisk disk() {
        return disk;
    }

    /** The running process, or null. */
    public SimProcess process() {
        return process;
    }

    /** The running broker, or null. */
    public Broker broker() {
        return broker;
    }

    public boolean isRunning() {
        return broker != null;
    }

    public boolean isReady() {
        return broker != null && broker.ready().isDone();
    }

    /** It was told to stop, and its process has not ended yet. */
    public boolean isStopping() {
        return stopping;
    }

    /** Its disk has not failed since the process started. */
    public boolean hasGoodDisk() {
        return disk.failures() == failuresBefore && !disk.needsOperator();
    }

    /** Could not read something since the process started: what it was opening then stays closed until a restart. */
    public boolean hasFailedToRead() {
        return disk.failedReads() > failedReadsBefore;
    }

    /** Whether its disk has been full, or has opened no files, since the process started. */
    public boolean hasHadShortage() {
        return disk.shortages() > shortagesBefore;
    }

    /** Whether the running process has been halted, or has had a slow or short disk or a wrong clock. */
    public boolean hasBeenImpaired() {
        return process.hasBeenImpaired() || disk.syncsTakeTime() || hasHadShortage();
    }

    /** Whether a log's failure is that of a read which the simulator has made fail. */
    public boolean explainsUnreadableEnd(String failure) {
        return (disk.hasHadBadSectors() || hasFailedToRead()) && failure.contains(UNREADABLE_END);
    }

    /** Whether a replica's failure asks for a restart to replace superseded metadata, in a scenario that supersedes it. */
    public boolean explainsSupersededMetadata(String failure) {
        return StopReason.of(failure) == StopReason.SUPERSEDED_METADATA
                && expectedStops.contains(StopReason.SUPERSEDED_METADATA);
    }

    /** Runs on a disk that it takes for broken, which only a restart changes. */
    public boolean hasFailedDisk() {
        if (broker == null) {
            return false;
        }
        boolean replicaGivenUp = (!hasGoodDisk() || hasFailedToRead())
                && !broker.replicas().damaged().isEmpty();
        return replicaGivenUp || broker.replicas().directories().failed() > 0;
    }

    /** About how long the disk takes for a task, in nanoseconds, from the next start on. */
    public void setDiskDelay(long nanos) {
        diskDelay = nanos;
    }

    /** Sets how far the machine's clock is ahead, for this process and later ones. */
    public void setClockError(long millis) {
        world.note("the clock of " + name() + " is off by " + millis + " ms");
        if (process != null) {
            process.jump(millis - clockErrorMs);
        }
        clockErrorMs = millis;
    }

    /** Sets the running broker's clock right. Small jumps can add up to an error that leaves it unfit to lead. */
    public void correctClock() {
        clockErrorMs = 0;
        process.resetWallClock();
    }

    /** Lets this and later processes stop for a reason that the caller's scenario causes. */
    public void expectStop(StopReason reason) {
        expectedStops.add(reason);
    }

    /** From the next start on, the steps of clients' requests take time, so some wait for a turn. */
    public void letStepsTakeTime() {
        stepsTakeTime = true;
    }

    /** The process may stop as decommissioned while {@code isDecommissioned} holds; {@code then} runs when it has. */
    public void onDecommission(BooleanSupplier isDecommissioned, Runnable then) {
        decommissioned = isDecommissioned;
        afterDecommission = then;
    }

    /** Sets a property, from the next start on. */
    public void setProperty(String name, String value) {
        properties.put(name, value);
        config = BrokerConfig.of(properties);
    }

    /** Replaces an address in all properties, from the next start on. */
    public void replaceAddress(String old, String address) {
        properties.replaceAll((name, value) -> value.replace(old + ":", address + ":"));
        config = BrokerConfig.of(properties);
    }

    /** The store of tiered storage, from the next start on. */
    public void setObjectStore(SimObjectStore store) {
        objectStore = store;
    }

    /** Told after each thing that the broker did. */
    public void observe(Runnable newObserver) {
        observer = newObserver;
    }

    /** Runs before each process starts. */
    public void beforeStart(Runnable chore) {
        beforeStart = chore;
    }

    /** Every second broker holds so little that its producers and coordinators meet backpressure all the time. */
    private Rules rules() {
        return id % 2 == 0 ? variant.rules().withMaxUnsettledBytes(256) : variant.rules();
    }

    /** While this is false, {@link #start} does nothing. */
    public void setStartable(boolean startable) {
        this.startable = startable;
    }

    public void start() {
        if (process != null || !startable) {
            return;
        }
        beforeStart.run();
        SimProcess started = new SimProcess(name(), world, loops);
        process = started;
        started.jump(clockErrorMs);
        started.setUsualDiskDelay(diskDelay);
        started.suspendTasksIf(disk::syncsTakeTime);
        started.observe(() -> {
            if (broker != null) {
                variant.extraStep().accept(broker);
            }
            observer.run();
        });
        if (stepsTakeTime) {
            started.letStepsTakeTime();
        }
        world.note(name() + " starts");
        failuresBefore = disk.failures();
        failedReadsBefore = disk.failedReads();
        shortagesBefore = disk.shortages() - (disk.isShort() ? 1 : 0);
        world.enter(started, null);
        try {
            broker = BrokerTestHooks.start(
                    config,
                    started.environment(
                            network.port(started, host()),
                            variant.disk().apply(new TimedFiles(disk, started)),
                            objectStore),
                    metrics,
                    rules());
            CompletableFuture<String> reason = BrokerTestHooks.stopReason(broker);
            reason.thenAccept(message -> checkStop(started, message));
            broker.closed().thenRun(() -> exited(started, reason.isDone()));
        } catch (SimCrash e) {
            // Crashed while it read its disk.
        } catch (StartException e) {
            if (started.isAlive() && !excusesShortage(e.getMessage()) && !excusesStorageFailure()) {
                world.fail(name() + " cannot start: " + e.getMessage(), e);
            }
            end("cannot start", true);
        } finally {
            world.enter(null, null);
        }
        if (!started.isAlive()) {
            broker = null;
        }
    }

    /** The process is killed: what it has written stays, synced or not. */
    public void kill() {
        end("is killed", true);
    }

    /** The machine loses power: of what was not synced some is kept, some lost, some torn. */
    public void losePower() {
        end("loses power", false);
    }

    private void end(String how, boolean hasPower) {
        if (process == null) {
            return;
        }
        world.note(name() + " " + how);
        process.die();
        if (hasPower) {
            disk.killProcess();
        } else {
            disk.losePower();
        }
        network.ended(process, host(), hasPower);
        forget();
    }

    private void forget() {
        process = null;
        broker = null;
        stopping = false;
        disk.cancelCrash();
    }

    /** Begins to stop in good order. */
    public void stop() {
        stop(Broker::stop);
    }

    /** Begins a clean stop that hands no leadership over. */
    public void stopAtOnce() {
        stop(BrokerTestHooks::stopAtOnce);
    }

    private void stop(Consumer<Broker> how) {
        if (broker == null || stopping) {
            return;
        }
        stopping = true;
        world.note(name() + " is told to stop");
        how.accept(broker);
    }

    /** Whether the running broker, or an earlier process on these files, has taken a log directory for rolled back. */
    public boolean hasReportedRollback() {
        return broker.replicas().directories().opened().stream()
                .anyMatch(directory -> directory.counter().lostUntil() >= 0);
    }

    /** Fails the run unless a fault explains the very reason for which a broker has decided to stop. */
    private void checkStop(SimProcess stopped, String message) {
        if (stopped.isAlive() && !isExplained(message)) {
            world.fail(name() + " stops for a reason that no fault explains: " + message, null);
        }
    }

    private boolean isExplained(String message) {
        StopReason reason = StopReason.of(message);
        boolean isExpected = expectedStops.contains(reason);
        return switch (reason) {
            case DECOMMISSIONED -> isExpected || decommissioned.getAsBoolean();
            case ROLLED_BACK -> world.excuse(Excuse.LATE_ROLLBACK, disk.mayBeOutdated());
            case SUPERSEDED_METADATA -> world.excuse(Excuse.SUPERSEDED_METADATA, isExpected);
            case SHORTAGE -> excusesShortage(message);
            case STORAGE -> excusesStorageFailure();
            case REFUSED, OTHER -> isExpected;
        };
    }

    private boolean excusesShortage(String message) {
        return world.excuse(
                Excuse.SHORTAGE_STOP, StopReason.of(message) == StopReason.SHORTAGE && hasHadShortage() && !isReady());
    }

    private boolean excusesStorageFailure() {
        return world.excuse(Excuse.DISK_FAILURE, !hasGoodDisk())
                || world.excuse(Excuse.READ_FAILURE, (hasFailedToRead() && !isReady()) || hasUnreadableMetadata());
    }

    private boolean hasUnreadableMetadata() {
        return broker != null
                && broker.replicas().directories().opened().stream()
                        .map(LogDirectory::failure)
                        .anyMatch(failure -> failure != null && explainsUnreadableEnd(failure.message()));
    }

    /** The process has ended by itself. */
    private void exited(SimProcess ended, boolean gaveReason) {
        world.after(0, () -> {
            if (process == ended) {
                boolean isRetired = decommissioned.getAsBoolean();
                if (!stopping && !gaveReason) {
                    world.fail(name() + " has stopped though nobody told it to", null);
                }
                world.note(name() + " has stopped");
                ended.die();
                disk.killProcess();
                network.ended(ended, host(), true);
                forget();
                if (isRetired) {
                    afterDecommission.run();
                }
            }
        });
    }
}
