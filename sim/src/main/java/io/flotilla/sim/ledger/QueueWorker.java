package io.flotilla.sim.ledger;

import io.flotilla.check.Partition;
import io.flotilla.sim.workloads.CoordinatorCalls;
import io.flotilla.sim.workloads.Directory;
import io.flotilla.sim.world.SimClient;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ShareFetchRequest;
import io.flotilla.wire.message.ShareFetchRequest.AcknowledgementBatch;
import io.flotilla.wire.message.ShareFetchResponse;
import io.flotilla.wire.message.ShareGroupHeartbeatRequest;
import io.flotilla.wire.message.ShareGroupHeartbeatResponse;
import io.flotilla.wire.record.BatchCursor;
import io.flotilla.wire.record.Records;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A share group member that works off the results, a few at a time, and accepts each. On its client's loop. */
final class QueueWorker {
    private static final Partition JOBS = Ledger.RESULTS;
    private static final int TIMEOUT_MS = 2_500;
    private static final int PAUSE_MS = 200;
    private static final int MAX_RECORDS = 30;
    private static final List<Byte> ACCEPT = List.of((byte) 1);

    private final SimClient client;
    private final Directory directory;
    private final CoordinatorCalls coordinator;
    private final Consumer<String> worked;

    /** @param worked gets the key of each job, before the worker accepts it */
    QueueWorker(SimClient client, int brokers, Consumer<String> worked) {
        this.client = client;
        this.directory = new Directory(client, brokers);
        this.coordinator = new CoordinatorCalls(client, directory, CoordinatorCalls.GROUP, Ledger.QUEUE);
        this.worked = worked;
    }

    void start() {
        client.after(0, () -> heartbeat(0));
        openSession();
    }

    private void heartbeat(int epoch) {
        var request = ShareGroupHeartbeatRequest.builder()
                .groupId(Ledger.QUEUE)
                .memberId(client.name())
                .memberEpoch(epoch)
                .subscribedTopicNames(List.of(JOBS.topic()))
                .build();
        coordinator.call(
                request, 1, ShareGroupHeartbeatResponse.class, ShareGroupHeartbeatResponse::errorCode, answer -> {
                    int next =
                            answer.error() == ErrorCode.NONE ? answer.response().memberEpoch() : 0;
                    client.after(Math.max(PAUSE_MS, answer.response().heartbeatIntervalMs()), () -> heartbeat(next));
                });
    }

    private void openSession() {
        client.after(PAUSE_MS, () -> fetch(0, List.of()));
    }

    private void fetch(int epoch, List<AcknowledgementBatch> done) {
        if (!directory.knows(JOBS)) {
            openSession();
            return;
        }
        var partition = new ShareFetchRequest.Partition(JOBS.number(), done);
        var request = ShareFetchRequest.builder()
                .groupId(Ledger.QUEUE)
                .memberId(client.name())
                .shareSessionEpoch(epoch)
                .maxWaitMs(PAUSE_MS)
                .minBytes(1)
                .maxBytes(Integer.MAX_VALUE)
                .maxRecords(MAX_RECORDS)
                .batchSize(MAX_RECORDS)
                .topics(List.of(new ShareFetchRequest.Topic(directory.topicId(JOBS.topic()), List.of(partition))))
                .build();
        client.call(directory.leader(JOBS), request, ShareFetchResponse.class, TIMEOUT_MS, response -> {
            if (response == null
                    || response.errorCode() != ErrorCode.NONE.code()
                    || partitions(response).anyMatch(answer -> answer.errorCode() != ErrorCode.NONE.code())) {
                directory.forget(JOBS);
                openSession();
            } else {
                var accepted = partitions(response).flatMap(this::work).toList();
                client.after(PAUSE_MS, () -> fetch(epoch + 1, accepted));
            }
        });
    }

    private static Stream<ShareFetchResponse.Partition> partitions(ShareFetchResponse response) {
        return response.responses().stream().flatMap(topic -> topic.partitions().stream());
    }

    private Stream<AcknowledgementBatch> work(ShareFetchResponse.Partition answer) {
        var acquired = answer.acquiredRecords();
        BatchCursor cursor = new BatchCursor().wrap(answer.records());
        while (cursor.next() == BatchCursor.Step.BATCH) {
            Records.list(cursor.batch(), 1 << 20).stream()
                    .filter(job -> acquired.stream()
                            .anyMatch(
                                    range -> range.firstOffset() <= job.offset() && job.offset() <= range.lastOffset()))
                    .forEach(job -> worked.accept(job.keyText()));
        }
        return acquired.stream()
                .map(range -> new AcknowledgementBatch(range.firstOffset(), range.lastOffset(), ACCEPT));
    }
}
