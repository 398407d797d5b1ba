package io.flotilla.sim.faults;

import io.flotilla.broker.replica.Replica;
import io.flotilla.log.PartitionLog;
import io.flotilla.log.counter.DirectoryCounter;
import io.flotilla.log.dir.LogDirectory;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.sim.cluster.SimCluster;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.SimWorld;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.NullMarked;

/**
 * Stops brokers, and damages their files or rolls a volume back, one outage at a time. Most outages take the order that turns a broken
 * promise into lost records: a minority is down while the others acknowledge, and then returns first, with the victim.
 */
@NullMarked
final class VolumeOutages {

    private static final long MAX_STOP_MS = 500;
    private static final long RECOVERY_MS = 4_000;

    /** A broker that will stop, with a snapshot of its volume. */
    private record Member(SimBroker broker, int replacements, MemoryFileSystem snapshot) {
        Member(SimBroker broker) {
            this(broker, broker.disk().replacements(), broker.disk().snapshot());
        }

        /** False if another fault has restarted the broker or replaced its disk. */
        boolean isDown() {
            return !broker.isRunning() && hasSameDisk();
        }

        boolean hasSameDisk() {
            return broker.disk().replacements() == replacements;
        }
    }

    private final SimWorld world;
    private final SimCluster cluster;
    private final SimBroker victim;
    private final boolean cachesWrites;
    private final FaultSteps steps;
    private final RandomGenerator random;
    private boolean underWay;
    private boolean beforeDamage;
    private boolean holdsSnapshot;

    /** With {@code cachesWrites}, only the victim loses power. */
    VolumeOutages(
            SimWorld world,
            SimCluster cluster,
            SimBroker victim,
            boolean cachesWrites,
            FaultSteps steps,
            RandomGenerator random) {
        this.world = world;
        this.cluster = cluster;
        this.victim = victim;
        this.cachesWrites = cachesWrites;
        this.steps = steps;
        this.random = random;
    }

    /** With {@code spread}, each partition has a victim of its own. Otherwise the other brokers lose only indexes. */
    void damageFiles(boolean spread) {
        if (underWay || !victim.isReady() || !victim.hasGoodDisk()) {
            return;
        }
        List<Runnable> damages = new ArrayList<>();
        for (SimBroker broker : cluster.running()) {
            Member member = new Member(broker);
            List<PartitionLog> logs =
                    broker.broker().replicas().all().stream().map(Replica::log).toList();
            StoppedVolume volume = new StoppedVolume(world, broker, logs, member.snapshot(), random);
            damages.add(() -> {
                if (member.isDown()) {
                    damage(broker, volume, spread);
                }
            });
        }
        play(() -> damages.forEach(Runnable::run));
    }

    private void damage(SimBroker broker, StoppedVolume volume, boolean spread) {
        if (spread) {
            volume.damageLogs(log -> 1 + Math.floorMod(log.hashCode() + victim.id(), cluster.size()) == broker.id());
        } else if (broker != victim) {
            volume.damageIndex();
        } else if (random.nextInt(5) < 2) {
            volume.damageDirectory();
        } else {
            volume.damageLogs(log -> true);
        }
    }

    /** Takes a snapshot of the victim's volume, and restores it once every peer has stored a later count. */
    void rollBack() {
        if (holdsSnapshot || underWay || !victim.isReady() || !victim.hasGoodDisk()) {
            return;
        }
        holdsSnapshot = true;
        Member member = new Member(victim);
        List<DirectoryCounter> counters = victim.broker().replicas().directories().opened().stream()
                .map(directory -> counterIn(member.snapshot(), directory))
                .toList();
        List<SimBroker> unaware = new ArrayList<>(others());
        BooleanSupplier isDue = () -> {
            unaware.removeIf(peer -> counters.stream().allMatch(counter -> knowsLater(peer, counter)));
            return unaware.isEmpty() && !underWay;
        };
        // No time limit: among other faults, a count takes many seconds to reach every peer's disk.
        steps.await(() -> !member.hasSameDisk() || isDue.getAsBoolean(), Long.MAX_VALUE, () -> {
            holdsSnapshot = false;
            if (member.hasSameDisk()) {
                play(() -> restore(member));
            }
        });
    }

    private static DirectoryCounter counterIn(MemoryFileSystem snapshot, LogDirectory directory) {
        try {
            return new DirectoryCounter(snapshot, directory.path(), directory.identity()::directoryId);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private boolean knowsLater(SimBroker peer, DirectoryCounter counter) {
        return peer.isReady()
                && peer.broker()
                        .replicas()
                        .directories()
                        .working()
                        .flatMap(directory -> directory.counter().storedStampsOf(victim.id()).stream())
                        .anyMatch(counter::lacks);
    }

    /** Whether healing now would end an outage before its damage. */
    boolean isBeforeDamage() {
        return beforeDamage;
    }

    private void restore(Member member) {
        if (member.isDown()) {
            world.note("the volume of " + victim.name() + " is rolled back");
            victim.disk().restore(member.snapshot());
        }
    }

    private void play(Runnable damage) {
        underWay = true;
        beforeDamage = true;
        List<SimBroker> others = new ArrayList<>(random.nextInt(4) > 0 ? others() : List.of());
        List<SimBroker> lagging = new ArrayList<>();
        while (others.size() > cluster.size() / 2) {
            lagging.add(others.remove(random.nextInt(others.size())));
        }
        lagging.forEach(SimBroker::kill);
        steps.after(random.nextLong(300, 1_200), () -> {
            others.forEach(this::stopAnyhow);
            stopAnyhow(victim);
            steps.await(() -> cluster.all().stream().noneMatch(SimBroker::isStopping), MAX_STOP_MS, () -> {
                others.forEach(SimBroker::kill);
                victim.kill();
                damage.run();
                beforeDamage = false;
                victim.start();
                lagging.forEach(SimBroker::start);
                steps.after(random.nextLong(300, 1_200), () -> cluster.all().forEach(SimBroker::start));
                steps.after(RECOVERY_MS, () -> underWay = false);
            });
        });
    }

    private void stopAnyhow(SimBroker broker) {
        switch (random.nextInt(cachesWrites && broker != victim ? 2 : 4)) {
            case 0 -> broker.stopAtOnce();
            case 1 -> broker.kill();
            default -> broker.losePower();
        }
    }

    private List<SimBroker> others() {
        return cluster.all().stream().filter(broker -> broker != victim).toList();
    }
}
