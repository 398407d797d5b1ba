package io.flotilla.client.records;

import io.flotilla.client.ClientException;
import io.flotilla.client.connection.BrokerConnection;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.records.PendingBatch.State;
import io.flotilla.wire.acl.Right;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.MetadataResponse;
import io.flotilla.wire.message.ProduceRequest;
import io.flotilla.wire.message.ProduceResponse;
import io.flotilla.wire.message.RefusalPhrases;
import io.flotilla.wire.record.Compression;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Delivers the batches of one topic, with several requests in flight to each broker. After any failure it stops sending, collects all
 * outstanding responses, looks up the leaders and resends in order. So a partition never has requests in flight on two connections.
 * For one thread.
 */
@NullMarked
final class ProducePipeline implements AutoCloseable {
    /** Kafka recognizes a retry of only the last five batches of a producer and partition. */
    private static final int MAX_IN_FLIGHT = 5;

    /** Flotilla recognizes every retry. With Kafka, the retry of an older batch fails its transaction, which loses nothing. */
    private static final int MAX_IN_FLIGHT_IN_TRANSACTION = 100;

    private static final int REQUEST_BYTES = 1 << 20;
    private static final long MAX_PENDING_BYTES = 32 << 20;

    private record Request(
            int broker, BrokerConnection connection, BrokerConnection.Sent sent, List<PendingBatch> batches) {}

    private final KafkaClient client;
    private final String topicName;
    private final int maxInFlight;
    private final short acks;
    private final Compression compression;
    private final @Nullable String transactionalId;

    /** By partition, in order. No queue is empty, and none starts with an acknowledged batch. */
    private final Map<Integer, Deque<PendingBatch>> queues = new TreeMap<>();

    /** The partitions that have acknowledged a batch. Kafka takes any sequence number for a producer's first. */
    private final Set<Integer> started = new HashSet<>();

    /** Oldest first. */
    private final Deque<Request> inFlight = new ArrayDeque<>();

    private final Map<Integer, Integer> leaders = new HashMap<>();
    private MetadataResponse.Topic topic;
    private long pendingBytes;
    private int waiting;
    private long acknowledged;
    private long splits;
    private int maxBatchBytes = Integer.MAX_VALUE;
    private int throttleMs;

    /** Why sending has paused until the next retry. */
    private @Nullable ClientException setback;

    /** Why sending has ended for good. */
    private @Nullable ClientException failure;

    ProducePipeline(
            KafkaClient client,
            String topicName,
            MetadataResponse.Topic topic,
            short acks,
            Compression compression,
            @Nullable String transactionalId) {
        this.transactionalId = transactionalId;
        this.maxInFlight = transactionalId == null ? MAX_IN_FLIGHT : MAX_IN_FLIGHT_IN_TRANSACTION;
        this.client = client;
        this.topicName = topicName;
        this.acks = acks;
        this.compression = compression;
        this.topic = topic;
        noteLeaders();
    }

    private void noteLeaders() {
        leaders.clear();
        topic.partitions().forEach(partition -> leaders.put(partition.partitionIndex(), partition.leaderId()));
    }

    /** Takes a batch over, and sends nothing yet. */
    void add(PendingBatch batch) {
        queues.computeIfAbsent(batch.partition, partition -> new ArrayDeque<>()).add(batch);
        pendingBytes += batch.weight();
        waiting++;
    }

    /** Sends every batch, and waits only for as many responses as that takes. */
    void send() {
        runUntil(() -> waiting == 0 && pendingBytes <= MAX_PENDING_BYTES);
    }

    /** Waits until every batch is acknowledged, or {@code enough} says so between two responses. */
    void await(BooleanSupplier enough) {
        runUntil(() -> queues.isEmpty() || enough.getAsBoolean());
    }

    private void runUntil(BooleanSupplier done) {
        while (true) {
            advanceUntil(done);
            if (failure != null) {
                throw failure;
            }
            if (setback == null) {
                return;
            }
            try {
                client.retry(this::resend);
            } catch (ClientException e) {
                failure = e;
            }
        }
    }

    /** Returns when done, or with nothing in flight after a setback or failure. */
    private void advanceUntil(BooleanSupplier done) {
        sendWhatFits();
        while (!inFlight.isEmpty() && (isPaused() || !done.getAsBoolean())) {
            receive(inFlight.remove());
            sendWhatFits();
        }
    }

    private boolean isPaused() {
        return setback != null || failure != null;
    }

    /** An attempt that made progress does not count as failed, so the time limit starts again. */
    private void resend() {
        topic = client.topic(topicName, false);
        noteLeaders();
        setback = null;
        long before = acknowledged + splits;
        advanceUntil(queues::isEmpty);
        if (failure == null && setback != null && acknowledged + splits == before) {
            throw setback;
        }
    }

    private void sendWhatFits() {
        boolean sent = true;
        while (sent && waiting > 0 && !isPaused()) {
            sent = false;
            for (Map.Entry<Integer, List<PendingBatch>> next : nextByLeader().entrySet()) {
                sent |= !isPaused() && trySend(next.getKey(), next.getValue());
            }
        }
    }

    /** Returns the batches that may be sent now, those of each partition in order. */
    private Map<Integer, List<PendingBatch>> nextByLeader() {
        Map<Integer, List<PendingBatch>> next = new TreeMap<>();
        queues.forEach((partition, queue) -> queue.stream()
                // Without sequence numbers, a second batch could overtake one that is retried.
                .limit(acks == Producer.ACKS_ALL && started.contains(partition) ? maxInFlight : 1)
                .filter(batch -> batch.state == State.WAITING)
                .limit(transactionalId == null ? 1 : maxInFlight)
                .forEach(batch -> next.computeIfAbsent(leaders.getOrDefault(partition, -1), id -> new ArrayList<>())
                        .add(batch)));
        return next;
    }

    private boolean trySend(int broker, List<PendingBatch> candidates) {
        List<Request> earlier =
                inFlight.stream().filter(request -> request.broker() == broker).toList();
        if (earlier.size() >= maxInFlight
                || (!earlier.isEmpty() && earlier.get(0).connection().isExpiring())) {
            return false;
        }
        try {
            BrokerConnection connection = earlier.isEmpty()
                    ? client.connection(broker)
                    : earlier.get(0).connection();
            List<PendingBatch> batches = oneRequest(candidates, connection.isFlotilla());
            // A write that fails has not sent the end of the request, so the broker has none of its batches.
            BrokerConnection.Sent sent = connection.sendUpTo(
                    transactionalId == null ? Short.MAX_VALUE : TransactionRequests.PRODUCE_VERSION,
                    request(batches),
                    timeoutMs());
            waiting -= batches.size();
            if (acks == 0) {
                batches.forEach(this::acknowledge);
            } else {
                batches.forEach(batch -> batch.state = State.IN_FLIGHT);
                inFlight.add(new Request(broker, connection, sent, batches));
            }
            return true;
        } catch (ClientException e) {
            pause(e);
            return false;
        }
    }

    /** @param repeatsPartitions whether the broker appends every entry of a request in order. Kafka keeps only one for each partition */
    private static List<PendingBatch> oneRequest(List<PendingBatch> candidates, boolean repeatsPartitions) {
        List<PendingBatch> batches = new ArrayList<>();
        Set<Integer> partitions = new HashSet<>();
        long bytes = 0;
        for (PendingBatch batch : candidates) {
            if (bytes < REQUEST_BYTES && (partitions.add(batch.partition) || repeatsPartitions)) {
                batches.add(batch);
                bytes += batch.bytes.readableBytes();
            }
        }
        return batches;
    }

    /** A broker that enforces a quota reads nothing for the time that it announced. */
    private int timeoutMs() {
        return (int) Math.min(Integer.MAX_VALUE, (long) client.timeoutMs() + throttleMs);
    }

    private ProduceRequest request(List<PendingBatch> batches) {
        List<ProduceRequest.Partition> partitions = batches.stream()
                .map(batch -> ProduceRequest.Partition.builder()
                        .index(batch.partition)
                        .records(batch.bytes)
                        .build())
                .toList();
        return ProduceRequest.builder()
                .transactionalId(transactionalId)
                .acks(acks)
                .timeoutMs(client.timeoutMs())
                .topicData(List.of(ProduceRequest.Topic.builder()
                        .name(topicName)
                        .topicId(topic.topicId())
                        .partitionData(partitions)
                        .build()))
                .build();
    }

    private void receive(Request request) {
        Map<Integer, Deque<ProduceResponse.Partition>> answers = new HashMap<>();
        try {
            ProduceResponse response = request.connection().receive(request.sent(), ProduceResponse.class, timeoutMs());
            throttleMs = Math.max(throttleMs, response.throttleTimeMs());
            response.responses().stream()
                    .flatMap(each -> each.partitionResponses().stream())
                    .forEach(answer -> answers.computeIfAbsent(answer.index(), index -> new ArrayDeque<>())
                            .add(answer));
        } catch (ClientException e) {
            pause(e);
        }
        for (PendingBatch batch : request.batches()) {
            ProduceResponse.Partition answer =
                    answers.getOrDefault(batch.partition, new ArrayDeque<>()).poll();
            ErrorCode error = answer == null ? ErrorCode.NETWORK_EXCEPTION : errorOf(answer);
            // A duplicate is what an earlier attempt wrote whose acknowledgement was lost.
            if (error == ErrorCode.NONE || error == ErrorCode.DUPLICATE_SEQUENCE_NUMBER) {
                acknowledge(batch);
            } else {
                refused(batch, error, answer == null ? null : answer.errorMessage());
            }
        }
    }

    /** Brokers ask applications to retry a closed topic or a mirror. A person wants the refusal at once, and nothing is in doubt. */
    private static ErrorCode errorOf(ProduceResponse.Partition answer) {
        return RefusalPhrases.refusesWrites(answer.errorMessage())
                ? ErrorCode.POLICY_VIOLATION
                : ErrorCode.of(answer.errorCode());
    }

    private void acknowledge(PendingBatch batch) {
        batch.state = State.ACKNOWLEDGED;
        acknowledged += batch.numbers.length;
        started.add(batch.partition);
        release(batch);
        Deque<PendingBatch> queue = queueOf(batch);
        while (!queue.isEmpty() && queue.element().state == State.ACKNOWLEDGED) {
            queue.remove();
        }
        if (queue.isEmpty()) {
            queues.remove(batch.partition);
        }
    }

    private void refused(PendingBatch batch, ErrorCode error, @Nullable String detail) {
        batch.state = State.WAITING;
        waiting++;
        batch.inDoubt |= error.isRetriable() || error == ErrorCode.UNKNOWN_SERVER_ERROR;
        Deque<PendingBatch> queue = queueOf(batch);
        if (!batch.equals(queue.element())) {
            // The batch before it has failed and paused the pipeline. This one is out of order because of that.
            return;
        }
        String doing = "writing to " + topicName + "-" + batch.partition;
        ClientException refusal = error == ErrorCode.TOPIC_AUTHORIZATION_FAILED
                ? ClientException.denied(doing, client.user(), Right.Operation.WRITE.onTopic(topicName))
                : ClientException.of(error, doing, detail);
        boolean tooLarge = error == ErrorCode.MESSAGE_TOO_LARGE || error == ErrorCode.RECORD_LIST_TOO_LARGE;
        if (!tooLarge || batch.numbers.length == 1) {
            pause(refusal);
            return;
        }
        List<PendingBatch> halves = batch.halves(compression);
        release(queue.remove());
        queue.addFirst(halves.get(1));
        queue.addFirst(halves.get(0));
        halves.forEach(half -> pendingBytes += half.weight());
        waiting++;
        splits++;
        maxBatchBytes = Math.min(maxBatchBytes, batch.plainBytes / 2);
        setback = refusal;
    }

    private void pause(ClientException cause) {
        if (!cause.retriable() && failure == null) {
            failure = cause;
        } else if (setback == null) {
            setback = cause;
        }
    }

    private Deque<PendingBatch> queueOf(PendingBatch batch) {
        return Objects.requireNonNull(queues.get(batch.partition));
    }

    private void release(PendingBatch batch) {
        pendingBytes -= batch.weight();
        batch.bytes.release();
    }

    /** Records acknowledged so far. */
    long acknowledged() {
        return acknowledged;
    }

    /** Half the size of the smallest batch that a broker found too large. */
    int maxBatchBytes() {
        return maxBatchBytes;
    }

    Stream<PendingBatch> unacknowledged() {
        return queues.values().stream().flatMap(Deque::stream).filter(batch -> batch.state != State.ACKNOWLEDGED);
    }

    /** Closes connections with unread responses, which the client's next request would take for its own. */
    @Override
    public void close() {
        inFlight.forEach(request -> request.connection().close());
        inFlight.clear();
        unacknowledged().forEach(this::release);
        queues.clear();
    }
}
