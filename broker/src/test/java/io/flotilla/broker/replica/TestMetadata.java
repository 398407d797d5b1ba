package io.flotilla.broker.replica;

import io.flotilla.broker.controller.TestImages;
import io.flotilla.broker.coordinator.TestLoop;
import io.flotilla.broker.membership.Assignments;
import io.flotilla.broker.membership.MoveSlots;
import io.flotilla.broker.metadata.Assignment;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.raft.quorum.NodeSet;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/** What the metadata of a {@link TestCluster} says: its topics, where their replicas are to be, and the brokers' disks. */
public abstract class TestMetadata {
    public static final String TOPIC = "topic";
    public static final int MOVES = 10;

    /** Of the metadata records that make topics; brokers that never lost a disk have registered before. */
    private static final long TOPICS_OFFSET = 1;

    public final TestLoop loop = new TestLoop();
    final TestAssignments assignments = new TestAssignments();
    private final Map<String, TopicInfo> topics = new TreeMap<>();
    private final List<UUID> deletedTopics = new ArrayList<>();
    private final TestImages.Registrations registrations = new TestImages.Registrations();
    private final Set<Integer> everRegistered = new HashSet<>();
    private final Set<TestBroker> missingImages = new HashSet<>();
    private final int size;
    private long metadataOffset = TOPICS_OFFSET;
    private List<Integer> metadataVoters = List.of();

    /**
     * @param size number of brokers; topics are on the first three
     * @param configs of {@link #TOPIC}
     */
    TestMetadata(int size, Map<String, String> configs) {
        this.size = size;
        addTopic(TOPIC, 1, configs);
    }

    abstract TestBroker broker(int id);

    abstract List<TestBroker> runningBrokers();

    public static UUID topicId(String name) {
        return new UUID(1, name.hashCode());
    }

    public void addTopic(String name, int partitions, Map<String, String> configs) {
        addTopic(name, topicId(name), partitions, configs);
    }

    void addTopic(String name, UUID id, int partitions, Map<String, String> configs) {
        List<List<Integer>> replicas = new ArrayList<>();
        for (int partition = 0; partition < partitions; partition++) {
            replicas.add(List.of(1, 2, 3));
        }
        topics.put(name, TopicInfo.made(name, id, replicas, TOPICS_OFFSET, new TreeMap<>(configs)));
    }

    public void deleteTopic(String name) {
        deletedTopics.add(topics.get(name).id());
        forgetTopic(name);
    }

    /** Has metadata say nothing of a topic, not even that it was deleted. */
    public void forgetTopic(String name) {
        topics.remove(name);
        tellAll();
    }

    /** Changes what is set on {@link #TOPIC}. */
    public void configureTopic(Map<String, String> configs) {
        addTopic(TOPIC, 1, configs);
        tellAll();
    }

    /** Changes what is set on {@link #TOPIC}, and keeps its assignment. */
    public void changeSettings(Map<String, String> configs) {
        TopicInfo topic = topics.get(TOPIC);
        topics.put(TOPIC, new TopicInfo(TOPIC, topic.id(), topic.assignments(), new TreeMap<>(configs)));
        tellAll();
    }

    /** Has a running broker miss changes of the metadata, or skip to the newest image. */
    public void missImages(int id, boolean missed) {
        if (missed) {
            missingImages.add(broker(id));
        } else if (missingImages.remove(broker(id))) {
            tellAll();
        }
    }

    /** Limits what the running brokers send to learners. */
    public void throttleLearners(long bytesPerSecond) {
        runningBrokers().forEach(broker -> broker.shards().limitCopying(bytesPerSecond));
    }

    public MetadataImage image() {
        return TestImages.of(size, topics.values(), registrations, deletedTopics, metadataVoters);
    }

    /** A broker registers with its log directories. The first time metadata has always known them. */
    public void register(int id) {
        List<UUID> directories = broker(id).directoryIds();
        boolean isNews = !registrations.has(id, directories);
        boolean isFirst = everRegistered.add(id);
        registrations.register(id, directories, isFirst ? 0 : ++metadataOffset);
        if (isNews && !isFirst) {
            tellAll();
        }
    }

    /** A broker has none of the log directories any more that it is registered with. */
    void forgetDirectories(int id) {
        registrations.register(id, List.of(), ++metadataOffset);
    }

    // ---- where the partition's replicas are

    /** Asks that the partition's replicas be on these brokers; without any, takes back what was asked. */
    public void reassign(Integer... target) {
        List<Integer> wanted = target.length == 0 ? null : List.of(target);
        topics.put(TOPIC, TestImages.reassigned(size, topics.get(TOPIC), 0, wanted, ++metadataOffset));
        tellAll();
    }

    /** Metadata goes back to what it said of the partition when that was made. */
    public void forgetReassignments() {
        configureTopic(Map.of());
    }

    public Assignment assignment() {
        return topics.get(TOPIC).assignments().get(0);
    }

    /** Nobody can reach the cluster metadata, or everybody can again. */
    public void holdMetadata(boolean held) {
        assignments.held = held;
    }

    /** Answers the next request for fresh metadata only when the caller completes the result. */
    CompletableFuture<Void> delayNextRefresh() {
        assignments.nextRefresh = new CompletableFuture<>();
        return assignments.nextRefresh;
    }

    /** Who is to vote in the group of the metadata, where brokers follow it ({@link TestBroker#followMetadata}). */
    public void voteOnMetadata(Integer... voters) {
        metadataVoters = List.of(voters);
        tellAll();
    }

    /** How many partitions may change their members at the same time. */
    public MoveSlots moveSlots() {
        return assignments.slots();
    }

    void tellAll() {
        following().forEach(broker -> broker.apply(image()));
    }

    /** The running brokers that get each image. */
    List<TestBroker> following() {
        return runningBrokers().stream()
                .filter(broker -> !missingImages.contains(broker))
                .toList();
    }

    /** The cluster metadata as leaders of partitions deal with it. */
    final class TestAssignments implements Assignments {
        private final MoveSlots slots = new MoveSlots(MOVES);
        private boolean held;
        private CompletableFuture<Void> nextRefresh;

        @Override
        public MoveSlots slots() {
            return slots;
        }

        @Override
        public CompletableFuture<Void> refreshed() {
            CompletableFuture<Void> delayed = nextRefresh;
            nextRefresh = null;
            return delayed == null ? answer() : delayed;
        }

        @Override
        public CompletableFuture<Void> reached(PartitionId partition, long assignmentOffset, NodeSet voters) {
            List<Integer> ids = new ArrayList<>();
            voters.forEach(ids::add);
            if (!held) {
                TopicInfo topic = topics.get(TOPIC);
                topics.put(TOPIC, TestImages.reached(size, topic, 0, assignmentOffset, ids, ++metadataOffset));
                loop.execute(() -> following().forEach(broker -> broker.applySoon(image())));
            }
            return answer();
        }

        @Override
        public CompletableFuture<?> recovered(PartitionId partition, int term) {
            return answer();
        }

        private CompletableFuture<Void> answer() {
            return held
                    ? CompletableFuture.failedFuture(new IllegalStateException("the metadata cannot be reached"))
                    : CompletableFuture.completedFuture(null);
        }
    }
}
