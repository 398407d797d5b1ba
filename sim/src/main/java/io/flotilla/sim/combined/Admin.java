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
import io.flotilla.wire.message.DescribeGroupPauseRequest;
import io.flotilla.wire.message.DescribeGroupPauseResponse;
import io.flotilla.wire.message.DescribeShareGroupOffsetsRequest;
import io.flotilla.wire.message.DescribeShareGroupOffsetsResponse;
import io.flotilla.wire.message.IncrementalAlterConfigsRequest;
import io.flotilla.wire.message.IncrementalAlterConfigsResponse;
import io.flotilla.wire.message.OffsetCommitRequest;
import io.flotilla.wire.message.OffsetCommitResponse;
import io.flotilla.wire.message.OffsetFetchRequest;
import io.flotilla.wire.message.OffsetFetchResponse;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.ToIntFunction;

/** Sends an operator's requests, and retries each until it succeeds. An unexpected refusal fails the run. Callbacks run on its client's loop. */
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

    /** Changes settings, unless a broker's policy forbids that. */
    void configureUnlessRefused(IncrementalAlterConfigsRequest request, Runnable done, Runnable refused) {
        client.call(directory.anyBroker(), request, IncrementalAlterConfigsResponse.class, TIMEOUT_MS, response -> {
            ErrorCode error = response == null
                    ? ErrorCode.REQUEST_TIMED_OUT
                    : ErrorCode.of(response.responses().getFirst().errorCode());
            if (error == ErrorCode.POLICY_VIOLATION) {
                refused.run();
            } else {
                proceed(request, error, done, () -> configureUnlessRefused(request, done, refused));
            }
        });
    }

    void describePause(String group, Consumer<DescribeGroupPauseResponse> found) {
        ask(
                group,
                new DescribeGroupPauseRequest(group),
                0,
                DescribeGroupPauseResponse.class,
                DescribeGroupPauseResponse::errorCode,
                found);
    }

    /** Waits until no member of a group reads, or its pause has ended. */
    void awaitPause(String group, Runnable done) {
        describePause(group, status -> {
            if (status.paused() && !status.busyMembers().isEmpty()) {
                client.after(RETRY_MS, () -> awaitPause(group, done));
            } else {
                done.run();
            }
        });
    }

    /** Finds a partition's offset in the listing of a group's offsets, as tools do; -1 if it has none. */
    void findListedOffset(String group, Partition partition, LongConsumer found) {
        var all = OffsetFetchRequest.Group.builder().groupId(group).topics(null);
        ask(
                group,
                OffsetFetchRequest.builder().groups(List.of(all.build())).build(),
                PlainRequests.OFFSET_FETCH_VERSION,
                OffsetFetchResponse.class,
                response -> response.groups().getFirst().errorCode(),
                response -> found.accept(response.groups().getFirst().topics().stream()
                        .filter(topic -> topic.name().equals(partition.topic()))
                        .flatMap(topic -> topic.partitions().stream())
                        .filter(each -> each.partitionIndex() == partition.number())
                        .mapToLong(OffsetFetchResponse.GroupPartition::committedOffset)
                        .findFirst()
                        .orElse(-1)));
    }

    /** Finds a group's stable offset in a partition, with its metadata. */
    void findOffset(String group, Partition partition, Consumer<OffsetFetchResponse.GroupPartition> found) {
        ask(
                group,
                PlainRequests.fetchOffset(group, partition),
                PlainRequests.OFFSET_FETCH_VERSION,
                OffsetFetchResponse.class,
                PlainRequests::errorOf,
                response -> found.accept(response.groups()
                        .getFirst()
                        .topics()
                        .getFirst()
                        .partitions()
                        .getFirst()));
    }

    /** Finds a share group's stored start offsets. */
    void findQueueStarts(String group, Consumer<Map<Partition, Long>> found) {
        var request = new DescribeShareGroupOffsetsRequest(
                List.of(new DescribeShareGroupOffsetsRequest.Group(group, null)), false);
        ask(
                group,
                request,
                0,
                DescribeShareGroupOffsetsResponse.class,
                response -> response.groups().getFirst().errorCode(),
                response -> {
                    Map<Partition, Long> starts = new TreeMap<>();
                    for (var topic : response.groups().getFirst().topics()) {
                        topic.partitions()
                                .forEach(each -> starts.put(
                                        new Partition(topic.topicName(), each.partitionIndex()), each.startOffset()));
                    }
                    found.accept(starts);
                });
    }

    private <R extends ApiMessage> void ask(
            String group, ApiMessage request, int version, Class<R> type, ToIntFunction<R> errorOf, Consumer<R> found) {
        coordinator(group).call(request, version, type, errorOf, answer -> {
            if (answer.error() == ErrorCode.NONE) {
                found.accept(answer.response());
            } else {
                fail(request, answer.error());
            }
        });
    }

    private CoordinatorCalls coordinator(String group) {
        return new CoordinatorCalls(client, directory, CoordinatorCalls.GROUP, group);
    }

    /** Commits offsets for a group of which it is no member. */
    void commit(String group, String memberId, Map<Partition, Long> offsets, Runnable done) {
        commit(group, memberId, offsets, done, () -> client.world().fail(group + " has members", null));
    }

    /** Sets a group's offsets, unless a member may read. */
    void seek(String group, Map<Partition, Long> offsets, Runnable done, Runnable hasMembers) {
        commit(group, "", offsets, done, hasMembers);
    }

    private void commit(
            String group, String memberId, Map<Partition, Long> offsets, Runnable done, Runnable hasMembers) {
        var request = OffsetCommitRequest.builder()
                .groupId(group)
                .memberId(memberId)
                .topics(offsets.entrySet().stream()
                        .flatMap(each -> PlainRequests.commit(group, each.getKey(), each.getValue()).topics().stream())
                        .toList())
                .build();
        coordinator(group)
                .call(
                        request,
                        PlainRequests.COMMIT_VERSION,
                        OffsetCommitResponse.class,
                        response -> response.topics().stream()
                                .mapToInt(topic -> topic.partitions().getFirst().errorCode())
                                .filter(code -> code != ErrorCode.NONE.code())
                                .findFirst()
                                .orElse(ErrorCode.NONE.code()),
                        answer -> {
                            switch (answer.error()) {
                                case NONE -> done.run();
                                case UNKNOWN_MEMBER_ID -> hasMembers.run();
                                default -> fail(request, answer.error());
                            }
                        });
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
        trimUnlessRefused(
                partition, below, done, () -> client.world().fail("brokers refuse to trim " + partition, null));
    }

    /** Deletes records, unless they have dead letters. */
    void trimUnlessRefused(Partition partition, long below, Runnable done, Runnable refused) {
        Runnable retry = () -> trimUnlessRefused(partition, below, done, refused);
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
            if (error == ErrorCode.POLICY_VIOLATION) {
                refused.run();
                return;
            }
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
            fail(request, error);
        }
    }

    private void fail(ApiMessage request, ErrorCode error) {
        client.world().fail(client.name() + " gets " + error + " for " + request, null);
    }
}
