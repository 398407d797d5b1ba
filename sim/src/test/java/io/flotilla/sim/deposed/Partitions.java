package io.flotilla.sim.deposed;

import static io.flotilla.wire.frame.ErrorCode.NONE;
import static io.flotilla.wire.frame.ErrorCode.OFFSET_OUT_OF_RANGE;

import io.flotilla.broker.metadata.TopicNames;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.check.Partition;
import io.flotilla.sim.workloads.PlainRequests;
import io.flotilla.wire.message.DeleteRecordsRequest;
import io.flotilla.wire.message.DescribeBackupRequest;
import io.flotilla.wire.message.DescribeBackupResponse;
import io.flotilla.wire.message.FetchResponse;
import io.flotilla.wire.message.FindLettersRequest;
import io.flotilla.wire.message.FindLettersResponse;
import io.flotilla.wire.message.ListOffsetsRequest;
import io.flotilla.wire.message.OffsetForLeaderEpochRequest;
import io.flotilla.wire.message.ReadStateLogRequest;
import io.flotilla.wire.message.ReadStateLogResponse;
import io.flotilla.wire.message.ShareFetchRequest;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** The subjects that are the leader of a topic's partition. */
final class Partitions {
    private Partitions() {}

    /** A topic with one record. The successor appends another. */
    abstract static class Topic implements Subject {
        final DeposedCluster cluster;
        final Partition at;
        final UUID id;

        Topic(DeposedCluster cluster, String name, Map<String, String> settings) {
            this.cluster = cluster;
            this.at = new Partition(name, 0);
            this.id = cluster.createTopic(name, settings);
            cluster.produce(name, id);
        }

        @Override
        public String partition() {
            return at.topic() + "-0";
        }

        @Override
        public void change() {
            cluster.produce(at.topic(), id);
        }

        DeleteRecordsRequest deleteBelow(long offset) {
            var partition = new DeleteRecordsRequest.Partition(0, offset);
            return new DeleteRecordsRequest(
                    List.of(new DeleteRecordsRequest.Topic(at.topic(), List.of(partition))), 5_000);
        }

        Probe<FetchResponse> fetch(long offset, Object before) {
            return new Probe<>(
                    () -> PlainRequests.fetch(id, at, offset),
                    response -> PlainRequests.fetched(response).highWatermark(),
                    before,
                    2L);
        }
    }

    static final class Plain extends Topic {
        Plain(DeposedCluster cluster) {
            super(cluster, "plain", Map.of("backup.enable", "true"));
        }

        @Override
        public List<Probe<?>> probes() {
            var latest = new ListOffsetsRequest.Topic(at.topic(), List.of(new ListOffsetsRequest.Partition(0, -1, -1)));
            int term = cluster.calm
                    .broker(DeposedCluster.OLD_LEADER)
                    .broker()
                    .replicas()
                    .get(new PartitionId(id, 0))
                    .term();
            var nextEpoch = new OffsetForLeaderEpochRequest.Topic(
                    at.topic(), List.of(new OffsetForLeaderEpochRequest.Partition(0, -1, term + 1)));
            return List.of(
                    fetch(2, OFFSET_OUT_OF_RANGE),
                    new Probe<>(
                            () -> new ListOffsetsRequest(-1, (byte) 0, List.of(latest), 5_000),
                            response ->
                                    response.topics().get(0).partitions().get(0).offset(),
                            1L,
                            2L),
                    new Probe<>(
                            () -> new OffsetForLeaderEpochRequest(-1, List.of(nextEpoch)),
                            response ->
                                    response.topics().get(0).partitions().get(0).endOffset() < 0
                                            ? "no such epoch"
                                            : "ended",
                            "no such epoch",
                            "ended"),
                    new Probe<>(
                            () -> DescribeBackupRequest.builder()
                                    .onlyConfirmed(true)
                                    .build(),
                            response -> response.partitions().stream()
                                    .filter(partition -> partition.topicId().equals(id))
                                    .map(DescribeBackupResponse.Partition::highWatermark)
                                    .toList(),
                            List.of(1L),
                            List.of(2L)),
                    Probe.ofErrors(() -> deleteBelow(2), OFFSET_OUT_OF_RANGE, NONE));
        }
    }

    /** A trim trusts that no letter follows the end. */
    static final class Letters extends Topic {
        Letters(DeposedCluster cluster) {
            super(cluster, "__dlq.jobs..workers", Map.of());
        }

        @Override
        public List<Probe<?>> probes() {
            return List.of(new Probe<>(
                    () -> new FindLettersRequest(at.topic(), 0, 0, List.of()), FindLettersResponse::endOffset, 1L, 2L));
        }
    }

    static final class Linearizable extends Topic {
        Linearizable(DeposedCluster cluster) {
            super(cluster, "linearizable", Map.of("follower.read", "linearizable"));
        }

        @Override
        public List<Probe<?>> probes() {
            return List.of(fetch(0, 1L));
        }
    }

    /** The old leader finds no record left to delete. */
    static final class Emptied extends Topic {
        private static final long ALL = -1;

        Emptied(DeposedCluster cluster) {
            super(cluster, "emptied", Map.of());
            cluster.succeed(partition(), deleteBelow(ALL));
        }

        @Override
        public List<Probe<?>> probes() {
            return List.of(new Probe<>(
                    () -> deleteBelow(ALL),
                    response -> response.topics().get(0).partitions().get(0).lowWatermark(),
                    1L,
                    2L));
        }
    }

    /** A share group that finishes the old records at the successor. */
    static final class Queue extends Topic {
        private boolean isChanged;

        Queue(DeposedCluster cluster) {
            super(cluster, "jobs", Map.of());
            cluster.produce(at.topic(), id); // The first probe locks one record.
            cluster.succeed(Groups.PARTITION, PlainRequests.seekQueue("workers", at, 0));
        }

        @Override
        public void change() {
            super.change();
            cluster.succeed(Groups.PARTITION, PlainRequests.seekQueue("workers", at, 2));
            isChanged = true;
        }

        /** At the deposed leader the member continues its session, because a new one would wait for a write. */
        private int sessionEpoch() {
            return isChanged && cluster.ledBy(DeposedCluster.OLD_LEADER).contains(partition()) ? 1 : 0;
        }

        @Override
        public List<Probe<?>> probes() {
            return List.of(new Probe<>(
                    () -> ShareFetchRequest.builder()
                            .groupId("workers")
                            .memberId("member")
                            .shareSessionEpoch(sessionEpoch())
                            .maxWaitMs(500)
                            .maxRecords(1)
                            .topics(List.of(new ShareFetchRequest.Topic(
                                    id, List.of(new ShareFetchRequest.Partition(0, List.of())))))
                            .build(),
                    response -> response.responses().stream()
                            .flatMap(topic -> topic.partitions().get(0).acquiredRecords().stream())
                            .map(records -> records.firstOffset() < 2 ? "old record" : "new record")
                            .toList(),
                    List.of("old record"),
                    List.of("new record")));
        }
    }

    static final class Schemas extends Topic {
        Schemas(DeposedCluster cluster) {
            super(cluster, TopicNames.SCHEMAS, Map.of());
        }

        @Override
        public List<Probe<?>> probes() {
            return List.of(new Probe<>(() -> new ReadStateLogRequest(id, 0), ReadStateLogResponse::endOffset, 1L, 2L));
        }
    }
}
