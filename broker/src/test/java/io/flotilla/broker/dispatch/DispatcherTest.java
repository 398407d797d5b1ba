package io.flotilla.broker.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.LoggedLines;
import io.flotilla.broker.request.ApiException;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.request.Steps;
import io.flotilla.broker.request.TestConnection;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ApiVersionsRequest;
import io.flotilla.wire.message.ApiVersionsResponse;
import io.flotilla.wire.message.FetchRequest;
import io.flotilla.wire.message.FetchResponse;
import io.flotilla.wire.message.ForwardRequest;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionException;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What becomes of a request, and of its answer. */
class DispatcherTest extends DispatcherFixture {
    @ParameterizedTest
    @CsvSource({"apache-kafka-java, true", "confluent-kafka-python, false"})
    void handlersLearnWhetherTheClientIsJavas(String software, boolean isJava) {
        client.request(
                ApiVersionsRequest.builder()
                        .clientSoftwareName(software)
                        .clientSoftwareVersion("1")
                        .build(),
                3,
                1);
        client.request(heartbeat("g"), VERSION, 2);
        loop.run();

        assertThat(heartbeats.asked(0).context().isFromJavaClient()).isEqualTo(isJava);
        heartbeats.answer(0, answer(ErrorCode.NONE));
        loop.run();
    }

    @Test
    void theHandlerLearnsWhoAsks() {
        client.request(heartbeat("g"), VERSION, 1);
        RequestContext context = heartbeats.asked(0).context();
        assertThat(context.loop().loop()).isSameAs(loop);
        assertThat(context.apiVersion()).isEqualTo((short) VERSION);
        assertThat(context.clientId()).isEqualTo("client-1");
        assertThat(context.clientAddress()).isEqualTo("10.0.0.7");
        assertThat(context.forwarded()).isFalse();
    }

    @Test
    void aRequestThatWantsNoResponseGetsNoneAndHoldsNothingUp() {
        client.request(produce(10), VERSION, 1);
        client.request(heartbeat("g"), VERSION, 2);
        produces.answer(0, null);
        loop.run();
        heartbeats.answer(0, answer(ErrorCode.NONE));
        loop.run();
        assertThat(client.responses()).isEqualTo(1);
        assertThat(heartbeatResponse(2)).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void failuresAreAnswers() {
        client.request(heartbeat("g"), VERSION, 1);
        client.request(heartbeat("g"), VERSION, 2);
        heartbeats.fail(0, new ApiException(ErrorCode.NOT_COORDINATOR, "another broker coordinates the group"));
        loop.run();
        heartbeats.fail(1, new IllegalStateException("a bug"));
        loop.run();
        assertThat(heartbeatResponse(1)).isEqualTo(ErrorCode.NOT_COORDINATOR);
        assertThat(heartbeatResponse(2)).isEqualTo(ErrorCode.UNKNOWN_SERVER_ERROR);
    }

    @Test
    void whatALaterStepThrowsIsTheAnswer() {
        client.request(heartbeat("g"), VERSION, 1);
        loop.execute(() -> Steps.take(heartbeats.asked(0).answer(), () -> {
            throw new IllegalStateException("a bug");
        }));
        loop.run();
        assertThat(heartbeatResponse(1)).isEqualTo(ErrorCode.UNKNOWN_SERVER_ERROR);
    }

    @Test
    void whatThereIsNoMemoryForIsAnsweredAndMayBeTriedAgain() {
        heartbeats.thrown = new OutOfMemoryError("none left");
        client.request(heartbeat("g"), VERSION, 1);
        loop.run();
        assertThat(heartbeatResponse(1)).isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR);
    }

    @Test
    void aRequestThatAStoppedThreadPoolRejectsGetsARetriableError() {
        client.request(heartbeat("g"), VERSION, 1);
        heartbeats.fail(0, new CompletionException(new RejectedExecutionException("terminated")));
        loop.run();
        assertThat(heartbeatResponse(1)).isEqualTo(ErrorCode.REQUEST_TIMED_OUT);
    }

    @Test
    void apiVersionsTellsWhatTheTableHas() {
        client.request(
                ApiVersionsRequest.builder()
                        .clientSoftwareName("apache-kafka-java")
                        .clientSoftwareVersion("4.3.1")
                        .build(),
                3,
                1);
        var response = (ApiVersionsResponse) client.response(ApiKey.API_VERSIONS, 3, 1);
        assertThat(response.errorCode()).isEqualTo(ErrorCode.NONE.code());
        assertThat(response.apiKeys())
                .extracting(ApiVersionsResponse.ApiVersion::apiKey)
                .containsExactly(
                        ApiKey.PRODUCE.number(),
                        ApiKey.FETCH.number(),
                        ApiKey.JOIN_GROUP.number(),
                        ApiKey.HEARTBEAT.number(),
                        ApiKey.DESCRIBE_GROUPS.number(),
                        ApiKey.SASL_HANDSHAKE.number(),
                        ApiKey.API_VERSIONS.number());
    }

    @Test
    void apiVersionsOfAnUnknownVersionIsAnsweredInVersion0() {
        client.bytes(Unpooled.buffer()
                .writeShort(18)
                .writeShort(99)
                .writeInt(7)
                .writeShort(-1)
                .writeByte(0));
        var response = (ApiVersionsResponse) client.response(ApiKey.API_VERSIONS, 0, 7);
        assertThat(response.errorCode()).isEqualTo((short) 35);
        assertThat(response.apiKeys()).hasSize(1);
        assertThat(client.isClosed()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "ours, ours, 1, NONE",
        "ours, , -1, NONE",
        "ours, ours, 2, REBOOTSTRAP_REQUIRED",
        "ours, theirs, 1, REBOOTSTRAP_REQUIRED",
        ", theirs, 2, NONE",
        "ours, ours, -1, INVALID_REQUEST",
        "ours, , 1, INVALID_REQUEST"
    })
    void aClientThatExpectsAnotherBrokerMustBootstrapAgain(String own, String cluster, int node, ErrorCode expected) {
        clusterId = own;
        client.request(new ApiVersionsRequest("test", "1", cluster, node), 5, 1);
        var response = (ApiVersionsResponse) client.response(ApiKey.API_VERSIONS, 5, 1);
        assertThat(response.errorCode()).isEqualTo(expected.code());
    }

    @Test
    void aMalformedSoftwareNameIsRefused() {
        client.request(
                ApiVersionsRequest.builder()
                        .clientSoftwareName("no spaces allowed")
                        .clientSoftwareVersion("1")
                        .build(),
                3,
                1);
        var response = (ApiVersionsResponse) client.response(ApiKey.API_VERSIONS, 3, 1);
        assertThat(response.errorCode()).isEqualTo(ErrorCode.INVALID_REQUEST.code());
    }

    @Test
    void whatCannotBeAnsweredClosesTheConnection() {
        ByteBuf[] frames = {
            Unpooled.EMPTY_BUFFER,
            Unpooled.buffer().writeByte(0),
            // An API nobody knows; one without a handler here; a version that is not supported.
            Unpooled.buffer().writeShort(9_999).writeShort(0).writeInt(1).writeShort(-1),
            Unpooled.buffer()
                    .writeShort(ApiKey.LIST_OFFSETS.number())
                    .writeShort(9)
                    .writeInt(1)
                    .writeShort(-1)
                    .writeByte(0),
            Unpooled.buffer()
                    .writeShort(ApiKey.HEARTBEAT.number())
                    .writeShort(99)
                    .writeInt(1)
                    .writeShort(-1)
                    .writeByte(0),
            // A body cut short.
            Unpooled.buffer()
                    .writeShort(ApiKey.HEARTBEAT.number())
                    .writeShort(0)
                    .writeInt(1)
                    .writeShort(-1)
                    .writeShort(50)
        };
        for (ByteBuf frame : frames) {
            TestConnection connection = connect();
            connection.bytes(PooledByteBufAllocator.DEFAULT.directBuffer().writeBytes(frame));
            assertThat(connection.isClosed()).isTrue();
            assertThat(connection.responses()).isZero();
        }
        assertThat(client.isClosed()).isFalse();
    }

    @Test
    void clientsThatSendNonsenseAgainAndAgainDoNotFillTheLog() {
        try (LoggedLines log = new LoggedLines(KafkaConnection.class)) {
            for (int i = 0; i < 50; i++) {
                connect().bytes(Unpooled.buffer().writeByte(0));
            }
            assertThat(log.lines()).hasSize(1);
            loop.advance(60_000);
            connect().bytes(Unpooled.buffer().writeByte(0));
            assertThat(log.lines()).hasSize(2);
            assertThat(log.lines().get(1)).endsWith("(49 lines like this were left out before)");
        }
    }

    @Test
    void privateApisAreForBrokersOnly() {
        ForwardRequest forward = ForwardRequest.builder()
                .clientAddress("10.0.0.1")
                .body(Unpooled.EMPTY_BUFFER)
                .build();
        client.request(forward, 0, 1);
        assertThat(client.isClosed()).isTrue();
        TestConnection broker = new TestConnection(loop, dispatcher.peer());
        broker.request(forward, 0, 1);
        assertThat(broker.isClosed()).isFalse();
        assertThat(broker.response(ApiKey.FORWARD, 0, 1)).isNotNull();
    }

    /** There is always something on such a connection, so nobody would close it for being idle. */
    @Test
    void aBrokersRequestThatIsNeverAnsweredHoldsUpNoOther() {
        TestConnection broker = new TestConnection(loop, dispatcher.peer());
        connections.add(broker);
        broker.request(heartbeat("g"), VERSION, 1);
        broker.request(heartbeat("g"), VERSION, 2);
        heartbeats.answer(1, answer(ErrorCode.NONE));
        loop.run();
        assertThat(broker.response(ApiKey.HEARTBEAT, VERSION, 2)).isNotNull();
    }

    @Test
    void largeRecordsAreSentFromWhereTheyAre() {
        ByteBuf records = PooledByteBufAllocator.DEFAULT.directBuffer();
        byte[] bytes = new byte[100_000];
        new SplittableRandom(1).nextBytes(bytes);
        records.writeBytes(bytes);
        client.request(FetchRequest.builder().build(), 12, 1);
        fetches.answer(0, fetched(records, records.retainedSlice(0, 10)));
        loop.run();
        client.response(ApiKey.FETCH, 12, 1, message -> {
            List<FetchResponse.Partition> partitions =
                    ((FetchResponse) message).responses().get(0).partitions();
            assertThat(ByteBufUtil.getBytes(partitions.get(0).records())).isEqualTo(bytes);
            assertThat(ByteBufUtil.getBytes(partitions.get(1).records())).isEqualTo(Arrays.copyOf(bytes, 10));
        });
        assertThat(records.refCnt()).isZero();
    }

    @Test
    void responsesToAClientThatIsGoneAreReleased() {
        ByteBuf records = PooledByteBufAllocator.DEFAULT.directBuffer().writeZero(50_000);
        client.request(FetchRequest.builder().build(), 12, 1);
        client.drop();
        fetches.answer(0, fetched(records));
        loop.run();
        assertThat(records.refCnt()).isZero();
    }

    private static FetchResponse fetched(ByteBuf... records) {
        List<FetchResponse.Partition> partitions = new ArrayList<>();
        for (ByteBuf one : records) {
            partitions.add(FetchResponse.Partition.builder()
                    .partitionIndex(partitions.size())
                    .records(one)
                    .build());
        }
        FetchResponse.Topic topic =
                FetchResponse.Topic.builder().topic("t").partitions(partitions).build();
        return FetchResponse.builder().responses(List.of(topic)).build();
    }

    @Test
    void aResponseThatCannotBeWrittenClosesTheConnection() {
        client.request(FetchRequest.builder().build(), 4, 1);
        // Version 4 knows nothing of sessions.
        fetches.answer(0, FetchResponse.builder().sessionId(7).build());
        loop.run();
        assertThat(client.isClosed()).isTrue();
    }

    @Test
    void requestsAreCounted() throws IOException {
        client.request(heartbeat("g"), VERSION, 1);
        client.request(heartbeat("g"), VERSION, 2);
        loop.advance(3);
        heartbeats.answer(0, answer(ErrorCode.NONE));
        loop.run();
        heartbeats.fail(1, new ApiException(ErrorCode.UNKNOWN_MEMBER_ID, "who?"));
        loop.run();
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        metrics.write(text);
        assertThat(text.toString(StandardCharsets.UTF_8).lines())
                .contains(
                        "flotilla_request_seconds_count{api=\"Heartbeat\"} 2",
                        "flotilla_request_seconds_sum{api=\"Heartbeat\"} 0.006",
                        "flotilla_request_errors_total{api=\"Heartbeat\"} 1.0",
                        "flotilla_response_errors_total{api=\"Heartbeat\",error=\"UNKNOWN_MEMBER_ID\"} 1.0",
                        "flotilla_response_bytes_total{api=\"Heartbeat\"} 24.0",
                        "flotilla_request_in_flight_bytes 0.0");
    }
}
