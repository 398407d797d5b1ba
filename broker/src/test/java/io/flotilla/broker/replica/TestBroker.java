package io.flotilla.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.ScarceMemory;
import io.flotilla.broker.config.TopicConfig;
import io.flotilla.broker.config.read.ConfigLayers;
import io.flotilla.broker.coordinator.OneLoop;
import io.flotilla.broker.coordinator.TestLoop;
import io.flotilla.broker.env.Environment;
import io.flotilla.broker.env.Processors;
import io.flotilla.broker.env.RandomSource;
import io.flotilla.broker.lifecycle.LogDirectories;
import io.flotilla.broker.lifecycle.ReplicaOpener;
import io.flotilla.broker.lifecycle.Replicas;
import io.flotilla.broker.logdir.ReplicaMoves;
import io.flotilla.broker.maintenance.Cleaner;
import io.flotilla.broker.maintenance.CleanerPace;
import io.flotilla.broker.maintenance.Compaction;
import io.flotilla.broker.maintenance.RangeChecksumHandler;
import io.flotilla.broker.maintenance.ReadCommittedHandler;
import io.flotilla.broker.maintenance.Scrubber;
import io.flotilla.broker.membership.Assignments;
import io.flotilla.broker.memory.MemoryPlan;
import io.flotilla.broker.memory.MemoryPool;
import io.flotilla.broker.memory.Pool;
import io.flotilla.broker.metadata.Feature;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.leaders.Leaders;
import io.flotilla.broker.metadata.leaders.Liveness;
import io.flotilla.broker.metrics.Metrics;
import io.flotilla.broker.objectstore.read.TestStore;
import io.flotilla.broker.objectstore.restore.RestoredLogs;
import io.flotilla.broker.peer.Peers;
import io.flotilla.broker.replica.report.ReplicaMetrics;
import io.flotilla.log.dir.LogDirectory;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.log.fs.memory.MemoryFileSystem.Faults;
import io.flotilla.log.meta.HardStateJournal;
import io.flotilla.log.meta.MetaProperties;
import io.flotilla.log.model.HashSecret;
import io.flotilla.wire.message.RangeChecksumRequest;
import io.flotilla.wire.message.ReadCommittedRequest;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalDouble;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** The replicas of one broker on a disk in memory, and the life of the process around them. */
public final class TestBroker {
    static final long HEARTBEAT_MS = 50;
    private static final long TIMEOUT_MS = 300;

    /** Survives the process. */
    public final MemoryFileSystem files = new MemoryFileSystem();

    /** Takes effect at the next start. */
    Rules rules = Rules.ALL;

    /** Null without tiered storage. Takes effect at the next start. */
    TestStore objectStore;

    /** Where the broker's buffers come from. */
    final ScarceMemory memory = new ScarceMemory();

    private final List<Path> paths = new ArrayList<>(List.of(Path.of("/data")));
    /** Those that a start cannot open. */
    private final Set<Path> broken = new HashSet<>();

    private int starts;
    /** The voters it takes for the metadata's; null if it has no replica of that. */
    private List<Integer> metadataVoters;

    private Runnable registering;

    private final int id;
    private final TestLoop loop;
    private final TestLinks links;
    private final Random random;
    private final Assignments assignments;
    private Disk disk;
    private final Disk workers = new Disk();
    private LogDirectories directories;
    private ReplicaMoves moves;
    private long moveRate = Long.MAX_VALUE;
    private Shards shards;
    public MemoryPlan plan;
    private Replicas replicas;
    private Leaders leaders;
    private PeerCopies copies;

    TestBroker(int id, TestLoop loop, TestLinks links, long seed, Assignments assignments) {
        this.id = id;
        this.loop = loop;
        this.links = links;
        this.random = new Random(seed);
        this.assignments = assignments;
        files.setClock(loop::millis);
    }

    /** What blocks, as tasks of the loop; they can be held back as if the disk were slow. */
    private final class Disk implements Executor {
        private final Queue<Runnable> waiting = new ArrayDeque<>();
        private boolean held;

        @Override
        public void execute(Runnable task) {
            waiting.add(task);
            loop.execute(this::runOne);
        }

        private void runOne() {
            if (!held && !waiting.isEmpty()) {
                waiting.remove().run();
            }
        }

        void release() {
            held = false;
            waiting.forEach(task -> loop.execute(this::runOne));
        }
    }

    /** Gives the broker another log directory, from its next start on. */
    public void addDirectory(String path) {
        paths.add(Path.of(path));
    }

    /** Takes a log directory out of the broker's properties, from its next start on. */
    public void removeDirectory(String path) {
        paths.remove(Path.of(path));
    }

    /** A log directory cannot be opened, or can be again. */
    public void breakDirectory(String path, boolean isBroken) {
        if (isBroken) {
            broken.add(Path.of(path));
        } else {
            broken.remove(Path.of(path));
        }
    }

    /**
     * Gives the broker a replica of the cluster metadata, from its next start on.
     *
     * @param voters the first of the group as its properties have them; none where it is to learn them
     */
    public void followMetadata(Integer... voters) {
        metadataVoters = List.of(voters);
    }

    /**
     * What is to happen in the next starts before the broker looks at the logs on its disks: as in the cluster, where it must be registered first, others
     * reach its replica of the metadata by then.
     */
    public void beforeSettling(Runnable task) {
        registering = task;
    }

    private LogDirectories openDirectories() throws IOException {
        starts++;
        List<LogDirectory> opened = new ArrayList<>();
        List<LogDirectories.Unusable> unusable = new ArrayList<>();
        for (Path path : paths) {
            if (broken.contains(path)) {
                unusable.add(new LogDirectories.Unusable(path, "broken"));
            } else {
                UUID directoryId = new UUID((long) starts << Integer.SIZE | id, path.hashCode());
                opened.add(LogDirectory.open(
                        files, path, new MetaProperties("cluster", id, directoryId, Feature.FORMAT.highest()), disk));
            }
        }
        return new LogDirectories(opened, unusable);
    }

    /** The directory at a path, of those opened. */
    public LogDirectory directory(String path) {
        return directories.at(Path.of(path));
    }

    /** The ids of the directories that work. */
    List<UUID> directoryIds() {
        return directories.workingIds();
    }

    public ReplicaMoves moves() {
        return moves;
    }

    /** Most bytes to copy in a second when replicas move between directories, also after the next start. */
    public void setMoveRate(long bytesPerSecond) {
        moveRate = bytesPerSecond;
    }

    void start(Supplier<MetadataImage> image) {
        start(image, false);
    }

    /** Starts, and opens nothing before the disk is released. */
    void startWithSlowDisk(Supplier<MetadataImage> image) {
        start(image, true);
    }

    private void start(Supplier<MetadataImage> image, boolean slowDisk) {
        MetadataImage registered;
        disk = new Disk();
        Environment environment = new Environment(loop, new OneLoop(loop, disk), null, files, new Randoms(), memory);
        try {
            directories = openDirectories();
            registered = image.get();
        } catch (IOException e) {
            throw new AssertionError("broker " + id + " cannot open its disk", e);
        }
        long incarnation = random.nextLong();
        Peers peers = links.join(id, incarnation);
        leaders = new Leaders();
        Metrics metrics = new Metrics();
        plan = MemoryPlan.fixed(loop::nanoTime);
        shards = new Shards(
                id,
                incarnation,
                HEARTBEAT_MS,
                TIMEOUT_MS,
                new OneLoop(loop, workers),
                loop,
                memory,
                plan,
                peers,
                leaders,
                new ReplicaMetrics(metrics),
                objectStore == null ? null : objectStore.reads(1 << 20, metrics));
        peers.listen(shards);
        copies = new PeerCopies(id, peers, () -> List.of(1, 2, 3), metrics.damageFound, metrics.damageRepaired);
        ReplicaOpener opener = new ReplicaOpener(
                id,
                0,
                16,
                directories.opened().size(),
                shards,
                environment,
                assignments,
                copies,
                new RestoredLogs(environment),
                rules);
        SortedMap<String, String> nothing = Collections.emptySortedMap();
        ConfigLayers layers = new ConfigLayers(nothing, nothing, nothing);
        replicas = new Replicas(
                id,
                loop,
                environment.scheduler(),
                loop,
                directories,
                opener,
                (topic, at) -> TopicConfig.of(topic.configs(), layers),
                logId -> List.of());
        links.serve(
                id,
                request -> request instanceof ReadCommittedRequest read
                        ? new ReadCommittedHandler(replicas, disk).handle(null, read)
                        : new RangeChecksumHandler(replicas, disk).handle(null, (RangeChecksumRequest) request));
        moves = new ReplicaMoves(replicas, loop, disk, loop, () -> moveRate);
        shards.start();
        if (metadataVoters != null) {
            loop.execute(
                    () -> replicas.openMetadata(metadataVoters, TopicConfig.of(Collections.emptySortedMap(), layers)));
            loop.run();
        }
        if (registering != null) {
            links.connect(id);
            registering.run();
        }
        CompletableFuture<Void> settled = replicas.settle(registered);
        loop.run();
        assertThat(settled).as("what is on the disks of broker " + id).isCompleted();
        disk.held = slowDisk;
        apply(registered);
        moves.resume(directories.opened().get(0));
        loop.run();
        links.connect(id);
    }

    /** Carries out an image, and waits until the replicas it asks for are open. */
    void apply(MetadataImage image) {
        applySoon(image);
        loop.run();
    }

    void applySoon(MetadataImage image) {
        loop.execute(() -> {
            if (replicas != null) {
                replicas.apply(image);
            }
        });
    }

    public boolean isRunning() {
        return shards != null;
    }

    public Replicas replicas() {
        return replicas;
    }

    public Shards shards() {
        return shards;
    }

    Liveness liveness() {
        return shards;
    }

    /** Takes a frame as if another broker had sent it. */
    void receive(int from, ByteBuf frame) {
        shards.frame(from, 0, frame);
    }

    public Leaders leaders() {
        return leaders;
    }

    /** Keeps everything that waits for the disk waiting. */
    public void holdDisk() {
        disk.held = true;
    }

    /** Like {@link #holdDisk}, as soon as the broker's next vote is on the disk. */
    void holdDiskAfterVote() {
        files.setFaults((operation, path) -> {
            if (operation == MemoryFileSystem.Operation.SYNC && path.endsWith(HardStateJournal.FILE)) {
                disk.held = true;
            }
        });
    }

    /** Holds back the validation of costly batches, and recompression. */
    public void holdWorkers() {
        workers.held = true;
    }

    public void releaseWorkers() {
        workers.release();
    }

    public void releaseDisk() {
        releaseDisk(Faults.none());
    }

    /** Has what waits for the disk go on, and meet with these faults. */
    public void releaseDisk(Faults faults) {
        files.setFaults(faults);
        disk.release();
        loop.run();
    }

    /** The process can open so many files more; what waits for the disk goes on. */
    public void openAtMost(int more) {
        releaseDisk(Faults.openingAtMost(more));
    }

    /** Files can be opened again, and a second has passed. */
    public void openFreely() {
        files.setFaults(Faults.none());
        directories.upkeep(0);
        loop.run();
    }

    /** Notes on the disk how far logs are committed, as a broker does every second. */
    public void markCommitted() {
        directories.markCommitted();
        loop.run();
    }

    /** Compacts a replica as far as it can be now. */
    public CompletableFuture<Compaction.Outcome> compact(Replica replica) {
        return new Compaction(
                        replica,
                        loop,
                        disk,
                        loop,
                        copies,
                        1 << 20,
                        new HashSecret(1, 2),
                        MemoryPool.standalone(Pool.CLEANER, 1 << 20, loop::nanoTime),
                        new CleanerPace(OptionalDouble.of(Double.MAX_VALUE), loop),
                        new Metrics())
                .run(Compaction.Scope.ALL);
    }

    /** A cleaner with one thread; not started. */
    public Cleaner cleaner(long backoffMs, Metrics metrics) {
        return cleaner(backoffMs, Double.MAX_VALUE, metrics);
    }

    public Cleaner cleaner(long backoffMs, double bytesPerSecond, Metrics metrics) {
        Cleaner.Settings settings = new Cleaner.Settings(
                1,
                backoffMs,
                OptionalDouble.of(bytesPerSecond),
                1 << 20,
                MemoryPool.standalone(Pool.CLEANER, 1 << 20, loop::nanoTime),
                new HashSecret(1, 2));
        return new Cleaner(loop, disk, loop, replicas, copies, settings, metrics);
    }

    /** A scrub of what this broker leads; not begun. */
    public Scrubber scrubber(Scrubber.Settings settings, Processors processors, Metrics metrics) {
        return new Scrubber(loop, new OneLoop(loop, disk, processors), loop, replicas, copies, settings, metrics);
    }

    /** Ends the process in good order. */
    void stop() {
        disk.release();
        CompletableFuture<Void> closed = close();
        loop.run();
        assertThat(closed).as("broker " + id + " has stopped").isDone();
        end();
    }

    private CompletableFuture<Void> close() {
        CompletableFuture<Void> closed = new CompletableFuture<>();
        loop.execute(() -> replicas.close()
                .thenCompose(done -> moves.close())
                .thenCompose(done -> directories.close())
                .thenAccept(closed::complete));
        return closed;
    }

    /** The first half of a sudden end: from now on nothing that the process does reaches the disk or another broker. */
    void cutFromTheWorld(Runnable endOfDisk) {
        links.leave(id);
        endOfDisk.run();
        files.setFaults((operation, path) -> {
            throw new DeadProcessException();
        });
    }

    /** The second half, in which a test gives back the memory that an operating system would take. */
    void giveBackMemory() {
        disk.release();
        close();
        loop.run();
        end();
        files.setFaults((operation, path) -> {});
    }

    private void end() {
        links.leave(id);
        shards.stop();
        loop.run();
        shards = null;
        replicas = null;
        directories = null;
        moves = null;
    }

    private final class Randoms implements RandomSource {
        @Override
        public RandomGenerator newGenerator() {
            return new Random(random.nextLong());
        }

        @Override
        public UUID newUuid() {
            return new UUID(random.nextLong(), random.nextLong());
        }
    }

    /** What a process gets that should not be running any more. No stack trace: it is said often. */
    private static final class DeadProcessException extends IOException {
        private static final long serialVersionUID = 1L;

        DeadProcessException() {
            super("this process is dead");
        }

        @Override
        public synchronized Throwable fillInStackTrace() {
            return this;
        }
    }
}
