package io.flotilla.sim.workloads.transactions;

import io.flotilla.check.Event;
import io.flotilla.check.History;
import io.flotilla.check.Partition;
import io.flotilla.sim.oracles.ClientOracle;
import io.flotilla.sim.workloads.Directory;
import io.flotilla.sim.workloads.KeyedRecords;
import io.flotilla.sim.world.Excuse;
import io.flotilla.sim.world.HeapAllocator;
import io.flotilla.sim.world.SimClient;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ProduceRequest;
import io.flotilla.wire.message.ProduceResponse;
import io.flotilla.wire.message.RefusalPhrases;
import io.flotilla.wire.record.RecordBatchBuilder;
import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * Sends the batches of a transactional producer in one epoch, all at once, and retries each until it is acknowledged or one fails. On the
 * client's loop.
 */
@NullMarked
public final class TransactionalBatches {
    private static final long TIMEOUT_MS = 2_500;
    private static final int BROKER_TIMEOUT_MS = 2_000;
    private static final long BACKOFF_MS = 60;

    /** Large enough for a few seconds of transactions to fill a segment. */
    private static final byte[] VALUE = new byte[300];

    /**
     * The records of one batch.
     *
     * @param keyed what each record is to a compacted topic; empty for other topics
     */
    public record Write(Partition partition, List<String> keys, List<Event.Keyed> keyed) {}

    /** Who writes; {@code version} is that of the Produce requests. */
    record Writer(String transactionalId, long producerId, short epoch, short version) {}

    private record Batch(Write write, int sequence, long timestamp) {}

    private final SimClient client;
    private final History history;
    private final Directory directory;
    private final ClientOracle oracle;
    private final Writer writer;
    private final Map<Partition, Integer> sequences = new TreeMap<>();
    private final List<Batch> unacknowledged = new ArrayList<>();
    private Consumer<ErrorCode> done = error -> {};
    private String trouble = "no error";

    TransactionalBatches(SimClient client, History history, Directory directory, ClientOracle oracle, Writer writer) {
        this.client = client;
        this.history = history;
        this.directory = directory;
        this.oracle = oracle;
        this.writer = writer;
    }

    String trouble() {
        return unacknowledged.isEmpty() ? "no batch waits" : trouble;
    }

    /**
     * Sends batches, and reports NONE once all are acknowledged, or the first error that is not retriable.
     *
     * @param deliveryTimeoutMs after this time it gives up with REQUEST_TIMED_OUT, while requests may be in flight
     */
    void send(String transaction, List<Write> writes, long deliveryTimeoutMs, Consumer<ErrorCode> whenDone) {
        done = whenDone;
        for (Write write : writes) {
            int count = write.keys().size();
            int sequence = sequences.merge(write.partition(), count, Integer::sum) - count;
            unacknowledged.add(new Batch(write, sequence, client.process().millis()));
            for (String key : write.keys()) {
                history.add(new Event.SendInvoked(client.name(), write.partition(), key));
                history.add(new Event.Enlisted(transaction, write.partition(), key));
            }
            write.keyed().forEach(history::add);
        }
        List<Batch> batches = List.copyOf(unacknowledged);
        batches.forEach(this::attempt);
        client.after(deliveryTimeoutMs, () -> {
            if (batches.stream().anyMatch(unacknowledged::contains)) {
                fail(ErrorCode.REQUEST_TIMED_OUT);
            }
        });
    }

    /** Stops waiting for acknowledgements, without a report. */
    void abandon(String reason) {
        for (Batch batch : unacknowledged) {
            for (String key : batch.write().keys()) {
                history.add(
                        new Event.SendIndeterminate(client.name(), batch.write().partition(), key, reason));
            }
        }
        unacknowledged.clear();
    }

    private void fail(ErrorCode error) {
        abandon(error.toString());
        done.accept(error);
    }

    private void attempt(Batch batch) {
        Partition partition = batch.write().partition();
        if (!unacknowledged.contains(batch)) {
            return;
        }
        if (!directory.knows(partition)) {
            retry(batch, "no leader is known");
            return;
        }
        boolean isNext = isNext(batch);
        int leader = directory.leader(partition);
        client.call(leader, request(batch), writer.version(), ProduceResponse.class, TIMEOUT_MS, response -> {
            if (response == null) {
                directory.forget(partition);
                retry(batch, "no response");
            } else {
                answered(
                        batch,
                        isNext,
                        response.responses().get(0).partitionResponses().get(0));
            }
        });
    }

    /** Takes a response; {@code wasNext} if all earlier batches for the partition were acknowledged before this attempt. */
    private void answered(Batch batch, boolean wasNext, ProduceResponse.Partition answer) {
        Write write = batch.write();
        ErrorCode error = ErrorCode.of(answer.errorCode());
        if (!unacknowledged.contains(batch)) {
            return;
        }
        if (RefusalPhrases.refusesWrites(answer.errorMessage())
                && !client.world().excuse(Excuse.CLOSED_PRIMARY, oracle.mayBeClosed())
                && !client.world().excuse(Excuse.OUTLIVED_PRODUCER, oracle.hasOutlivedItsState(client))) {
            client.world().fail(write.partition() + " must be open, but answers: " + answer.errorMessage(), null);
        }
        if (error == ErrorCode.NONE) {
            acknowledged(batch, answer.baseOffset());
        } else if (error.isRetriable() || (error == ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER && !wasNext)) {
            directory.forget(write.partition());
            retry(batch, error + ": " + answer.errorMessage());
        } else {
            fail(error);
        }
    }

    private void acknowledged(Batch batch, long baseOffset) {
        Partition partition = batch.write().partition();
        List<String> keys = batch.write().keys();
        oracle.acknowledged(partition, baseOffset + keys.size() - 1);
        for (int i = 0; i < keys.size(); i++) {
            history.add(new Event.SendAcknowledged(client.name(), partition, keys.get(i), baseOffset + i));
        }
        unacknowledged.remove(batch);
        if (unacknowledged.isEmpty()) {
            done.accept(ErrorCode.NONE);
        }
    }

    private void retry(Batch batch, String reason) {
        trouble = batch.write().partition() + ": " + reason;
        resendLater(batch);
    }

    /** Like Kafka's producer, it resends a batch only once the earlier ones for its partition are acknowledged. */
    private void resendLater(Batch batch) {
        client.after(BACKOFF_MS, () -> {
            if (isNext(batch)) {
                attempt(batch);
            } else if (unacknowledged.contains(batch)) {
                resendLater(batch);
            }
        });
    }

    private boolean isNext(Batch batch) {
        Partition partition = batch.write().partition();
        return unacknowledged.stream()
                .noneMatch(other -> other.write().partition().equals(partition) && other.sequence() < batch.sequence());
    }

    private ProduceRequest request(Batch batch) {
        Partition partition = batch.write().partition();
        return ProduceRequest.builder()
                .transactionalId(writer.transactionalId())
                .acks((short) -1)
                .timeoutMs(BROKER_TIMEOUT_MS)
                .topicData(List.of(ProduceRequest.Topic.builder()
                        .name(partition.topic())
                        .topicId(directory.topicId(partition.topic()))
                        .partitionData(List.of(ProduceRequest.Partition.builder()
                                .index(partition.number())
                                .records(encode(batch))
                                .build()))
                        .build()))
                .build();
    }

    private ByteBuf encode(Batch batch) {
        Write write = batch.write();
        try (RecordBatchBuilder builder = new RecordBatchBuilder(HeapAllocator.INSTANCE)) {
            builder.producer(writer.producerId(), writer.epoch(), batch.sequence())
                    .transactional();
            if (write.keyed().isEmpty()) {
                write.keys()
                        .forEach(key -> builder.append(batch.timestamp(), key.getBytes(StandardCharsets.UTF_8), VALUE));
            } else {
                write.keyed().forEach(record -> KeyedRecords.append(builder, batch.timestamp(), record, VALUE));
            }
            return builder.build();
        }
    }
}
