package io.flotilla.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.flotilla.client.FakeKafka;
import io.flotilla.testing.FreePorts;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.message.FetchRequest;
import io.flotilla.wire.message.FetchResponse;
import io.flotilla.wire.message.ListOffsetsRequest;
import io.flotilla.wire.message.ListOffsetsResponse;
import io.flotilla.wire.record.Record;
import io.flotilla.wire.record.RecordBatchBuilder;
import io.flotilla.wire.record.RecordHeader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** One run of {@code flotilla consume}: what it prints, what it waits for, and how it ends. */
class ConsumeOnceTest extends CommandFixture {
    @Test
    void consumePrintsAsTheFormatSays() throws IOException {
        try (FakeKafka kafka = withRecords(0)) {
            assertThat(flotilla(
                            "consume",
                            "t",
                            "--from-beginning",
                            "-n",
                            "2",
                            "-f",
                            "%t-%p@%o %k=%s [%h] %T 100%%\\n",
                            "-b",
                            kafka.bootstrap()))
                    .isZero();
            assertThat(out()).isEqualTo("t-0@10 k=v [] 5 100%\nt-0@11 =zürich [a=1,b=] 6 100%\n");
        }
    }

    @Test
    void aTerminalGetsRecordsEscapedAndAPipeGetsThemAsTheyAre() throws IOException {
        String value = "\033]0;title\007\u009b2J\tü\n";
        try (FakeKafka kafka = withRecords(0, value)) {
            assertThat(consumeOne(kafka, false, "-f", "%s")).isEqualTo(value);
            assertThat(consumeOne(kafka, true, "-f", "\033[1m%s")).isEqualTo("\033[1m\\x1b]0;title\\x07\\u009b2J\tü\n");
            String json = consumeOne(kafka, true, "--json");
            assertThat(json.strip()).doesNotContainPattern("\\p{Cc}");
            assertThat(new ObjectMapper().readTree(json))
                    .isEqualTo(new ObjectMapper().readTree(consumeOne(kafka, false, "--json")));
        }
    }

    private String consumeOne(FakeKafka kafka, boolean terminal, String... options) {
        List<String> args =
                new ArrayList<>(List.of("consume", "t", "--from-beginning", "-n1", "-b", kafka.bootstrap()));
        args.addAll(List.of(options));
        out.reset();
        assertThat(Flotilla.run(InputStream.nullInputStream(), out, err, terminal, true, args.toArray(String[]::new)))
                .isZero();
        return out();
    }

    @Test
    void consumeSkipsWhatLiesBeforeTheOffsetInItsBatch() throws IOException {
        try (FakeKafka kafka = withRecords(0)) {
            assertThat(flotilla(
                            "consume", "t", "--partition", "0", "--offset", "11", "-n", "1", "-b", kafka.bootstrap()))
                    .isZero();
            assertThat(out()).isEqualTo("zürich\n");
        }
    }

    @Test
    void fewerRecordsThanAskedForIsAFailure() throws IOException {
        try (FakeKafka kafka = withRecords(0)) {
            assertThat(flotilla(
                            "consume",
                            "t",
                            "--from-beginning",
                            "-n",
                            "5",
                            "--timeout-ms",
                            "50",
                            "-b",
                            kafka.bootstrap()))
                    .isEqualTo(1);
            assertThat(out()).isEqualTo("v\nzürich\n");
            assertThat(err()).contains("only 2 of 5 records came");
        }
    }

    @Test
    void aTimeoutAloneEndsWell() throws IOException {
        try (FakeKafka kafka = withRecords(0)) {
            assertThat(flotilla("consume", "t", "--from-beginning", "--timeout-ms", "50", "-b", kafka.bootstrap()))
                    .isZero();
        }
    }

    @Test
    void consumeWaitsForAClusterAndSaysSo() throws IOException {
        int port = FreePorts.one();
        List<FakeKafka> started = new ArrayList<>();
        OutputStream starting = new FilterOutputStream(err) {
            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                out.write(bytes, offset, length);
                if (err().contains("waiting until that works") && started.isEmpty()) {
                    started.add(withRecords(port));
                }
            }
        };
        String[] arguments = {"consume", "t", "--from-beginning", "-n", "2", "-b", "127.0.0.1:" + port};

        assertThat(Flotilla.run(InputStream.nullInputStream(), out, starting, arguments))
                .isZero();
        started.get(0).close();
        assertThat(out()).isEqualTo("v\nzürich\n");
        assertThat(err())
                .startsWith("flotilla: cannot connect to 127.0.0.1:" + port + ": Connection refused\n")
                .endsWith("flotilla: that works now\n");
    }

    @Test
    void consumeWaitsForAClusterNoLongerThanForRecords() {
        assertThat(flotilla("consume", "t", "--timeout-ms", "50", "-b", "127.0.0.1:1"))
                .isEqualTo(1);
        assertThat(err()).contains("waiting until that works").endsWith("--bootstrap\n");
    }

    @Test
    void aPartitionThatIsNotThereIsRefused() throws IOException {
        try (FakeKafka kafka = withRecords(0)) {
            assertThat(flotilla("consume", "t", "--partition", "3", "-b", kafka.bootstrap()))
                    .isEqualTo(1);
            assertThat(err()).contains("t has no partition 3; it has 1, counted from 0");
        }
    }

    /** One partition whose first batch holds the offsets 10 and 11. */
    private static FakeKafka withRecords(int port) throws IOException {
        return withRecords(port, "v");
    }

    private static FakeKafka withRecords(int port, String firstValue) throws IOException {
        FakeKafka kafka = new FakeKafka(port).topic("t", 1);
        kafka.on(
                ApiKey.LIST_OFFSETS,
                ListOffsetsRequest.class,
                request -> ListOffsetsResponse.builder()
                        .topics(List.of(ListOffsetsResponse.Topic.builder()
                                .name("t")
                                .partitions(List.of(ListOffsetsResponse.Partition.builder()
                                        .offset(10)
                                        .build()))
                                .build()))
                        .build());
        kafka.on(ApiKey.FETCH, FetchRequest.class, request -> {
            long from = request.topics().get(0).partitions().get(0).fetchOffset();
            return FetchResponse.builder()
                    .responses(List.of(FetchResponse.Topic.builder()
                            .topic("t")
                            .topicId(FakeKafka.TOPIC_ID)
                            .partitions(List.of(FetchResponse.Partition.builder()
                                    .highWatermark(12)
                                    .records(from < 12 ? batch(firstValue) : Unpooled.EMPTY_BUFFER)
                                    .build()))
                            .build()))
                    .build();
        });
        return kafka;
    }

    private static ByteBuf batch(String firstValue) {
        try (RecordBatchBuilder builder = new RecordBatchBuilder(UnpooledByteBufAllocator.DEFAULT)) {
            ByteBuf value = Unpooled.copiedBuffer("zürich", StandardCharsets.UTF_8);
            List<RecordHeader> headers = List.of(RecordHeader.of("a", "1"), new RecordHeader("b", null));
            ByteBuf batch = builder.baseOffset(10)
                    .append(5, "k", firstValue)
                    .append(new Record(11, 6, null, value, headers))
                    .build();
            // The fake copies it into its answer and releases nothing: leave that to the garbage collector.
            ByteBuf onHeap = Unpooled.copiedBuffer(batch);
            batch.release();
            return onHeap;
        }
    }
}
