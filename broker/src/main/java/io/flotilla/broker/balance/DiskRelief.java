package io.flotilla.broker.balance;

import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.env.PeriodicTask;
import io.flotilla.broker.lifecycle.Replicas;
import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.Replica;
import io.flotilla.log.dir.LogDirectory;
import io.flotilla.raft.core.RaftCore;
import io.flotilla.raft.quorum.Quorum;
import io.flotilla.wire.message.BrokerState;
import io.flotilla.wire.message.DescribeLogDirsRequest;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has partitions led elsewhere whose log directory here is short of space, hangs or is slow, so that records can still be written to them.
 * Only by replicas that have room, which their brokers are asked: leadership must not go round among disks that are all full.
 * Unlike the {@link Balancer} it runs on every broker, because it must work while the metadata leader's own disk hangs. On one loop.
 */
public final class DiskRelief {
    private static final Logger LOG = LoggerFactory.getLogger(DiskRelief.class);

    private static final long LOOK_MS = 1_000;
    /** Partitions handed over at a time. */
    private static final int MOST_PARTITIONS = 500;

    private final int nodeId;
    private final EventLoop loop;
    private final Replicas replicas;
    private final MetadataCache metadata;
    private final RoomQuery room;
    private final PeriodicTask checks;

    public DiskRelief(
            int nodeId,
            EventLoop loop,
            Replicas replicas,
            MetadataCache metadata,
            RoomQuery room,
            SlowDisks slowDisks) {
        this.nodeId = nodeId;
        this.loop = loop;
        this.replicas = replicas;
        this.metadata = metadata;
        this.room = room;
        this.checks =
                PeriodicTask.everyAsync(loop, LOOK_MS, () -> slowDisks.poll().thenCompose(polled -> look()));
    }

    /** Looks now and then from now on. */
    public void start() {
        checks.start();
    }

    /** Starts no further check. */
    public void stop() {
        checks.stop();
    }

    private CompletableFuture<Void> look() {
        Map<Replica, TopicInfo> needy = needy();
        Map<Integer, List<DescribeLogDirsRequest.Topic>> questions = new TreeMap<>();
        needy.forEach((replica, topic) -> {
            int partition = replica.id().partition();
            for (int broker : topic.assignments().get(partition).replicas()) {
                if (broker != nodeId) {
                    questions
                            .computeIfAbsent(broker, id -> new ArrayList<>())
                            .add(new DescribeLogDirsRequest.Topic(topic.name(), List.of(partition)));
                }
            }
        });
        List<Replica> leaders = new ArrayList<>(needy.keySet());
        Replica metadataLog = replicas.get(PartitionId.METADATA);
        // Metadata writes need no free space, but they too wait behind a disk that hangs or is slow.
        if (metadataLog != null
                && metadataLog.leaderId() == nodeId
                && (metadataLog.directory().isHanging()
                        || metadataLog.directory().isSlow())) {
            leaders.add(metadataLog);
            metadata.image().brokers().keySet().stream()
                    .filter(broker -> broker != nodeId)
                    .forEach(broker -> questions.computeIfAbsent(broker, id -> new ArrayList<>()));
        }
        // A slow leader still serves, so it yields only to brokers that will keep the leadership.
        boolean urgent = leaders.stream().map(Replica::directory).anyMatch(DiskRelief::isUnwritable);
        questions
                .keySet()
                .removeIf(broker -> !urgent && metadata.image().balance().stateOf(broker) != BrokerState.ACTIVE);
        Map<Integer, Set<String>> roomy = new TreeMap<>();
        List<CompletableFuture<Void>> answers = new ArrayList<>();
        questions.forEach((broker, topics) ->
                answers.add(room.ask(broker, topics, urgent).thenAcceptAsync(names -> roomy.put(broker, names), loop)));
        return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
                .thenRunAsync(() -> leaders.forEach(replica -> relieve(replica, roomy)), loop);
    }

    /** Also those that have been elected and can commit nothing: for that they may need the disk that hangs. */
    private Map<Replica, TopicInfo> needy() {
        Map<Replica, TopicInfo> found = new LinkedHashMap<>();
        if (replicas.directories().opened().stream().noneMatch(DiskRelief::needsRelief)) {
            return found;
        }
        for (Replica replica : replicas.all()) {
            TopicInfo topic = metadata.image().topic(replica.id().topicId());
            if (topic != null
                    && found.size() < MOST_PARTITIONS
                    && hasOtherReplicas(topic, replica.id().partition())
                    && replica.leaderId() == nodeId
                    && needsRelief(replica.directory())) {
                found.put(replica, topic);
            }
        }
        return found;
    }

    private static boolean hasOtherReplicas(TopicInfo topic, int partition) {
        return partition < topic.assignments().size()
                && topic.assignments().get(partition).replicas().size() > 1;
    }

    private static boolean needsRelief(LogDirectory directory) {
        return isUnwritable(directory) || directory.isSlow();
    }

    private static boolean isUnwritable(LogDirectory directory) {
        return directory.isShortOfSpace() || directory.isHanging();
    }

    private static void relieve(Replica replica, Map<Integer, Set<String>> roomy) {
        Set<Integer> brokers = new TreeSet<>();
        roomy.forEach((broker, names) -> {
            if (names.contains(replica.name())) {
                brokers.add(broker);
            }
        });
        if (!brokers.isEmpty()) {
            replica.loop().execute(() -> handOver(replica, brokers));
        }
    }

    /**
     * Has one of these brokers lead, if the replica does and its disk is slow or short of space; or hangs, and the others can do without it:
     * else it would be needed for the election too. On the replica's loop.
     *
     * @param brokers the others whose disks work and have room
     */
    public static void handOver(Replica replica, Set<Integer> brokers) {
        String problem = problem(replica, brokers);
        if (problem != null && replica.group().handOver(brokers::contains, "its log directory " + problem)) {
            LOG.info(
                    "{}: {} {}; another broker is to lead",
                    replica.name(),
                    replica.directory().path(),
                    problem);
        }
    }

    private static @Nullable String problem(Replica replica, Set<Integer> brokers) {
        LogDirectory directory = replica.directory();
        if (directory.isShortOfSpace()) {
            return "is short of space";
        }
        if (directory.isHanging()) {
            return isDispensable(replica, brokers) ? "hangs" : null;
        }
        return directory.isSlow() ? "is slow" : null;
    }

    /**
     * Whether others have committed what is not on this disk. They may also be able to, and wait for what only this disk has, which
     * cannot be read: the next leader has it.
     */
    private static boolean isDispensable(Replica replica, Set<Integer> brokers) {
        RaftCore core = replica.group().core();
        return core.isBehindCommit() || Quorum.isQuorum(core.configuration(), brokers::contains);
    }
}
