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
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A share group member that works off the results, a few at a time. Some jobs fail once, and wait in backoff while it finishes later ones. On its client's loop. */
final class QueueWorker {
    private static final Partition JOBS = Ledger.RESULTS;
    private static final int TIMEOUT_MS = 2_500;
    private static final int PAUSE_MS = 200;
    private static final int MAX_RECORDS = 30;
    private static final List<Byte> ACCEPT = List.of((byte) 1);
    private static final List<Byte> RELEASE = List.of((byte) 2);
    private static final int ONE_FAILURE_IN = 8;

    private final SimClient client;
    private final Directory directory;
    private final CoordinatorCalls coordinator;
    private final Consumed consumed;

    /** The acknowledgements for one response, and the keys of the jobs that they accept. */
    private record Answers(List<AcknowledgementBatch> batches, List<String> accepted) {
        Answers() {
            this(new ArrayList<>(), new ArrayList<>());
        }
    }

    QueueWorker(SimClient client, int brokers, Consumed consumed) {
        this.client = client;
        this.directory = new Directory(client, brokers);
        this.coordinator = new CoordinatorCalls(client, directory, CoordinatorCalls.GROUP, Ledger.QUEUE);
        this.consumed = consumed;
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
        client.after(PAUSE_MS, () -> fetch(0, new Answers()));
    }

    private void fetch(int epoch, Answers done) {
        if (!directory.knows(JOBS)) {
            openSession();
            return;
        }
        var partition = new ShareFetchRequest.Partition(JOBS.number(), done.batches());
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
                // A response may leave out a partition that has no news.
                if (partitions(response).allMatch(answer -> answer.acknowledgeErrorCode() == ErrorCode.NONE.code())) {
                    consumed.finished.addAll(done.accepted());
                }
                Answers next = new Answers();
                partitions(response).forEach(answer -> work(answer, next));
                client.after(PAUSE_MS, () -> fetch(epoch + 1, next));
            }
        });
    }

    private static Stream<ShareFetchResponse.Partition> partitions(ShareFetchResponse response) {
        return response.responses().stream().flatMap(topic -> topic.partitions().stream());
    }

    private void work(ShareFetchResponse.Partition answer, Answers answers) {
        Map<Long, String> keys = new HashMap<>();
        BatchCursor cursor = new BatchCursor().wrap(answer.records());
        while (cursor.next() == BatchCursor.Step.BATCH) {
            if (!cursor.batch().isControl()) {
                Records.list(cursor.batch(), 1 << 20).forEach(job -> keys.put(job.offset(), job.keyText()));
            }
        }
        for (var range : answer.acquiredRecords()) {
            for (long offset = range.firstOffset(); offset <= range.lastOffset(); offset++) {
                String job = keys.get(offset);
                if (consumed.finished.contains(job)) {
                    consumed.repeated.add(job);
                }
                boolean fails = job != null && range.deliveryCount() == 1 && job.hashCode() % ONE_FAILURE_IN == 0;
                if (job != null && !fails) {
                    consumed.worked.add(job);
                    answers.accepted().add(job);
                }
                answers.batches().add(new AcknowledgementBatch(offset, offset, fails ? RELEASE : ACCEPT));
            }
        }
    }
}
