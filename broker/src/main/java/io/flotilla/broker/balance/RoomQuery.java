package io.flotilla.broker.balance;

import io.flotilla.broker.metadata.TopicNames;
import io.flotilla.broker.peer.Peers;
import io.flotilla.log.dir.LogDirectory;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.message.DescribeLogDirsRequest;
import io.flotilla.wire.message.DescribeLogDirsResponse;
import io.flotilla.wire.message.DescribeLogDirsResponse.LogDir;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * Tells where there is room for the records of a leader: enough is free, and some more, as it is not to be short again at once.
 * What this broker wants free is taken for what the others want. Thread-safe.
 */
public final class RoomQuery {
    private static final long TIMEOUT_MS = 2_000;
    private static final short VERSION = 4;

    /** DescribeLogDirs does not say where the metadata log is, so that has room only if every working directory does. */
    private static final String METADATA = TopicNames.CLUSTER_METADATA + "-0";

    private final Peers peers;
    private final long enough;

    /** @param minFreeBytes {@code log.dir.min.free.bytes} */
    public RoomQuery(Peers peers, long minFreeBytes) {
        this.peers = peers;
        this.enough = minFreeBytes + minFreeBytes / 4;
    }

    /**
     * Asks another broker about its replicas of these partitions.
     *
     * @param slowToo whether a slow disk will do
     * @return never fails; the names ({@code topic-N}) of those that have room, none if the broker does not answer
     */
    CompletableFuture<Set<String>> ask(int broker, List<DescribeLogDirsRequest.Topic> partitions, boolean slowToo) {
        return describe(broker, partitions).thenApply(dirs -> withRoom(dirs, slowToo));
    }

    /** Returns another broker's working directories; none if it does not answer. */
    CompletableFuture<List<LogDir>> describe(int broker, List<DescribeLogDirsRequest.Topic> partitions) {
        DescribeLogDirsRequest question = new DescribeLogDirsRequest(partitions, true);
        return peers.<DescribeLogDirsResponse>call(broker, ApiKey.DESCRIBE_LOG_DIRS, VERSION, question, TIMEOUT_MS)
                .thenApply(response -> response.results().stream()
                        .filter(dir -> dir.errorCode() == 0)
                        .toList())
                .exceptionally(failure -> List.of());
    }

    /** Whether there is room in a directory of this broker. */
    boolean isIn(LogDirectory directory, boolean slowToo) {
        return directory.lastFreeSpace() > enough && !directory.isHanging() && (slowToo || !directory.isSlow());
    }

    private Set<String> withRoom(List<LogDir> dirs, boolean slowToo) {
        Predicate<LogDir> fit = dir -> dir.usableBytes() > enough && (slowToo || !dir.isSlow());
        Set<String> names = new HashSet<>();
        for (LogDir dir : dirs) {
            if (fit.test(dir)) {
                dir.topics().forEach(topic -> topic.partitions().stream()
                        .filter(partition -> !partition.isFutureKey())
                        .forEach(partition -> names.add(topic.name() + "-" + partition.partitionIndex())));
            }
        }
        if (!dirs.isEmpty() && dirs.stream().allMatch(fit)) {
            names.add(METADATA);
        }
        return names;
    }
}
