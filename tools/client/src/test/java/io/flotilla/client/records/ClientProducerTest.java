package io.flotilla.client.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.client.ClientException;
import io.flotilla.client.FakeKafka;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.InitProducerIdRequest;
import io.flotilla.wire.message.InitProducerIdResponse;
import io.flotilla.wire.message.ProduceRequest;
import io.flotilla.wire.message.ProduceResponse;
import io.flotilla.wire.record.Compression;
import io.flotilla.wire.record.RecordBatch;
import io.flotilla.wire.record.Records;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The producer's pipeline against a broker that checks sequence numbers as Kafka does, and fails as the test says. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ClientProducerTest {
    private enum Fault {
        NONE,
        NOT_LEADER,
        TIMEOUT_AFTER_APPEND,
        DROP_BEFORE_APPEND,
        DROP_AFTER_APPEND,
        INVALID
    }

    private final FakeKafka kafka = new FakeKafka();
    private final List<Log> logs = List.of(new Log(), new Log(), new Log());
    private final CompletableFuture<Void> released = new CompletableFuture<>();
    private final AtomicInteger requests = new AtomicInteger();
    private volatile Function<Integer, Fault> faults = request -> Fault.NONE;
    private volatile int maxBatchBytes = 1 << 20;
    private KafkaClient client;
    private Producer producer;

    ClientProducerTest() throws IOException {}

    private final class Log {
        final List<Long> numbers = new ArrayList<>();
        final List<Integer> sequences = new ArrayList<>();
        int expected;

        ErrorCode append(RecordBatch batch) {
            if (batch.sizeInBytes() > maxBatchBytes) {
                return ErrorCode.MESSAGE_TOO_LARGE;
            }
            if (batch.hasProducerId() && !sequences.isEmpty() && batch.baseSequence() != expected) {
                boolean recent = sequences
                        .subList(Math.max(0, sequences.size() - 5), sequences.size())
                        .contains(batch.baseSequence());
                return recent ? ErrorCode.NONE : ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER;
            }
            sequences.add(batch.baseSequence());
            expected = batch.lastSequence() + 1;
            Records.forEach(batch, 1 << 20, record -> numbers.add(record.value().readLong()));
            return ErrorCode.NONE;
        }
    }

    private ProduceResponse answer(ProduceRequest request) {
        synchronized (logs) {
            Fault fault = faults.apply(requests.getAndIncrement());
            List<ProduceResponse.Partition> answers = new ArrayList<>();
            for (ProduceRequest.Partition data : request.topicData().get(0).partitionData()) {
                ErrorCode error = switch (fault) {
                    case NOT_LEADER, DROP_BEFORE_APPEND -> ErrorCode.NOT_LEADER_OR_FOLLOWER;
                    case INVALID -> ErrorCode.INVALID_RECORD;
                    default -> logs.get(data.index()).append(new RecordBatch().wrap(data.records(), 0));
                };
                answers.add(ProduceResponse.Partition.builder()
                        .index(data.index())
                        .errorCode((fault == Fault.TIMEOUT_AFTER_APPEND ? ErrorCode.REQUEST_TIMED_OUT : error).code())
                        .build());
            }
            ProduceResponse.Topic topic =
                    ProduceResponse.Topic.builder().partitionResponses(answers).build();
            return fault == Fault.DROP_BEFORE_APPEND || fault == Fault.DROP_AFTER_APPEND
                    ? null
                    : ProduceResponse.builder().responses(List.of(topic)).build();
        }
    }

    private void start(int acks, Compression compression) {
        kafka.topic("t", logs.size())
                .on(ApiKey.PRODUCE, ProduceRequest.class, this::answer)
                .on(
                        ApiKey.INIT_PRODUCER_ID,
                        InitProducerIdRequest.class,
                        request ->
                                InitProducerIdResponse.builder().producerId(42).build());
        client = KafkaClient.connect(kafka.bootstrap(), 20_000);
        producer = new Producer(client, "t", (short) acks, compression);
    }

    @AfterEach
    void stop() throws IOException {
        released.complete(null);
        producer.close();
        client.close();
        kafka.close();
    }

    private void add(int partition, long number, int bytes) {
        byte[] value = ByteBuffer.allocate(bytes).putLong(number).array();
        producer.add(new NewRecord(null, value, List.of(), partition, null), number);
    }

    private List<Long> written(int partition) {
        synchronized (logs) {
            return List.copyOf(logs.get(partition).numbers);
        }
    }

    private static List<Long> range(long from, long to) {
        return LongStream.range(from, to).boxed().toList();
    }

    @Test
    void keepsFiveRequestsInFlightAndNoMore() {
        start(-1, Compression.NONE);
        add(0, 0, 8);
        producer.flush();
        // Each record fills a batch, and the next record sends it.
        LongStream.rangeClosed(1, 6).forEach(number -> add(0, number, 300_000));
        assertThat(producer.acknowledged()).isEqualTo(1);
        add(0, 7, 300_000);
        assertThat(producer.acknowledged()).isEqualTo(2);
    }

    @Test
    void aTransactionKeepsAHundredBatchesInFlight() {
        start(-1, Compression.NONE);
        try (Producer inTransaction =
                new Producer(client, "t", Compression.NONE, "id", new ProducerIdentity(42, (short) 0))) {
            for (int i = 0; i < 150; i++) {
                inTransaction.addAndEndBatch(new NewRecord(null, new byte[8], List.of(), 0, null));
            }
            inTransaction.flushUntil(() -> true);
            assertThat(inTransaction.acknowledged()).isEqualTo(50);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    @Tag("ci")
    void writesEachRecordOnceAndInOrderWhateverFails(int seed) {
        Random random = new Random(seed);
        faults = request -> random.nextInt(5) > 0 ? Fault.NONE : Fault.values()[1 + random.nextInt(4)];
        start(-1, Compression.NONE);
        IntStream.range(0, 90).forEach(number -> add(number / 30, number, 200_000));
        producer.flush();

        assertThat(producer.acknowledged()).isEqualTo(90);
        assertThat(requests.get()).isGreaterThan(45);
        IntStream.range(0, 3).forEach(i -> assertThat(written(i)).isEqualTo(range(30L * i, 30L * i + 30)));
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 1})
    void noBatchOvertakesAnother(int acks) {
        // The broker would notice no gap before a producer's first batch, nor between batches without sequence numbers.
        faults = request -> request == 0 || request == 3 ? Fault.NOT_LEADER : Fault.NONE;
        start(acks, Compression.NONE);
        LongStream.range(0, 8).forEach(number -> add(0, number, 300_000));
        producer.flush();
        assertThat(written(0)).isEqualTo(range(0, 8));
    }

    @ParameterizedTest
    @EnumSource(names = {"NONE", "GZIP"})
    void splitsBatchesThatAreTooLargeForTheTopic(Compression compression) {
        maxBatchBytes = compression == Compression.NONE ? 50_000 : 500;
        start(-1, compression);
        LongStream.range(0, 300).forEach(number -> add(0, number, 5_000));
        producer.flush();
        assertThat(written(0)).isEqualTo(range(0, 300));
    }

    @Test
    void namesTheRecordsThatAreMissingAfterARefusal() {
        faults = request -> request == 2 ? Fault.INVALID : Fault.NONE;
        start(-1, Compression.NONE);
        LongStream.range(0, 5).forEach(number -> add(0, number, 300_000));
        add(1, 5, 8);

        assertThatThrownBy(producer::flush).hasMessageContaining("INVALID_RECORD");
        assertThat(written(0)).containsExactly(0L, 1L);
        assertThat(written(1)).containsExactly(5L);
        assertThat(producer.acknowledged()).isEqualTo(3);
        assertThat(producer.unwritten()).containsExactly(2, 3, 4);
        assertThat(producer.inDoubt()).isEmpty();
    }

    @Test
    void aRecordWithoutAnAnswerIsInDoubt() {
        faults = request -> request == 0 ? Fault.DROP_AFTER_APPEND : Fault.INVALID;
        start(-1, Compression.NONE);
        add(0, 7, 8);

        assertThatThrownBy(producer::flush).isInstanceOf(ClientException.class);
        assertThat(producer.inDoubt()).containsExactly(7);
        assertThat(producer.unwritten()).isEmpty();
    }

    @Test
    void leavesAConnectionThatTheBrokerStopsReading() {
        start(0, Compression.NONE);
        kafka.on(ApiKey.PRODUCE, ProduceRequest.class, request -> {
            released.join();
            return null;
        });
        add(0, 0, 8);
        producer.flush();
        client.setTimeoutMs(500);
        add(0, 1, 15 << 20);
        // The write times out, and the retry on a new connection gets through.
        producer.flush();
        assertThat(producer.acknowledged()).isEqualTo(2);
    }

    @Test
    void sendsARecordWhenNoMoreInputComes() {
        start(-1, Compression.NONE);
        add(0, 0, 8);
        producer.flushUntil(() -> false);
        assertThat(written(0)).containsExactly(0L);
    }
}
