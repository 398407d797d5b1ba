package io.flotilla.client.topics;

import io.flotilla.client.ClientException;
import io.flotilla.client.Isolation;
import io.flotilla.client.Position;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.BrokerSurvey;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.acl.Right.Operation;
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

    /** Asks once, leaves out the partitions without an answer, and warns of their leaders: a description must not wait for them. */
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
        SortedMap<Integer, List<TopicPartition>> byLeader = directory.byLeader(partitions);
        BrokerSurvey<ListOffsetsResponse> survey = new OffsetQuery(timestamp, isolation).ask(client, byLeader);
        Collection<ListOffsetsResponse> responses = survey.orWarn("the offsets").values();
        survey.failures()
                .forEach((leader, failure) -> byLeader.getOrDefault(leader, List.of())
                        .forEach(partition -> failed.accept(partition, failure)));
        // Only a search by time may need the object store.
        return collect(responses, timestamp >= 0 ? directory : null, failed);
    }

    private SortedMap<TopicPartition, Long> list(
            Collection<TopicPartition> partitions, long timestamp, Isolation isolation) {
        return client.retrying(() -> {
            TopicDirectory directory = TopicDirectory.covering(client, partitions);
            BrokerSurvey<ListOffsetsResponse> survey =
                    new OffsetQuery(timestamp, isolation).ask(client, directory.byLeader(partitions));
            return collect(survey.requireAll().answers().values(), directory, (partition, failure) -> {
                throw failure;
            });
        });
    }

    /** @param searched null if a storage error cannot come from the object store */
    private SortedMap<TopicPartition, Long> collect(
            Collection<ListOffsetsResponse> responses,
            @Nullable TopicDirectory searched,
            BiConsumer<TopicPartition, ClientException> failed) {
        SortedMap<TopicPartition, Long> offsets = new TreeMap<>();
        OffsetQuery.byPartition(responses).forEach((partition, answer) -> {
            if (answer.offset() >= 0) {
                offsets.put(partition, answer.offset());
            }
            try {
                client.check(
                        answer.errorCode(),
                        "asking for offsets of " + partition,
                        searched == null ? null : StoreOutage.behind(answer.errorCode(), client, searched, partition),
                        Operation.DESCRIBE.onTopic(partition.topic()));
            } catch (ClientException e) {
                failed.accept(partition, e);
            }
        });
        return offsets;
    }
}
