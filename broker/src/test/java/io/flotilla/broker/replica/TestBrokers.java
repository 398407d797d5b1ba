package io.flotilla.broker.replica;

import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.raft.host.PeerFrame;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/** The brokers of a {@link TestCluster}: how they live and die, and what reaches them. */
public abstract class TestBrokers extends TestMetadata {
    private static final long STEP_MS = 20;
    private static final long ELECTIONS_MS = 3_000;
    private static final int PATIENCE_STEPS = 500;

    final Map<Integer, TestBroker> brokers = new TreeMap<>();
    private final TestLinks links = new TestLinks(loop);
    private final RandomGenerator random;

    TestBrokers(long seed, Map<String, String> configs, int size) {
        super(size, configs);
        this.random = new Random(seed);
        for (int id = 1; id <= size; id++) {
            brokers.put(id, newBroker(id, seed * TestCluster.BROKERS + id));
        }
    }

    private TestBroker newBroker(int id, long seed) {
        return new TestBroker(id, loop, links, seed, assignments);
    }

    @Override
    public TestBroker broker(int id) {
        return brokers.get(id);
    }

    @Override
    List<TestBroker> runningBrokers() {
        return brokers.values().stream().filter(TestBroker::isRunning).toList();
    }

    public void start(int id) {
        broker(id).start(() -> registered(id));
    }

    private MetadataImage registered(int id) {
        register(id);
        return image();
    }

    /** Starts a broker whose disk does nothing before it is released. */
    public void startWithSlowDisk(int id) {
        broker(id).startWithSlowDisk(() -> registered(id));
    }

    /** Stops a broker in good order. */
    public void stop(int id) {
        broker(id).stop();
    }

    /** Gives a stopped broker an empty disk. */
    public void replaceDisk(int id) {
        brokers.put(id, newBroker(id, random.nextLong()));
        forgetDirectories(id);
    }

    /** Kills a broker's process: what it has written stays, synced or not. */
    public void kill(int id) {
        TestBroker broker = broker(id);
        broker.cutFromTheWorld(broker.files::killProcess);
        broker.giveBackMemory();
    }

    /** All brokers lose power in the same moment. */
    public void losePower() {
        losePower(runningBrokers());
    }

    /** One broker loses power. */
    public void losePower(int id) {
        losePower(List.of(broker(id)));
    }

    private void losePower(List<TestBroker> some) {
        some.forEach(broker -> broker.cutFromTheWorld(() -> broker.files.powerLoss(random)));
        some.forEach(TestBroker::giveBackMemory);
    }

    public void stopAll() {
        runningBrokers().forEach(TestBroker::stop);
    }

    /** The brokers that run, or those that do not. */
    public List<Integer> brokersRunning(boolean running) {
        return brokers.keySet().stream()
                .filter(id -> broker(id).isRunning() == running)
                .toList();
    }

    public void startAll() {
        brokers.keySet().forEach(this::start);
    }

    public void cutOff(int id) {
        links.cutOff(id);
        loop.run();
    }

    public void reconnect(int id) {
        links.connect(id);
        loop.run();
    }

    /** Has the announcements of leaders to a broker lost, or not any more. */
    void loseAnnouncements(int id, boolean lost) {
        links.lose(id, LeaderAnnouncer.REPORTS, lost);
    }

    /** Has everything lost that groups tell their replicas on a broker, or not any more. It still lives, and is asked and answers. */
    public void loseMessages(int id, boolean lost) {
        links.lose(id, PeerFrame.MESSAGES, lost);
    }

    /** Lets time pass until something holds. */
    public void await(BooleanSupplier condition) {
        loop.run();
        for (int step = 0; !condition.getAsBoolean(); step++) {
            if (step == PATIENCE_STEPS) {
                throw new AssertionError("nothing came of it in " + step * STEP_MS + " ms of virtual time");
            }
            loop.advance(STEP_MS);
        }
    }

    /** Lets so much time pass that whoever can be elected is. */
    public void awaitElections() {
        for (long ms = 0; ms < ELECTIONS_MS; ms += STEP_MS) {
            loop.advance(STEP_MS);
        }
    }
}
