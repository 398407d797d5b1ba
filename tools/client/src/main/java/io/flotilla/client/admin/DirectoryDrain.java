package io.flotilla.client.admin;

import io.flotilla.client.ClientException;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.acl.Right.Operation;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.AlterReplicaLogDirsRequest;
import io.flotilla.wire.message.DescribeLogDirsRequest;
import io.flotilla.wire.message.DescribeLogDirsResponse;
import io.flotilla.wire.message.DescribeLogDirsResponse.LogDir;
import io.flotilla.wire.message.MetadataResponse;
import io.flotilla.wire.text.Amounts;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Moves the replicas of a cordoned log directory to the other directories of its broker. Failures are {@link ClientException}s. For one
 * thread.
 *
 * @param path absolute, as the broker reports it
 */
@NullMarked
public record DirectoryDrain(KafkaClient client, int broker, String path) {
    /** Starts the moves, the largest replica first, each to the directory with the most free space. Returns their number. */
    public int start() {
        List<Integer> running = client.retrying(() -> client.metadata(List.of(), false)).brokers().stream()
                .map(MetadataResponse.Broker::nodeId)
                .toList();
        if (!running.contains(broker)) {
            throw ClientException.fatal("no broker " + broker + " is running; the running ones are " + running);
        }
        List<LogDir> directories = describe();
        LogDir source = source(directories);
        if (source.keptFreeBytes() < 0) {
            throw ClientException.fatal("broker " + broker + " runs a release that ignores cordons; upgrade it first");
        } else if (!source.isCordoned()) {
            throw ClientException.fatal(("%s is not cordoned, so it would get new replicas; first run"
                            + " `flotilla cluster config set --broker %d cordoned.log.dirs=%1$s`")
                    .formatted(path, broker));
        }
        SortedMap<TopicPartition, Long> sizes = replicas(source, false);
        Map<String, List<TopicPartition>> moves = assign(sizes, spareBytes(source, directories));
        if (!moves.isEmpty()) {
            request(moves);
        }
        return sizes.size();
    }

    /** Returns how much each possible target can take. A move within one file system leaves it as full as it was. */
    static SortedMap<String, Long> spareBytes(LogDir source, List<LogDir> directories) {
        SortedMap<String, Long> spare = new TreeMap<>();
        for (LogDir target : directories) {
            if (target.errorCode() == ErrorCode.NONE.code() && !target.isCordoned()) {
                boolean isSameDisk = target.device() != 0 && target.device() == source.device();
                spare.put(target.logDir(), target.usableBytes() - (isSameDisk ? 0 : target.keptFreeBytes()));
            }
        }
        return spare;
    }

    private Map<String, List<TopicPartition>> assign(Map<TopicPartition, Long> sizes, SortedMap<String, Long> free) {
        List<Map.Entry<TopicPartition, Long>> largestFirst = new ArrayList<>(sizes.entrySet());
        largestFirst.sort(Collections.reverseOrder(Map.Entry.comparingByValue()));
        Map<String, List<TopicPartition>> moves = new TreeMap<>();
        for (Map.Entry<TopicPartition, Long> replica : largestFirst) {
            String target = free.entrySet().stream()
                    .filter(directory -> directory.getValue() > replica.getValue())
                    .max(Map.Entry.comparingByValue())
                    .orElseThrow(() -> ClientException.fatal(
                            "broker %d has no directory that is not cordoned and has space for %s (%s) below its reserve and replica.rebalance.disk.ceiling.percent, so nothing was moved; add a disk, or move partitions to other brokers"
                                    .formatted(broker, replica.getKey(), Amounts.bytes(replica.getValue()))))
                    .getKey();
            free.merge(target, -replica.getValue(), Long::sum);
            moves.computeIfAbsent(target, directory -> new ArrayList<>()).add(replica.getKey());
        }
        return moves;
    }

    private void request(Map<String, List<TopicPartition>> moves) {
        AlterReplicaLogDirsRequest request = new AlterReplicaLogDirsRequest(moves.entrySet().stream()
                .map(move -> new AlterReplicaLogDirsRequest.LogDir(
                        move.getKey(),
                        TopicPartition.nest(
                                move.getValue(), TopicPartition::partition, AlterReplicaLogDirsRequest.Topic::new)))
                .toList());
        for (var topic : client.call(broker, request).results()) {
            topic.partitions()
                    .forEach(partition -> client.check(
                            partition.errorCode(),
                            "moving " + new TopicPartition(topic.topicName(), partition.partitionIndex()),
                            null,
                            Operation.ALTER.onCluster()));
        }
    }

    /** Returns how many replicas the directory still holds. Fails if the broker has stopped moving them. */
    public int remaining() {
        // The broker lists the replicas before the moves, so one answer can miss a move that just ended.
        List<LogDir> earlier = describe();
        List<LogDir> directories = describe();
        Map<TopicPartition, Long> left = replicas(source(directories), false);
        Map<TopicPartition, Long> moving = new HashMap<>();
        earlier.forEach(directory -> moving.putAll(replicas(directory, true)));
        if (moving.isEmpty() && !left.isEmpty()) {
            String causes = directories.stream()
                    .filter(directory -> directory.failedMoves() > 0)
                    .map(directory -> "; a move to " + directory.logDir() + " failed with " + directory.moveFailure())
                    .collect(Collectors.joining());
            throw ClientException.fatal("%s still holds %s%s. Check the broker's log, and repeat the command"
                    .formatted(path, Amounts.count(left.size(), "replica"), causes));
        }
        // A replica is closed, and so not listed, during the last step of its move.
        left.putAll(moving);
        return left.size();
    }

    private List<LogDir> describe() {
        DescribeLogDirsResponse response =
                client.retrying(() -> client.call(broker, new DescribeLogDirsRequest(null, true)));
        client.check(
                response.errorCode(),
                "describing the log directories of broker " + broker,
                null,
                Operation.DESCRIBE.onCluster());
        return response.results();
    }

    private LogDir source(List<LogDir> directories) {
        LogDir source = directories.stream()
                .filter(directory -> directory.logDir().equals(path))
                .findFirst()
                .orElseThrow(() -> ClientException.fatal("broker %d has no log directory %s; it has %s"
                        .formatted(
                                broker,
                                path,
                                directories.stream().map(LogDir::logDir).toList())));
        if (source.errorCode() != ErrorCode.NONE.code()) {
            throw ClientException.fatal(
                    path + " has failed, so its replicas cannot move; see docs/operate/recovery.md");
        }
        return source;
    }

    /** Returns the sizes in bytes of a directory's replicas, or of the copies that are arriving there. */
    private static SortedMap<TopicPartition, Long> replicas(LogDir directory, boolean arriving) {
        SortedMap<TopicPartition, Long> sizes = new TreeMap<>();
        directory
                .topics()
                .forEach(topic -> topic.partitions().stream()
                        .filter(replica -> replica.isFutureKey() == arriving)
                        .forEach(replica -> sizes.put(
                                new TopicPartition(topic.name(), replica.partitionIndex()), replica.partitionSize())));
        return sizes;
    }
}
