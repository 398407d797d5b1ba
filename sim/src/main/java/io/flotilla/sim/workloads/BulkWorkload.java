package io.flotilla.sim.workloads;

import io.flotilla.check.Partition;
import io.flotilla.sim.cluster.Health;
import io.flotilla.sim.world.SimClient;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.ProduceResponse;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A producer that writes to one partition as fast as a majority takes it, so that it saturates slow disks and links. */
@NullMarked
public final class BulkWorkload implements Workload {
    public static final String TOPIC = "bulk";
    public static final List<CreateTopicsRequest.Config> CONFIGS =
            List.of(new CreateTopicsRequest.Config("segment.bytes", "2097152"));

    private static final int VALUE_BYTES = 32 << 10;
    private static final int MAX_IN_FLIGHT = 8;

    /** Bounds the simulation's memory, and what a replaced disk must copy. */
    private static final int MAX_BATCHES = 160;

    private static final int TIMEOUT_MS = 5_000;
    private static final int RETRY_MS = 100;

    private final SimClient client;
    private final Health health;
    private final Partition partition;
    private int acknowledged;
    private int senders = MAX_IN_FLIGHT;
    private boolean concluded;

    public BulkWorkload(SimClient client, Health health, int partition) {
        this.client = client;
        this.health = health;
        this.partition = new Partition(TOPIC, partition);
    }

    @Override
    public void start() {
        for (int i = 0; i < MAX_IN_FLIGHT; i++) {
            client.after(0, this::send);
        }
    }

    private void send() {
        Health.Leader leader = health.leader(partition);
        if (leader == null) {
            client.after(RETRY_MS, this::send);
            return;
        }
        var request =
                PlainRequests.produce(client, leader.replica().id().topicId(), partition, VALUE_BYTES, TIMEOUT_MS);
        client.call(leader.broker().id(), request, ProduceResponse.class, 2L * TIMEOUT_MS, this::answered);
    }

    private void answered(@Nullable ProduceResponse response) {
        if (response == null
                || response.responses().get(0).partitionResponses().get(0).errorCode() != ErrorCode.NONE.code()) {
            client.after(RETRY_MS, this::send);
        } else if (++acknowledged < MAX_BATCHES && !concluded) {
            send();
        } else {
            senders--;
        }
    }

    @Override
    public void conclude() {
        concluded = true;
    }

    @Override
    public @Nullable String unfinished() {
        return senders == 0 ? null : senders + " batches for " + partition + " are not acknowledged";
    }
}
