package io.flotilla.itests.scale;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.flotilla.broker.Broker;
import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.RawConnection;
import io.flotilla.itests.harness.TestCertificates;
import io.flotilla.itests.harness.TestDirectory;
import io.flotilla.log.fs.FileHandle;
import io.flotilla.log.fs.JdkFileSystem;
import io.flotilla.log.fs.WrappedFileHandle;
import io.flotilla.log.fs.WrappedFileSystem;
import io.flotilla.testing.FreePorts;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a real broker pays for a fetch of 1 MiB in batches of 1 KB, by a consumer that reads a partition from its start. */
@Tag("full")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class BulkFetchRatchetTest {
    private static final TopicPartition PARTITION = new TopicPartition("replayed", 0);
    private static final int FETCH_BYTES = 1 << 20;
    private static final int RECORDS = 5_000;

    /** One of these rounds must keep a bound, because the broker also reads ahead and runs timers. */
    private static final int ROUNDS = 30;

    private final int[] ports = FreePorts.find(2);
    private final CountedReads files = new CountedReads();
    private Broker broker;
    private RawConnection plain;
    private RawConnection encrypted;
    private long secondFetchOffset;

    @BeforeAll
    void start() throws Exception {
        Map<String, String> properties = Map.of(
                "node.id",
                "1",
                "num.network.threads",
                "1",
                "listeners",
                "PLAINTEXT://127.0.0.1:%d,SSL://127.0.0.1:%d".formatted(ports[0], ports[1]),
                "metrics.listener",
                "127.0.0.1:0",
                "log.dirs",
                TestDirectory.empty("bulk-fetch-ratchet").toString(),
                "ssl.keystore.location",
                TestCertificates.BROKER_FILE.toString());
        broker = Broker.start(BrokerConfig.of(properties), files);
        broker.ready().get(60, TimeUnit.SECONDS);
        Clients clients = new Clients("127.0.0.1:" + ports[0]);
        try (Admin admin = clients.admin()) {
            Clients.get(admin.createTopics(List.of(new NewTopic(PARTITION.topic(), 1, (short) 1)))
                    .all());
        }
        try (KafkaProducer<String, String> producer = clients.producer(Map.of("batch.size", 0))) {
            for (int i = 0; i < RECORDS; i++) {
                var _ = producer.send(new ProducerRecord<>(PARTITION.topic(), "x".repeat(1_000)));
            }
        }
        plain = new RawConnection(ports[0]);
        encrypted = new RawConnection(ports[1], TestCertificates.sockets());
        secondFetchOffset = fetch(plain, 0);
    }

    @AfterAll
    void stop() throws IOException {
        broker.shutdown();
        plain.close();
        encrypted.close();
    }

    /** The check copies the records once, and so does TLS. */
    @ParameterizedTest
    @CsvSource({"false, false, 14, 1028", "true, false, 16, 2052", "false, true, 14, 1028", "true, true, 16, 2052"})
    void callsOnFilesAndBytesCopied(boolean tls, boolean cold, long maxCalls, long maxKibibytes) throws IOException {
        files.cold = cold;
        long calls = Long.MAX_VALUE;
        long bytes = Long.MAX_VALUE;
        for (int round = 0; round < ROUNDS && (calls > maxCalls || bytes >> 10 > maxKibibytes); round++) {
            files.calls.set(0);
            files.bytes.set(0);
            fetch(tls ? encrypted : plain, secondFetchOffset);
            calls = Math.min(calls, files.calls.get());
            bytes = Math.min(bytes, files.bytes.get());
        }

        assertThat(calls).isBetween(1L, maxCalls);
        assertThat(bytes >> 10).isLessThanOrEqualTo(maxKibibytes);
    }

    /** With TLS, each chunk wakes the loop and takes a write. */
    @ParameterizedTest
    @CsvSource({"false, 8", "true, 14"})
    void systemCallsOfTheLoop(boolean tls, int maxCalls, @TempDir Path directory) throws Exception {
        assumeTrue(Command.of("strace", "--version").works(), "needs strace");
        files.cold = false;
        LoopCosts costs =
                new LoopCosts(broker.replicas().all().iterator().next().loop());
        int least = Integer.MAX_VALUE;
        for (int round = 0; round < ROUNDS && least > maxCalls; round++) {
            int calls = costs.systemCalls(
                    directory.resolve("trace"), () -> fetch(tls ? encrypted : plain, secondFetchOffset));
            least = Math.min(least, calls);
        }

        assertThat(least).isBetween(2, maxCalls);
    }

    /** Returns the offset of the next fetch. */
    private static long fetch(RawConnection connection, long offset) throws IOException {
        var from = new FetchRequest.PartitionData(Uuid.ZERO_UUID, offset, -1, FETCH_BYTES, Optional.empty());
        FetchRequest request = FetchRequest.Builder.forConsumer((short) 12, 500, 1, Map.of(PARTITION, from))
                .build();
        var answer = connection
                .call(request, FetchResponse.class)
                .data()
                .responses()
                .get(0)
                .partitions()
                .get(0);
        assertThat(FetchResponse.recordsSize(answer)).isBetween(FETCH_BYTES - 2_000, FETCH_BYTES);
        long next = offset;
        for (var batch : FetchResponse.recordsOrFail(answer).batches()) {
            assertThat(List.of(batch.baseOffset(), batch.lastOffset())).containsOnly(next++);
        }
        return next;
    }

    /** Counts the system calls on the files that fetches read. The test says whether their pages are cached, not the time that a call takes. */
    private static final class CountedReads extends WrappedFileSystem {
        /** One sendfile, and two reads of the thread's count of disk reads. */
        private static final int CALLS_PER_PREFETCH = 3;

        final AtomicLong calls = new AtomicLong();
        final AtomicLong bytes = new AtomicLong();
        volatile boolean cold;

        CountedReads() {
            super(new JdkFileSystem());
        }

        @Override
        public FileHandle open(Path file, Access access) throws IOException {
            FileHandle handle = files.open(file, access);
            if (access != Access.READ_SHARED) {
                return handle;
            }
            calls.incrementAndGet();
            return new WrappedFileHandle(handle) {
                @Override
                public int read(ByteBuffer target, long position) throws IOException {
                    calls.incrementAndGet();
                    bytes.addAndGet(target.remaining());
                    return super.read(target, position);
                }

                @Override
                public boolean prefetch(long position, long count) {
                    calls.addAndGet(CALLS_PER_PREFETCH);
                    return cold;
                }

                @Override
                public long size() throws IOException {
                    calls.incrementAndGet();
                    return super.size();
                }
            };
        }
    }
}
