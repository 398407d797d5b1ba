package io.flotilla.sim.combined;

import io.flotilla.check.Partition;
import io.flotilla.sim.workloads.CoordinatorCalls;
import io.flotilla.sim.workloads.Directory;
import io.flotilla.sim.workloads.OffsetQuery;
import io.flotilla.sim.workloads.PlainRequests;
import io.flotilla.sim.world.SimClient;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.CreatePartitionsRequest;
import io.flotilla.wire.message.CreatePartitionsResponse;
import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.CreateTopicsResponse;
import io.flotilla.wire.message.DeleteRecordsResponse;
import io.flotilla.wire.message.IncrementalAlterConfigsRequest;
import io.flotilla.wire.message.IncrementalAlterConfigsResponse;
import io.flotilla.wire.message.OffsetCommitRequest;
import io.flotilla.wire.message.OffsetCommitResponse;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToIntFunction;

/** Sends an operator's requests, and retries each until it succeeds. A refusal fails the run. Callbacks run on its client's loop. */
final class Admin {
    private static final byte READ_UNCOMMITTED = 0;
    private static final int TIMEOUT_MS = 2_500;
    private static final int RETRY_MS = 100;

    private final SimClient client;
    private final Directory directory;

    Admin(SimClient client) {
        this.client = client;
        this.directory = new Directory(client, CombinedPlan.BROKERS);
    }

    SimClient client() {
        return client;
    }

    Directory directory() {
        return directory;
    }

    void create(String topic, int partitions, Map<String, String> settings, Runnable done) {
        var request = CreateTopicsRequest.builder()
                .topics(List.of(CreateTopicsRequest.Topic.builder()
                        .name(topic)
                        .numPartitions(partitions)
                        .replicationFactor((short) CombinedPlan.BROKERS)
                        .configs(new TreeMap<>(settings)
                                .entrySet().stream()
                                        .map(each -> new CreateTopicsRequest.Config(each.getKey(), each.getValue()))
                                        .toList())
                        .build()))
                .timeoutMs(TIMEOUT_MS)
                .build();
        insist(
                request,
                CreateTopicsResponse.class,
                response -> except(
                        ErrorCode.TOPIC_ALREADY_EXISTS,
                        response.topics().getFirst().errorCode()),
                done);
    }

    void grow(String topic, int partitions, Runnable done) {
        var grown = CreatePartitionsRequest.Topic.builder()
                .name(topic)
                .count(partitions)
                .assignments(null);
        insist(
                CreatePartitionsRequest.builder()
                        .topics(List.of(grown.build()))
                        .timeoutMs(TIMEOUT_MS)
                        .build(),
                CreatePartitionsResponse.class,
                response -> except(
                        ErrorCode.INVALID_PARTITIONS,
                        response.results().getFirst().errorCode()),
                done);
    }

    /** Treats an error as success that means that an earlier attempt took effect. */
    private static int except(ErrorCode repeated, short code) {
        return code == repeated.code() ? ErrorCode.NONE.code() : code;
    }

    void configure(IncrementalAlterConfigsRequest request, Runnable done) {
        insist(
                request,
                IncrementalAlterConfigsResponse.class,
                response -> response.responses().getFirst().errorCode(),
                done);
    }

    /** Commits offsets for a group of which it is no member. */
    void commit(String group, String memberId, Map<Partition, Long> offsets, Runnable done) {
        var request = OffsetCommitRequest.builder()
                .groupId(group)
                .memberId(memberId)
                .topics(offsets.entrySet().stream()
                        .flatMap(each -> PlainRequests.commit(group, each.getKey(), each.getValue()).topics().stream())
                        .toList())
                .build();
        new CoordinatorCalls(client, directory, CoordinatorCalls.GROUP, group)
                .call(
                        request,
                        PlainRequests.COMMIT_VERSION,
                        OffsetCommitResponse.class,
                        response -> response.topics().stream()
                                .mapToInt(topic -> topic.partitions().getFirst().errorCode())
                                .filter(code -> code != ErrorCode.NONE.code())
                                .findFirst()
                                .orElse(ErrorCode.NONE.code()),
                        answer -> proceed(request, answer.error(), done, () -> commit(group, memberId, offsets, done)));
    }

    void findEnds(Partition partition, OffsetQuery.Ends found) {
        new OffsetQuery(client, directory, READ_UNCOMMITTED).askForEnds(partition, (start, end) -> {
            if (start >= 0 && end >= start) {
                found.are(start, end);
            } else {
                client.after(RETRY_MS, () -> findEnds(partition, found));
            }
        });
    }

    void trim(Partition partition, long below, Runnable done) {
        Runnable retry = () -> trim(partition, below, done);
        if (!directory.knows(partition)) {
            client.after(RETRY_MS, retry);
            return;
        }
        var request = PlainRequests.deleteRecords(partition, below, TIMEOUT_MS);
        client.call(directory.leader(partition), request, DeleteRecordsResponse.class, 2L * TIMEOUT_MS, response -> {
            ErrorCode error = response == null
                    ? ErrorCode.REQUEST_TIMED_OUT
                    : ErrorCode.of(
                            response.topics().getFirst().partitions().getFirst().errorCode());
            if (error != ErrorCode.NONE) {
                directory.forget(partition);
            }
            proceed(request, error, done, retry);
        });
    }

    private <R extends ApiMessage> void insist(
            ApiMessage request, Class<R> type, ToIntFunction<R> errorOf, Runnable done) {
        client.call(directory.anyBroker(), request, type, TIMEOUT_MS, response -> {
            ErrorCode error =
                    response == null ? ErrorCode.REQUEST_TIMED_OUT : ErrorCode.of((short) errorOf.applyAsInt(response));
            // A topic's replicas may outnumber the brokers that run.
            ErrorCode lasting = error == ErrorCode.INVALID_REPLICATION_FACTOR ? ErrorCode.REQUEST_TIMED_OUT : error;
            proceed(request, lasting, done, () -> insist(request, type, errorOf, done));
        });
    }

    private void proceed(ApiMessage request, ErrorCode error, Runnable done, Runnable retry) {
        if (error == ErrorCode.NONE) {
            done.run();
        } else if (error.isRetriable()) {
            client.after(RETRY_MS, retry);
        } else {
            client.world().fail(client.name() + " gets " + error + " for " + request, null);
        }
    }
}
