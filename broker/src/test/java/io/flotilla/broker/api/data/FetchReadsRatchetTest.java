package io.flotilla.broker.api.data;

import static io.flotilla.broker.replica.TestCluster.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.replica.Batches;
import io.flotilla.broker.replica.TestTransactions;
import io.flotilla.wire.message.FetchRequest;
import io.flotilla.wire.message.FetchResponse;
import io.flotilla.wire.record.TransactionMarker;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Bounds the bytes that a broker reads from files for each byte that it delivers. Lower a bound when you make something cheaper. */
class FetchReadsRatchetTest extends FetchFixture {
    private static final byte READ_COMMITTED = 1;
    private static final int MIN_BYTES = 100_000;
    private static final String SMALL = "x".repeat(1_000);

    /** One pass checks the batches. Sending them from the file is not counted. */
    private static final double ONE_PASS = 1.2;

    private long delivered;

    @Test
    void aWaitingFetchReadsItsRecordsOnce() {
        turnCacheOff();
        assertReadsAtMost(ONE_PASS, leader, () -> {
            CompletableFuture<FetchResponse> answer = fetch(waiting(0));
            for (int i = 0; !answer.isDone(); i++) {
                assertThat(i).isLessThan(100);
                cluster.produce(leader, Batches.of(SMALL));
            }
            assertThat(take(answer)).isBetween(MIN_BYTES, MIN_BYTES + 1_100);
        });
    }

    @Test
    void aFetchThatStartsWithTooFewBytesReadsOnlyThoseTwice() {
        turnCacheOff();
        for (int i = 0; i < 50; i++) {
            cluster.produce(leader, Batches.of(SMALL));
        }
        assertReadsAtMost(ONE_PASS + 0.6, leader, () -> {
            CompletableFuture<FetchResponse> answer = fetch(waiting(0));
            for (int i = 0; !answer.isDone(); i++) {
                assertThat(i).isLessThan(50);
                cluster.produce(leader, Batches.of(SMALL));
            }
            take(answer);
        });
    }

    @Test
    void aFetchThatContinuesInASessionCountsWhatCameSinceItsLastResponse() {
        turnCacheOff();
        cluster.produce(leader, Batches.of(SMALL));
        int session =
                fetch(request(topic(TOPIC, from(0))).sessionEpoch(0)).join().sessionId();
        for (int i = 0; i < 90; i++) {
            cluster.produce(leader, Batches.of(SMALL));
        }
        cluster.awaitEqualReplicas();
        assertReadsAtMost(ONE_PASS, leader, () -> {
            CompletableFuture<FetchResponse> answer =
                    fetch(waiting(1).sessionId(session).sessionEpoch(1));
            cluster.loop.advance(5_000);
            assertThat(answer).isNotDone();
            cluster.produce(leader, Batches.of(SMALL.repeat(5)));
            take(answer);
        });
    }

    @Test
    void aReadCommittedFetchCountsOnlyStableBytes() {
        turnCacheOff();
        TestTransactions transactions = new TestTransactions(cluster);
        assertReadsAtMost(ONE_PASS, leader, () -> {
            CompletableFuture<FetchResponse> answer = fetch(waiting(0).isolationLevel(READ_COMMITTED));
            for (int producer = 0; producer < 40; producer++) {
                transactions.write(producer, 0, 0, SMALL);
            }
            transactions.write(40, 0, 0, SMALL.repeat(2 * MIN_BYTES / SMALL.length()));
            for (int producer = 0; producer < 40; producer++) {
                transactions.end(new TransactionMarker(producer, (short) 0, true, 3), 1);
            }
            assertThat(answer).isNotDone();
            // A marker of a few bytes makes the large transaction readable.
            transactions.end(new TransactionMarker(40, (short) 0, true, 3), 1);
            take(answer);
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {128 << 10, 900 << 10})
    void consumersAtTheEndGetLargeBatchesFromMemoryOnEveryReplica(int batchBytes) {
        for (int broker = 1; broker <= 3; broker++) {
            handler = handler(broker);
            follow(1, 2, batchBytes);
            assertReadsAtMost(0, broker, () -> follow(3, 10, batchBytes));
        }
    }

    @Test
    void aHundredGroupsShareOneCopyAlsoIfSomeAreLate() {
        Runnable load = () -> {
            long start = cluster.replica(leader).highWatermark();
            follow(90, 5, 128 << 10);
            Stream.generate(() -> fetch(request(topic(TOPIC, from(start)))))
                    .limit(10)
                    .forEach(this::take);
        };
        load.run();
        assertReadsAtMost(0, leader, () -> List.of(load, load, load).forEach(Runnable::run));
    }

    /** So many consumers wait for each of so many batches. */
    private void follow(int consumers, int batches, int batchBytes) {
        for (int batch = 0; batch < batches; batch++) {
            cluster.awaitEqualReplicas();
            long end = cluster.replica(leader).highWatermark();
            List<CompletableFuture<FetchResponse>> answers = new ArrayList<>();
            for (int i = 0; i < consumers; i++) {
                answers.add(fetch(request(topic(TOPIC, from(end)))));
            }
            cluster.produce(leader, Batches.of("x".repeat(batchBytes)));
            answers.forEach(answer -> assertThat(take(answer)).isGreaterThan(batchBytes));
        }
    }

    private static FetchRequest.Builder waiting(long offset) {
        return request(topic(TOPIC, from(offset))).minBytes(MIN_BYTES).maxWaitMs(60_000);
    }

    /** Returns the size of the response's records. */
    private int take(CompletableFuture<FetchResponse> answer) {
        int bytes = only(answer).records().readableBytes();
        delivered += bytes;
        return bytes;
    }

    private void turnCacheOff() {
        cluster.replica(leader).directory().cache().setLimit(1);
    }

    private void assertReadsAtMost(double perDeliveredByte, int broker, Runnable load) {
        long before = cluster.broker(broker).files.bytesRead();
        delivered = 0;
        load.run();
        double read = cluster.broker(broker).files.bytesRead() - before;
        assertThat(read / delivered).as("bytes read per byte delivered").isLessThanOrEqualTo(perDeliveredByte);
    }
}
