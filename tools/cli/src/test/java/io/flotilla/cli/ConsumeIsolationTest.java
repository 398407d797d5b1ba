package io.flotilla.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.client.FakeKafka;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.message.FetchRequest;
import io.flotilla.wire.message.FetchResponse;
import io.flotilla.wire.message.ListOffsetsRequest;
import io.flotilla.wire.message.ListOffsetsResponse;
import io.flotilla.wire.record.RecordBatch;
import io.flotilla.wire.record.RecordBatchBuilder;
import io.flotilla.wire.record.TransactionMarker;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** {@code flotilla consume --isolation} on a partition in which two producers commit and abort. */
class ConsumeIsolationTest extends CommandFixture {
    private final ByteBuf log = Unpooled.buffer();
    private long end;

    ConsumeIsolationTest() {
        data(1, "committed");
        marker(1, true);
        data(1, "aborted");
        data(2, "interleaved");
        data(1, "aborted");
        marker(1, false);
        marker(2, true);
        data(1, "after");
        marker(1, true);
        data(2, "aborted");
        marker(2, false);
        data(2, "last");
        marker(2, true);
    }

    @Test
    void theDefaultSkipsAbortedRecordsAndMarkers() throws IOException {
        try (FakeKafka kafka = broker()) {
            assertThat(flotilla("consume", "t", "-n", "4", "-b", kafka.bootstrap()))
                    .isZero();
            assertThat(out().lines()).containsExactly("committed", "interleaved", "after", "last");
            assertThat(kafka.requests(ListOffsetsRequest.class))
                    .as("it starts at the last stable offset, not behind an open transaction")
                    .allMatch(request -> request.isolationLevel() == 1);
        }
    }

    @Test
    void readUncommittedPrintsAbortedRecordsButNoMarkers() throws IOException {
        try (FakeKafka kafka = broker()) {
            assertThat(flotilla(
                            "consume",
                            "t",
                            "--isolation",
                            "read_uncommitted",
                            "-n",
                            "7",
                            "-f",
                            "%o ",
                            "-b",
                            kafka.bootstrap()))
                    .isZero();
            assertThat(out()).isEqualTo("0 2 3 4 7 9 11 ");
        }
    }

    private FakeKafka broker() throws IOException {
        FakeKafka kafka = new FakeKafka().topic("t", 1);
        kafka.on(
                ApiKey.LIST_OFFSETS,
                ListOffsetsRequest.class,
                request -> ListOffsetsResponse.builder()
                        .topics(List.of(ListOffsetsResponse.Topic.builder()
                                .name("t")
                                .partitions(List.of(ListOffsetsResponse.Partition.builder()
                                        .offset(0)
                                        .build()))
                                .build()))
                        .build());
        // Not in offset order, which brokers do not promise.
        List<FetchResponse.AbortedTransaction> aborted =
                List.of(new FetchResponse.AbortedTransaction(2, 9), new FetchResponse.AbortedTransaction(1, 2));
        return kafka.on(
                ApiKey.FETCH,
                FetchRequest.class,
                request -> FetchResponse.builder()
                        .responses(List.of(FetchResponse.Topic.builder()
                                .topic("t")
                                .topicId(FakeKafka.TOPIC_ID)
                                .partitions(List.of(FetchResponse.Partition.builder()
                                        .abortedTransactions(request.isolationLevel() == 1 ? aborted : null)
                                        .records(log.duplicate())
                                        .build()))
                                .build()))
                        .build());
    }

    private void data(long producerId, String value) {
        try (RecordBatchBuilder builder = new RecordBatchBuilder(UnpooledByteBufAllocator.DEFAULT)) {
            append(builder.producer(producerId, (short) 0, 0)
                    .transactional()
                    .append(0, "key", value)
                    .build());
        }
    }

    private void marker(long producerId, boolean commit) {
        append(new TransactionMarker(producerId, (short) 0, commit, 0).toBatch(UnpooledByteBufAllocator.DEFAULT, 0));
    }

    private void append(ByteBuf batch) {
        new RecordBatch().wrap(batch, batch.readerIndex()).setBaseOffset(end++);
        log.writeBytes(batch);
        batch.release();
    }
}
