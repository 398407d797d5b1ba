package io.flotilla.client.topics;

import io.flotilla.client.ClientException;
import io.flotilla.client.Isolation;
import io.flotilla.client.Position;
import io.flotilla.client.Right.Operation;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.message.ListOffsetsRequest;
import io.flotilla.wire.message.ListOffsetsResponse;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Finds offsets in partitions, with one request to each leader. Failures are {@link ClientException}s. For one thread. */
@NullMarked
public final class Offsets {
    private final KafkaClient client;

    public Offsets(KafkaClient client) {
        this.client = client;
    }

    /**
     * Returns the offset of a position in each of the partitions, which must exist.
     *
     * @param isolation with {@link Isolation#READ_COMMITTED}, the end is the last stable offset
     */
    public SortedMap<TopicPartition, Long> at(
            Collection<TopicPartition> partitions, Position position, Isolation isolation) {
        if (position instanceof Position.Offset given) {
            SortedMap<TopicPartition, Long> offsets = new TreeMap<>();
            partitions.forEach(partition -> offsets.put(partition, given.offset()));
            return offsets;
        }
        if (position instanceof Position.Start) {
            return list(partitions, Topics.EARLIEST, isolation);
        }
        // The end comes first, so that it cannot lie behind a record that arrives during the search by time.
        SortedMap<TopicPartition, Long> offsets = list(partitions, Topics.LATEST, isolation);
        if (position instanceof Position.Time since) {
            offsets.putAll(list(partitions, Math.max(0, since.time().toEpochMilli()), isolation));
        } else if (position instanceof Position.Last last) {
            list(partitions, Topics.EARLIEST, isolation)
                    .forEach((partition, start) ->
                            offsets.computeIfPresent(partition, (same, end) -> Math.max(start, end - last.count())));
        }
        return offsets;
    }

    /** Like {@link #at(Collection, Position, Isolation)}, counting all committed records. */
    public SortedMap<TopicPartition, Long> at(Collection<TopicPartition> partitions, Position position) {
        return at(partitions, position, Isolation.READ_UNCOMMITTED);
    }

    /** Fails unless each offset lies between the start and the end of its partition. */
    public void checkRange(SortedMap<TopicPartition, Long> offsets) {
        SortedMap<TopicPartition, Long> starts = at(offsets.keySet(), new Position.Start());
        SortedMap<TopicPartition, Long> ends = at(offsets.keySet(), new Position.End());
        offsets.forEach((partition, offset) -> {
            long start = starts.getOrDefault(partition, 0L);
            long end = ends.getOrDefault(partition, 0L);
            if (offset < start || offset > end) {
                throw ClientException.fatal(
                        "%s has no offset %d; it starts at %d and ends at %d".formatted(partition, offset, start, end));
            }
        });
    }

    /** Asks once, and leaves out the partitions without an answer: a description must not wait for a broker that is down. */
    public SortedMap<TopicPartition, Long> available(
            TopicDirectory directory, Collection<TopicPartition> partitions, long timestamp) {
        return available(directory, partitions, timestamp, Isolation.READ_UNCOMMITTED);
    }

    public SortedMap<TopicPartition, Long> available(
            TopicDirectory directory, Collection<TopicPartition> partitions, long timestamp, Isolation isolation) {
        return available(directory, partitions, timestamp, isolation, (partition, failure) -> {});
    }

    /** Also reports each partition that failed, which tells it from one without a record at that time. */
    public SortedMap<TopicPartition, Long> available(
            TopicDirectory directory,
            Collection<TopicPartition> partitions,
            long timestamp,
            Isolation isolation,
            BiConsumer<TopicPartition, ClientException> failed) {
        SortedMap<TopicPartition, Long> offsets = new TreeMap<>();
        directory.byLeader(partitions).forEach((leader, led) -> {
            try {
                ListOffsetsResponse response = ask(leader, led, timestamp, isolation);
                collect(response, offsets);
                forEachFailure(response, timestamp >= 0 ? directory : null, failed);
            } catch (ClientException e) {
                if (!e.retriable()) {
                    throw e;
                }
                led.forEach(partition -> failed.accept(partition, e));
            }
        });
        return offsets;
    }

    private SortedMap<TopicPartition, Long> list(
            Collection<TopicPartition> partitions, long timestamp, Isolation isolation) {
        return client.retrying(() -> {
            SortedMap<TopicPartition, Long> offsets = new TreeMap<>();
            TopicDirectory directory = TopicDirectory.covering(client, partitions);
            directory.byLeader(partitions).forEach((leader, led) -> {
                ListOffsetsResponse response = ask(leader, led, timestamp, isolation);
                check(response, directory);
                collect(response, offsets);
            });
            return offsets;
        });
    }

    private ListOffsetsResponse ask(int leader, List<TopicPartition> partitions, long timestamp, Isolation isolation) {
        ListOffsetsRequest request = ListOffsetsRequest.builder()
                .replicaId(-1)
                .isolationLevel(isolation.code())
                .topics(TopicPartition.nest(
                        partitions,
                        partition -> new ListOffsetsRequest.Partition(partition.partition(), -1, timestamp),
                        ListOffsetsRequest.Topic::new))
                .timeoutMs(client.timeoutMs())
                .build();
        return client.call(leader, request, ListOffsetsResponse.class);
    }

    private void check(ListOffsetsResponse response, TopicDirectory directory) {
        for (ListOffsetsResponse.Topic topic : response.topics()) {
            for (ListOffsetsResponse.Partition partition : topic.partitions()) {
                client.check(
                        partition.errorCode(),
                        "asking for offsets of " + topic.name() + "-" + partition.partitionIndex(),
                        StoreOutage.behind(
                                partition.errorCode(),
                                client,
                                directory,
                                new TopicPartition(topic.name(), partition.partitionIndex())),
                        Operation.DESCRIBE.onTopic(topic.name()));
            }
        }
    }

    /** @param searched null unless it is a search by time, the only look-up that may need the object store */
    private void forEachFailure(
            ListOffsetsResponse response,
            @Nullable TopicDirectory searched,
            BiConsumer<TopicPartition, ClientException> failed) {
        for (ListOffsetsResponse.Topic topic : response.topics()) {
            for (ListOffsetsResponse.Partition answer : topic.partitions()) {
                TopicPartition partition = new TopicPartition(topic.name(), answer.partitionIndex());
                try {
                    String outage = searched == null
                            ? null
                            : StoreOutage.behind(answer.errorCode(), client, searched, partition);
                    client.check(
                            answer.errorCode(),
                            "asking for offsets of " + partition,
                            outage,
                            Operation.DESCRIBE.onTopic(topic.name()));
                } catch (ClientException e) {
                    failed.accept(partition, e);
                }
            }
        }
    }

    private static void collect(ListOffsetsResponse response, SortedMap<TopicPartition, Long> offsets) {
        for (ListOffsetsResponse.Topic topic : response.topics()) {
            for (ListOffsetsResponse.Partition partition : topic.partitions()) {
                if (partition.offset() >= 0) {
                    offsets.put(new TopicPartition(topic.name(), partition.partitionIndex()), partition.offset());
                }
            }
        }
    }
}
