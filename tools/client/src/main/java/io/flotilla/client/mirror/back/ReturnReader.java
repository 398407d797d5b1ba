package io.flotilla.client.mirror.back;

import io.flotilla.client.ClientException;
import io.flotilla.client.Isolation;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.records.FetchLimits;
import io.flotilla.wire.acl.Right.Operation;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.FetchRequest;
import io.flotilla.wire.message.FetchResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Reads this cluster below the last stable offset. For one thread. */
final class ReturnReader {
    /** For all leaders together. */
    private static final long FETCH_BYTES = 16 << 20;

    /** Merges into one batch under Kafka's default limit. */
    private static final int PARTITION_BYTES = 900_000;

    private static final int MIN_PARTITION_BYTES = 128 << 10;

    /** Only a read from the object store waits, because each partition has records. */
    private static final int WAIT_MS = 5_000;

    private final ClusterView here;

    ReturnReader(ClusterView here) {
        this.here = here;
    }

    /** Fetches once for each of these. Later ones get nothing if earlier ones fill the response. */
    private void read(List<PendingWrites> wanted) {
        Map<TopicPartition, PendingWrites> byId = new HashMap<>();
        wanted.forEach(each -> byId.put(each.partition.id, each));
        for (var response : here.askLeaders(
                wanted.stream().map(each -> each.partition).toList(),
                Short.MAX_VALUE,
                led -> request(led, byId),
                FetchResponse.class,
                (partition, failure) -> Objects.requireNonNull(byId.get(partition.id)).readFailure = failure)) {
            ClientException.check(response.errorCode(), "reading this cluster", null);
            for (var topic : response.responses()) {
                String name = here.directory().name(topic.topic(), topic.topicId());
                topic.partitions()
                        .forEach(fetched -> take(
                                Objects.requireNonNull(byId.get(new TopicPartition(name, fetched.partitionIndex()))),
                                fetched));
            }
        }
    }

    /** Reads on another thread, while this one does work that must not use this cluster. */
    void readDuring(List<PendingWrites> wanted, Runnable work) {
        CompletableFuture<Void> reading = wanted.isEmpty()
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.runAsync(() -> read(wanted), Thread::startVirtualThread);
        try {
            work.run();
            reading.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof ClientException failure ? failure : e;
        } finally {
            // Also after a failure, the other thread must be done with the client.
            reading.exceptionally(failure -> null).join();
        }
    }

    /** Counts what a partition needs from an offset to its end. Calls {@code progress} after each fetch. */
    ReturnReport.Work count(ReturnPartition partition, long start, Runnable progress) {
        ReturnReport.Work work = ReturnReport.Work.NONE;
        for (long offset = start; offset < partition.end && partition.isOpen(); ) {
            PendingWrites pending = new PendingWrites(partition, offset);
            read(List.of(pending));
            pending.reportFailure();
            work = work.then(pending.work());
            offset = pending.end();
            progress.run();
        }
        return work;
    }

    private FetchRequest request(List<TopicPartition> led, Map<TopicPartition, PendingWrites> byId) {
        int share = (int) Math.min(PARTITION_BYTES, FETCH_BYTES / byId.size());
        return new FetchLimits(
                        Isolation.READ_COMMITTED, WAIT_MS, share * led.size(), Math.max(share, MIN_PARTITION_BYTES))
                .request(led, id -> Objects.requireNonNull(byId.get(id)).end(), here.directory()::id);
    }

    private void take(PendingWrites pending, FetchResponse.Partition fetched) {
        ReturnPartition partition = pending.partition;
        try {
            if (fetched.errorCode() == ErrorCode.OFFSET_OUT_OF_RANGE.code()) {
                here.starts(List.of(partition), (same, failure) -> pending.readFailure = failure)
                        .forEach((same, start) -> takeLogStart(pending, start));
            } else {
                here.client.check(
                        fetched.errorCode(),
                        "reading " + partition.id,
                        null,
                        Operation.READ.onTopic(partition.id.topic()));
                pending.add(fetched);
            }
        } catch (ClientException e) {
            pending.readFailure =
                    e.error() == ErrorCode.CORRUPT_MESSAGE ? ClientException.fatal(String.valueOf(e.getMessage())) : e;
        }
    }

    private static void takeLogStart(PendingWrites pending, long start) {
        if (start <= pending.end()) {
            throw ClientException.network(pending.partition.id + " has no offset " + pending.end() + " here");
        } else if (!pending.partition.topic.isPurged()) {
            throw ClientException.fatal(ReturnPartition.expired(pending.end(), start));
        }
        pending.purgeTo(start);
    }
}
