package io.flotilla.broker.api.data;

import static io.flotilla.broker.replica.TestCluster.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.metrics.Metrics;
import io.flotilla.broker.replica.Batches;
import io.flotilla.broker.replica.TestCluster;
import io.flotilla.broker.request.TestClient;
import io.flotilla.broker.validation.CheckedAppends;
import io.flotilla.testing.NoLeaks;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ProduceRequest;
import io.flotilla.wire.message.ProduceResponse;
import io.flotilla.wire.record.Compression;
import io.flotilla.wire.record.RecordBatchBuilder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Batches that workers validate or recompress. The leader's workers are held back, so what gets an answer did not need them. */
class CostlyBatchesTest {
    private static final long PRODUCER = 7;
    private static final String HUGE = "x".repeat(ProduceValidation.ALLOWANCE_BYTES);

    @Order(1)
    @RegisterExtension
    final NoLeaks noLeaks = new NoLeaks();

    @Order(2)
    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    private final TestClient client = new TestClient(cluster);
    private int leader;
    private ProduceHandler handler;

    @BeforeEach
    void holdWorkers() {
        leader = cluster.awaitLeader();
        handler = new ProduceHandler(
                TestClient.partitions(cluster, leader),
                null,
                new CheckedAppends(null, cluster.loop, new Metrics()),
                cluster.loop);
        cluster.broker(leader).holdWorkers();
    }

    private static ByteBuf batch(Compression codec, int sequence, String value) {
        try (RecordBatchBuilder builder = new RecordBatchBuilder(PooledByteBufAllocator.DEFAULT)) {
            return builder.compression(codec)
                    .producer(PRODUCER, (short) 0, sequence)
                    .append(Batches.TIMESTAMP, null, value)
                    .build();
        }
    }

    private CompletableFuture<ProduceResponse> send(TestClient sender, String topic, ByteBuf... batches) {
        List<ProduceRequest.Partition> partitions = IntStream.range(0, batches.length)
                .mapToObj(index -> new ProduceRequest.Partition(index, batches[index]))
                .toList();
        ProduceRequest.Topic data = ProduceRequest.Topic.builder()
                .topicId(TestCluster.topicId(topic))
                .partitionData(partitions)
                .build();
        return sender.ask(
                handler,
                13,
                ProduceRequest.builder()
                        .acks((short) -1)
                        .timeoutMs(1_000)
                        .topicData(List.of(data))
                        .build());
    }

    /** The first partition's offset, or its error. */
    private Object outcome(CompletableFuture<ProduceResponse> answer) {
        cluster.await(answer::isDone);
        ProduceResponse.Partition first =
                answer.join().responses().get(0).partitionResponses().get(0);
        return first.errorCode() == 0 ? first.baseOffset() : ErrorCode.of(first.errorCode());
    }

    @Test
    void anOrdinaryCompressedBatchNeedsNoWorker() {
        assertThat(outcome(send(client, TOPIC, batch(Compression.GZIP, 0, "x".repeat(1 << 20)))))
                .isEqualTo(0L);
    }

    @Test
    void aBatchThatDecompressesToMuchDelaysOnlyItsOwnConnection() {
        var huge = send(client, TOPIC, batch(Compression.GZIP, 0, HUGE));
        var small = send(client, TOPIC, batch(Compression.NONE, 1, "small"));
        assertThat(outcome(send(new TestClient(cluster), TOPIC, Batches.of("other"))))
                .isEqualTo(0L);

        // Longer than the requests' timeout, which does not count this wait.
        cluster.loop.advance(2_000);
        cluster.broker(leader).releaseWorkers();
        assertThat(List.of(outcome(huge), outcome(small))).containsExactly(1L, 2L);
    }

    @Test
    void theBatchesOfARequestShareOneAllowance() {
        cluster.createTopic("wide", 2);
        String most = HUGE.substring(HUGE.length() / 4);
        var answer = send(client, "wide", batch(Compression.LZ4, 0, most), batch(Compression.LZ4, 0, most));
        cluster.await(() -> cluster.replica("wide", leader).highWatermark() == 1);
        cluster.loop.advance(500);
        assertThat(answer).isNotDone();

        cluster.broker(leader).releaseWorkers();
        assertThat(outcome(answer)).isEqualTo(0L);
        assertThat(answer.join().responses().get(0).partitionResponses()).allMatch(each -> each.errorCode() == 0);
    }

    @Test
    void recompressionDelaysOnlyItsPartitionAndKeepsSequences() {
        cluster.createTopic("archive", 1, Map.of("compression.type", "zstd"));
        List<CompletableFuture<ProduceResponse>> answers = new ArrayList<>();
        for (Compression codec : List.of(Compression.NONE, Compression.ZSTD, Compression.GZIP, Compression.NONE)) {
            answers.add(send(client, "archive", batch(codec, answers.size(), "x".repeat(600_000))));
        }
        answers.add(send(client, "archive", batch(Compression.GZIP, 2, "a retry")));
        assertThat(outcome(send(client, TOPIC, Batches.of("other")))).isEqualTo(0L);
        assertThat(answers).noneMatch(CompletableFuture::isDone);

        cluster.broker(leader).releaseWorkers();
        assertThat(answers.stream().map(this::outcome)).containsExactly(0L, 1L, 2L, 3L, 2L);
        assertThat(cluster.replica("archive", leader).log().sizeInBytes()).isLessThan(10_000);
    }

    @Test
    void aBatchInTheTopicsCodecNeedsNoWorker() {
        cluster.createTopic("archive", 1, Map.of("compression.type", "zstd"));
        assertThat(outcome(send(client, "archive", batch(Compression.ZSTD, 0, "a"))))
                .isEqualTo(0L);
    }

    @Test
    void aLeaderThatStepsDownRefusesWhatItsWorkerStillHas() {
        cluster.createTopic("archive", 1, Map.of("compression.type", "zstd"));
        var answer = send(client, "archive", batch(Compression.NONE, 0, "a"));
        cluster.cutOff(leader);
        assertThat(outcome(answer)).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);

        cluster.broker(leader).releaseWorkers();
        cluster.loop.run();
        assertThat(cluster.replica("archive", leader).log().logEndOffset()).isZero();
        assertThat(cluster.replica("archive", leader).heldBytes()).isZero();
    }
}
