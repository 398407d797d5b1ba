package io.flotilla.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.flotilla.broker.metrics.Metrics;
import io.flotilla.broker.replica.Replica;
import io.flotilla.check.Partition;
import io.flotilla.sim.workloads.Directory;
import io.flotilla.sim.world.HeapAllocator;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.SimClient;
import io.flotilla.sim.world.SimNetwork;
import io.flotilla.sim.world.SimWorld;
import io.flotilla.sim.world.Trace;
import io.flotilla.sim.world.Variant;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.CreateTopicsResponse;
import io.flotilla.wire.message.FindCoordinatorRequest;
import io.flotilla.wire.message.FindCoordinatorResponse;
import io.flotilla.wire.message.OffsetCommitRequest;
import io.flotilla.wire.message.OffsetCommitResponse;
import io.flotilla.wire.message.OffsetFetchRequest;
import io.flotilla.wire.message.OffsetFetchResponse;
import io.flotilla.wire.message.ProduceRequest;
import io.flotilla.wire.message.ProduceResponse;
import io.flotilla.wire.record.RecordBatchBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Hours with a record a minute: what is to expire does so in time and nothing else does, and a cluster with nothing the matter does the
 * same hour after hour.
 */
@Tag("ci")
class QuietHoursTest {
    private static final long MINUTE = 60 * SimWorld.SECOND;
    private static final int KEPT_MINUTES = 60;
    private static final int OFFSETS_KEPT_MINUTES = 90;
    private static final int SEGMENT_MINUTES = 10;
    /** {@code log.retention.check.interval.ms} and {@code offsets.retention.check.interval.ms}. */
    private static final int CHECK_MINUTES = 10;

    private static final Partition NEWS = new Partition("news", 0);

    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    private final SimWorld world = new SimWorld(1, new Trace(false));
    private final SimNetwork network = new SimNetwork(world);
    private final List<SimBroker> brokers = new ArrayList<>();
    private final SimClient client = new SimClient("client", "10.0.1.1", world, network);
    private final Directory directory = new Directory(client, 3);

    private void start() {
        Metrics metrics = new Metrics();
        for (int id = 1; id <= 3; id++) {
            Map<String, String> properties = new TreeMap<>(Map.of(
                    "node.id",
                    String.valueOf(id),
                    "controller.quorum.voters",
                    "1@10.0.0.1:9092,2@10.0.0.2:9092,3@10.0.0.3:9092",
                    "listeners",
                    "PLAINTEXT://" + SimBroker.host(id) + ":9092",
                    "log.dirs",
                    "/data",
                    // Fewer heartbeats: an idle second costs little then.
                    "raft.heartbeat.interval.ms",
                    "2000",
                    "raft.election.timeout.ms",
                    "10000",
                    "offsets.topic.num.partitions",
                    "1",
                    "offsets.retention.minutes",
                    String.valueOf(OFFSETS_KEPT_MINUTES),
                    "producer.id.expiration.ms",
                    String.valueOf(KEPT_MINUTES * 60_000)));
            brokers.add(new SimBroker(id, world, network, metrics, 1, properties, Variant.RIGHT));
        }
        brokers.forEach(SimBroker::start);
        run(1);
        CreateTopicsRequest request = CreateTopicsRequest.builder()
                .topics(List.of(CreateTopicsRequest.Topic.builder()
                        .name(NEWS.topic())
                        .numPartitions(1)
                        .replicationFactor((short) 3)
                        .configs(List.of(
                                new CreateTopicsRequest.Config("retention.ms", String.valueOf(KEPT_MINUTES * 60_000)),
                                new CreateTopicsRequest.Config("segment.ms", String.valueOf(SEGMENT_MINUTES * 60_000))))
                        .build()))
                .timeoutMs(5_000)
                .build();
        ErrorCode error = ask(
                1,
                request,
                CreateTopicsResponse.class,
                answer -> error(answer.topics().get(0).errorCode()));
        assertThat(error).isEqualTo(ErrorCode.NONE);
        run(1);
        directory.refresh(List.of(NEWS.topic()));
        run(1);
    }

    private static ErrorCode error(short code) {
        return ErrorCode.of(code);
    }

    private void run(int minutes) {
        long end = world.now() + minutes * MINUTE;
        while (world.now() < end) {
            step();
        }
    }

    private void step() {
        world.step();
        if (world.failure() != null) {
            throw world.failure();
        }
    }

    private <R extends ApiMessage, T> T ask(int broker, ApiMessage request, Class<R> type, Function<R, T> read) {
        AtomicReference<T> found = new AtomicReference<>();
        client.after(0, () -> client.call(broker, request, type, 10_000, answer -> found.set(read.apply(answer))));
        while (found.get() == null) {
            step();
        }
        return found.get();
    }

    private void produce(long producer, int sequence) {
        assertThat(send(producer, sequence)).isEqualTo(ErrorCode.NONE);
    }

    private ErrorCode send(long producer, int sequence) {
        try (RecordBatchBuilder batch = new RecordBatchBuilder(HeapAllocator.INSTANCE)) {
            batch.producer(producer, (short) 0, sequence)
                    .append(client.process().millis(), "key", "value");
            ProduceRequest request = ProduceRequest.builder()
                    .acks((short) -1)
                    .timeoutMs(5_000)
                    .topicData(List.of(ProduceRequest.Topic.builder()
                            .topicId(directory.topicId(NEWS.topic()))
                            .partitionData(List.of(ProduceRequest.Partition.builder()
                                    .index(NEWS.number())
                                    .records(batch.build())
                                    .build()))
                            .build()))
                    .build();
            return ask(
                    directory.leader(NEWS),
                    request,
                    ProduceResponse.class,
                    answer -> error(answer.responses()
                            .get(0)
                            .partitionResponses()
                            .get(0)
                            .errorCode()));
        }
    }

    private int coordinator(String group) {
        FindCoordinatorRequest request =
                FindCoordinatorRequest.builder().coordinatorKeys(List.of(group)).build();
        int found = -1;
        while (found < 0) {
            found = ask(
                    1,
                    request,
                    FindCoordinatorResponse.class,
                    answer -> answer.coordinators().get(0).nodeId());
        }
        return found;
    }

    private void commit(String group, long offset) {
        OffsetCommitRequest request = OffsetCommitRequest.builder()
                .groupId(group)
                .generationIdOrMemberEpoch(-1)
                .memberId("")
                .topics(List.of(OffsetCommitRequest.Topic.builder()
                        .topicId(directory.topicId(NEWS.topic()))
                        .partitions(List.of(OffsetCommitRequest.Partition.builder()
                                .partitionIndex(NEWS.number())
                                .committedOffset(offset)
                                .build()))
                        .build()))
                .build();
        ErrorCode error = null;
        while (error != ErrorCode.NONE) {
            error = ask(
                    coordinator(group),
                    request,
                    OffsetCommitResponse.class,
                    answer -> error(answer.topics().get(0).partitions().get(0).errorCode()));
        }
    }

    private long committed(String group) {
        OffsetFetchRequest request = OffsetFetchRequest.builder()
                .groups(List.of(OffsetFetchRequest.Group.builder()
                        .groupId(group)
                        .topics(List.of(OffsetFetchRequest.GroupTopic.builder()
                                .topicId(directory.topicId(NEWS.topic()))
                                .partitionIndexes(List.of(NEWS.number()))
                                .build()))
                        .build()))
                .build();
        return ask(
                coordinator(group),
                request,
                OffsetFetchResponse.class,
                answer -> answer.groups()
                        .get(0)
                        .topics()
                        .get(0)
                        .partitions()
                        .get(0)
                        .committedOffset());
    }

    private List<Replica> replicas() {
        return brokers.stream()
                .flatMap(broker -> broker.broker().replicas().all().stream())
                .toList();
    }

    private Map<String, Integer> terms() {
        return replicas().stream().collect(Collectors.toMap(Replica::name, Replica::term, Math::max, TreeMap::new));
    }

    @Test
    void whatIsToExpireDoesAndNothingElseHappens() {
        start();
        commit("gone", 1);
        produce(7, 0);
        Map<String, Integer> terms = terms();
        List<Long> eventsPerHour = new ArrayList<>();
        int written = 0;
        for (int hour = 0; hour < 4; hour++) {
            long before = world.happened();
            commit("kept", hour);
            for (int minute = 0; minute < 60; minute++) {
                produce(8, written++);
                run(1);
            }
            eventsPerHour.add(world.happened() - before);
            assertThat(committed("gone")).isEqualTo(hour == 0 ? 1 : -1);
            assertThat(committed("kept")).isEqualTo(hour);
        }
        assertThat(terms()).isEqualTo(terms);
        assertThat(eventsPerHour.get(3)).isCloseTo(eventsPerHour.get(2), within(eventsPerHour.get(2) / 100));
        for (Replica replica : replicas()) {
            if (replica.name().equals(NEWS.toString())) {
                assertThat(replica.logEndOffset() - replica.logStartOffset())
                        .isBetween((long) KEPT_MINUTES, (long) KEPT_MINUTES + SEGMENT_MINUTES + CHECK_MINUTES);
                assertThat(replica.log().segments()).hasSizeLessThan(KEPT_MINUTES / SEGMENT_MINUTES + 3);
                assertThat(replica.log().producers().size()).isOne();
            }
        }
        // A producer that was forgotten is asked once to come again, and goes on where it was.
        assertThat(send(7, 1)).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        produce(7, 1);
    }
}
