package io.flotilla.sim.workloads.share;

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
import org.jspecify.annotations.NullMarked;

/** A share group member that works off one partition's jobs, a few at a time. On its client's loop. */
@NullMarked
public final class QueueWorker {
    private static final int TIMEOUT_MS = 2_500;
    private static final int PAUSE_MS = 200;
    private static final int MAX_RECORDS = 30;

    /** How a worker acknowledges a job. */
    public enum Outcome {
        ACCEPT(1),
        RELEASE(2),
        REJECT(3);

        private final byte type;

        Outcome(int type) {
            this.type = (byte) type;
        }
    }

    /** A job that the broker has delivered {@code count} times, this one included. */
    public record Delivery(String key, Partition partition, long offset, int count) {}

    /** The application. */
    public interface Jobs {
        Outcome work(Delivery job);

        /** The broker has confirmed that the job is accepted. */
        void finished(Delivery job);
    }

    /** The acknowledgements for one response, and the jobs that they accept. */
    private record Answers(List<AcknowledgementBatch> batches, List<Delivery> accepted) {
        Answers() {
            this(new ArrayList<>(), new ArrayList<>());
        }
    }

    private final SimClient client;
    private final Directory directory;
    private final CoordinatorCalls coordinator;
    private final String group;
    private final List<String> topics;
    private final Partition source;
    private final Jobs jobs;
    private boolean subscribed;

    /** It subscribes to {@code topics}, and fetches from {@code source} once that exists, whatever its assignment. */
    public QueueWorker(SimClient client, int brokers, String group, List<String> topics, Partition source, Jobs jobs) {
        this.client = client;
        this.directory = new Directory(client, brokers);
        this.coordinator = new CoordinatorCalls(client, directory, CoordinatorCalls.GROUP, group);
        this.group = group;
        this.topics = topics;
        this.source = source;
        this.jobs = jobs;
    }

    public void start() {
        client.after(0, () -> heartbeat(0));
        openSession();
    }

    /** Whether the coordinator has ever accepted its subscription. */
    public boolean hasSubscribed() {
        return subscribed;
    }

    private void heartbeat(int epoch) {
        var request = ShareGroupHeartbeatRequest.builder()
                .groupId(group)
                .memberId(client.name())
                .memberEpoch(epoch)
                .subscribedTopicNames(topics)
                .build();
        coordinator.call(
                request, 1, ShareGroupHeartbeatResponse.class, ShareGroupHeartbeatResponse::errorCode, answer -> {
                    subscribed |= answer.error() == ErrorCode.NONE;
                    int next =
                            answer.error() == ErrorCode.NONE ? answer.response().memberEpoch() : 0;
                    client.after(Math.max(PAUSE_MS, answer.response().heartbeatIntervalMs()), () -> heartbeat(next));
                });
    }

    private void openSession() {
        client.after(PAUSE_MS, () -> fetch(0, new Answers()));
    }

    private void fetch(int epoch, Answers done) {
        if (!directory.knows(source)) {
            openSession();
            return;
        }
        var partition = new ShareFetchRequest.Partition(source.number(), done.batches());
        var request = ShareFetchRequest.builder()
                .groupId(group)
                .memberId(client.name())
                .shareSessionEpoch(epoch)
                .maxWaitMs(PAUSE_MS)
                .minBytes(1)
                .maxBytes(Integer.MAX_VALUE)
                .maxRecords(MAX_RECORDS)
                .batchSize(MAX_RECORDS)
                .topics(List.of(new ShareFetchRequest.Topic(directory.topicId(source.topic()), List.of(partition))))
                .build();
        client.call(directory.leader(source), request, ShareFetchResponse.class, TIMEOUT_MS, response -> {
            if (response == null
                    || response.errorCode() != ErrorCode.NONE.code()
                    || partitions(response).anyMatch(answer -> answer.errorCode() != ErrorCode.NONE.code())) {
                directory.forget(source);
                openSession();
            } else {
                // A response may leave out a partition that has no news.
                if (partitions(response).allMatch(answer -> answer.acknowledgeErrorCode() == ErrorCode.NONE.code())) {
                    done.accepted().forEach(jobs::finished);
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
                String key = keys.get(offset);
                Outcome outcome = Outcome.ACCEPT;
                if (key != null) {
                    Delivery job = new Delivery(key, source, offset, range.deliveryCount());
                    outcome = jobs.work(job);
                    if (outcome == Outcome.ACCEPT) {
                        answers.accepted().add(job);
                    }
                }
                answers.batches().add(new AcknowledgementBatch(offset, offset, List.of(outcome.type)));
            }
        }
    }
}
