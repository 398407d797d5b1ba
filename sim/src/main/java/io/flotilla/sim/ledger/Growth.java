package io.flotilla.sim.ledger;

import io.flotilla.check.Partition;
import io.flotilla.sim.workloads.Directory;
import io.flotilla.sim.workloads.Workload;
import io.flotilla.sim.world.SimClient;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.CreatePartitionsRequest;
import io.flotilla.wire.message.CreatePartitionsResponse;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Adds a partition to the entries at a random moment, unless they have it. A recovery can undo that, so each deployment of producers has one. */
final class Growth implements Workload {
    private static final int MAX_DELAY_MS = 8_000;
    private static final int TIMEOUT_MS = 2_500;
    private static final int RETRY_MS = 200;

    private final SimClient client;
    private final Directory directory;
    private boolean started;
    private boolean grown;

    Growth(SimClient client, int brokers) {
        this.client = client;
        this.directory = new Directory(client, brokers);
    }

    /** Returns the partitions that producers know. */
    List<Partition> entries() {
        return grown ? Ledger.ENTRIES : Ledger.FIRST_ENTRIES;
    }

    @Override
    public void start() {
        client.after(client.world().newRandom().nextInt(MAX_DELAY_MS), this::begin);
    }

    @Override
    public void conclude() {
        client.after(0, this::begin);
    }

    private void begin() {
        if (!started) {
            started = true;
            grow();
        }
    }

    private void grow() {
        var topic = CreatePartitionsRequest.Topic.builder()
                .name(Ledger.ENTRIES.get(0).topic())
                .count(Ledger.ENTRIES.size())
                .assignments(null);
        var request =
                CreatePartitionsRequest.builder().topics(List.of(topic.build())).timeoutMs(TIMEOUT_MS);
        client.call(directory.anyBroker(), request.build(), CreatePartitionsResponse.class, TIMEOUT_MS, response -> {
            ErrorCode error = response == null
                    ? ErrorCode.REQUEST_TIMED_OUT
                    : ErrorCode.of(response.results().get(0).errorCode());
            grown = error == ErrorCode.NONE || error == ErrorCode.INVALID_PARTITIONS;
            if (!grown) {
                client.after(RETRY_MS, this::grow);
            }
        });
    }

    @Override
    public @Nullable String unfinished() {
        return grown ? null : "the entries have not grown";
    }
}
