package io.flotilla.client.records;

import io.flotilla.client.ClientException;
import io.flotilla.client.TopicPartition;
import io.flotilla.wire.message.DescribeProducersRequest;
import io.flotilla.wire.message.DescribeProducersResponse;
import io.flotilla.wire.message.FetchResponse;
import io.flotilla.wire.record.RecordBatch;
import io.flotilla.wire.record.TransactionMarker;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Finds the outcome of the transactions in one fetch at or above the last stable offset. Brokers report no aborts there, although
 * transactions behind the open one may have ended, so this looks for their markers. For one thread.
 */
@NullMarked
final class UnstableOutcomes {
    private static final int MAX_FETCHES = 8;

    private final PartitionReader reader;

    /** By producer id and offset. Holds every marker between the first fetch's offset and {@link #next}. */
    private final Map<Long, NavigableMap<Long, Outcome>> markers = new HashMap<>();

    /** The first offset of each producer's open transaction; null until it is needed. */
    private @Nullable Map<Long, Long> openSince;

    private long next;
    private long end;
    private int fetches;

    UnstableOutcomes(PartitionReader reader, FetchResponse.Partition first) {
        this.reader = reader;
        note(first);
    }

    /** Takes a transactional batch of the first fetch. */
    Outcome of(long producerId, long offset) {
        Outcome marked = marked(producerId, offset);
        try {
            if (marked == null && openSince().getOrDefault(producerId, Long.MAX_VALUE) <= offset) {
                return Outcome.OPEN;
            }
            while (marked == null && fetches < MAX_FETCHES && (fetches == 0 || next < end)) {
                fetches++;
                note(reader.fetchAhead(next));
                marked = marked(producerId, offset);
            }
        } catch (ClientException e) {
            if (e.isDenial()) {
                throw e;
            }
            // Each further record would wait for the same failure.
            openSince = Map.of();
            fetches = MAX_FETCHES;
            end = Long.MAX_VALUE;
        }
        return marked != null ? marked : next < end ? Outcome.UNKNOWN : Outcome.OPEN;
    }

    private @Nullable Outcome marked(long producerId, long offset) {
        NavigableMap<Long, Outcome> own = markers.get(producerId);
        Map.Entry<Long, Outcome> marker = own == null ? null : own.ceilingEntry(offset);
        return marker == null ? null : marker.getValue();
    }

    private void note(FetchResponse.Partition fetched) {
        end = fetched.highWatermark();
        reader.forEachBatch(fetched, this::note);
    }

    private boolean note(RecordBatch batch) {
        if (TransactionMarker.is(batch)) {
            markers.computeIfAbsent(batch.producerId(), id -> new TreeMap<>())
                    .put(
                            batch.baseOffset(),
                            TransactionMarker.parse(batch).commit() ? Outcome.COMMITTED : Outcome.ABORTED);
        }
        next = batch.nextOffset();
        return true;
    }

    private Map<Long, Long> openSince() {
        if (openSince == null) {
            TopicPartition partition = reader.partition();
            DescribeProducersRequest request = new DescribeProducersRequest(
                    List.of(new DescribeProducersRequest.Topic(partition.topic(), List.of(partition.partition()))));
            openSince = reader.client().call(reader.directory().leader(partition), request).topics().stream()
                    .flatMap(topic -> topic.partitions().stream())
                    .flatMap(described -> described.activeProducers().stream())
                    .filter(producer -> producer.currentTxnStartOffset() >= 0)
                    .collect(Collectors.toMap(
                            DescribeProducersResponse.Producer::producerId,
                            DescribeProducersResponse.Producer::currentTxnStartOffset));
        }
        return openSince;
    }
}
