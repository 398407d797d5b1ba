package io.flotilla.sim.workloads;

import io.flotilla.check.Partition;
import io.flotilla.sim.cluster.Health;
import io.flotilla.sim.world.SimClient;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ProduceResponse;
import org.jspecify.annotations.NullMarked;

/** A producer that writes one record at a time to a partition's leader, until the simulation ends. It retries nothing. */
@NullMarked
public final class SteadyWriter {
    private static final int TIMEOUT_MS = 1_000;

    private final SimClient client;
    private final Health health;
    private final Partition partition;
    private final int valueBytes;
    private final int pauseMs;
    private int acknowledged;

    public SteadyWriter(SimClient client, Health health, Partition partition, int valueBytes, int pauseMs) {
        this.client = client;
        this.health = health;
        this.partition = partition;
        this.valueBytes = valueBytes;
        this.pauseMs = pauseMs;
    }

    /** Writes after a pause, and so on. */
    public void start() {
        client.after(pauseMs, this::send);
    }

    /** The number of records that brokers have acknowledged. */
    public int acknowledged() {
        return acknowledged;
    }

    private void send() {
        Health.Leader leader = health.leader(partition);
        if (leader == null) {
            start();
            return;
        }
        var request = PlainRequests.produce(client, leader.replica().id().topicId(), partition, valueBytes, TIMEOUT_MS);
        client.call(leader.broker().id(), request, ProduceResponse.class, 2L * TIMEOUT_MS, response -> {
            if (response != null
                    && response.responses().get(0).partitionResponses().get(0).errorCode() == ErrorCode.NONE.code()) {
                acknowledged++;
            }
            start();
        });
    }
}
