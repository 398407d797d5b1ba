package io.flotilla.sim.faults;

import io.flotilla.sim.cluster.SimCluster;
import io.flotilla.sim.workloads.AdminWorkload;
import io.flotilla.sim.workloads.BalanceWorkload;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.SimNetwork;
import io.flotilla.sim.world.SimProcess;
import io.flotilla.sim.world.SimWorld;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * Lets faults happen to a cluster. Each seed draws which of the allowed kinds come at all, and how often: a run with few kinds
 * gets further into what they do together than one in which everything breaks all the time.
 */
public final class FaultDriver {
    private static final int SWARM_ONE_IN = 2;

    private final SimWorld world;
    private final SimNetwork network;
    private final SimCluster cluster;
    private final AdminWorkload admin;
    private final BalanceWorkload balance;
    private final FaultSteps steps;
    private final LongAbsences absences;
    private final VolumeOutages outages;
    private final RandomGenerator random;
    /** Mean time between two of a kind, in nanoseconds. */
    private final Map<Fault, Long> means = new EnumMap<>(Fault.class);

    /** The one machine that loses or garbles what it had: a majority never does. */
    private final int victim;

    /** Records are acknowledged before they are on disk: only the victim may lose what it has written. */
    private final boolean cachesWrites;

    /** Each partition has a victim of its own, so no machine may lose more. */
    private boolean spreadsDamage;

    private final double mostDrift;
    private boolean keepsThreeVoters;
    private boolean tearsHoles;
    private boolean over;

    /**
     * @param cachesWrites whether records are acknowledged before they are on disk
     * @param mostDrift how much faster or slower than true time clocks run at most
     */
    public FaultDriver(
            SimWorld world,
            SimNetwork network,
            SimCluster cluster,
            AdminWorkload admin,
            BalanceWorkload balance,
            Iterable<Fault> allowed,
            boolean cachesWrites,
            double mostDrift) {
        this.world = world;
        this.cachesWrites = cachesWrites;
        this.mostDrift = mostDrift;
        this.network = network;
        this.cluster = cluster;
        this.admin = admin;
        this.balance = balance;
        this.random = world.newRandom();
        this.steps = new FaultSteps(world);
        this.absences = new LongAbsences(world, network, cluster, admin, steps, random);
        this.victim = 1 + random.nextInt(cluster.size());
        this.outages = new VolumeOutages(world, cluster, cluster.broker(victim), cachesWrites, steps, random);
        for (Fault fault : allowed) {
            // Half of the kinds, from as often as is useful to eight times as seldom.
            boolean drawn = random.nextInt(SWARM_ONE_IN) == 0;
            long mean = (long) (fault.meanMs() * SimWorld.MILLIS * Math.pow(2, 3 * random.nextDouble()));
            if (drawn) {
                means.put(fault, mean);
            }
        }
        if (means.containsKey(Fault.ABSENCE) && random.nextInt(3) == 0) {
            // Of three brokers, one can leave a partition only while no other loses its data.
            means.keySet().removeIf(Fault::losesData);
        }
        spreadsDamage = means.containsKey(Fault.FILE_DAMAGE) && !cachesWrites && random.nextInt(4) == 0;
        if (spreadsDamage) {
            means.keySet().removeIf(fault -> fault.losesData() && fault != Fault.FILE_DAMAGE);
        }
    }

    /** Has a kind of fault happen often, whether or not the seed drew it. Call before {@link #start}. */
    public void force(Fault fault) {
        means.put(fault, fault.meanMs() * SimWorld.MILLIS);
        spreadsDamage &= !fault.losesData();
    }

    /** Lets the other disks tear holes even if the victim may lose its state; see {@link TornHoles}. Call before {@link #start}. */
    public void tearHoles() {
        tearsHoles = true;
    }

    public void start() {
        world.note("faults: " + means.keySet());
        for (SimBroker broker : cluster.all()) {
            if (cluster.all().stream().noneMatch(other -> other != broker && mayAbstain(other))) {
                continue;
            }
            if (tearsHoles && !spreadsDamage && broker.id() != victim) {
                new TornHoles(world, cluster, broker).watch();
            } else {
                broker.disk().writeInOrder();
            }
        }
        means.keySet().forEach(this::planNext);
    }

    private void planNext(Fault fault) {
        double wait = -Math.log(1 - random.nextDouble()) * means.get(fault);
        world.after((long) wait, () -> {
            if (!over) {
                planNext(fault);
                strike(fault);
            }
        });
    }

    private void strike(Fault fault) {
        switch (fault) {
            case KILL -> withRunning(this::kill);
            case POWER -> withLosing(this::losePower);
            case BLACKOUT -> cluster.running().forEach(this::losePower);
            case SAVE_POINT -> withLosing(this::crashAtSavePoint);
            case RESTART ->
                withRunning(broker -> {
                    broker.stop();
                    startLater(broker);
                });
            case PAUSE -> withRunning(this::pause);
            case BREAK -> network.breakOne();
            case PARTITION -> partition(true);
            case ONE_WAY -> partition(false);
            case DELAY -> delay();
            case CLOCK -> withRunning(this::changeClock);
            case SLOW_DISK -> withRunning(this::slowDown);
            case HANGING_DISK -> withRunning(this::hangForAWhile);
            case DISK_FAILURE -> withLosing(broker -> failDisk(forgets(broker)));
            case FULL_DISK -> withRunning(this::fillDisk);
            case UNEQUAL_DISKS -> shrinkDisks();
            case OPEN_FILES -> withRunning(this::openNothing);
            case BIT_FLIP -> cluster.broker(victim).disk().damage();
            case BAD_SECTOR ->
                cluster.broker(victim).disk().spoil(cluster.broker(victim).isRunning());
            case REPLACE -> replace(cluster.broker(victim));
            case FILE_DAMAGE -> outages.damageFiles(spreadsDamage);
            case ROLLBACK -> outages.rollBack();
            case REASSIGN -> admin.reassign(fewestVoters());
            case MOVE_DIRECTORY -> moveDirectory();
            case TRANSFER -> admin.transferLeader();
            case TOPICS -> {
                admin.createOrDeleteTopic();
                if (cluster.hasAcls()) {
                    admin.createOrDeleteAcls();
                }
            }
            case MORE_PARTITIONS -> admin.addPartition();
            case DELETE_RECORDS -> admin.deleteRecords();
            case RETENTION -> admin.changeRetention();
            case VOTERS -> admin.changeVoters(fewestVoters());
            case DECOMMISSION -> decommission();
            case MAINTENANCE -> balance.maintain();
            case ABSENCE -> absences.start(cluster.broker(1 + random.nextInt(cluster.size())), fewestVoters());
        }
    }

    /** One that loses what it had, or cannot get at it, must leave a majority that has it. */
    private int fewestVoters() {
        boolean loses =
                cachesWrites || keepsThreeVoters || cluster.all().stream().anyMatch(this::mayAbstain);
        return loses ? 3 : 2;
    }

    private boolean mayAbstain(SimBroker broker) {
        return victimForgets()
                ? spreadsDamage || broker.id() == victim
                : means.containsKey(Fault.DISK_FAILURE) && cluster.hasTwoDirectories();
    }

    private boolean victimForgets() {
        return means.containsKey(Fault.REPLACE) || means.containsKey(Fault.ROLLBACK) || damagesFiles();
    }

    private void decommission() {
        int first = random.nextInt(cluster.size());
        IntStream.range(first, first + cluster.size())
                .map(position -> 1 + position % cluster.size())
                .filter(broker -> admin.mayLoseVote(broker, fewestVoters()))
                .findFirst()
                .ifPresent(balance::decommission);
    }

    private boolean damagesFiles() {
        return means.containsKey(Fault.BIT_FLIP)
                || means.containsKey(Fault.BAD_SECTOR)
                || means.containsKey(Fault.FILE_DAMAGE);
    }

    /**
     * A broker with several directories re-replicates the logs of a failed one, and they are forgetful until then. A replaced disk or a
     * corrupt log tail on another machine would make a majority forgetful, which only a forced recovery repairs.
     */
    private SimBroker forgets(SimBroker broker) {
        return cluster.hasTwoDirectories() && victimForgets() ? cluster.broker(victim) : broker;
    }

    private interface Deed {
        void to(SimBroker broker);
    }

    private void withRunning(Deed deed) {
        List<SimBroker> running = cluster.running();
        if (!running.isEmpty()) {
            deed.to(running.get(random.nextInt(running.size())));
        }
    }

    /** With somebody who may lose what it has written and not synced. */
    private void withLosing(Deed deed) {
        if (!cachesWrites) {
            withRunning(deed);
        } else if (cluster.broker(victim).isRunning()) {
            deed.to(cluster.broker(victim));
        }
    }

    private void kill(SimBroker broker) {
        broker.kill();
        startLater(broker);
    }

    private void losePower(SimBroker broker) {
        broker.losePower();
        startLater(broker);
    }

    private void startLater(SimBroker broker) {
        long most = random.nextInt(4) == 0 ? 8_000 : 1_500;
        world.after((100 + random.nextLong(most)) * SimWorld.MILLIS, () -> {
            if (!over) {
                broker.start();
                if (!broker.isRunning()) {
                    startLater(broker);
                }
            }
        });
    }

    private void crashAtSavePoint(SimBroker broker) {
        boolean power = random.nextInt(4) > 0;
        broker.disk().crashAtOperation(random.nextInt(40), () -> {
            if (power) {
                losePower(broker);
            } else {
                kill(broker);
            }
        });
    }

    private void pause(SimBroker broker) {
        SimProcess process = broker.process();
        world.note(broker.name() + " is halted");
        process.halt();
        long most = random.nextInt(4) == 0 ? 6_000 : 1_000;
        world.after((10 + random.nextLong(most)) * SimWorld.MILLIS, () -> resume(broker, process));
    }

    private void resume(SimBroker broker, SimProcess process) {
        if (process.isAlive() && process.isHalted()) {
            world.note(broker.name() + " goes on");
            process.resume();
        }
    }

    private void partition(boolean bothWays) {
        int size = cluster.size();
        int members = 1 + random.nextInt((1 << size) - 2);
        StringBuilder some = new StringBuilder();
        for (int from = 1; from <= size; from++) {
            if ((members >> from - 1 & 1) == 1) {
                some.append(' ').append(from);
            }
            for (int to = 1; to <= size; to++) {
                boolean inside = (members >> from - 1 & 1) == 1;
                boolean toInside = (members >> to - 1 & 1) == 1;
                if (inside && !toInside || bothWays && !inside && toInside) {
                    network.block(
                            cluster.broker(from).host(), cluster.broker(to).host());
                }
            }
        }
        world.note((bothWays ? "cut off from the others:" : "cannot reach the others:") + some);
        world.after((100 + random.nextLong(6_000)) * SimWorld.MILLIS, this::mend);
    }

    private void mend() {
        if (network.isAnythingBlocked()) {
            world.note("everybody can reach everybody");
            network.unblockAll();
        }
    }

    private void delay() {
        long base = (1 + random.nextLong(20)) * SimWorld.MILLIS;
        world.note("the network is slow");
        network.setDelays(base, 20, 500 * SimWorld.MILLIS);
        world.after((200 + random.nextLong(4_000)) * SimWorld.MILLIS, network::resetDelays);
    }

    private void changeClock(SimBroker broker) {
        if (random.nextBoolean()) {
            long jump = random.nextLong(20_000) - 10_000;
            world.note("the time of day of " + broker.name() + " jumps by " + jump + " ms");
            broker.process().jump(jump);
        } else {
            broker.process().setDrift((random.nextDouble() - 0.5) * 2 * mostDrift);
        }
    }

    private void slowDown(SimBroker broker) {
        SimProcess process = broker.process();
        world.note("the disk of " + broker.name() + " is slow");
        process.setDiskDelay((2 + random.nextLong(random.nextInt(5) == 0 ? 1_000 : 50)) * SimWorld.MILLIS);
        world.after((200 + random.nextLong(4_000)) * SimWorld.MILLIS, process::resetDiskDelay);
    }

    private void hangForAWhile(SimBroker broker) {
        Runnable end = hangDisk(broker);
        long most = random.nextInt(4) == 0 ? 60_000 : 4_000;
        world.after((200 + random.nextLong(most)) * SimWorld.MILLIS, () -> {
            if (!over) {
                end.run();
            }
        });
    }

    /** Has a disk hang, and returns what ends that: the disk goes on by itself, or since its machine is started anew. */
    public Runnable hangDisk(SimBroker broker) {
        SimProcess process = broker.process();
        boolean restart = random.nextInt(4) == 0 && (!cachesWrites || broker.id() == victim);
        world.note("the disk of " + broker.name() + " hangs");
        process.hangDisk();
        return () -> {
            if (broker.process() == process && restart) {
                losePower(broker);
            } else {
                world.note("the disk of " + broker.name() + " goes on");
                process.resumeDisk();
            }
        };
    }

    /** Leaves every group enough intact voters for an {@link UnhealedFault}. Call before {@link #start}. */
    public void keepThreeVoters() {
        keepsThreeVoters = true;
        spreadsDamage = false;
    }

    /** A broker that the others can do without: the one that may have undetected corruption or lose cached writes, or else any. */
    public SimBroker expendableBroker() {
        return cluster.broker(cachesWrites || damagesFiles() ? victim : 1 + random.nextInt(cluster.size()));
    }

    private void failDisk(SimBroker broker) {
        broker.disk().failNextChange(random);
        SimProcess process = broker.process();
        boolean restart = random.nextBoolean();
        world.after((500 + random.nextLong(4_000)) * SimWorld.MILLIS, () -> {
            if (over) {
                return;
            }
            if (broker.process() == process && restart) {
                kill(broker);
            } else if (!broker.isRunning()) {
                // It stopped by itself, if nobody else has stopped it.
                startLater(broker);
            }
        });
    }

    private void moveDirectory() {
        String directory = cluster.anyDirectory(random);
        if (directory != null) {
            admin.moveDirectory(directory);
        }
    }

    private void fillDisk(SimBroker broker) {
        world.note("the disk of " + broker.name() + " is full");
        broker.disk().fill(random.nextLong(20_000));
        world.after((200 + random.nextLong(4_000)) * SimWorld.MILLIS, broker.disk()::makeRoom);
    }

    private void shrinkDisks() {
        if (cluster.all().stream().anyMatch(broker -> broker.disk().isShort())) {
            return;
        }
        for (SimBroker broker : cluster.all()) {
            long bytes = 4_096L << random.nextInt(9);
            world.note("the disk of " + broker.name() + " has " + bytes + " bytes beyond its reserve");
            broker.disk().fill(SimCluster.RESERVE_BYTES + bytes);
            steps.after(1_500 + random.nextLong(4_000), broker.disk()::makeRoom);
        }
    }

    private void openNothing(SimBroker broker) {
        world.note(broker.name() + " can open no more files");
        broker.disk().openFiles(false);
        world.after(
                (200 + random.nextLong(4_000)) * SimWorld.MILLIS,
                () -> broker.disk().openFiles(true));
    }

    private void replace(SimBroker broker) {
        broker.losePower();
        world.note(broker.name() + " gets " + broker.disk().replace());
        startLater(broker);
    }

    /** Whether healing would cut no outage or repeated move short: a stale log shows only after the last step. */
    public boolean mayHeal() {
        return !absences.isMoving() && !outages.isBeforeDamage();
    }

    /** Ends all faults, at times with the loss of all power, and gets everything going again as an operator would. */
    public void heal() {
        over = true;
        steps.stop();
        losePowerEverywhere();
        admin.keepEverything();
        network.unblockAll();
        network.resetDelays();
        for (SimBroker broker : cluster.all()) {
            broker.disk().heal();
            if (broker.isRunning()) {
                SimProcess process = broker.process();
                broker.correctClock();
                process.resetDiskDelay();
                process.resumeDisk();
                resume(broker, process);
                if (broker.hasFailedDisk()) {
                    broker.kill();
                }
            }
        }
        keepRunning();
    }

    /** Has all machines lose power, if that may happen in this run, and start again: what counts is what is on their disks. */
    public void losePowerEverywhere() {
        if (means.containsKey(Fault.BLACKOUT)) {
            cluster.all().forEach(SimBroker::losePower);
        }
    }

    /** A broker that was on its way down is started once it is. */
    private void keepRunning() {
        for (SimBroker broker : cluster.all()) {
            if (!broker.isRunning()) {
                broker.start();
            } else if (broker.hasFailedDisk()) {
                broker.kill();
            }
        }
        world.after(SimWorld.SECOND / 2, this::keepRunning);
    }
}
