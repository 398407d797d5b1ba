package io.flotilla.broker.internaltopic;

import io.flotilla.broker.env.Futures;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.leaders.LeaderTable;
import io.flotilla.broker.metadata.leaders.Leaders;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ListOffsetsRequest;
import io.flotilla.wire.message.ListOffsetsResponse;
import io.flotilla.wire.message.OffsetForLeaderEpochRequest;
import io.flotilla.wire.message.OffsetForLeaderEpochResponse;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.Supplier;

/**
 * Asks partitions' leaders where their logs begin and end, with one request of each kind for each leader. No future fails: a result lacks
 * what no leader told. Futures complete on any thread. Thread-safe.
 */
public final class LogBounds {
    /** For a coordinator that knows no partitions. */
    public static final LogBounds NONE =
            new LogBounds(() -> MetadataImage.EMPTY, new Leaders(), broker -> false, BrokerChannel.NONE);

    private static final long LATEST = -1;
    private static final long EARLIEST = -2;

    private final Supplier<MetadataImage> metadata;
    private final Leaders leaders;
    private final IntPredicate isAlive;
    private final BrokerChannel channel;

    /** The offsets of a log's first record and of its next one. The end of an earlier term may lie before the present start. */
    public record Bounds(long start, long end) {
        public boolean isEmpty() {
            return end <= start;
        }

        public boolean contains(long offset) {
            return start <= offset && offset < end;
        }
    }

    /** A log without the records of leaders after a term. With an unknown term, it is the whole log. */
    public record LogUntil(PartitionId partition, PositionTerm term) {}

    /** Requests name a partition by its topic's name. */
    private record Named(String topic, int partition) {}

    public LogBounds(Supplier<MetadataImage> metadata, Leaders leaders, IntPredicate isAlive, BrokerChannel channel) {
        this.metadata = metadata;
        this.leaders = leaders;
        this.isAlive = isAlive;
        this.channel = channel;
    }

    /** Returns the newest term of which this broker has heard, whether or not its leader still runs. */
    public PositionTerm lastTerm(PartitionId partition) {
        Leaders.Leadership known = leaders.leadership(partition);
        return PositionTerm.orLater(known == null ? 0 : known.leader().term());
    }

    /** Returns high watermarks. */
    public CompletableFuture<Map<PartitionId, Long>> ends(Collection<PartitionId> partitions) {
        Map<PartitionId, Long> ends = new ConcurrentHashMap<>();
        return Futures.gather(
                        byLeader(partitions, partition -> partition).entrySet(),
                        led -> list(led.getKey(), led.getValue(), LATEST).thenAccept(ends::putAll))
                .thenApply(done -> ends);
    }

    /** Puts each leader's answers into a thread-safe map as they arrive, so that the caller need not wait for a slow leader. */
    public CompletableFuture<?> ask(Collection<LogUntil> logs, Map<LogUntil, Bounds> answers) {
        return Futures.gather(
                byLeader(logs, LogUntil::partition).entrySet(),
                led -> ask(led.getKey(), led.getValue()).thenAccept(answers::putAll));
    }

    private CompletableFuture<Map<LogUntil, Bounds>> ask(int leader, List<LogUntil> logs) {
        List<PartitionId> partitions = logs.stream().map(LogUntil::partition).toList();
        List<LogUntil> ofEndedTerms = logs.stream()
                .filter(log -> !(log.term() instanceof PositionTerm.Unknown)
                        && log.term().number() < lastTerm(log.partition()).number())
                .toList();
        var starts = list(leader, partitions, EARLIEST);
        var ends = list(leader, partitions, LATEST);
        var termEnds = termEnds(leader, ofEndedTerms);
        return CompletableFuture.allOf(starts, ends, termEnds).thenApply(done -> {
            Map<LogUntil, Bounds> found = new HashMap<>();
            for (LogUntil log : logs) {
                Long start = starts.join().get(log.partition());
                Long end = ends.join().get(log.partition());
                if (start != null && end != null) {
                    found.put(
                            log, new Bounds(start, Math.min(end, termEnds.join().getOrDefault(log, end))));
                }
            }
            return found;
        });
    }

    /** Returns where the terms end, as far as their logs have reached them. */
    CompletableFuture<Map<LogUntil, Long>> termEnds(Collection<LogUntil> logs) {
        Map<LogUntil, Long> ends = new ConcurrentHashMap<>();
        return Futures.gather(
                        byLeader(logs, LogUntil::partition).entrySet(),
                        led -> termEnds(led.getKey(), led.getValue()).thenAccept(ends::putAll))
                .thenApply(done -> ends);
    }

    private CompletableFuture<Map<LogUntil, Long>> termEnds(int leader, List<LogUntil> logs) {
        if (logs.isEmpty()) {
            return CompletableFuture.completedFuture(Map.of());
        }
        MetadataImage image = metadata.get();
        var request = OffsetForLeaderEpochRequest.builder()
                .topics(logs.stream().map(log -> encode(log, image)).toList())
                .build();
        return channel.<OffsetForLeaderEpochResponse>call(leader, ApiKey.OFFSET_FOR_LEADER_EPOCH, request)
                .thenApply(response -> {
                    Map<LogUntil, Long> ends = new HashMap<>();
                    for (int i = 0; i < logs.size(); i++) {
                        var answer = response.topics().get(i).partitions().getFirst();
                        if (answer.errorCode() == ErrorCode.NONE.code() && answer.endOffset() >= 0) {
                            ends.put(logs.get(i), answer.endOffset());
                        }
                    }
                    return ends;
                })
                .exceptionally(failure -> Map.of());
    }

    private static OffsetForLeaderEpochRequest.Topic encode(LogUntil log, MetadataImage image) {
        var partition = OffsetForLeaderEpochRequest.Partition.builder()
                .partition(log.partition().partition())
                .leaderEpoch(log.term().number());
        return new OffsetForLeaderEpochRequest.Topic(name(log.partition(), image), List.of(partition.build()));
    }

    private CompletableFuture<Map<PartitionId, Long>> list(int leader, List<PartitionId> partitions, long timestamp) {
        MetadataImage image = metadata.get();
        Map<Named, PartitionId> asked = new HashMap<>();
        Map<String, List<ListOffsetsRequest.Partition>> topics = new TreeMap<>();
        for (PartitionId partition : partitions) {
            String topic = name(partition, image);
            if (asked.putIfAbsent(new Named(topic, partition.partition()), partition) == null) {
                topics.computeIfAbsent(topic, first -> new ArrayList<>())
                        .add(new ListOffsetsRequest.Partition(partition.partition(), -1, timestamp));
            }
        }
        ListOffsetsRequest request = ListOffsetsRequest.builder()
                .replicaId(-1)
                .topics(topics.entrySet().stream()
                        .map(topic -> new ListOffsetsRequest.Topic(topic.getKey(), topic.getValue()))
                        .toList())
                .build();
        return channel.<ListOffsetsResponse>call(leader, ApiKey.LIST_OFFSETS, request)
                .thenApply(response -> offsets(response, asked))
                .exceptionally(failure -> Map.of());
    }

    private static Map<PartitionId, Long> offsets(ListOffsetsResponse response, Map<Named, PartitionId> asked) {
        Map<PartitionId, Long> offsets = new HashMap<>();
        for (ListOffsetsResponse.Topic topic : response.topics()) {
            for (ListOffsetsResponse.Partition answer : topic.partitions()) {
                PartitionId partition = asked.get(new Named(topic.name(), answer.partitionIndex()));
                if (partition != null && answer.errorCode() == ErrorCode.NONE.code()) {
                    offsets.put(partition, answer.offset());
                }
            }
        }
        return offsets;
    }

    /** A deleted topic gets the empty name, which no leader knows. */
    private static String name(PartitionId partition, MetadataImage image) {
        TopicInfo topic = image.topic(partition.topicId());
        return topic == null ? "" : topic.name();
    }

    private <T> Map<Integer, List<T>> byLeader(Collection<T> questions, Function<T, PartitionId> partition) {
        Map<Integer, List<T>> byLeader = new TreeMap<>();
        for (T question : questions) {
            LeaderTable.Leader leader = leaders.leader(partition.apply(question));
            if (leader != null && isAlive.test(leader.brokerId())) {
                byLeader.computeIfAbsent(leader.brokerId(), id -> new ArrayList<>())
                        .add(question);
            }
        }
        return byLeader;
    }
}
