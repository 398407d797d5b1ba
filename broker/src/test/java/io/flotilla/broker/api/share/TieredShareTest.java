package io.flotilla.broker.api.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.replica.Batches;
import io.flotilla.broker.replica.TestTiering;
import io.flotilla.broker.replica.TestTransactions;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ShareFetchResponse;
import io.flotilla.wire.record.TransactionMarker;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Share groups below the local start. */
class TieredShareTest extends ShareFixture {
    private TestTiering tiering;

    @BeforeEach
    void addStore() {
        tiering = new TestTiering(cluster);
        findLeader();
    }

    @Test
    void aGroupGetsTieredRecordsWithoutTheAbortedOnesAndThenLocalOnes() throws IOException {
        config.put("share.isolation.level", "read_committed");
        TestTransactions transactions = new TestTransactions(cluster);
        transactions.write(7, 0, 0, "aborted");
        transactions.end(new TransactionMarker(7, (short) 0, false, 3), 1);
        produce(2);
        tiering.tier();

        Member member = new Member();
        assertThat(member.fetch()).containsExactly("2-3#1");
        assertThat(member.fetch()).containsExactly("4-4#1");
    }

    @Test
    void thePoolCountsTheTieredRecordsThatWaitForTheNextFetch() throws IOException {
        produce(2, 2, 2);
        tiering.tier();
        Member member = new Member();
        CompletableFuture<ShareFetchResponse> first =
                member.send(member.request().maxRecords(1));
        cluster.await(first::isDone);
        assertThat(ranges(first)).containsExactly("0-1#1");
        assertThat(responses.usedBytes()).isPositive();

        cluster.loop.advance(3_000);
        assertThat(responses.usedBytes()).isZero();
    }

    @Test
    void aGroupStartsByTimeInTheStore() throws IOException {
        config.put("share.auto.offset.reset", "by_duration:PT1H");
        cluster.loop.advance(1_000);
        cluster.produce(leader, Batches.at(cluster.loop.millis(), "recent"));
        produce(2);
        tiering.tier();

        assertThat(new Member().fetch()).first().asString().startsWith("0-");
    }

    @Test
    void aMemberWaitsNoLongerThanItAskedAndLosesNothingInAnOutage() throws IOException {
        produce(2, 2);
        tiering.tier();
        tiering.store.hang(true);
        Member member = new Member();
        CompletableFuture<ShareFetchResponse> slow = member.send(member.request());
        cluster.loop.advance(WAIT_MS);
        assertThat(ranges(slow)).isEmpty();

        cluster.loop.advance(10_000);
        CompletableFuture<ShareFetchResponse> failed = member.send(member.request());
        cluster.await(failed::isDone);
        assertThat(ErrorCode.of(only(failed).errorCode())).isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR);

        tiering.store.hang(false);
        cluster.loop.advance(2_000);
        assertThat(member.fetch()).containsExactly("0-3#1");
    }
}
