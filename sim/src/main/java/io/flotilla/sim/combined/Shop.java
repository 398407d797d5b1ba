package io.flotilla.sim.combined;

import io.flotilla.check.Partition;
import io.flotilla.sim.workloads.ConfigRequests;
import io.flotilla.wire.message.BuiltInDeadLetterTopic;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * The application beside the ledger whose topics the operator changes. Three groups read its events, one for each way to {@link Commits
 * commit}, and a queue works off its tasks. All start at the end of a partition by default. Each subscribes to a second topic, which does
 * not exist at first.
 */
final class Shop {
    static final String EVENTS = "events";
    static final String NEW_EVENTS = "new-events";
    static final String TASKS = "tasks";
    static final String NEW_TASKS = "new-tasks";
    static final String QUEUE = "workers";
    static final String NAMED_LETTERS = "dlq.workers";

    static final List<Partition> BUILT_IN_LETTERS = Stream.of(TASKS, NEW_TASKS)
            .map(topic -> BuiltInDeadLetterTopic.of(topic, QUEUE))
            .flatMap(copies -> Stream.of(copies, copies.ofRejected()))
            .map(topic -> new Partition(topic.name(), 0))
            .toList();

    /** Where the queue's dead letters may be. */
    static final List<Partition> LETTERS = Stream.concat(
                    BUILT_IN_LETTERS.stream(), Stream.of(new Partition(NAMED_LETTERS, 0)))
            .toList();

    /** The coordinator of all groups leads this partition. */
    static final Partition OFFSETS = new Partition("__consumer_offsets", 0);

    /** Consumers find a partition later than producers do. */
    private static final int MAX_DISCOVERY_MS = 1_500;

    private static final int MAX_QUIET_MS = 6_000;
    private static final int POLL_MS = 50;

    private final Stage stage;
    private final RandomGenerator random;
    private final JobAudit jobs;
    private final Deletions deletions;
    private final ShopWriter writer;
    private final ShopQueue queue;
    private final Redrives redrives;
    private final List<ShopGroup> groups;
    private final List<Partition> partitions = new ArrayList<>();

    Shop(Stage stage) {
        this.stage = stage;
        this.random = stage.world().newRandom();
        this.jobs = new JobAudit(stage.plan(), stage.findings());
        this.deletions = new Deletions(stage.plan(), jobs, stage.findings());
        this.writer = new ShopWriter(stage, this::written);
        this.queue = new ShopQueue(stage, jobs);
        this.redrives = new Redrives(stage, jobs);
        this.groups = Stream.of(Commits.values())
                .map(commits -> new ShopGroup(stage, commits, random))
                .toList();
    }

    static List<Partition> firstPartitions(String topic) {
        return List.of(new Partition(topic, 0), new Partition(topic, 1));
    }

    /** Returns the partition of the built-in topic that copies a topic's jobs. */
    static Partition lettersOf(String topic) {
        return new Partition(BuiltInDeadLetterTopic.of(topic, QUEUE).name(), 0);
    }

    static boolean hasJobs(Partition partition) {
        return partition.topic().equals(TASKS) || partition.topic().equals(NEW_TASKS);
    }

    /** Creates the first topics, configures the queue, and starts the clients. Only one partition gets records so far. */
    void setUp(Admin admin) {
        CombinedPlan plan = stage.plan();
        Map<String, String> settings = new HashMap<>(
                Map.of("share.delivery.count.limit", "3", "share.delivery.delay.ms", String.valueOf(plan.delayMs())));
        Runnable configure = () -> admin.configure(ConfigRequests.group(QUEUE, settings), this::subscribe);
        Runnable createTopics = () -> admin.create(
                EVENTS,
                2,
                plan.firstSettings(EVENTS),
                () -> admin.create(TASKS, 2, plan.firstSettings(TASKS), configure));
        register(new Partition(EVENTS, 0), PartitionKind.WITH_HISTORY);
        register(new Partition(EVENTS, 1), PartitionKind.EMPTY);
        firstPartitions(TASKS).forEach(partition -> register(partition, PartitionKind.EMPTY));
        writer.open(new Partition(EVENTS, 0), 0);
        if (plan.namesLetterTopic()) {
            settings.put("errors.deadletterqueue.topic.name", NAMED_LETTERS);
            String maxBytes = String.valueOf(ShopWriter.LARGE_VALUE_BYTES);
            admin.create(
                    NAMED_LETTERS,
                    1,
                    Map.of("errors.deadletterqueue.group.enable", "true", "max.message.bytes", maxBytes),
                    createTopics);
        } else {
            createTopics.run();
        }
        watchDeletions();
    }

    private void subscribe() {
        if (stage.oracle().highWatermark(new Partition(EVENTS, 0)) == 0) {
            stage.after(POLL_MS, this::subscribe);
            return;
        }
        groups.forEach(ShopGroup::start);
        queue.start(new Partition(TASKS, 0), 0);
    }

    /** Whether all groups and the queue have begun to read. */
    boolean hasBegun() {
        return queue.hasSubscribed()
                && groups.stream().allMatch(group -> group.audit().hasBegun());
    }

    /** Starts to write to the other partitions. One of the events stays quiet for a while. */
    void open() {
        writer.open(new Partition(EVENTS, 1), random.nextInt(MAX_QUIET_MS));
        writer.open(new Partition(TASKS, 0), 0);
        writer.open(new Partition(TASKS, 1), random.nextInt(MAX_DISCOVERY_MS));
        queue.start(new Partition(TASKS, 1), random.nextInt(MAX_DISCOVERY_MS));
        redrives.start();
    }

    /** The operator asks for a partition. The clients use it as soon as they find it. */
    void creating(Partition partition, PartitionKind kind) {
        register(partition, kind);
        writer.open(partition, 0);
        if (hasJobs(partition)) {
            queue.start(partition, random.nextInt(MAX_DISCOVERY_MS));
        }
    }

    private void register(Partition partition, PartitionKind kind) {
        partitions.add(partition);
        if (hasJobs(partition)) {
            jobs.creating(partition);
        } else {
            groups.forEach(group -> group.audit().creating(partition, kind));
        }
    }

    /** The operator asks for a trim. */
    void trimming(Partition partition, long below) {
        deletions.trimming(partition, below);
        if (hasJobs(partition)) {
            jobs.trimming(partition, below);
        }
    }

    /** A broker has confirmed the trim. */
    void trimmed(Partition partition, long below) {
        if (hasJobs(partition)) {
            jobs.erased(partition, below);
        }
    }

    private void written(ShopWriter.Written record) {
        deletions.written(record);
        if (hasJobs(record.partition())) {
            jobs.written(record.key(), record.partition(), record.offset());
        }
    }

    private void watchDeletions() {
        partitions.forEach(
                partition -> deletions.check(partition, stage.oracle().logStart(partition), stage.nowMs()));
        stage.after(POLL_MS, this::watchDeletions);
    }

    /** Returns the partitions that the operator has asked for so far. */
    List<Partition> partitions() {
        return List.copyOf(partitions);
    }

    List<ShopGroup> groups() {
        return groups;
    }

    ShopGroup group(Commits commits) {
        return groups.stream()
                .filter(group -> group.commits() == commits)
                .findFirst()
                .orElseThrow();
    }

    ShopQueue queue() {
        return queue;
    }

    /** Lets the writer finish, and leaves the other clients undisturbed from now on. */
    void conclude() {
        writer.conclude();
        groups.forEach(ShopGroup::conclude);
        redrives.conclude();
    }

    /** Describes what the clients still owe, or have lost. */
    List<String> unfinished() {
        List<String> left = new ArrayList<>();
        writer.unfinished().forEach(partition -> left.add(partition + " takes no record"));
        groups.forEach(group -> left.addAll(group.unread()));
        left.addAll(jobs.undone().violations());
        if (redrives.isRunning()) {
            left.add("a redrive does not end");
        }
        return left;
    }

    /** Stops the clients, once nothing is {@link #unfinished}. */
    void stop() {
        redrives.stop();
        groups.forEach(ShopGroup::stop);
        queue.stop();
    }
}
