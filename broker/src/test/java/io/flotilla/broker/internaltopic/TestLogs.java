package io.flotilla.broker.internaltopic;

import io.flotilla.broker.metadata.TestMetadata;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.leaders.Leaders;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.ListOffsetsRequest;
import io.flotilla.wire.message.ListOffsetsResponse;
import io.flotilla.wire.message.OffsetForLeaderEpochRequest;
import io.flotilla.wire.message.OffsetForLeaderEpochResponse;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** The leaders of all partitions, as a coordinator reaches them over the network. Broker N + 1 leads each topic's partition N. */
public final class TestLogs implements BrokerChannel {
    public final Set<Integer> stopped = new HashSet<>();

    /** These seem alive, and never answer. */
    public final Set<Integer> frozen = new HashSet<>();

    public int requests;

    private final TestMetadata metadata;
    private final Leaders leaders = new Leaders();
    private final Map<PartitionId, Log> logs = new HashMap<>();

    private static final class Log {
        final NavigableMap<Integer, Long> termStarts = new TreeMap<>(Map.of(1, 0L));
        long start;
        long end;
    }

    public TestLogs(TestMetadata metadata) {
        this.metadata = metadata;
        metadata.subscribe(image -> image.topics().forEach(this::open));
    }

    private void open(TopicInfo topic) {
        for (int number = 0; number < topic.partitions(); number++) {
            PartitionId partition = new PartitionId(topic.id(), number);
            if (logs.putIfAbsent(partition, new Log()) == null) {
                leaders.set(partition, number + 1, 1);
            }
        }
    }

    public LogBounds bounds() {
        return new LogBounds(metadata::image, leaders, broker -> !stopped.contains(broker), this);
    }

    public void append(String topic, int partition, int records) {
        logs.get(id(topic, partition)).end += records;
    }

    public void deleteBefore(String topic, int partition, long offset) {
        logs.get(id(topic, partition)).start = offset;
    }

    public void elect(String topic, int partition) {
        Log log = logs.get(id(topic, partition));
        log.termStarts.put(log.termStarts.lastKey() + 1, log.end);
        leaders.set(id(topic, partition), partition + 1, log.termStarts.lastKey());
    }

    private PartitionId id(String topic, int partition) {
        return new PartitionId(metadata.image().topic(topic).id(), partition);
    }

    @Override
    @SuppressWarnings("unchecked") // Each request gets its own kind of response.
    public <R extends ApiMessage> CompletableFuture<R> call(int brokerId, ApiKey api, ApiMessage request) {
        requests++;
        if (frozen.contains(brokerId)) {
            return new CompletableFuture<>();
        }
        ApiMessage response = request instanceof ListOffsetsRequest list
                ? new ListOffsetsResponse(
                        0, list.topics().stream().map(this::answer).toList())
                : new OffsetForLeaderEpochResponse(
                        0,
                        ((OffsetForLeaderEpochRequest) request)
                                .topics().stream().map(this::answer).toList());
        return CompletableFuture.completedFuture((R) response);
    }

    private ListOffsetsResponse.Topic answer(ListOffsetsRequest.Topic topic) {
        return new ListOffsetsResponse.Topic(
                topic.name(),
                topic.partitions().stream()
                        .map(asked -> {
                            Log log = logs.get(id(topic.name(), asked.partitionIndex()));
                            return ListOffsetsResponse.Partition.builder()
                                    .partitionIndex(asked.partitionIndex())
                                    .offset(asked.timestamp() == -1 ? log.end : log.start)
                                    .build();
                        })
                        .toList());
    }

    private OffsetForLeaderEpochResponse.Topic answer(OffsetForLeaderEpochRequest.Topic topic) {
        var asked = topic.partitions().getFirst();
        Log log = logs.get(id(topic.topic(), asked.partition()));
        var next = log.termStarts.higherEntry(asked.leaderEpoch());
        var end = OffsetForLeaderEpochResponse.Partition.builder().endOffset(next == null ? log.end : next.getValue());
        return new OffsetForLeaderEpochResponse.Topic(topic.topic(), List.of(end.build()));
    }
}
