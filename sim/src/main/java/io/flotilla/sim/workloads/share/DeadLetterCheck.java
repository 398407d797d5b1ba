package io.flotilla.sim.workloads.share;

import io.flotilla.check.Partition;
import io.flotilla.sim.oracles.Oracle;
import io.flotilla.sim.workloads.Directory;
import io.flotilla.sim.workloads.PlainRequests;
import io.flotilla.sim.world.SimClient;
import io.flotilla.wire.message.FetchResponse;
import io.flotilla.wire.record.BatchCursor;
import io.flotilla.wire.record.DeadLetterHeaders;
import io.flotilla.wire.record.Record;
import io.flotilla.wire.record.Records;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Reads one partition of the dead-letter topic. A record that nobody accepted must have its letter committed before the start offset
 * passes it, and only a record that was rejected or may have run out of deliveries may have one. Letters stay, and a copy is whole.
 */
@NullMarked
final class DeadLetterCheck {
    private static final int POLL_MS = 300;
    private static final int TIMEOUT_MS = 2_500;
    private static final int MAX_BATCH_BYTES = 1 << 20;

    private final SimClient client;
    private final Directory directory;
    private final Partition partition;
    private final Oracle oracle;
    private final Function<Partition, ShareLedger> ledgers;

    private final Map<Origin, Long> firstLetters = new HashMap<>();
    /** In the order of their bounds. */
    private final Queue<Due> due = new ArrayDeque<>();

    private long position;
    private boolean requiresCopies;

    private record Origin(Partition partition, long offset) {}

    /** A letter that must stand below an offset of the dead-letter partition. */
    private record Due(Origin origin, long below) {}

    DeadLetterCheck(
            SimClient client,
            int brokers,
            Partition partition,
            Oracle oracle,
            Function<Partition, ShareLedger> ledgers) {
        this.client = client;
        this.directory = new Directory(client, brokers);
        this.partition = partition;
        this.oracle = oracle;
        this.ledgers = ledgers;
    }

    void start() {
        client.after(POLL_MS, this::poll);
    }

    /** The start offset has just passed a record that needs a letter. */
    void require(Partition source, long offset) {
        due.add(new Due(new Origin(source, offset), oracle.highWatermark(partition)));
        checkDue();
    }

    @Nullable
    String unfinished() {
        return due.isEmpty() ? null : "the dead letters of " + partition + " are read only up to " + position;
    }

    private void poll() {
        if (oracle.logStart(partition) > 0) {
            client.world().fail(partition + " has deleted dead letters", null);
        }
        if (position >= oracle.highWatermark(partition) || !directory.knows(partition)) {
            start();
            return;
        }
        var request = PlainRequests.fetch(directory.topicId(partition.topic()), partition, position);
        client.call(directory.leader(partition), request, FetchResponse.class, TIMEOUT_MS, response -> {
            FetchResponse.Partition answer = PlainRequests.fetched(response);
            if (answer == null || !answer.records().isReadable()) {
                directory.forget(partition);
            } else {
                BatchCursor cursor = new BatchCursor().wrap(answer.records());
                while (cursor.next() == BatchCursor.Step.BATCH) {
                    Records.forEach(cursor.batch(), MAX_BATCH_BYTES, this::read);
                    position = cursor.batch().nextOffset();
                }
                checkDue();
            }
            start();
        });
    }

    /** From now on, a letter must hold a copy of its job, unless the source has deleted that. */
    void requireCopies() {
        requiresCopies = true;
    }

    private void read(Record letter) {
        Partition source = new Partition(header(letter, "topic"), Integer.parseInt(header(letter, "partition")));
        Origin origin = new Origin(source, Long.parseLong(header(letter, "offset")));
        firstLetters.putIfAbsent(origin, letter.offset());
        if (!ledgers.apply(source).mayBeDead(origin.offset())) {
            fail(origin, "has a dead letter, but nobody rejected it and it has deliveries left");
        }
        boolean whole =
                letter.headers().stream().anyMatch(header -> header.key().equals(DeadLetterHeaders.HEADER_COUNT));
        if (requiresCopies && !whole && origin.offset() >= oracle.logStart(source)) {
            fail(origin, "has a dead letter without a whole copy");
        }
    }

    private static String header(Record letter, String name) {
        return letter.headers().stream()
                .filter(header -> header.key().equals("__dlq.errors." + name))
                .findFirst()
                .orElseThrow()
                .value()
                .toString(StandardCharsets.UTF_8);
    }

    private void checkDue() {
        while (!due.isEmpty() && due.element().below() <= position) {
            Due next = due.remove();
            if (firstLetters.getOrDefault(next.origin(), Long.MAX_VALUE) >= next.below()) {
                fail(next.origin(), "was not accepted, and the start offset passed it before it had a dead letter");
            }
        }
    }

    private void fail(Origin origin, String what) {
        client.world().fail("share group in " + origin.partition() + ": offset " + origin.offset() + " " + what, null);
    }
}
