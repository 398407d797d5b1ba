package io.flotilla.client;

import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.FetchRequest;
import io.flotilla.wire.message.FetchResponse;
import io.flotilla.wire.message.MetadataResponse;
import io.flotilla.wire.record.BatchCursor;
import io.flotilla.wire.record.InvalidBatchException;
import io.flotilla.wire.record.Record;
import io.flotilla.wire.record.RecordBatch;
import io.flotilla.wire.record.Records;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * Reads records of one topic from given positions on, which it moves along. Leaders are asked in turn, one fetch each, so
 * one that has nothing delays the others by its share of the wait. For one thread.
 */
public final class Fetcher {
    private static final int WAIT_MS = 500;
    private static final int MAX_BYTES = 8 << 20;
    private static final int PARTITION_BYTES = 1 << 20;
    private static final int MAX_DECOMPRESSED_BYTES = 256 << 20;

    private final KafkaClient client;
    private final String topicName;
    private final Isolation isolation;
    private final SortedMap<Integer, Long> positions = new TreeMap<>();
    private MetadataResponse.Topic topic;
    private int lastLeader = -1;

    /** Takes one record at a time; its buffers are good during the call only. Says whether to go on. */
    @FunctionalInterface
    public interface RecordHandler {
        boolean handle(int partition, Record record);
    }

    public Fetcher(KafkaClient client, String topicName, Isolation isolation) {
        this.client = client;
        this.topicName = topicName;
        this.isolation = isolation;
        this.topic = client.topic(topicName, false);
    }

    /** All partitions of the topic. */
    public List<Integer> partitions() {
        return topic.partitions().stream()
                .map(MetadataResponse.Partition::partitionIndex)
                .sorted()
                .toList();
    }

    UUID topicId() {
        return topic.topicId();
    }

    /** Reads these partitions from these offsets, and no others. */
    public void assign(SortedMap<Integer, Long> offsets) {
        positions.clear();
        positions.putAll(offsets);
    }

    /** The next offset to read of each assigned partition. */
    public SortedMap<Integer, Long> positions() {
        return new TreeMap<>(positions);
    }

    /** Asks the next leader, and hands over what came until the handler has enough. It may take its time: nothing is open then. */
    public void poll(RecordHandler handler) {
        if (positions.isEmpty()) {
            KafkaClient.pause(WAIT_MS);
            return;
        }
        List<FetchResponse.Partition> fetched = client.retrying(() -> {
            try {
                return fetch();
            } catch (ClientException e) {
                if (e.retriable()) {
                    topic = client.topic(topicName, false);
                }
                throw e;
            }
        });
        for (FetchResponse.Partition partition : fetched) {
            if (!deliver(partition, handler)) {
                return;
            }
        }
    }

    /**
     * Like {@link #poll}, but where the next offset is gone, as a rule by retention, it goes on at the nearest there is. Kafka's consumer
     * starts as if it had never read; by default that skips also what is still there.
     *
     * @param warnings is told, in words for a user, when records are skipped
     */
    public void pollNearest(RecordHandler handler, Topics topics, Consumer<String> warnings) {
        try {
            poll(handler);
        } catch (ClientException e) {
            if (e.error() != ErrorCode.OFFSET_OUT_OF_RANGE) {
                throw e;
            }
            goToNearest(topics, warnings);
        }
    }

    private void goToNearest(Topics topics, Consumer<String> warnings) {
        SortedMap<Integer, Long> starts = topics.offsets(topicName, Topics.EARLIEST);
        SortedMap<Integer, Long> ends = topics.offsets(topicName, Topics.LATEST);
        positions.replaceAll((partition, position) -> {
            long nearest = Math.min(Math.max(position, starts.get(partition)), ends.get(partition));
            if (nearest != position) {
                warnings.accept(topicName + "-" + partition + " has no offset " + position
                        + " any more, which was next: skipping to " + nearest + ", the nearest there is");
            }
            return nearest;
        });
    }

    private List<FetchResponse.Partition> fetch() {
        SortedMap<Integer, List<Integer>> byLeader = new TreeMap<>();
        for (MetadataResponse.Partition partition : topic.partitions()) {
            if (positions.containsKey(partition.partitionIndex())) {
                byLeader.computeIfAbsent(partition.leaderId(), leader -> new ArrayList<>())
                        .add(partition.partitionIndex());
            }
        }
        if (byLeader.isEmpty()) {
            throw ClientException.fatal(
                    "reading " + topicName + ": it was made anew, without partitions " + positions.keySet());
        }
        SortedMap<Integer, List<Integer>> next = byLeader.tailMap(lastLeader + 1);
        lastLeader = next.isEmpty() ? byLeader.firstKey() : next.firstKey();
        int waitMs = WAIT_MS / byLeader.size();
        FetchResponse response = client.call(
                lastLeader,
                request(byLeader.get(lastLeader), waitMs),
                FetchResponse.class,
                waitMs + client.timeoutMs());
        ClientException.check(response.errorCode(), "reading " + topicName, null);
        List<FetchResponse.Partition> fetched = response.responses().stream()
                .flatMap(answered -> answered.partitions().stream())
                .toList();
        fetched.forEach(this::check);
        return fetched;
    }

    private void check(FetchResponse.Partition fetched) {
        String name = topicName + "-" + fetched.partitionIndex();
        if (fetched.errorCode() == ErrorCode.OFFSET_OUT_OF_RANGE.code()) {
            throw ClientException.of(
                    ErrorCode.OFFSET_OUT_OF_RANGE,
                    "reading " + name,
                    "there is no offset " + positions.get(fetched.partitionIndex())
                            + "; --from-beginning starts with the first there is");
        }
        if (fetched.errorCode() == ErrorCode.CORRUPT_MESSAGE.code()) {
            // The protocol has clients try again, but a broker that hopes for another replica says so in another way.
            throw ClientException.fatal(
                    "reading %s: records from offset %d on are damaged, and no other replica has them;"
                                    .formatted(name, positions.get(fetched.partitionIndex()))
                            + " --partition %d --offset N goes on after them".formatted(fetched.partitionIndex()));
        }
        ClientException.check(fetched.errorCode(), "reading " + name, null);
    }

    private FetchRequest request(List<Integer> partitions, int waitMs) {
        return FetchRequest.builder()
                .maxWaitMs(waitMs)
                .minBytes(1)
                .isolationLevel(isolation.code())
                .maxBytes(MAX_BYTES)
                .topics(List.of(FetchRequest.Topic.builder()
                        .topic(topicName)
                        .topicId(topic.topicId())
                        .partitions(partitions.stream()
                                .map(partition -> FetchRequest.Partition.builder()
                                        .partition(partition)
                                        .fetchOffset(positions.get(partition))
                                        .partitionMaxBytes(PARTITION_BYTES)
                                        .build())
                                .toList())
                        .build()))
                .build();
    }

    private boolean deliver(FetchResponse.Partition fetched, RecordHandler handler) {
        int partition = fetched.partitionIndex();
        String name = topicName + "-" + partition;
        ByteBuf records = fetched.records();
        BatchCursor cursor = new BatchCursor();
        if (records == null) {
            return true;
        }
        cursor.wrap(records);
        // Brokers name aborted transactions only to read_committed readers.
        AbortedBatches aborted = new AbortedBatches(fetched);
        while (true) {
            switch (cursor.next()) {
                case BATCH -> {
                    if (!deliver(partition, cursor.batch(), aborted, handler)) {
                        return false;
                    }
                }
                case END, TRUNCATED -> {
                    return true;
                }
                case MALFORMED ->
                    throw ClientException.fatal("reading " + name + ": the records are damaged: " + cursor.fault());
            }
        }
    }

    private boolean deliver(int partition, RecordBatch batch, AbortedBatches aborted, RecordHandler handler) {
        if (!aborted.hides(batch)) {
            Delivery delivery = new Delivery(partition, handler);
            try {
                Records.forEach(batch, MAX_DECOMPRESSED_BYTES, delivery::accept);
            } catch (InvalidBatchException e) {
                throw ClientException.fatal("reading " + topicName + "-" + partition + ": " + e.getMessage());
            }
            if (!delivery.goOn) {
                return false;
            }
        }
        positions.merge(partition, batch.nextOffset(), Math::max);
        return true;
    }

    /** Passes on what lies at or after the position; a batch may begin before it. */
    private final class Delivery {
        private final int partition;
        private final RecordHandler handler;
        private boolean goOn = true;

        Delivery(int partition, RecordHandler handler) {
            this.partition = partition;
            this.handler = handler;
        }

        void accept(Record record) {
            if (goOn && record.offset() >= positions.get(partition)) {
                goOn = handler.handle(partition, record);
                positions.put(partition, record.offset() + 1);
            }
        }
    }
}
