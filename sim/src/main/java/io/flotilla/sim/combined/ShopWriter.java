package io.flotilla.sim.combined;

import io.flotilla.check.Partition;
import io.flotilla.sim.workloads.Directory;
import io.flotilla.sim.workloads.PlainRequests;
import io.flotilla.sim.world.SimClient;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ProduceResponse;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** Writes the shop's events and jobs, one at a time to each partition. It retries nothing, so no key is stored twice. On its client's loop. */
final class ShopWriter {
    static final int LARGE_VALUE_BYTES = 3_000;

    private static final int VALUE_BYTES = 20;
    private static final int MAX_PAUSE_MS = 700;
    private static final int RETRY_MS = 50;
    private static final int TIMEOUT_MS = 2_000;

    /** A record that a broker has acknowledged. */
    record Written(String key, Partition partition, long offset, long sentMs) {}

    private final Stage stage;
    private final SimClient client;
    private final Directory directory;
    private final RandomGenerator random;
    private final Consumer<Written> acknowledged;
    private final Set<Partition> unfinished = new TreeSet<>();
    private int records;
    private boolean concluded;

    ShopWriter(Stage stage, Consumer<Written> acknowledged) {
        this.stage = stage;
        this.client = stage.newClient("shop");
        this.directory = new Directory(client, CombinedPlan.BROKERS);
        this.random = client.process().newGenerator();
        this.acknowledged = acknowledged;
    }

    /** Starts to write to a partition after a delay, as soon as the partition exists. */
    void open(Partition partition, int delayMs) {
        unfinished.add(partition);
        client.after(delayMs, () -> write(partition));
    }

    /** Ends each partition with a plain record that is sent from now on. */
    void conclude() {
        concluded = true;
    }

    Set<Partition> unfinished() {
        return unfinished;
    }

    private void write(Partition partition) {
        if (!directory.knows(partition)) {
            client.after(RETRY_MS, () -> write(partition));
            return;
        }
        boolean last = concluded;
        JobKind kind = last || !Shop.hasJobs(partition) ? JobKind.PLAIN : JobKind.draw(random);
        String key = kind.key(partition + "/" + records++);
        long sentMs = stage.nowMs();
        var request = PlainRequests.produce(
                client,
                directory.topicId(partition.topic()),
                partition,
                key.getBytes(StandardCharsets.UTF_8),
                kind == JobKind.LARGE_POISON ? LARGE_VALUE_BYTES : VALUE_BYTES,
                TIMEOUT_MS);
        client.call(directory.leader(partition), request, ProduceResponse.class, TIMEOUT_MS, response -> {
            var answer = response == null
                    ? null
                    : response.responses().getFirst().partitionResponses().getFirst();
            if (answer == null || answer.errorCode() != ErrorCode.NONE.code()) {
                directory.forget(partition);
                client.after(RETRY_MS, () -> write(partition));
                return;
            }
            acknowledged.accept(new Written(key, partition, answer.baseOffset(), sentMs));
            if (last) {
                unfinished.remove(partition);
            } else {
                client.after(random.nextInt(MAX_PAUSE_MS), () -> write(partition));
            }
        });
    }
}
