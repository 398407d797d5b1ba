package io.flotilla.broker.group;

import io.flotilla.broker.coordinator.StateMemory;
import io.flotilla.broker.coordinator.TestLoop;
import io.flotilla.broker.coordinator.TestMemory;
import io.flotilla.broker.coordinator.TestPartition;
import io.flotilla.broker.env.SystemRandom;
import io.flotilla.broker.group.classic.GroupSettings;
import io.flotilla.broker.metadata.TestMetadata;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.leaders.Leaders;
import io.flotilla.broker.metadata.leaders.Liveness;
import io.flotilla.broker.model.PartitionId;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/** The coordinators of broker 1, with {@code __consumer_offsets} in memory when a test asks for it. */
public final class TestCoordinators {
    public final TestLoop loop = new TestLoop();
    public final TestMetadata metadata = new TestMetadata();
    public final Leaders leaders = new Leaders();
    public final Set<Integer> dead = new LinkedHashSet<>();
    public final List<TestPartition> partitions = new ArrayList<>();
    public final StateMemory heap = TestMemory.create(loop);
    public int topicRequests;
    public final GroupCoordinators groups;

    public TestCoordinators() {
        this(metadata -> GroupPlugins.NONE);
    }

    public TestCoordinators(Function<TestMetadata, GroupPlugins> plugins) {
        Liveness liveness = new Liveness() {
            @Override
            public boolean isAlive(int brokerId) {
                return !dead.contains(brokerId);
            }

            @Override
            public boolean isAlive(int brokerId, long incarnation) {
                return isAlive(brokerId);
            }
        };
        GroupSettings settings = new GroupSettings(
                6_000, 300_000, 100, 0, () -> GroupBed.RETENTION_MS, () -> false, GroupBed.CHECK_MS, 100);
        groups = new GroupCoordinators(
                settings,
                heap,
                plugins.apply(metadata),
                loop,
                new SystemRandom(),
                metadata,
                leaders,
                liveness,
                () -> topicRequests++);
        groups.start();
        metadata.addBroker(1);
        metadata.addBroker(2);
    }

    /** Makes the topic; this broker has a replica of every partition and leads none yet. */
    public TopicInfo createTopic(int count) {
        TopicInfo topic = metadata.addTopic(GroupCoordinators.TOPIC, count);
        for (int i = 0; i < count; i++) {
            TestPartition partition = new TestPartition(loop, groups.replicaOpened(new PartitionId(topic.id(), i)));
            partition.maxBatchBytes = GroupBed.MAX_BATCH_BYTES;
            partitions.add(partition);
        }
        return topic;
    }

    /** Makes the topic, and this broker lead all of it. */
    public void leadTopic(int count) {
        TopicInfo topic = createTopic(count);
        for (int i = 0; i < count; i++) {
            leaders.set(new PartitionId(topic.id(), i), 1, 1);
            partitions.get(i).lead();
        }
    }
}
