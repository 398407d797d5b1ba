package io.flotilla.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.client.FakeKafka;
import io.flotilla.client.topics.Topics;
import io.flotilla.testing.NoLeaks;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.frame.HostPort;
import io.flotilla.wire.message.FetchRequest;
import io.flotilla.wire.message.FetchResponse;
import io.flotilla.wire.message.FindCoordinatorRequest;
import io.flotilla.wire.message.FindCoordinatorResponse;
import io.flotilla.wire.message.HeartbeatRequest;
import io.flotilla.wire.message.HeartbeatResponse;
import io.flotilla.wire.message.JoinGroupRequest;
import io.flotilla.wire.message.JoinGroupResponse;
import io.flotilla.wire.message.LeaveGroupRequest;
import io.flotilla.wire.message.LeaveGroupResponse;
import io.flotilla.wire.message.ListOffsetsRequest;
import io.flotilla.wire.message.ListOffsetsResponse;
import io.flotilla.wire.message.OffsetCommitRequest;
import io.flotilla.wire.message.OffsetCommitResponse;
import io.flotilla.wire.message.OffsetFetchRequest;
import io.flotilla.wire.message.OffsetFetchResponse;
import io.flotilla.wire.message.SyncGroupRequest;
import io.flotilla.wire.message.SyncGroupResponse;
import io.flotilla.wire.record.RecordBatchBuilder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code flotilla consume}, run after run, with a broker that keeps one partition and what a group committed. */
@ExtendWith(NoLeaks.class)
class ConsumeTest {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    private FakeKafka kafka;
    private volatile long logStart;
    private volatile long logEnd;
    private volatile long committed = -1;
    private volatile int valueLength = 1;

    /** Where damaged records begin. */
    private volatile long damaged = -1;

    /** How many commits come to a broker that does not coordinate the group any more. */
    private volatile int coordinatorsGone;

    /** What happens to the log just before a fetch from an offset is answered. */
    private volatile LongConsumer beforeFetch = offset -> {};

    private final Semaphore heartbeats = new Semaphore(0);

    @BeforeEach
    void start() throws IOException {
        kafka = new FakeKafka().topic("t", 1);
        answerMembers();
        answerOffsets();
        kafka.on(ApiKey.FETCH, FetchRequest.class, request -> {
            long offset = request.topics().get(0).partitions().get(0).fetchOffset();
            beforeFetch.accept(offset);
            return fetched(offset);
        });
    }

    @AfterEach
    void stop() throws IOException {
        kafka.close();
    }

    /** Short records are written when all of a poll are printed, long ones while they are. */
    @ParameterizedTest
    @CsvSource({
        "No space left on device, 1,     1, flotilla: cannot write the output: No space left on device",
        "No space left on device, 10000, 1, flotilla: cannot write the output: No space left on device",
        "Broken pipe,             1,     0, ''",
        "Broken pipe,             10000, 0, ''"
    })
    void whatCouldNotBeWrittenIsPrintedByTheNextRun(String failure, int length, int exitCode, String message) {
        valueLength = length;
        logEnd = 5;
        beforeFetch = offset -> logEnd = 8;
        OutputStream failing = new OutputStream() {
            @Override
            public void write(int b) throws IOException {
                throw new IOException(failure);
            }
        };

        assertThat(consume(failing)).isEqualTo(exitCode);
        assertThat(err()).isEqualTo(message);

        assertThat(consume(out)).isZero();
        assertThat(printed()).containsExactly(5, 6, 7);
        assertThat(committed).isEqualTo(8);
    }

    @Test
    void goesOnWithTheNextCoordinator() {
        committed = 0;
        logEnd = 2;
        coordinatorsGone = 1;
        beforeFetch = offset -> logEnd = 4;

        assertThat(consume(out)).isZero();
        assertThat(printed()).containsExactly(0, 1, 2, 3);
        assertThat(committed).isEqualTo(4);
        assertThat(kafka.requests(FindCoordinatorRequest.class)).hasSize(2);
        assertThat(kafka.requests(JoinGroupRequest.class)).hasSize(1);
    }

    @Test
    void aGroupThatRetentionHasOvertakenGoesOnWithTheFirstRecordThereIs() {
        committed = 5;
        logStart = 100;
        logEnd = 102;

        assertThat(consume(out)).isZero();
        assertThat(printed()).containsExactly(100, 101);
        assertThat(err())
                .isEqualTo(
                        "flotilla: t-0 has no offset 5 any more, which was next: skipping to 100, the nearest there is");
        assertThat(committed).isEqualTo(102);
    }

    @Test
    void retentionMayOvertakeAGroupThatIsReading() {
        committed = 0;
        logEnd = 2;
        beforeFetch = offset -> {
            if (offset == 2) {
                logStart = 100;
                logEnd = 102;
            }
        };

        assertThat(consume(out)).isZero();
        assertThat(printed()).containsExactly(0, 1, 100, 101);
        assertThat(err()).contains("t-0 has no offset 2 any more").contains("skipping to 100");
    }

    @Test
    void retentionMayOvertakeWhoReadsAlone() {
        logEnd = 2;
        beforeFetch = offset -> {
            if (offset == 2) {
                logStart = 100;
                logEnd = 102;
            }
        };

        assertThat(run(out, "--from-beginning")).isZero();
        assertThat(printed()).containsExactly(0, 1, 100, 101);
        assertThat(err()).contains("t-0 has no offset 2 any more").contains("skipping to 100");
    }

    @Test
    void saysHowToGoOnAfterDamagedRecords() {
        logEnd = 2;
        beforeFetch = offset -> {
            if (offset == 2) {
                damaged = 2;
                logEnd = 1;
            }
        };

        assertThat(run(out, "--from-beginning")).isOne();
        assertThat(printed()).containsExactly(0, 1);
        assertThat(err())
                .isEqualTo("flotilla: reading t-0: records from offset 2 on are corrupt, and no other replica has them;"
                        + " --partition 0 --offset N goes on after them");
    }

    @Test
    void aGroupBeyondTheEndOfTheLogGoesOnWithWhatComesNext() {
        committed = 1000;
        logEnd = 10;
        beforeFetch = offset -> {
            if (offset == 10) {
                logEnd = 12;
            }
        };

        assertThat(consume(out)).isZero();
        assertThat(printed()).containsExactly(10, 11);
        assertThat(err()).contains("t-0 has no offset 1000 any more").contains("skipping to 10,");
    }

    /** A pager takes nothing while its user reads; the group must not give the partition to another meanwhile. */
    @Test
    void staysAMemberWhileItsOutputIsNotTaken() {
        committed = 0;
        logEnd = 3;
        OutputStream slow = new OutputStream() {
            @Override
            public void write(int b) {
                out.write(b);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) {
                assertThat(awaitHeartbeat()).isTrue();
                out.write(bytes, offset, length);
            }
        };

        assertThat(consume(slow)).isZero();
        assertThat(printed()).containsExactly(0, 1, 2);
        assertThat(kafka.requests(JoinGroupRequest.class)).hasSize(1);
    }

    private boolean awaitHeartbeat() {
        try {
            return heartbeats.tryAcquire(30, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private int consume(OutputStream to) {
        return run(to, "--group", "g");
    }

    private int run(OutputStream to, String... options) {
        List<String> arguments = new ArrayList<>(List.of("consume", "t"));
        arguments.addAll(List.of(options));
        arguments.addAll(List.of("--timeout-ms", "50", "--bootstrap", kafka.bootstrap()));
        return Flotilla.run(InputStream.nullInputStream(), to, err, arguments.toArray(String[]::new));
    }

    /** The offsets of the records that were printed. */
    private List<Integer> printed() {
        return out.toString(StandardCharsets.UTF_8)
                .lines()
                .map(Integer::valueOf)
                .toList();
    }

    private String err() {
        return err.toString(StandardCharsets.UTF_8).trim();
    }

    private FetchResponse fetched(long offset) {
        boolean there = offset >= logStart && offset <= logEnd;
        ErrorCode absent = offset == damaged ? ErrorCode.CORRUPT_MESSAGE : ErrorCode.OFFSET_OUT_OF_RANGE;
        return FetchResponse.builder()
                .responses(List.of(FetchResponse.Topic.builder()
                        .topic("t")
                        .topicId(FakeKafka.TOPIC_ID)
                        .partitions(List.of(FetchResponse.Partition.builder()
                                .errorCode((there ? ErrorCode.NONE : absent).code())
                                .records(there && offset < logEnd ? recordsFrom(offset) : Unpooled.EMPTY_BUFFER)
                                .build()))
                        .build()))
                .build();
    }

    /** All records from an offset on; the value of each is its offset. */
    private ByteBuf recordsFrom(long offset) {
        try (RecordBatchBuilder builder = new RecordBatchBuilder(UnpooledByteBufAllocator.DEFAULT)) {
            builder.baseOffset(offset);
            for (long next = offset; next < logEnd; next++) {
                builder.append(0, null, String.format("%0" + valueLength + "d", next));
            }
            ByteBuf batch = builder.build();
            // The fake copies it into its answer and releases nothing: leave that to the garbage collector.
            ByteBuf onHeap = Unpooled.copiedBuffer(batch);
            batch.release();
            return onHeap;
        }
    }

    /** One member at a time, which leads the group and so assigns the partition to itself. */
    private void answerMembers() {
        HostPort address = HostPort.parse(kafka.bootstrap());
        kafka.on(
                ApiKey.FIND_COORDINATOR,
                FindCoordinatorRequest.class,
                request -> FindCoordinatorResponse.builder()
                        .coordinators(List.of(FindCoordinatorResponse.Coordinator.builder()
                                .key("g")
                                .nodeId(1)
                                .host(address.host())
                                .port(address.port())
                                .build()))
                        .build());
        kafka.on(
                ApiKey.JOIN_GROUP,
                JoinGroupRequest.class,
                request -> JoinGroupResponse.builder()
                        .generationId(1)
                        .protocolName(request.protocols().get(0).name())
                        .leader("m")
                        .memberId("m")
                        .members(List.of(JoinGroupResponse.Member.builder()
                                .memberId("m")
                                .metadata(request.protocols().get(0).metadata())
                                .build()))
                        .build());
        kafka.on(
                ApiKey.SYNC_GROUP,
                SyncGroupRequest.class,
                request -> SyncGroupResponse.builder()
                        .assignment(request.assignments().get(0).assignment())
                        .build());
        kafka.on(ApiKey.HEARTBEAT, HeartbeatRequest.class, request -> {
            heartbeats.release();
            return HeartbeatResponse.builder().build();
        });
        kafka.on(
                ApiKey.LEAVE_GROUP,
                LeaveGroupRequest.class,
                request -> LeaveGroupResponse.builder().build());
    }

    private void answerOffsets() {
        kafka.on(ApiKey.LIST_OFFSETS, ListOffsetsRequest.class, request -> {
            long timestamp = request.topics().get(0).partitions().get(0).timestamp();
            return ListOffsetsResponse.builder()
                    .topics(List.of(ListOffsetsResponse.Topic.builder()
                            .name("t")
                            .partitions(List.of(ListOffsetsResponse.Partition.builder()
                                    .offset(timestamp == Topics.EARLIEST ? logStart : logEnd)
                                    .build()))
                            .build()))
                    .build();
        });
        kafka.on(
                ApiKey.OFFSET_FETCH,
                OffsetFetchRequest.class,
                request -> OffsetFetchResponse.builder()
                        .groups(List.of(OffsetFetchResponse.Group.builder()
                                .groupId("g")
                                .topics(List.of(OffsetFetchResponse.GroupTopic.builder()
                                        .topicId(FakeKafka.TOPIC_ID)
                                        .partitions(List.of(OffsetFetchResponse.GroupPartition.builder()
                                                .committedOffset(committed)
                                                .build()))
                                        .build()))
                                .build()))
                        .build());
        kafka.on(ApiKey.OFFSET_COMMIT, OffsetCommitRequest.class, request -> {
            boolean coordinates = coordinatorsGone-- <= 0;
            if (coordinates) {
                committed = request.topics().get(0).partitions().get(0).committedOffset();
            }
            return OffsetCommitResponse.builder()
                    .topics(List.of(OffsetCommitResponse.Topic.builder()
                            .topicId(FakeKafka.TOPIC_ID)
                            .partitions(List.of(OffsetCommitResponse.Partition.builder()
                                    .errorCode((coordinates ? ErrorCode.NONE : ErrorCode.NOT_COORDINATOR).code())
                                    .build()))
                            .build()))
                    .build();
        });
    }
}
