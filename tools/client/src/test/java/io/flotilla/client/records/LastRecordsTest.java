package io.flotilla.client.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.client.FakeKafka;
import io.flotilla.client.Isolation;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.message.FetchRequest;
import io.flotilla.wire.message.FetchResponse;
import io.flotilla.wire.message.ListOffsetsRequest;
import io.flotilla.wire.message.ListOffsetsResponse;
import io.flotilla.wire.record.RecordBatch;
import io.flotilla.wire.record.RecordBatchBuilder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class LastRecordsTest {
    private static final TopicPartition PARTITION = new TopicPartition("t", 0);
    private static final long START = 5;

    /** What compaction and a trim have left. */
    private static final List<Long> OFFSETS = List.of(7L, 8L, 9L, 10L, 40L, 41L, 45L, 9_000_000_000L, 9_000_000_002L);

    private final AtomicInteger fetches = new AtomicInteger();

    @Test
    void gapsDoNotCountAndCostFewFetches() throws IOException {
        ListOffsetsResponse start = ListOffsetsResponse.builder()
                .topics(List.of(new ListOffsetsResponse.Topic(
                        "t",
                        List.of(ListOffsetsResponse.Partition.builder()
                                .offset(START)
                                .build()))))
                .build();
        try (FakeKafka kafka = new FakeKafka()
                        .topic("t", 1)
                        .on(ApiKey.LIST_OFFSETS, ListOffsetsRequest.class, request -> start)
                        .on(ApiKey.FETCH, FetchRequest.class, this::fetch);
                KafkaClient client = KafkaClient.connect(kafka.bootstrap(), 30_000)) {
            LastRecords last = new LastRecords(client, Isolation.READ_UNCOMMITTED, warning -> {}, () -> false);
            for (int count = 1; count <= OFFSETS.size() + 1; count++) {
                fetches.set(0);
                long from =
                        last.before(Map.of(PARTITION, 9_000_000_003L), count).get(PARTITION);
                assertThat(from).isGreaterThanOrEqualTo(START);
                assertThat(OFFSETS).filteredOn(offset -> offset >= from).hasSize(Math.min(count, OFFSETS.size()));
                assertThat(fetches).hasValueLessThan(40);
            }
            assertThat(last.before(Map.of(PARTITION, START), Long.MAX_VALUE)).containsEntry(PARTITION, START);
        }
    }

    private FetchResponse fetch(FetchRequest request) {
        fetches.incrementAndGet();
        long from = request.topics().get(0).partitions().get(0).fetchOffset();
        ByteBuf records = Unpooled.buffer();
        OFFSETS.stream().filter(offset -> offset >= from).forEach(offset -> {
            try (RecordBatchBuilder builder = new RecordBatchBuilder(UnpooledByteBufAllocator.DEFAULT)) {
                builder.append(1, "k", "v");
                ByteBuf batch = builder.build();
                new RecordBatch().wrap(batch, batch.readerIndex()).setBaseOffset(offset);
                records.writeBytes(batch);
                batch.release();
            }
        });
        return FetchResponse.builder()
                .responses(List.of(FetchResponse.Topic.builder()
                        .topicId(FakeKafka.TOPIC_ID)
                        .partitions(List.of(FetchResponse.Partition.builder()
                                .records(records)
                                .build()))
                        .build()))
                .build();
    }
}
