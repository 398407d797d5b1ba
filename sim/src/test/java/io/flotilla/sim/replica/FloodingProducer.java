package io.flotilla.sim.replica;

import io.flotilla.sim.world.HeapAllocator;
import io.flotilla.sim.world.SimClient;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ProduceRequest;
import io.flotilla.wire.message.ProduceResponse;
import io.flotilla.wire.record.RecordBatchBuilder;
import java.util.ArrayList;
import java.util.List;

/** Sends its batches to broker 1 all at once, on a connection of its own, and retries those that failed, in order. */
public final class FloodingProducer {
    public static final long NOT_IDEMPOTENT = -1;

    private static final int REQUEST_TIMEOUT_MS = 60_000;
    private static final int BACKOFF_MS = 500;
    private static final short VERSION = 9;

    /** The offset of each batch, or null until it is acknowledged. */
    final List<Long> offsets = new ArrayList<>();

    public final List<ErrorCode> errors = new ArrayList<>();

    private final SimClient client;
    private final String topic;
    private final long producerId;
    private final byte[] value;
    private int inFlight;

    public FloodingProducer(SimClient client, String topic, long producerId, int batchBytes) {
        this.client = client;
        this.topic = topic;
        this.producerId = producerId;
        this.value = new byte[batchBytes];
    }

    /** Sends more batches, of one record each. */
    public void send(int batches) {
        for (int i = 0; i < batches; i++) {
            offsets.add(null);
        }
        client.after(0, this::sendUnacknowledged);
    }

    public boolean isDone() {
        return !offsets.contains(null);
    }

    private void sendUnacknowledged() {
        for (int i = 0; i < offsets.size(); i++) {
            int sequence = i;
            if (offsets.get(sequence) == null) {
                inFlight++;
                client.call(
                        1,
                        request(sequence),
                        VERSION,
                        ProduceResponse.class,
                        2 * REQUEST_TIMEOUT_MS,
                        response -> answered(sequence, response));
            }
        }
    }

    private void answered(int sequence, ProduceResponse response) {
        ProduceResponse.Partition result =
                response.responses().get(0).partitionResponses().get(0);
        if (result.errorCode() == ErrorCode.NONE.code()) {
            offsets.set(sequence, result.baseOffset());
        } else {
            errors.add(ErrorCode.of(result.errorCode()));
        }
        if (--inFlight == 0 && !isDone()) {
            client.after(BACKOFF_MS, this::sendUnacknowledged);
        }
    }

    private ProduceRequest request(int sequence) {
        try (RecordBatchBuilder batch = new RecordBatchBuilder(HeapAllocator.INSTANCE)) {
            if (producerId != NOT_IDEMPOTENT) {
                batch.producer(producerId, (short) 0, sequence);
            }
            batch.append(client.process().millis(), null, value);
            return request(topic, batch);
        }
    }

    /** Sends the batch to the topic's first partition, with acks=all. */
    static ProduceRequest request(String topic, RecordBatchBuilder batch) {
        return ProduceRequest.builder()
                .acks((short) -1)
                .timeoutMs(REQUEST_TIMEOUT_MS)
                .topicData(List.of(ProduceRequest.Topic.builder()
                        .name(topic)
                        .partitionData(List.of(new ProduceRequest.Partition(0, batch.build())))
                        .build()))
                .build();
    }
}
