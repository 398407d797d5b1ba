package io.flotilla.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.client.FakeKafka;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.message.ProduceRequest;
import io.flotilla.wire.message.ProduceResponse;
import io.flotilla.wire.record.RecordBatch;
import io.flotilla.wire.record.Records;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** {@code flotilla produce}: how lines become records. */
class ProduceTest extends CommandFixture {
    private static final int MAX_BYTES = 1 << 20;

    @Test
    void aLargeRecordIsNotSentWithSmallOnes() throws IOException {
        List<Integer> counts = new ArrayList<>();
        try (FakeKafka kafka = new FakeKafka().topic("t", 1)) {
            kafka.on(ApiKey.PRODUCE, ProduceRequest.class, request -> {
                counts.add(batchOf(request).recordCount());
                return acknowledged();
            });

            String input = "a\nb\n" + "x".repeat(1_000_000) + "\nc\n";
            assertThat(flotillaReading(input, "produce", "t", "--acks", "1", "-b", kafka.bootstrap()))
                    .isZero();
            assertThat(counts).containsExactly(2, 1, 1);
            assertThat(err()).isEqualTo("Wrote 4 records to t\n");
        }
    }

    @Test
    void produceSendsKeysAndValuesOfLines() throws IOException {
        List<String> received = new ArrayList<>();
        try (FakeKafka kafka = new FakeKafka().topic("t", 1)) {
            kafka.on(ApiKey.PRODUCE, ProduceRequest.class, request -> {
                Records.forEach(
                        batchOf(request),
                        MAX_BYTES,
                        record -> received.add(record.keyText() + " -> " + record.valueText()));
                return acknowledged();
            });

            assertThat(flotillaReading(
                            "a:1\nzürich:2:3\n:\n", "produce", "t", "-k", ":", "--acks", "1", "-b", kafka.bootstrap()))
                    .isZero();
            assertThat(received).containsExactly("a -> 1", "zürich -> 2:3", " -> ");
            assertThat(err()).isEqualTo("Wrote 3 records to t\n");
        }
    }

    /** Neither text in another encoding nor what is no text at all is changed on its way. */
    @Test
    void produceSendsBytesAsTheyAre() throws IOException {
        List<String> received = new ArrayList<>();
        try (FakeKafka kafka = new FakeKafka().topic("t", 1)) {
            kafka.on(ApiKey.PRODUCE, ProduceRequest.class, request -> {
                Records.forEach(
                        batchOf(request),
                        MAX_BYTES,
                        record -> received.add(record.key().toString(StandardCharsets.ISO_8859_1) + " -> "
                                + record.value().toString(StandardCharsets.ISO_8859_1)));
                return acknowledged();
            });
            byte[] input =
                    "k\u00e9=caf\u00e9\n=\u00ff\u0000\r\u0080\r\nno key\n=last".getBytes(StandardCharsets.ISO_8859_1);
            String[] arguments = {"produce", "t", "-k", "=", "--acks", "1", "-b", kafka.bootstrap()};

            assertThat(Flotilla.run(new ByteArrayInputStream(input), out, err, arguments))
                    .isEqualTo(1);
            assertThat(received).containsExactly("k\u00e9 -> caf\u00e9", " -> \u00ff\u0000\r\u0080");
            assertThat(err()).contains("line 3 has no key separator", "2 of the 3 lines");
        }
    }

    @Test
    void aLineWithoutItsKeyStopsTheProducerAndCountsWhatWasWritten() throws IOException {
        try (FakeKafka kafka = new FakeKafka().topic("t", 1)) {
            kafka.on(ApiKey.PRODUCE, ProduceRequest.class, request -> acknowledged());

            assertThat(flotillaReading(
                            "a:1\nb\nc:1", "produce", "t", "-k", ":", "--acks", "1", "-b", kafka.bootstrap()))
                    .isEqualTo(1);
            assertThat(err())
                    .isEqualTo(
                            "flotilla: line 2 has no key separator ':'\nflotilla: 1 of the 2 lines read so far were written\n"
                                    + "flotilla: not written: lines 2 to the end\n"
                                    + "flotilla: to continue, pipe the same input through `tail -n +2`\n");
        }
    }

    private int flotillaReading(String input, String... arguments) {
        return Flotilla.run(new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)), out, err, arguments);
    }

    private static RecordBatch batchOf(ProduceRequest request) {
        RecordBatch batch = new RecordBatch();
        batch.wrap(request.topicData().get(0).partitionData().get(0).records(), 0);
        return batch;
    }

    private static ProduceResponse acknowledged() {
        return ProduceResponse.builder()
                .responses(List.of(ProduceResponse.Topic.builder()
                        .partitionResponses(
                                List.of(ProduceResponse.Partition.builder().build()))
                        .build()))
                .build();
    }
}
